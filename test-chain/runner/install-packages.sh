#!/usr/bin/env bash
# Installs the optional Debian packages that tests use: `build` for the linters, `all` for the default tier,
# `deep` for every test.
# The tools that every run needs are installed by test-chain/package/setup.sh.
# Only root can install them. Other users get the command, and a test whose tool is missing reports a skip.
set -euo pipefail

has() { command -v "$1" >/dev/null; }

has apt-get || exit 0

packages=()
has ps || packages+=(procps)
has shellcheck || packages+=(shellcheck)

if [[ $1 != build ]]; then
  has jq || packages+=(jq)
  has z3 || packages+=(z3)
  # Container jobs run in real sandboxes.
  has podman || packages+=(podman)
  has runc || packages+=(runc)
  has bwrap || packages+=(bubblewrap)
  [[ -x /bin/busybox ]] || packages+=(busybox-static)
  # Outgoing traffic, and rentals with their volumes.
  has slirp4netns || packages+=(slirp4netns)
  has tmux || packages+=(tmux)
  [[ -x /usr/sbin/nft ]] || packages+=(nftables)
  has ip || packages+=(iproute2)
  [[ -x /usr/sbin/sshd ]] || packages+=(openssh-server)
  compgen -G '/usr/lib/*/libnss_wrapper.so' >/dev/null || packages+=(libnss-wrapper)
  has rsync || packages+=(rsync)
  has restic || packages+=(restic)
  # Services get their HTTPS addresses from Caddy.
  has caddy || packages+=(caddy)
  has curl || packages+=(curl)
  # The nodes of a cluster reach each other through Nebula.
  has nebula || packages+=(nebula)
  has docker-registry || packages+=(docker-registry)
  has softhsm2-util || packages+=(softhsm2)
  # Device readings travel through a real MQTT broker.
  has mosquitto || [[ -x /usr/sbin/mosquitto ]] || packages+=(mosquitto)
  # promtool checks the alert rules and the dashboard's queries.
  has promtool || packages+=(prometheus)
  # GPU kernels run on the CPU: OpenCL through PoCL, CUDA in an emulation that g++ compiles.
  compgen -G '/etc/OpenCL/vendors/*.icd' >/dev/null || packages+=(pocl-opencl-icd ocl-icd-libopencl1)
  has g++ || packages+=(g++)
  # The examples build container images from these programs.
  [[ -x /usr/bin/python3 ]] || packages+=(python3)
  [[ -x /usr/bin/povray ]] || packages+=(povray)
  # The package's units start under real systemd.
  [[ -x /usr/lib/systemd/systemd ]] || packages+=(systemd)
  has sudo || packages+=(sudo)
  has chromium || packages+=(chromium fonts-inter)
fi

if [[ $1 == deep ]]; then
  # The testnet story has a network namespace for each role, and a TLS proxy.
  [[ -x /usr/sbin/nginx ]] || packages+=(nginx)
  # It also balances the TCP ports of two coordinators.
  [[ -f /usr/lib/nginx/modules/ngx_stream_module.so ]] || packages+=(libnginx-mod-stream)
  # Services get certificates from a test authority, and `bench jobs` loads them with h2load.
  has pebble || packages+=(pebble)
  has h2load || packages+=(nghttp2-client)
  # The peer of `bench telemetry`, and the load of `bench jobs` on a cluster.
  has iperf3 || packages+=(iperf3)
  # Ordinary containers and rentals run on a Debian image.
  [[ -x /usr/sbin/debootstrap ]] || packages+=(debootstrap)
  # The sandbox and the agent also run on Debian 13, in a chroot and in a guest.
  has mmdebstrap || packages+=(mmdebstrap)
  has qemu-system-x86_64 || packages+=(qemu-system-x86)
  # A container job trains a model with real PyTorch.
  [[ -d /usr/lib/python3/dist-packages/torch ]] || packages+=(python3-torch python3-numpy)
fi

((${#packages[@]} > 0)) || exit 0
if ((EUID != 0)) || [[ ${ASSAY_NO_INSTALL:-} == 1 ]]; then
  echo "assay: some tests need packages that are missing. To install them: sudo apt-get install ${packages[*]}" >&2
  exit 0
fi
echo "assay: installing ${packages[*]}" >&2
apt-get update -qq
DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${packages[@]}" >/dev/null
