#!/usr/bin/env bash
# Usage: run-guest.sh ROOT SCRATCH JAVA_HOME CLASS_PATH MAIN_CLASS [ARGUMENT...]
# Boots the folder ROOT of make-debian13.sh without changing it, runs a Java program, and prints the console.
set -euo pipefail

root=$1 scratch=$2 jdk=$3
IFS=: read -ra entries <<<"$4"
shift 4

files=$scratch/files
mkdir -p "$files/jdk" "$files/classes"
tar -C "$jdk" -c --dereference --ignore-failed-read --exclude=src.zip bin conf lib | tar -C "$files/jdk" -x
class_path=
for i in "${!entries[@]}"; do
  [[ -e ${entries[i]} ]] || continue
  cp -rL "${entries[i]}" "$files/classes/$i"
  class_path+=${class_path:+:}/mnt/classes/$i
done

cat >"$files/run" <<END
exec >/dev/ttyS0 2>&1
uname -r; podman --version; runc --version; ssh -V; stat -f -c %T /sys/fs/cgroup
HOME=/root /mnt/jdk/bin/java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED \\
  -Djava.io.tmpdir=/var/tmp -cp $class_path $*
END
/usr/sbin/mkfs.ext4 -q -d "$files" "$scratch/files.img" 2G
rm -r "$files"

options=(
  root=/dev/nvme0n1 rootwait rw console=ttyS0 quiet panic=-1 mitigations=off systemd.firstboot=off
  "systemd.run=\"/bin/sh -c 'modprobe virtio_blk && mount /dev/vda /mnt && sh /mnt/run'\""
  systemd.run_success_action=poweroff-immediate systemd.run_failure_action=poweroff-immediate
)
# The kernel has NVMe built in, so it needs no initrd.
exec qemu-system-x86_64 -accel tcg -cpu Nehalem -smp 2 -m 3G -nodefaults -nic none -display none -no-reboot \
  -serial stdio -device virtio-rng-pci -kernel "$root/kernel" -append "${options[*]}" \
  -drive "file=$root/root.img,format=raw,if=none,id=root,snapshot=on" -device nvme,serial=root,drive=root \
  -drive "file=$scratch/files.img,format=raw,if=virtio"
