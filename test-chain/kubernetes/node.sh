#!/usr/bin/env bash
# The first process in the namespaces of cluster.sh, which is the only caller. When it exits, the kernel ends the rest.
set -euo pipefail

if (($$ != 1)); then
  echo "Run cluster.sh instead: this script changes the mounts and the network of its namespaces." >&2
  exit 2
fi

logs=$(cd "$1" && pwd)/log
shift
state=/run/cluster
# Kubernetes refuses 127.0.0.0/8 for nodes and endpoints, so loopback also gets addresses reserved for documentation.
NODE_IP=192.0.2.1
SERVICES=198.51.100.0/24
PODS=203.0.113.0/24
export KUBECONFIG=$state/kubeconfig KUBECACHEDIR=$state/cache CONTAINERD_NAMESPACE=k8s.io
unset {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY

start() { "$@" >"$logs/$1.log" 2>&1 & }

await() {
  local deadline=$((SECONDS + 600))
  until "$@" >"$logs/await.log" 2>&1; do
    if ((SECONDS > deadline)); then
      echo "The cluster did not start: \"$*\" still fails. See $logs." >&2
      exit 1
    fi
    sleep 2
  done
}

isolate() {
  ip link set lo up
  ip address add "$NODE_IP/32" dev lo
  ip route add "$SERVICES" dev lo src "$NODE_IP"
  mount --make-rshared /
  mount -t tmpfs tmpfs /run
  mkdir -p "$logs" "$state"/{bin,cni,sysctl,lib,lib-work,pause}
  mount -t overlay overlay -o "lowerdir=/var/lib,upperdir=$state/lib,workdir=$state/lib-work" /var/lib
  mount --bind "$logs" /var/log
  # The kubelet writes these machine-wide settings, so it gets copies.
  for setting in vm/{overcommit_memory,panic_on_oom} kernel/{panic,panic_on_oops} kernel/keys/root_max{keys,bytes}; do
    cat "/proc/sys/$setting" >"$state/sysctl/${setting##*/}"
    mount --bind "$state/sysctl/${setting##*/}" "/proc/sys/$setting"
  done
  for suffix in "" -save -restore; do ln -s "$(command -v iptables-legacy)" "$state/bin/iptables$suffix"; done
  PATH=$state/bin:$PATH
}

start_control_plane() {
  local token
  token=$(openssl rand -hex 16)
  echo "$token,admin,admin,system:masters" >"$state/tokens.csv"
  openssl ecparam -name prime256v1 -genkey -noout -out "$state/accounts.key"
  install -m 600 /dev/stdin "$KUBECONFIG" <<YAML
apiVersion: v1
kind: Config
clusters: [{name: test, cluster: {server: "https://127.0.0.1:6443", insecure-skip-tls-verify: true}}]
users: [{name: admin, user: {token: "$token"}}]
contexts: [{name: test, context: {cluster: test, user: admin}}]
current-context: test
YAML
  start etcd --data-dir "$state/etcd" --listen-client-urls http://127.0.0.1:2379 \
    --advertise-client-urls http://127.0.0.1:2379
  start kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir "$state/certificates" \
    --advertise-address "$NODE_IP" --service-cluster-ip-range "$SERVICES" --token-auth-file "$state/tokens.csv" \
    --service-account-issuer https://127.0.0.1:6443 --service-account-key-file "$state/accounts.key" \
    --service-account-signing-key-file "$state/accounts.key" --kubelet-preferred-address-types InternalIP \
    --authorization-mode RBAC
  await kubectl get --raw /readyz
  start kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 \
    --service-account-private-key-file "$state/accounts.key" --node-monitor-grace-period 10m \
    --flex-volume-plugin-dir "$state/volume-plugins"
  start kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0
}

# Every pod needs a sandbox image, whose only process sleeps.
import_sandbox_image() (
  cd "$state/pause"
  tar -chf layer.tar -C "$(dirname "$(command -v busybox)")" busybox
  cat >config.json <<JSON
{"os": "linux", "architecture": "$(dpkg --print-architecture)", "config": {"Entrypoint": ["/busybox", "sleep", "365d"]},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum layer.tar | cut -d' ' -f1)"]}}
JSON
  echo '[{"Config": "config.json", "RepoTags": ["localhost/pause:1"], "Layers": ["layer.tar"]}]' >manifest.json
  tar -cf - layer.tar config.json manifest.json | ctr images import - >/dev/null
)

# Stands in for NVIDIA's tools. /dev/zero and /dev/full act as two GPUs, and the runtime adds the second to containers.
write_gpu_runtime() {
  install -D -m 644 /dev/stdin /run/cdi/nvidia.yaml <<YAML
cdiVersion: 0.5.0
kind: nvidia.com/gpu
devices:
  - {name: "0", containerEdits: {deviceNodes: [{path: /dev/nvidia0, hostPath: /dev/zero}]}}
  - {name: "1", containerEdits: {deviceNodes: [{path: /dev/nvidia1, hostPath: /dev/full}]}}
YAML
  install -m 755 /dev/stdin "$state/bin/gpu-runc" <<'SH'
#!/bin/sh
gpu='"devices":[{"path":"/dev/nvidia1","type":"c","major":1,"minor":7}]'
for word; do
  [ "$previous" != --bundle ] || sed -i "s|\"linux\":{|&$gpu,|" "$word/config.json"
  previous=$word
done
exec runc "$@"
SH
}

start_containerd() {
  write_gpu_runtime
  cat >"$state/cni/pods.conf" <<JSON
{"cniVersion": "0.3.1", "name": "pods", "type": "ptp",
 "ipam": {"type": "host-local", "subnet": "$PODS", "routes": [{"dst": "0.0.0.0/0"}]}}
JSON
  cat >"$state/containerd.toml" <<TOML
version = 2
root = "$state/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "localhost/pause:1"
  restrict_oom_score_adj = true
  disable_apparmor = true
  cni = {bin_dir = "$(dirname "$(realpath "$(command -v loopback)")")", conf_dir = "$state/cni"}
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
  runtime_type = "io.containerd.runc.v2"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.gpu]
  runtime_type = "io.containerd.runc.v2"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.gpu.options]
  BinaryName = "$state/bin/gpu-runc"
TOML
  start containerd --config "$state/containerd.toml"
  await ctr version
  import_sandbox_image
}

start_kubelet() {
  cat >"$state/kubelet.yaml" <<YAML
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
runtimeRequestTimeout: 10m
cgroupDriver: cgroupfs
cgroupsPerQOS: false
enforceNodeAllocatable: []
evictionHard: {memory.available: 1Mi}
imageGCHighThresholdPercent: 100
localStorageCapacityIsolation: false
oomScoreAdj: 0
makeIPTablesUtilChains: false
failSwapOn: false
resolvConf: ""
volumePluginDir: $state/volume-plugins
YAML
  start kubelet --config "$state/kubelet.yaml" --kubeconfig "$KUBECONFIG" --hostname-override test \
    --node-ip "$NODE_IP" --root-dir "$state/kubelet" --cert-dir "$state/certificates"
  # The zeros leave the kernel's connection tracking settings alone.
  start kube-proxy --kubeconfig "$KUBECONFIG" --hostname-override test --bind-address "$NODE_IP" --oom-score-adj 0 \
    --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
  await kubectl wait --for condition=Ready node/test --timeout 60s
  await kubectl get serviceaccount default
}

isolate
start_containerd
start_control_plane
start_kubelet
"$@"
