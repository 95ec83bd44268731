#!/bin/sh
# Builds and pushes the image of a confidential VM, and writes app-compose.json and policy.json. Needs Docker and jq.
#   build.sh PACKAGE.tar.gz FOLDER
#   build.sh --no-push PACKAGE.tar.gz
# TEE_IMAGE names the image. VLLM_IMAGE is vllm/vllm-openai:v0.36.0 with its digest. DSTACK_MR is the output of
# measure.sh, and DSTACK_MR_BOARD, if set, that of measure.sh --board. --no-push only builds, and needs neither.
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
#   check_measurements VARIABLE VALUE [--board]
check_measurements() {
  settings=$("$here/measure.sh" ${3:+"$3"} --settings)
  file=$work/measurements${3:+-board}.txt
  # GitHub's form for variables saves CRLF.
  printf '%s\n' "$2" | tr -d '\r' >"$file"
  if ! grep -Fqx "$settings $(jq --raw-output .qemu "$here/host.json")" "$file" ||
    grep '^Settings:' "$file" | grep -Fqv "$settings "; then
    fail "$1 was not measured for the settings in host.json. Set it to the output of measure.sh${3:+ $3}."
  fi
}

#   add_vm FOLDER [--board]
add_vm() {
  compose=$1/app-compose${2:+-board}.json
  measurements=measurements${2:+-board}.txt
  "$here/app-compose.sh" ${2:+"$2"} "$image" >"$compose"
  cp "$work/$measurements" "$1"
  "$context/assay/bin/assay" attest dstack ${2:+"$2"} --policy "$1/policy.json" --compose "$compose" \
    --measurements "$1/$measurements" --name "assay $(cat "$context/assay/VERSION")"
}

if [ "$1" = --no-push ]; then
  build_image "$2"
  exit
fi

[ ! -e "$2/policy.json" ] || fail "$2 already has a policy.json. Choose another folder."
check_measurements DSTACK_MR "${DSTACK_MR:?}"
[ -z "${DSTACK_MR_BOARD:-}" ] || check_measurements DSTACK_MR_BOARD "$DSTACK_MR_BOARD" --board
build_image "$1"
docker push "$TEE_IMAGE"
image=$(docker inspect --format '{{index .RepoDigests 0}}' "$TEE_IMAGE")

mkdir -p "$2"
add_vm "$2"
[ -z "${DSTACK_MR_BOARD:-}" ] || add_vm "$2" --board
