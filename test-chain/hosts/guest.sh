#!/usr/bin/env bash
# Usage, as root: guest.sh FOLDER make          writes a Debian 13 disk, with FOLDER/home as the user provider's home
#                 guest.sh FOLDER boot PORT     runs it under QEMU's emulation; its SSH server is at that loopback port
#
# The guest has no default route. Its connections to the tests' ports on 127.0.0.1 reach this machine's loopback.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
folder=$(realpath "$1")
debian=$("$here/make-debian13.sh")

configure() {
  echo guest >etc/hostname
  echo '127.0.0.1 localhost guest' >etc/hosts
  echo 'nameserver 127.0.0.1' >etc/resolv.conf
  install -m 755 "$here/stand-in-gpu.sh" usr/local/bin/stand-in-gpu
  cat >etc/boot.sh <<'END'
modprobe -a virtio_net loop
stand-in-gpu card
# The card hides a part of /sys, and the kernel gives a container a sysfs only if a complete one is mounted.
mount --mkdir -t sysfs sysfs /run/sysfs
until ip link set eth0 up; do sleep 1; done
ip address add 10.0.2.15/24 dev eth0
sysctl -qw net.ipv4.conf.eth0.route_localnet=1
nft 'table ip host {
  chain out { type nat hook output priority -100; ip daddr 127.0.0.1 tcp dport 20000-32000 dnat to 10.0.2.2; }
  chain post { type nat hook postrouting priority 100; oifname eth0 ip saddr 127.0.0.0/8 masquerade; }
}'
END
  printf '[Unit]\nBefore=network.target\nWants=network.target\n[Service]\nType=oneshot\nExecStart=sh /etc/boot.sh\n' \
    >etc/systemd/system/boot.service
  ln -s ../boot.service etc/systemd/system/multi-user.target.wants/
  rm -rf etc/systemd/system/{timers,default}.target.wants
  # Compiling all of AppArmor's profiles would take minutes.
  find etc/apparmor.d -maxdepth 1 -type f ! -name runc ! -name slirp4netns ! -name unprivileged_userns -delete

  chroot . useradd --uid 1000 --shell /bin/bash provider
  echo 'provider ALL=(ALL) NOPASSWD: ALL' >etc/sudoers.d/provider
  cp -aT "$folder/home" home/provider
  ssh-keygen -q -t ed25519 -N '' -C '' -f "$folder/key"
  install -D -m 600 "$folder/key.pub" home/provider/.ssh/authorized_keys
  chown -R 1000:1000 home/provider
}

case $2 in
  make)
    [[ ${ASSAY_UNSHARED:-} ]] || ASSAY_UNSHARED=1 exec unshare --mount --propagation=private "$0" "$@"
    cp --sparse=always "$debian/root.img" "$folder"
    mount --mkdir -o loop "$folder/root.img" "$folder/root"
    (cd "$folder/root" && configure)
    umount "$folder/root"
    ;;
  boot)
    # With two virtual CPUs, Java starts five times slower. The kernel has NVMe built in, so it needs no initrd.
    exec qemu-system-x86_64 -accel tcg,tb-size=1024 -cpu Nehalem -smp 1 -m 4G -nodefaults -display none -no-reboot \
      -serial stdio -device virtio-rng-pci -kernel "$debian/kernel" \
      -append 'root=/dev/nvme0n1 rootwait rw console=ttyS0 net.ifnames=0 mitigations=off systemd.firstboot=off' \
      -drive "file=$folder/root.img,format=raw,if=none,id=root" -device nvme,serial=root,drive=root \
      -netdev "user,id=link,ipv6=off,hostfwd=tcp:127.0.0.1:$3-:22" -device virtio-net-pci,netdev=link
    ;;
  *) exit 2 ;;
esac
