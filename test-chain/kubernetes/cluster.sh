#!/usr/bin/env bash
# Usage: cluster.sh FOLDER COMMAND...
#        cluster.sh --check          only install the tools and check this machine
#
# Starts a one-node Kubernetes, runs COMMAND beside it, and removes the cluster. Exits with COMMAND's code, or with 77
# and the reason if this machine cannot run a cluster. FOLDER receives the logs, including the pods' in log/pods.
#
# Everything runs in private network, mount and process namespaces without a link to the outside, so COMMAND must
# start whatever the pods connect to. It finds kubectl, helm and ctr on its PATH, already configured.
# Pods need images that were loaded with `ctr images import`, and `hostNetwork: true` to reach COMMAND's loopback ports.
# Services work, with addresses in 198.51.100.0/24. There is no DNS and no volume provisioner: create `local`
# PersistentVolumes on the node `test`. Network policies are not enforced. The runtime handler `gpu` adds a fake GPU.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)

skip() {
  echo "$*" >&2
  exit 77
}

# The control groups of containers, children first.
cgroups() { find /sys/fs/cgroup -depth -type d -regex '/sys/fs/cgroup\(/[^/]*\)?/k8s\.io\(/.*\)?'; }

remove_cluster() {
  # unshare ignores SIGTERM. Its death ends every process in the namespaces.
  for job in $(jobs -p); do kill -KILL "$job" 2>/dev/null || true; done
  for _ in {1..120}; do
    [[ -n $(cgroups) ]] || return 0
    cgroups | xargs rmdir 2>/dev/null || sleep 0.5
  done
  echo "These control groups could not be removed: $(cgroups)" >&2
}

if (($# < 2)) && [[ ${1:-} != --check ]]; then
  echo "Usage: cluster.sh FOLDER COMMAND..." >&2
  exit 2
fi
((EUID == 0)) || skip "The Kubernetes test cluster needs root."
for program in unshare ip iptables-legacy openssl; do
  command -v "$program" >/dev/null || skip "$program is missing. Install util-linux iproute2 iptables openssl"
done
unshare --net --mount --pid --fork --mount-proc true || skip "This machine does not allow new namespaces."
tools=$("$here/install-tools.sh")

# containerd's control groups are shared by the whole machine, so only one cluster runs at a time.
exec 9>/run/assay-kubernetes.lock
flock 9
[[ -z $(cgroups | xargs -I{} cat {}/cgroup.procs) ]] || skip "Another Kubernetes runs on this machine."

[[ $1 != --check ]] || exit 0

mkdir -p "$1"
trap remove_cluster EXIT
trap 'exit 130' INT TERM HUP
PATH=$tools:$PATH unshare --net --mount --pid --fork --mount-proc --kill-child "$here/node.sh" "$@" 9>&- &
wait $!
