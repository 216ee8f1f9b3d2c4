version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      plugins:
        patterns: ['org.apache.maven.plugins:*', 'org.codehaus.mojo:*', 'com.diffplug.spotless:*']
      tests:
        patterns: ['org.junit*', 'org.assertj:*', 'org.awaitility:*', 'com.tngtech.archunit:*', 'org.seleniumhq.selenium:*']
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
