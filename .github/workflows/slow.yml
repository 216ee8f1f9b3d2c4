# What takes too long for each change; .ci/weekly has the commands.
name: Slower tests

on:
  schedule:
    - cron: '0 3 * * 6'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      jobs: ${{ steps.list.outputs.jobs }}
    steps:
      - uses: actions/checkout@v5
      - id: list
        run: echo "jobs=$(.ci/weekly --list | jq -cnR '[inputs]')" >> "$GITHUB_OUTPUT"

  tests:
    name: ${{ matrix.job }}
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        job: ${{ fromJSON(needs.list.outputs.jobs) }}
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/toolchain
      # Servers start faster as processes than in the runner's Docker.
      - run: sudo apt-get update -qq && sudo apt-get install -y -qq --no-install-recommends redis-server
      - if: matrix.job == 'demo'
        run: sudo apt-get install -y -qq --no-install-recommends prometheus
      - if: matrix.job == 'mariadb'
        run: sudo apt-get install -y -qq --no-install-recommends mariadb-server
      # Ubuntu denies user namespaces to ordinary users.
      - if: matrix.job == 'network'
        run: |
          sudo apt-get install -y -qq --no-install-recommends iproute2 nftables
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      # Unlike the system's Redis, 8.8 refuses SUBSCRIBE when it is out of memory. The runner has Miniconda.
      - if: matrix.job == 'full-server'
        run: |
          "$CONDA/bin/conda" create -y -q -p "$RUNNER_TEMP/redis" --override-channels -c conda-forge redis-server=8.8
          "$RUNNER_TEMP/redis/bin/redis-server" --version
          echo "$RUNNER_TEMP/redis/bin" >> "$GITHUB_PATH"
      - run: .ci/weekly ${{ matrix.job }}
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: log-${{ matrix.job }}
          path: target/weekly
