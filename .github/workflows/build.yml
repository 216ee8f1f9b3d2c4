name: Build

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: build-${{ github.ref }}
  cancel-in-progress: true

jobs:
  stage:
    name: ${{ matrix.stage }} on JDK ${{ matrix.java }}
    runs-on: ubuntu-24.04
    timeout-minutes: 70
    strategy:
      fail-fast: false
      matrix:
        # All stages of .ci/run.
        stage: [mutants, verify, long, clients, gate, check]
        java: [17, 25]
        exclude:
          # This stage runs no Java.
          - stage: mutants
            java: 25
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
          cache: maven
      - run: sudo apt-get update -qq && sudo apt-get install -y -qq --no-install-recommends python3-redis
      # The jobs on JDK 17 have a Redis on the PATH; the others take the runner's Docker, as a fresh machine does.
      - if: matrix.java == 17
        run: sudo apt-get install -y -qq --no-install-recommends redis-server
      - run: .ci/run ${{ matrix.stage }}
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: reports-${{ matrix.stage }}-${{ matrix.java }}
          path: |
            **/target/surefire-reports
            **/target/test-*.log
            target/check
            tools/check/target/scenarios
