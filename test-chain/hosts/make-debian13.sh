#!/usr/bin/env bash
# Writes a Debian 13 disk with a provider's packages and its kernel into the cache, once. Prints their folder.
set -euo pipefail

# Raise the number when this script changes what it installs.
folder=${XDG_CACHE_HOME:-$HOME/.cache}/assay/debian13-2
mkdir -p "$(dirname "$folder")"
exec 9>"$folder.lock"
flock 9
[[ ! -d $folder ]] || exec echo "$folder"

# shellcheck disable=SC2016 # apt expands it.
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
if [[ -z $mirror ]]; then
  echo "apt knows no Debian mirror. Run apt-get update on a Debian host." >&2
  exit 1
fi

part=$folder.part
rm -rf --one-file-system "$part"
mkdir "$part"
apt-config dump | sed -nE '/^Acquire::https?::/p' >"$part/apt.conf"

# In a mount namespace, so that an interrupted run leaves no mounts.
# shellcheck disable=SC2016 # The hook expands it.
unshare --mount --propagation=private mmdebstrap --variant=essential \
  --aptopt="$part/apt.conf" --dpkgopt=force-unsafe-io \
  --include=linux-image-cloud-amd64,tiny-initramfs,systemd-sysv,udev,apparmor,e2fsprogs,procps,busybox-static \
  --include=podman,runc,slirp4netns,nftables,iproute2,openssh-server,libnss-wrapper,rsync,restic,sudo,curl,kmod,dbus,libstdc++6 \
  --customize-hook='rm "$1/etc/apt/apt.conf.d/99mmdebstrap"' \
  trixie "$part/root" "deb $mirror trixie main" >&2

cp "$part"/root/boot/vmlinuz-* "$part/kernel"
/usr/sbin/mkfs.ext4 -q -d "$part/root" "$part/root.img" 12G >&2
rm -rf --one-file-system "$part/root" "$part/apt.conf"
mv "$part" "$folder"
echo "$folder"
