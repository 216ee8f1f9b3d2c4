# What takes too long for each change; docs/contributing/README.md lists the commands.
name: Slower tests

on:
  schedule:
    - cron: '0 3 * * 6'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    env:
      MAVEN_ARGS: -B -ntp
    strategy:
      fail-fast: false
      matrix:
        tests:
          - mvn verify -Ptopologies
          - mvn test -Pscenarios -pl tools/check -am
          - mvn test -Pnetwork -pl tools/check -am
          - mvn verify -Pcontainers
          - mvn verify -Pdemo
          - mvn verify -Pepoll
          - mvn verify -Pframeworks -pl examples/quarkus,examples/micronaut
          - mvn surefire:test -pl counters -Dtest=RedisFleetTest -Dholdfast.fleet=true
          - mvn surefire:test -Pfull -pl lock-redis -Dtest=FullServerTest
          - mvn surefire:test -pl examples -Dtest=RealTrackTest -Dholdfast.races=all
          - mvn surefire:test -pl lock-core -Dtest='MariaGatesTest*'
          - mvn surefire:test -Pfull -pl lock-core -Dtest=SimulationTest -Dholdfast.simulation.seeds=2400
          - mvn surefire:test -Pfull -pl lock-redis -Dtest=GraceSimulationTest -Dholdfast.simulation.seeds=2400
          - tools/mutants/run
          - .ci/outside
          - .ci/same-bytes
          - tools/release/rehearse
          - mvn surefire:test -Pfull -pl redis-transport,lock-redis,counters -Dholdfast.redis.transport=redisson
          - mvn surefire:test -Pfull -pl redis-transport,lock-redis,counters -Dholdfast.redis.transport=jedis
          # What most applications on Spring Boot 3 have.
          - mvn surefire:test -Pfull -pl redis-transport,lock-redis,counters,holdfast -Dholdfast.redis.transport=redisson -Dredisson.version=3.52.0
          # What Spring Boot 3.5, 4.0, 4.1 and 4.2 manage.
          - mvn surefire:test -Pfull -pl redis-transport,lock-redis,counters -Dholdfast.redis.transport=jedis -Djedis.version=6.0.0
          - mvn surefire:test -Pfull -pl redis-transport,lock-redis,counters -Dholdfast.redis.transport=jedis -Djedis.version=7.0.0
          - mvn surefire:test -Pfull -pl redis-transport,lock-redis,counters -Dholdfast.redis.transport=jedis -Djedis.version=7.4.1
          - mvn surefire:test -Pfull -pl redis-transport,lock-redis,counters,holdfast -Dlettuce.version=6.6.0.RELEASE -Dnetty.version=4.1.118.Final -Dreactor.version=3.6.6
          - mvn surefire:test -Pfull -pl redis-transport,lock-redis,counters,holdfast -Dlettuce.version=6.8.2.RELEASE -Dnetty.version=4.1.125.Final -Dreactor.version=3.6.6
          - mvn surefire:test -Pfull -pl redis-transport,lock-redis,counters,holdfast -Dlettuce.version=7.5.2.RELEASE -Dreactor.version=3.6.6
          - mvn surefire:test -Pfull -pl redis-transport,lock-redis,counters,holdfast -Dlettuce.version=7.8.0.RELEASE
          - mvn surefire:test -Pfull -pl spring -Dholdfast.spring-boot=3.5.16
          - mvn surefire:test -Pfull -pl spring -Dholdfast.spring-boot=4.0.10
          - mvn surefire:test -Pfull -pl spring -Dholdfast.spring-boot=4.1.3
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      # Servers start faster as processes than in the runner's Docker.
      - run: sudo apt-get update -qq && sudo apt-get install -y -qq --no-install-recommends redis-server
      - if: contains(matrix.tests, '-Pdemo')
        run: sudo apt-get install -y -qq --no-install-recommends prometheus
      - if: contains(matrix.tests, 'Maria')
        run: sudo apt-get install -y -qq --no-install-recommends mariadb-server
      # Ubuntu denies user namespaces to ordinary users.
      - if: contains(matrix.tests, '-Pnetwork')
        run: |
          sudo apt-get install -y -qq --no-install-recommends iproute2 nftables
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      # Unlike the system's Redis, 8.8 refuses SUBSCRIBE when it is out of memory. The runner has Miniconda.
      - if: contains(matrix.tests, 'FullServerTest')
        run: |
          "$CONDA/bin/conda" create -y -q -p "$RUNNER_TEMP/redis" --override-channels -c conda-forge redis-server=8.8
          "$RUNNER_TEMP/redis/bin/redis-server" --version
          echo "$RUNNER_TEMP/redis/bin" >> "$GITHUB_PATH"
      - if: contains(matrix.tests, 'surefire') || contains(matrix.tests, '-Pframeworks')
        run: mvn install -DskipTests
      - run: ${{ matrix.tests }}
