name: Feature request
description: Something that the library should do
labels: [enhancement]
body:
  - type: textarea
    id: problem
    attributes:
      label: What do you want to achieve?
      description: The problem, rather than a solution.
    validations:
      required: true
  - type: textarea
    id: today
    attributes:
      label: What do you do today?
