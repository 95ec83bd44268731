name: Test
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
permissions:
  contents: read
concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true
jobs:
  # The README's command, as a newcomer runs it: without root, and without the optional tools.
  core:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup
        with:
          cache: core
      - run: ./assay test --core
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        # The parts are defined in test-chain/runner/parts.mjs. The runner's tests compare this list with them.
        part: [checks, contracts, oracle-node, oracle, coordinator, node-agent, acceptance, test-chain]
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup
        with:
          cache: ${{ matrix.part }}
      - uses: ./.github/actions/test
        with:
          part: ${{ matrix.part }}
