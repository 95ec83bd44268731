name: Test
description: Runs ./assay test as root, which the container tests need, and keeps the logs of a failed run.
inputs:
  shard:
    description: A deep shard. Without a shard or a part, all default tests run.
    default: ""
  part:
    description: A part of the default tests.
    default: ""
runs:
  using: composite
  steps:
    - shell: bash
      env:
        SHARD: ${{ inputs.shard }}
        PART: ${{ inputs.part }}
      run: |
        trap 'sudo chown -R "$USER" . "$XDG_CACHE_HOME"' EXIT
        sudo --preserve-env env PATH="$PATH" .ci/run ${SHARD:+--deep "$SHARD"} ${PART:+--part "$PART"}
    - if: always()
      uses: actions/upload-artifact@v4
      with:
        name: junit-${{ inputs.shard || inputs.part || 'default' }}
        path: target/test-reports
    - if: failure()
      uses: actions/upload-artifact@v4
      with:
        name: logs-${{ inputs.shard || inputs.part || 'default' }}
        path: target/test-run
