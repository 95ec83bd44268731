#!/bin/sh
# The smallest program: each unit is the hash of the consumer's files and of the unit before it.
set -eu
cd /assay/in

unit() { find data "$1" -type f 2>/dev/null | sort | tr '\n' '\0' | xargs -0 cat | sha256sum; }

report() { echo "{\"distances\": {\"different\": $1}}" >/assay/out/report.json; }

case $1 in
  run)
    mkdir /assay/out/units
    previous=/assay/in/previous
    for number in $(seq "$ASSAY_FIRST" $((ASSAY_FIRST + ASSAY_COUNT - 1))); do
      file=$(printf /assay/out/units/%06d "$number")
      unit "$previous" >"$file"
      previous=$file
      echo "unit=$number"
    done
    ;;
  compare) if unit /assay/in/previous | cmp -s - claimed; then report 0; else report 1; fi ;;
  noise) report 0 ;;
esac
