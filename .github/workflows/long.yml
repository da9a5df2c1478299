# Runs the long tests and the searches side by side, every night. They install Debian's packages and need root, so they run in a container.
name: long tests

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long:
    strategy:
      fail-fast: false
      matrix:
        part:
          [store, cluster, e2e, harness, sim, tools, rest, without-proc, etcd-3.5, bare, wine, speed, search]
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container:
      image: node:26-bookworm
      # The tests create network namespaces and mount small file systems.
      options: --privileged --init
    steps:
      # The tests of upgrades build earlier commits.
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory "$PWD"
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # Each sweep resumes where it stopped in the last night that passed.
      - if: matrix.part == 'search'
        uses: actions/cache@v4
        with:
          path: .search
          key: search-${{ github.run_id }}
          restore-keys: search-
      - run: .ci/long ${{ matrix.part }}
