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
        env:
          # These need more memory, disk or time than a public repository's runner has. TESTING.md lists the needs.
          LEFT_OUT: confidential vllm
        run: |
          list='import("./test-chain/runner/shards.mjs").then((it) => console.log(JSON.stringify(Object.keys(it.SHARDS))))'
          names=$(node -e "$list" | jq -c --arg out "$LEFT_OUT" '. - ($out | split(" "))')
          echo "names=$names" >>"$GITHUB_OUTPUT"
          echo "::notice::These shards need a larger machine, and do not run here: $LEFT_OUT"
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
