#!/usr/bin/env bash
# Usage, as root: systemd-box.sh FOLDER              runs this machine's systemd in new namespaces until it is stopped
#                 systemd-box.sh FOLDER COMMAND...   runs a command in there
#
# The box sees this machine's files, and its changes stay in memory. It shares the caller's network, and has no cgroup
# controllers, so it tests the units but runs no container.
set -euo pipefail

folder=$(realpath "$1")
shift

boot() {
  mount -t tmpfs -o mode=755 box "$folder/layer"
  mkdir "$folder"/layer/{upper,work,root}
  mount -t overlay -o "lowerdir=/,upperdir=$folder/layer/upper,workdir=$folder/layer/work" overlay "$folder/layer/root"
  cd "$folder/layer/root"
  # Nothing of this machine may start in there, least of all a copy of a real node.
  rm -rf opt/assay var/lib/assay-* etc/assay etc/fstab etc/systemd/system usr/lib/systemd/system-generators \
    usr/lib/systemd/system/*.wants
  mkdir -p etc/systemd/system/sysinit.target.wants
  ln -s /usr/lib/systemd/system/systemd-journald.service etc/systemd/system/sysinit.target.wants
  for unit in systemd-remount-fs.service systemd-journald-audit.socket; do ln -s /dev/null etc/systemd/system/$unit; done
  printf '[Journal]\nReadKMsg=no\n' >etc/systemd/journald.conf
  mount -t proc proc proc
  mount --bind -o ro proc/sys proc/sys
  mount -t tmpfs -o mode=755 sys sys
  mount --mkdir --bind -o ro /sys/devices sys/devices
  mount --mkdir -t cgroup2 cgroup2 sys/fs/cgroup
  mount -t tmpfs -o mode=755 run run
  mount -t tmpfs tmp tmp
  mount --mkdir --bind -o ro "$folder/shared" run/shared
  mount -t tmpfs -o mode=755 dev dev
  cp -a /dev/{null,zero,full,random,urandom,tty} dev
  mkdir -p mnt
  pivot_root . mnt
  umount -l /mnt
  exec env -i container=box setpriv --bounding-set=-sys_boot,-sys_time,-sys_module,-syslog \
    /usr/lib/systemd/systemd --unit=basic.target
}

# The box's process 1 is the only child of unshare.
enter() {
  nsenter --target "$(pgrep -P "$(cat "$folder/pid")")" --all --root --wd \
    env -i PATH=/usr/local/bin:/usr/sbin:/usr/bin HOME=/root "$@"
}

remove() {
  kill -KILL "$(cat "$folder/pid")" || true
  for _ in {1..30}; do find "$group" -depth -type d -delete 2>/dev/null && return; sleep 1; done
}

if [[ ${1:-} == --boot ]]; then boot; fi
if (($# > 0)); then
  enter "$@"
  exit
fi

mkdir -p "$folder"/{layer,shared}
group=$(findmnt -n -t cgroup2 -o TARGET | sed -n 1p)/assay-box-$$
mkdir "$group"
(
  echo $BASHPID >"$group/cgroup.procs"
  exec unshare --mount --propagation=private --pid --fork --kill-child --uts --ipc --cgroup "$0" "$folder" --boot
) &
echo $! >"$folder/pid"
trap remove EXIT
trap 'exit 143' INT TERM HUP
until [[ -d $group/init.scope ]] && enter systemctl -q is-active basic.target; do
  kill -0 $!
  sleep 0.5
done
echo "systemd is running"
wait $!
