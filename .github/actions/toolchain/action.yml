name: Toolchain
description: Installs the versions of Java, Maven and Node.js that the build requires.

runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 25
        cache: maven
    - uses: actions/setup-node@v6
      with:
        node-version: 26
    # The runner's own Maven may be older.
    - shell: bash
      working-directory: ${{ runner.temp }}
      run: |
        mvn -B -q dependency:unpack -Dartifact=org.apache.maven:apache-maven:3.10.3:tar.gz:bin -DoutputDirectory=.
        echo "$PWD/apache-maven-3.10.3/bin" >> "$GITHUB_PATH"
