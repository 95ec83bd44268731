name: Deep tests
on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  shards:
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v5
      - id: list
        run: |
          list='import("./test-chain/runner/shards.mjs").then((it) => console.log(JSON.stringify(Object.keys(it.SHARDS))))'
          echo "names=$(node -e "$list")" >>"$GITHUB_OUTPUT"
  deep:
    needs: shards
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        shard: ${{ fromJSON(needs.shards.outputs.names) }}
    steps:
      - uses: actions/checkout@v5
        with:
          # The upgrade tests build the releases from the history.
          fetch-depth: 0
      - uses: ./.github/actions/setup
      - uses: ./.github/actions/test
        with:
          shard: ${{ matrix.shard }}
