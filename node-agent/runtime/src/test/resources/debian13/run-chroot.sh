#!/usr/bin/env bash
# Usage: run-chroot.sh ROOT SCRATCH JAVA_HOME CLASS_PATH MAIN_CLASS [ARGUMENT...]
# Runs a Java program in a copy of the disk of make-debian13.sh, on this machine's kernel and without a network.
set -euo pipefail

[[ ${ASSAY_UNSHARED:-} ]] || ASSAY_UNSHARED=1 exec unshare --mount --net --propagation=private bash "$0" "$@"

root=$1 scratch=$2 jdk=$3 class_path=$4
IFS=: read -ra entries <<<"$class_path"
shift 4

cp --sparse=always "$root/root.img" "$scratch"
mount --mkdir -o loop "$scratch/root.img" "$scratch/root"
cd "$scratch/root"
for entry in "${entries[@]}"; do
  [[ ! -e $entry ]] || cp -rL --parents "$entry" .
done
mount --mkdir --bind -o ro "$jdk" jdk
for folder in proc sys dev; do mount --rbind "/$folder" "$folder"; done
mount -t tmpfs run run
ip link set lo up

# The kernel refuses user namespaces after a plain chroot.
export PATH=/usr/sbin:/usr/bin
pivot_root . mnt
umount -l /mnt
exec 2>&1
podman --version
ssh -V
exec env -i HOME=/root PATH=$PATH /jdk/bin/java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
  --enable-native-access=ALL-UNNAMED -cp "$class_path" "$@"
