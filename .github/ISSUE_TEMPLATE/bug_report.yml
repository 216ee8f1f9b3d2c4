name: Bug report
description: Something does not do what its documentation says
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Please report a vulnerability on the Security tab, not here. Remove passwords from what you paste.
  - type: textarea
    id: what
    attributes:
      label: What happens, and what did you expect?
      description: With the whole message or stack trace, if there is one.
    validations:
      required: true
  - type: textarea
    id: how
    attributes:
      label: How can it be reproduced?
      description: A short program or test is best.
  - type: input
    id: versions
    attributes:
      label: Versions
      description: Of Holdfast, the JDK, the Redis client (Lettuce, Redisson or Jedis) and the server.
      placeholder: Holdfast 2.1.0, JDK 25, Lettuce 7.9.0, Redis 8.6
    validations:
      required: true
  - type: dropdown
    id: setup
    attributes:
      label: Servers
      options: [one server, primary with replicas, Sentinel, Cluster, quorum, in memory]
