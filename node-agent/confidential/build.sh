#!/bin/sh
# Builds and pushes the image of a confidential VM, and writes app-compose.json and policy.json. Needs Docker and jq.
#   build.sh PACKAGE.tar.gz FOLDER
#   build.sh --no-push PACKAGE.tar.gz
# TEE_IMAGE names the image. VLLM_IMAGE is vllm/vllm-openai:v0.36.0 with its digest. DSTACK_MR is the output of
# measure.sh. --no-push only builds the image, and needs no DSTACK_MR.
set -eu
[ $# = 2 ] || { sed -n '2,6s/^# //p' "$0" >&2 && exit 2; }
fail() { echo "$1" >&2 && exit 2; }
: "${TEE_IMAGE:?}" "${VLLM_IMAGE:?}"
case $VLLM_IMAGE in *@sha256:*) ;; *) fail "VLLM_IMAGE needs a digest, because a tag can change." ;; esac

here=$(dirname "$0")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
context=$work/context

build_image() {
  mkdir -p "$context/assay"
  cp -R "$here/." "$context"
  tar -xzf "$1" -C "$context/assay" --strip-components 1
  docker build --build-arg "VLLM_IMAGE=$VLLM_IMAGE" --tag "$TEE_IMAGE" "$context"
}

# Measurements for other settings would give a policy that no provider matches.
check_measurements() {
  settings=$("$here/measure.sh" --settings)
  # GitHub's form for variables saves CRLF.
  printf '%s\n' "${DSTACK_MR:?}" | tr -d '\r' >"$work/measurements.txt"
  if ! grep -Fqx "$settings $(jq --raw-output .qemu "$here/host.json")" "$work/measurements.txt" ||
    grep '^Settings:' "$work/measurements.txt" | grep -Fqv "$settings "; then
    fail "DSTACK_MR was not measured for the settings in host.json. Set it to the output of measure.sh."
  fi
}

if [ "$1" = --no-push ]; then
  build_image "$2"
  exit
fi

[ ! -e "$2/policy.json" ] || fail "$2 already has a policy.json. Choose another folder."
check_measurements
build_image "$1"
docker push "$TEE_IMAGE"
image=$(docker inspect --format '{{index .RepoDigests 0}}' "$TEE_IMAGE")

mkdir -p "$2"
"$here/app-compose.sh" "$image" >"$2/app-compose.json"
cp "$work/measurements.txt" "$2"
"$context/assay/bin/assay" attest dstack --policy "$2/policy.json" --compose "$2/app-compose.json" \
  --measurements "$2/measurements.txt" --name "assay $(cat "$context/assay/VERSION")"
