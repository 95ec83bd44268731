#!/bin/sh
# Builds a program's image as FOLDER/NAME, and its manifest as FOLDER/NAME.json. Needs BusyBox, and no container engine.
#   build.sh FOLDER hashes
#   build.sh FOLDER render                installs Blender's Python module, with micromamba
#   build.sh FOLDER lora [MODEL] [cuda]   installs PyTorch, with micromamba. With MODEL, it also measures that model.
set -eu
[ $# -ge 2 ] || { sed -n '2,5s/^# //p' "$0" >&2 && exit 2; }
here=$(cd "$(dirname "$0")" && pwd)
mkdir -p "$1"
folder=$(cd "$1" && pwd) name=$2 model='' variant=cpu gpus=0 wheels=''
shift 2
for word; do
  case $word in cpu | cuda) variant=$word ;; *) model=$word ;; esac
done

PYTORCH_VERSION=2.13.0
# Blender's module links to these even without a display.
BLENDER_LIBRARIES='libgl libxkbcommon xorg-libsm xorg-libx11 xorg-libxext xorg-libxfixes xorg-libxi xorg-libxrender xorg-libxxf86vm'

conda=$(command -v micromamba || command -v mamba || command -v conda || true) missing=''
[ -x /bin/busybox ] || missing='busybox-static'
[ -n "$conda" ] || [ "$name" = hashes ] || missing="${missing:+$missing and }micromamba"
[ -z "$missing" ] || { echo "Install $missing, and then try again." >&2 && exit 1; }

root=$(mktemp -d "$folder/.build.XXXXXX")
trap 'rm -rf "$root"' EXIT
chmod 755 "$root"
cp -R "$here/$name" "$root/program"

# Puts these conda packages and the program's requirements into the image. The environment is kept for the next build.
install_python() {
  prefix=${XDG_CACHE_HOME:-$HOME/.cache}/assay/$name-$variant-$(cksum <"$here/$name/requirements.txt" | tr ' ' -)
  if [ ! -e "$prefix/complete" ]; then
    echo "Installing $*"
    rm -rf "$prefix"
    "$conda" create -qy -p "$prefix" --override-channels -c conda-forge pip "$@"
    echo "Installing ${wheels:+$wheels }$(xargs <"$here/$name/requirements.txt")"
    "$prefix/bin/python" -m pip install -q --no-compile --root-user-action=ignore ${wheels:+"$wheels"} -r "$here/$name/requirements.txt"
    touch "$prefix/complete"
  fi
  "$here/pack-python.sh" "$prefix" "$root/python"
}

# Wheels expect libraries such as libstdc++ from the system. The GPU's driver comes from the provider's machine instead.
system_libraries() {
  find "$root/python" -type f -name '*.so*' -exec ldd {} + 2>/dev/null | grep -vF "$root" |
    sed -n 's|.*=> \(/[^ ]*\) .*|\1|p' | grep -vE '/(libcuda\.|libnvidia-)' | sort -u
}

case $name in
  render)
    # shellcheck disable=SC2086 # a list of packages
    install_python python=3.13 $BLENDER_LIBRARIES >&2
    ;;
  lora)
    if [ "$variant" = cuda ]; then
      # PyTorch's own wheel brings CUDA's libraries as plain files, and installs without a driver.
      gpus=1 wheels=torch==$PYTORCH_VERSION
      install_python python=3.12 >&2
    else
      install_python python=3.12 "pytorch=$PYTORCH_VERSION=cpu*mkl*" >&2
    fi
    echo "Checking that PyTorch trains" >&2
    "$root/python/bin/python" "$root/program/prepare.py" "$root" >&2
    ;;
esac

set --
if [ -d "$root/python" ]; then
  libc=$(dirname "$(ldd /bin/ls | sed -n 's/.*=> \(.*libc\.so\.6\).*/\1/p')")
  set -- /usr/bin/true "$libc/libm.so.6" "$libc/libdl.so.2" "$libc/libpthread.so.0" "$libc/librt.so.1" "$libc/libutil.so.1"
fi
if [ -n "$wheels" ]; then
  # shellcheck disable=SC2046 # a list of system paths
  set -- "$@" $(system_libraries)
fi
echo "Packing the image" >&2
image=$(IMAGE_ROOT=$root "$here/../../docs/examples/image.sh" "$folder/$name" "$@")
sed "s|@IMAGE@|$image|; s|\"gpus\": 0|\"gpus\": $gpus|" "$here/$name/manifest.json" >"$folder/$name.part"
mv "$folder/$name.part" "$folder/$name.json"

if [ "$name" = lora ] && [ -n "$model" ]; then
  set -- agent measure-lora "$folder/lora.json" "$model" --images "$folder" --out "$folder/lora.json"
  [ "$gpus" = 0 ] || set -- "$@" --gpu nvidia.com/gpu=0
  "$here/../../assay" "$@" >&2
fi
echo "$folder/$name.json"
