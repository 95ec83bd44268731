name: Test
description: Runs ./assay test as root, which the container tests need, and keeps the logs of a failed run.
inputs:
  shard:
    description: A deep shard. Without one, the default tests run.
    default: ""
runs:
  using: composite
  steps:
    - shell: bash
      env:
        SHARD: ${{ inputs.shard }}
      run: |
        trap 'sudo chown -R "$USER" . "$XDG_CACHE_HOME"' EXIT
        sudo --preserve-env env PATH="$PATH" .ci/run ${SHARD:+--deep "$SHARD"}
    - if: failure()
      uses: actions/upload-artifact@v4
      with:
        name: logs-${{ inputs.shard || 'default' }}
        path: target/test-run
