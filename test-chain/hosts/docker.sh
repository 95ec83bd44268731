#!/usr/bin/env bash
# Usage, as root: docker.sh FOLDER    runs Debian's Docker Engine until it is stopped, with its socket at FOLDER/socket
#                 docker.sh --path    only installs it, and prints the folder of its programs
# The packages are only unpacked, because installing them would start a system service.
set -euo pipefail

tools=${XDG_CACHE_HOME:-$HOME/.cache}/assay/docker
mkdir -p "$tools"
(
  flock 9
  # Raise the number when the list of packages changes.
  [[ ! -e $tools/complete-2 ]] || exit 0
  cd "$tools"
  apt-get download -qq docker.io containerd runc tini >&2
  for package in *.deb; do dpkg-deb --extract "$package" . && rm "$package"; done
  find usr/sbin -type f -exec mv {} usr/bin \;
  touch complete-2
) 9>"$tools/lock"
[[ $1 != --path ]] || exec echo "$tools/usr/bin"

folder=$(realpath "$1")
echo '{}' >"$folder/daemon.json"
# It changes neither this machine's firewall nor its routes. Its default limits exceed those of some machines.
PATH=$tools/usr/bin:$PATH exec dockerd --config-file "$folder/daemon.json" --host "unix://$folder/socket" \
  --data-root "$folder/data" --exec-root "$folder/run" --pidfile "$folder/pid" \
  --bridge none --iptables=false --ip-forward=false --default-ulimit nofile=4096:4096
