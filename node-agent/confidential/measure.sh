#!/bin/sh
# Prints the boot measurements of the VM on the host of host.json. Needs jq, dstack-mr and dstack-acpi-tables.
#   measure.sh [--board] GUEST_IMAGE_FOLDER [QEMU_VERSION...]
#   measure.sh [--board] --settings
# Each QEMU_VERSION adds a kind of host. --settings prints the line by which build.sh recognises this output.
set -eu
size='"--cpu \(.vcpus) --memory \(.memory) --num-gpus 1"'
if [ "${1:-}" = --board ]; then
  size='.board | "--cpu \(.vcpus) --memory \(.memory) --num-gpus \(.gpus) --num-nvswitches \(.switches)"'
  shift
fi
[ $# -ge 1 ] || { sed -n '2,5s/^# //p' "$0" >&2 && exit 2; }
fail() { echo "$1" >&2 && exit 2; }
host() { jq --raw-output "$1" "$(dirname "$0")/host.json"; }

flags="$(host "$size") $(host '"--pci-hole64-size \(.pciHole64Size) --hotplug-off \(.hotplugOff)"')"
settings="Settings: $(host .image) $flags --qemu-version"
[ "$1" != --settings ] || { echo "$settings" && exit; }

metadata=$1/metadata.json
shift
[ -r "$metadata" ] || fail "Cannot read $metadata. Give the folder of the guest image $(host .image)."
# The images with and without NVIDIA's driver have the same metadata, apart from their hashes.
[ "$(basename "$(realpath "$(dirname "$metadata")")")" = "$(host .image)" ] ||
  fail "The guest image's folder must be $(host .image), as in dstack's archive."
# Without ovmf_variant, dstack-mr assumes a firmware whose RTMR0 it computes correctly only for 2 GB of memory.
jq --exit-status --arg version "$(host .dstack)" \
  '.version == $version and .is_dev != true and .ovmf_variant == "pre202505"' "$metadata" >/dev/null ||
  fail "$metadata must describe a production image of version $(host .dstack), with the ovmf_variant pre202505."

# dstack-mr assumes the wrong defaults for QEMU 9.0, and computes a wrong RTMR1 from 10.2 on.
for qemu in "$@"; do
  case $qemu in 8.2.* | 9.[12].*) ;; *) fail "Further hosts may have QEMU 8.2, 9.1 or 9.2, not $qemu." ;; esac
done

for qemu in "$(host .qemu)" "$@"; do
  # shellcheck disable=SC2086 # several arguments
  registers=$(dstack-mr measure $flags --qemu-version "$qemu" "$metadata")
  printf '%s %s\n%s\n' "$settings" "$qemu" "$registers"
done
