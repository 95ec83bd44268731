#!/bin/sh
# Builds and pushes the image of a confidential VM, and writes app-compose.json and policy.json. Needs Docker and jq.
#   build.sh PACKAGE.tar.gz FOLDER
# TEE_IMAGE names the image to push. VLLM_IMAGE is vllm/vllm-openai:v0.36.0 with its digest. DSTACK_KEY_PROVIDER is the
# MRENCLAVE of dstack's local key provider, and DSTACK_MR is the output of dstack-mr measure for the VM.
set -eu
[ $# = 2 ] || { sed -n '2,5s/^# //p' "$0" >&2 && exit 2; }
: "${TEE_IMAGE:?}" "${VLLM_IMAGE:?}" "${DSTACK_KEY_PROVIDER:?}" "${DSTACK_MR:?}"
case $VLLM_IMAGE in *@sha256:*) ;; *) echo "VLLM_IMAGE needs a digest, because a tag can change." >&2 && exit 2 ;; esac
[ ! -e "$2/policy.json" ] || { echo "$2 already has a policy.json. Choose another folder." >&2 && exit 2; }

here=$(dirname "$0")
context=$(mktemp -d)
trap 'rm -rf "$context"' EXIT
mkdir -p "$context/assay" "$2"
cp -R "$here/." "$context"
tar -xzf "$1" -C "$context/assay" --strip-components 1

docker build --build-arg "VLLM_IMAGE=$VLLM_IMAGE" --tag "$TEE_IMAGE" "$context"
docker push "$TEE_IMAGE"
image=$(docker inspect --format '{{index .RepoDigests 0}}' "$TEE_IMAGE")

"$here/app-compose.sh" "$image" "$DSTACK_KEY_PROVIDER" >"$2/app-compose.json"
printf '%s\n' "$DSTACK_MR" >"$2/measurements.txt"
"$context/assay/bin/assay" attest dstack --policy "$2/policy.json" --compose "$2/app-compose.json" \
  --measurements "$2/measurements.txt" --name "assay $(cat "$context/assay/VERSION")"
