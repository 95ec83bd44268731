name: Advisories
on:
  schedule:
    - cron: "43 4 * * *"
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  scan:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup
      - name: List what the package ships
        run: cp "$(./assay package --folder-only --no-caches --json | jq -r .folder)/share/sbom.cdx.json" shipped.cdx.json
      - name: Look up published advisories
        uses: google/osv-scanner-action/osv-scanner-action@v2.2.3
        with:
          scan-args: --lockfile=shipped.cdx.json
