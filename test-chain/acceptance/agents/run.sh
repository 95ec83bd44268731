#!/bin/sh
# Installs the coding agents and the Node.js that they need, and runs agents.test.mjs.
set -eu
cd "$(dirname "$0")"

if ! node -e 'process.exit(parseInt(process.versions.node) > 22 ? 0 : 1)'; then
  prefix=${XDG_CACHE_HOME:-$HOME/.cache}/assay/node-22
  [ -x "$prefix/bin/node" ] ||
    micromamba create --yes --prefix "$prefix" --override-channels --channel conda-forge 'nodejs>=22.19,<23' >&2
  PATH=$prefix/bin:$PATH
fi
if ! cmp -s package-lock.json node_modules/.assay-lock; then
  npm ci --ignore-scripts --include=dev --no-audit --no-fund --loglevel=error >&2
  cp package-lock.json node_modules/.assay-lock
fi
exec node agents.test.mjs "$@"
