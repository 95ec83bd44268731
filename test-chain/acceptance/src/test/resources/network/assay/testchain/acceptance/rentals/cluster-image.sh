#!/bin/sh
# cluster-image.sh FOLDER IMAGE_SCRIPT: builds an image with Ray, Flower and this machine's PyTorch, unless it is there.
# FOLDER then has the OCI layout in images/cluster, and its digest in "digest".
set -eu
into=$1
[ ! -s "$into/digest" ] || exit 0
rm -rf "$into"
root=$into/root
packages=$root/usr/lib/python3/dist-packages
mkdir -p "$packages" "$root/usr/bin"
/usr/bin/python3 -m venv "$into/venv"
# Debian's PyTorch needs NumPy 1.
"$into/venv/bin/pip" install --quiet --no-compile --target "$packages" 'ray[default]==2.61.0' flwr==1.42.0 'numpy<2'
rm -rf "$into/venv" "$packages"/bin/uv* "$packages"/bin/py-spy "$packages"/ray/jars "$packages"/ray/rllib
mv "$packages"/bin/* "$root/usr/bin"
cp /usr/bin/torchrun "$root/usr/bin"
sed -i '1s|.*|#!/usr/bin/python3|' "$root"/usr/bin/*
debian=/usr/lib/python3/dist-packages
stdlib=$(/usr/bin/python3 -c "import sysconfig; print(sysconfig.get_path('stdlib'))")
cp -R "$debian"/torch "$debian"/torch-*.egg-info "$packages"
cp -R "$stdlib" "$root$stdlib"
rm -rf "$packages/torch/include" "$packages/torch/test" "$root$stdlib/test" "$root$stdlib"/config-*
# The image's files have no times, so Python would compile everything again in each container.
/usr/bin/python3 -m compileall -qq -f --invalidation-mode unchecked-hash "$root/usr/lib" || true
# Ray starts its workers with bash. The wheels and PyTorch load these libraries, which ldd does not list for Python.
libraries=$(dirname /usr/lib/*/libstdc++.so.6)
IMAGE_ROOT=$root "$2" "$into/images/cluster" /usr/bin/python3 /usr/bin/bash "$stdlib" "$debian/torch" \
  "$libraries/$(basename "$(readlink "$debian/torch/lib/libtorch_global_deps.so")")" \
  "$libraries/libstdc++.so.6" "$libraries/librt.so.1" "$libraries/libdl.so.2" "$libraries/libpthread.so.0" \
  "$libraries/libutil.so.1" >"$into/digest.part"
mv "$into/digest.part" "$into/digest"
