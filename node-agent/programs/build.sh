#!/bin/sh
# Builds a program's image as FOLDER/NAME, and its manifest as FOLDER/NAME.json. Needs BusyBox, and no container engine.
#   build.sh FOLDER hashes
#   build.sh FOLDER render              packs Debian's Blender from this machine
#   build.sh FOLDER lora MODEL [cuda]   installs PyTorch with micromamba, and packs the model's weights
set -eu
[ $# -ge 2 ] || { sed -n '2,5s/^# //p' "$0" >&2 && exit 2; }
here=$(cd "$(dirname "$0")" && pwd)
mkdir -p "$1"
folder=$(cd "$1" && pwd) name=$2 model=${3:-} variant=${4:-cpu} revision='' gpus=0
root=$(mktemp -d "$folder/.build.XXXXXX")
trap 'rm -rf "$root"' EXIT
chmod 755 "$root"
cp -R "$here/$name" "$root/program"

need() { command -v "$1" >/dev/null || { echo "$1 is missing. $2" >&2 && exit 1; }; }

# The environment is kept for the next model.
install_python() {
  prefix=${XDG_CACHE_HOME:-$HOME/.cache}/assay/lora-$variant-$(cksum <"$here/lora/requirements.txt" | tr ' ' -)
  if [ ! -e "$prefix/complete" ]; then
    need micromamba "It installs PyTorch from conda-forge."
    rm -rf "$prefix"
    micromamba create -qy -p "$prefix" --override-channels -c conda-forge python=3.12 pip "pytorch=2.13.0=$variant*mkl*"
    "$prefix/bin/python" -m pip install -q --no-compile -r "$here/lora/requirements.txt"
    touch "$prefix/complete"
  fi
  mkdir "$root/python"
  cp -al "$prefix/bin" "$prefix/lib" "$root/python" 2>/dev/null || cp -af "$prefix/bin" "$prefix/lib" "$root/python"
  find "$root/python" \( -name __pycache__ -o -name '*.a' -o -name include \) -prune -exec rm -rf {} +
}

set --
case $name in
  render)
    need blender "Install it with: apt-get install blender"
    set -- /usr/bin/blender /usr/bin/python3 /usr/share/blender /usr/lib/python3.* /etc/ld.so.cache
    ;;
  lora)
    install_python >&2
    [ "$variant" = cpu ] || gpus=1
    revision=$("$root/python/bin/python" "$root/program/prepare.py" "${model:?Name a model.}" "$root/model")
    libc=$(dirname "$(ldd /bin/ls | sed -n 's/.*=> \(.*libc\.so\.6\).*/\1/p')")
    set -- /usr/bin/true "$libc/libm.so.6" "$libc/libdl.so.2" "$libc/libpthread.so.0" "$libc/librt.so.1" "$libc/libutil.so.1"
    ;;
esac
image=$(IMAGE_ROOT=$root "$here/../../docs/examples/image.sh" "$folder/$name" "$@")
sed "s|@IMAGE@|$image|; s|@MODEL@|$model|; s|@REVISION@|$revision|; s|\"gpus\": 0|\"gpus\": $gpus|" \
  "$here/$name/manifest.json" >"$folder/$name.part"
mv "$folder/$name.part" "$folder/$name.json"
echo "$folder/$name.json"
