name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/test.yml
  advisories:
    uses: ./.github/workflows/advisories.yml
  publish:
    needs: [test, advisories]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup
      - name: Check that the tag is the version
        run: test "$(./assay --version)" = "assay ${GITHUB_REF_NAME#v}"
      - run: ./assay package --release
      - name: Create a draft release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          awk -v title="## ${GITHUB_REF_NAME#v}" '/^## / { on = $0 == title; next } on' CHANGELOG.md >notes.md
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes-file notes.md \
            target/dist/*.tar.gz target/dist/*.oci.tar target/dist/*.tgz target/dist/*.whl target/dist/SHA256SUMS
  confidential:
    needs: publish
    runs-on: ${{ vars.TEE_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 90
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
      TEE_IMAGE: ${{ vars.TEE_IMAGE }}:${{ github.ref_name }}
      VLLM_IMAGE: ${{ vars.VLLM_IMAGE }}
      DSTACK_MR: ${{ vars.DSTACK_MR }}
      DSTACK_MR_BOARD: ${{ vars.DSTACK_MR_BOARD }}
    steps:
      - uses: actions/checkout@v5
      - name: Build the image of the confidential VM, and publish its policy
        run: |
          gh release download "$GITHUB_REF_NAME" --pattern 'assay-*-linux-*.tar.gz' --output package.tar.gz
          printenv GH_TOKEN | docker login "${TEE_IMAGE%%/*}" --username "$GITHUB_ACTOR" --password-stdin
          node-agent/confidential/build.sh package.tar.gz target/confidential
          gh release upload "$GITHUB_REF_NAME" target/confidential/*
  manual:
    needs: publish
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
      pages: write
      id-token: write
    environment: github-pages
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: "22"
      - id: pages
        uses: actions/configure-pages@v5
      - name: Build the manual
        env:
          BASE: ${{ steps.pages.outputs.base_path }}
        run: ./assay manual --base "$BASE/" --source-url "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME"
      - uses: actions/upload-pages-artifact@v4
        with:
          path: target/manual
      - uses: actions/deploy-pages@v4
