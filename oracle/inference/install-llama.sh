#!/bin/sh
# Installs the pinned llama.cpp into Assay's cache unless this machine has it. With the argument `official`, it tries the
# project's own build for this machine's GPU first. Otherwise, and as the fallback, it takes conda-forge's.
# Exits with 0 even if it cannot install: the commands that need llama.cpp report what they leave out.
set -u

BUILD=9222
RELEASE=v1.0.0
releases=${ASSAY_LLAMA_RELEASES-https://api.github.com/repos/ggml-org/llama.cpp/releases}
cache=${XDG_CACHE_HOME:-${HOME:-}/.cache}/assay
link=$cache/llama.cpp
log=$cache/llama.cpp-install.log
# A conda environment cannot be moved. It is built in a folder of its own and linked only when it is complete.
prefix=$link-$BUILD.$$

say() { printf 'assay: %s\n' "$*" >&2; }

remove_interrupted_installs() {
  for folder in "$link-$BUILD".*; do
    kill -0 "${folder##*.}" 2>/dev/null || [ -e "$link" ] || rm -rf "$folder"
  done
  [ -e "$link" ] || rm -f "$link"
}

install_variant() {
  say "installing llama.cpp build $BUILD ($1) from conda-forge into $link (log: $log)"
  rm -rf "$prefix"
  "$installer" create --yes --prefix "$prefix" --override-channels --channel conda-forge "llama.cpp=$BUILD=$1*" \
    >>"$log" 2>&1 </dev/null && "$prefix/bin/llama-server" --version >>"$log" 2>&1
}

find_gpu() {
  if [ "$(uname -sm)" = "Darwin arm64" ]; then echo metal
  elif nvidia-smi --list-gpus 2>/dev/null | grep -q '^GPU'; then echo cuda
  elif rocminfo 2>/dev/null | grep -q 'Device Type: *GPU'; then echo rocm
  elif vulkaninfo --summary 2>/dev/null | grep -Eq '(DISCRETE|INTEGRATED)_GPU'; then echo vulkan
  else echo cpu
  fi
}

# Prints the pattern for the end of this machine's archive name.
platform() {
  arch=$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')
  case "$(uname -s) $gpu" in
    Darwin*) echo "macos-$arch" ;;
    *cuda) if [ "$arch" = x64 ]; then echo "ubuntu-cuda-12[0-9.]*-x64"; else echo "ubuntu-cuda-[0-9.]*-$arch"; fi ;;
    *cpu) echo "ubuntu-$arch" ;;
    *) echo "ubuntu-${gpu}[-0-9.]*-$arch" ;;
  esac
}

get() { curl --fail --location --connect-timeout 20 --speed-limit 1 --speed-time 60 "$@"; }

# Saves the file of the release $1 whose name matches $2 as $prefix/download, if it has the published digest.
download() {
  asset=$(get --silent --show-error "$releases/tags/$1" | tr ',{' '[\n*]' | awk -F'"' -v name="/$2\$" '
    $2 == "digest" { digest = $4 }
    $2 == "browser_download_url" { if ($4 ~ name && !found++) print digest, $4; digest = "" }')
  case $asset in "sha256:"*" http"*) ;; *) say "the release $1 has no file $2 with a SHA-256 digest" && return 1 ;; esac
  get --progress-bar --output "$prefix/download" "${asset#* }" || return
  sum=$({ sha256sum 2>/dev/null || shasum -a 256; } <"$prefix/download")
  [ "sha256:${sum%% *}" = "${asset%% *}" ] || { say "${asset##*/} does not match its published digest" && return 1; }
}

unpack() { download "$tag" "$1" && tar -xzf "$prefix/download" --strip-components 1 -C "$prefix/bin"; }

uses_gpu() { "$prefix/bin/llama-server" --list-devices 2>>"$log" | grep -q '([1-9][0-9]* MiB, '; }

# Succeeds unless this is Linux with a glibc older than 2.$1.
has_glibc() {
  glibc=$(getconf GNU_LIBC_VERSION 2>/dev/null) || return 0
  [ "$(echo "$glibc" | cut -d. -f2)" -ge "$1" ] && return
  say "the official $gpu build needs glibc 2.$1, but this machine has $glibc"
  return 1
}

# The CUDA build comes from Ubuntu 24.04, and the others from 22.04. NVIDIA's driver also has Vulkan.
choose_official() {
  if [ "$gpu" = cuda ] && ! has_glibc 38; then gpu=vulkan; fi
  has_glibc 35
}

# Runs the installation $1 unless it failed within the last day, so that a service does not download it every minute.
unless_failed() {
  failed=$link-$1.failed
  if [ -n "$(find "$failed" -mmin -1440 2>/dev/null)" ]; then
    say "the $1 build failed within the last day ($(cat "$failed")). Delete $failed to try again."
    return 1
  fi
  "install_$1" && return
  tail -n 1 "$log" >"$failed"
  say "the $1 build cannot be used on this machine. $(cat "$failed")"
  return 1
}

is_pinned() { llama-server --version 2>&1 | grep -Eq "^version: ($BUILD|${RELEASE#v})( |\$)"; }

# A release has no programs of its own. It names the nightly build of the same commit.
install_official() {
  choose_official || return
  say "installing llama.cpp $RELEASE ($gpu) into $link (log: $log)"
  mkdir -p "$prefix/bin" && download "$RELEASE" nightly-tag.txt && tag=$(tr -cd 'a-z0-9' <"$prefix/download") &&
    unpack "llama-$tag-bin-$(platform).tar.gz" &&
    { [ "$gpu" != cuda ] || unpack "cudart-llama-$tag-bin-$(platform).tar.gz"; } &&
    rm "$prefix/download" && "$prefix/bin/llama-server" --version >>"$log" 2>&1 && { [ "$gpu" = cpu ] || uses_gpu; }
}

install_conda() { install_variant "$variant" || { [ "$variant" = cuda ] && install_variant cpu; }; }

install_any() {
  { [ "$official" = yes ] && unless_failed official; } || { [ -n "$installer" ] && unless_failed conda; }
}

if [ -n "${ASSAY_LLAMA_HOME:-}" ] || [ -e "$link" ] || is_pinned; then exit 0; fi
other=$(command -v llama-server)

gpu=${ASSAY_LLAMA_BACKEND:-$(find_gpu)} variant=cpu official=no
if [ "$gpu" = cuda ]; then variant=cuda; fi
if [ "${1:-}" = official ] && [ -n "$releases" ]; then official=yes; fi
manual="micromamba create -p '$link' -c conda-forge 'llama.cpp=$BUILD=$variant*'"

if ! installer=$(command -v micromamba || command -v mamba || command -v conda) && [ "$official" = no ]; then
  [ -z "$other" ] || exit 0
  say "llama.cpp, which runs chat models, is not installed. Install micromamba and run: $manual"
  say "To use another installation of llama.cpp, set ASSAY_LLAMA_HOME to its folder."
  exit 0
fi

if [ "${ASSAY_NO_INSTALL:-}" = 1 ]; then
  [ -z "$other" ] || exit 0
  say "llama.cpp, which runs chat models, is not installed. To install it, run: $manual"
  exit 0
fi

mkdir -p "$cache" && : >>"$log" || exit 0
remove_interrupted_installs
trap 'rm -rf "$prefix"; exit 130' INT TERM HUP
if install_any; then
  if [ "$gpu" != cpu ] && [ -n "$other" ] && ! uses_gpu; then
    # The build on the PATH may be the only one that can use this GPU.
    echo "it cannot use the GPU" >"$failed"
    rm -rf "$prefix"
    exit 0
  fi
  [ "$gpu" = cpu ] || uses_gpu ||
    say "WARNING: this llama.cpp cannot use the GPU ($gpu), so chats run on the CPU. Set ASSAY_LLAMA_HOME to a build that can."
  trap - INT TERM HUP
  # Another process may have finished first.
  if [ -e "$link" ] || ! ln -sn "${prefix##*/}" "$link"; then rm -rf "$prefix"; fi
else
  rm -rf "$prefix"
  say "llama.cpp could not be installed; $log has the cause. To try again by hand, run: $manual"
fi
