#!/bin/sh
# Docker's client and Compose for the engine in the folder ENGINE. The recipe names images by digest, which only a
# registry can give them, so digests are dropped.
export DOCKER_HOST="unix://$ENGINE/socket"
for word; do
  shift
  set -- "$@" "${word%@sha256:*}"
done
[ "$1" = compose ] || exec "$DOCKER_PATH/docker" "$@"
shift
exec "$COMPOSE" "$@"
