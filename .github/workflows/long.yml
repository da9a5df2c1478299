# Runs the long tests every night. They install Debian's packages and need root, so they run in a container.
name: long tests

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    container:
      image: node:20-bookworm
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
      - run: .ci/long
