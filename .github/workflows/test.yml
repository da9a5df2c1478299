# Runs `.ci/run` on Debian, and the README's test command and the portable tier on each supported system.
name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  full:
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
      - run: .ci/run

  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      - run: npm cit
      - run: npm test -- --tiers portable

  # `.ci/wine` runs the same under Wine. Only this job has NTFS, and only here does npx work.
  windows:
    runs-on: windows-latest
    timeout-minutes: 30
    defaults:
      run:
        shell: cmd
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npx raftkv-tui --exec "put greeting hello; kill leader; wait until available; get greeting"
      - run: npx raftkv run examples\leader-in-minority.chaos
      - run: npx raftkv concurrent-test dynamic --seconds 5
      - name: Kill serve 20 times under writes
        run: node tests/e2e/crash-history.test.ts
        env:
          RAFTKV_LONG_TESTS: "1"
      - run: npm test
      - run: npm test -- --tiers portable
