# Builds the image of the confidential VM as a release does, and publishes nothing. Run it before a tag.
name: Confidential image
on:
  workflow_dispatch:
permissions:
  contents: read
jobs:
  build:
    runs-on: ${{ vars.TEE_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 120
    env:
      TEE_IMAGE: localhost/assay-confidential
      VLLM_IMAGE: ${{ vars.VLLM_IMAGE }}
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup
      - run: ./assay package
      - run: node-agent/confidential/build.sh --no-push target/dist/assay-*-linux-*.tar.gz
