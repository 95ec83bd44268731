#!/bin/sh
# Prints the app-compose.json that dstack measures. Needs jq.
#   app-compose.sh [--board] IMAGE@sha256:DIGEST [KEY_PROVIDER]
# KEY_PROVIDER is the MRENCLAVE of dstack's local key provider. The default is the one in host.json.
set -eu
board=
[ "${1:-}" != --board ] || { board=yes && shift; }
[ $# != 1 ] || set -- "$1" "$(jq --raw-output .keyProvider "$(dirname "$0")/host.json")"
if [ $# != 2 ] || ! printf '%s %s' "$@" | grep -Eqzx '[a-z0-9][A-Za-z0-9./:_-]*@sha256:[0-9a-f]{64} [0-9a-f]{64}'; then
  sed -n '2,4s/^# //p' "$0" >&2
  exit 2
fi

# Docker checks an image only when it pulls it. In memory, not even the disk's key can change it afterwards.
# shellcheck disable=SC2016 # the VM's shell expands it
init='for name in docker containerd sysbox; do mount -t tmpfs -o mode=711,size=64g none "/var/lib/$name" || exit 1; done'
# dstack starts Docker even if that script has not run. A confidential GPU takes no work until it is marked as ready.
# shellcheck disable=SC2016
launch='for name in docker containerd; do grep -q "/lib/$name tmpfs " /proc/mounts || exit 1; done
nvidia-smi conf-compute -srs 1'
edits="s|image: IMAGE|image: $1|"
if [ "$board" ]; then
  # The fabric manager sets the switches up. A locked switch gives its report without any privilege.
  # If a switch has failed, the agent must still start, to claim its pay. It then sells nothing.
  # shellcheck disable=SC2016
  launch='for try in $(seq 120); do systemctl is-active nvidia-fabricmanager && break; sleep 5; done
for name in ctl 0 1 2 3; do [ -e "/dev/nvidia-nvswitch$name" ] || mknod "/dev/nvidia-nvswitch$name" c 1 3; done'"
$launch"
  # The guest's container toolkit is too old to pass the switches on.
  switches=$(printf '\\n      - /dev/nvidia-nvswitch%s' ctl 0 1 2 3)
  edits="$edits; s|- /dev/ttyS0|&$switches|; s|size=100g|size=1400g|"
fi
# dstack tries to start the container only once, and the agent must return to claim its pay.
launch="$launch
until docker pull $1; do sleep 10; done"

# With ZFS, dstack would import a pool from any disk that the host attaches, and mount it where that pool says.
sed "$edits" "$(dirname "$0")/compose.yaml" |
  jq --raw-input --slurp --arg key "$2" --arg init "$init" --arg launch "$launch" '{
    manifest_version: 2,
    name: "assay",
    runner: "docker-compose",
    docker_compose_file: .,
    init_script: $init,
    pre_launch_script: $launch,
    key_provider: "local",
    key_provider_id: $key,
    local_key_provider_enabled: true,
    kms_enabled: false,
    gateway_enabled: false,
    public_logs: false,
    public_sysinfo: false,
    allowed_envs: [],
    no_instance_id: true,
    secure_time: true,
    storage_fs: "ext4"
  }'
