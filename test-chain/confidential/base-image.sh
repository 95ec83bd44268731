#!/usr/bin/env bash
# Usage, as root: base-image.sh RENDERER NAME
# Imports a stand-in for vLLM's own image into Docker: Debian 13, Python from conda-forge, and the packages of
# Assay's renderer in the folder RENDERER. Those are the official vLLM and its libraries from PyPI.
set -euo pipefail

renderer=$1
requirements=$(dirname "$0")/../../node-agent/confidential/requirements.txt
python=$("$renderer/bin/python" -c 'import sys; print("%d.%d" % sys.version_info[:2])')
packages=lib/python$python/site-packages
# Raise the number when make_system changes what it installs.
system=${XDG_CACHE_HOME:-$HOME/.cache}/assay/vllm-base-1-python$python

make_system() {
  local part=$system.part mirror
  # shellcheck disable=SC2016 # apt expands it.
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
  : "${mirror:?apt knows no Debian mirror. Run apt-get update on a Debian host.}"
  rm -rf --one-file-system "$part"
  apt-config dump | sed -nE '/^Acquire::https?::/p' >"$work/apt.conf"
  # In a mount namespace, so that an interrupted run leaves no mounts.
  unshare --mount --propagation=private mmdebstrap --variant=essential --include=procps,libstdc++6,libnuma1 \
    --aptopt="$work/apt.conf" --dpkgopt=force-unsafe-io trixie "$part" "deb $mirror trixie main"
  rm -r "${part:?}/usr/local"
  micromamba create --quiet --yes --prefix "$part/usr/local" --relocate-prefix /usr/local \
    --override-channels --channel conda-forge "python=$python"
  rm -r "${part:?}/usr/local/$packages"
  mv "$part" "$system"
}

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
exec 9>"$system.lock"
flock 9
[[ -d $system ]] || make_system

# vLLM's image has bytecode. Without it, every start in the read-only container would compile thousands of modules.
env -u PYTHONDONTWRITEBYTECODE VLLM_TARGET_DEVICE=cpu CUDA_VISIBLE_DEVICES= "$renderer/bin/vllm" --version

added=$work/root
mkdir -p "$added/etc" "$added/usr/local/bin"
sed '1c#!/usr/local/bin/python3' "$renderer/bin/vllm" | install -m 755 /dev/stdin "$added/usr/local/bin/vllm"
# The image lacks Jinja, so that the Dockerfile must install a pin. The build has no network, and finds its wheel here.
"$renderer/bin/pip" download --quiet --no-deps --dest "$added/opt/wheels" "$(grep '^jinja2==' "$requirements")"
printf '[global]\nno-index = true\nfind-links = /opt/wheels\n' >"$added/etc/pip.conf"

tar --create --directory "$system" . --directory "$added" ./etc/pip.conf ./opt/wheels ./usr/local/bin/vllm \
  --directory "$renderer" --exclude "$packages/jinja2*" --transform 's|^lib/|./usr/local/lib/|S' "$packages" |
  docker import --change 'ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin' --change 'WORKDIR /vllm-workspace' \
    --change 'ENTRYPOINT ["vllm", "serve"]' - "$2"
