#!/bin/sh
# Makes a container image (an OCI layout) of programs and folders that this machine has, with the libraries that they need
# and busybox for the shell, and prints its digest. It needs no container engine, and loads nothing from anywhere:
#
#   docs/examples/image.sh images/povray /usr/bin/povray /etc/povray
#
# With $IMAGE_ROOT, the image starts from that scratch folder, which is then deleted. With $IMAGE_COMPLETE too, that
# folder is a whole system: it gets no busybox, and its files keep their owners. $IMAGE_CMD names the program
# that the image runs, instead of /bin/sh.
# A provider who names the folder "images" in agent.json runs it; a consumer orders it by the digest.
set -eu
[ $# -ge 1 ] || { echo "usage: $0 FOLDER [PROGRAM-OR-FOLDER...]" >&2; exit 2; }
into=$1
shift
root=${IMAGE_ROOT:-$(mktemp -d)}
trap 'rm -rf "$root"' EXIT
chmod 755 "$root"

# copy PATH: to the same place, a program's link as what it leads to
copy() {
  [ -e "$root$1" ] && return
  mkdir -p "$root$(dirname "$1")"
  if [ -d "$1" ]; then cp -R "$1" "$root$1"; else cp -L "$1" "$root$1"; fi
}

search=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin owners=''
if [ -z "${IMAGE_COMPLETE:-}" ]; then
  search=/usr/bin:/bin owners='--owner=0 --group=0'
  mkdir -p "$root/bin" "$root/tmp" "$root/etc"
  echo 'root:x:0:0:root:/tmp:/bin/sh' >"$root/etc/passwd"
  cp /bin/busybox "$root/bin/busybox"
  for applet in $(/bin/busybox --list); do
    [ "$applet" = busybox ] || ln -s busybox "$root/bin/$applet"
  done
fi
for path in "$@"; do
  copy "$path"
  # ldd says "name => /path (address)", or "/path (address)" of the loader.
  find -H "$path" -type f \( -name '*.so' -o -path "$path" -o -path "$(readlink -f "$path")" \) -exec ldd {} + 2>/dev/null |
    sed -n 's/.*[[:space:]]\(\/[^ ]*\) (0x.*/\1/p' | sort -u | while read -r library; do copy "$library"; done
done
# No ldd names it: the C library loads it when a thread ends.
for library in /lib/*/libgcc_s.so.1; do
  if [ $# -gt 0 ] && [ -e "$library" ]; then copy "$library"; fi
done
[ -n "${IMAGE_ROOT:-}" ] || find "$root" -name __pycache__ -prune -exec rm -rf {} +

blobs=$into/blobs/sha256
rm -rf "$into"
mkdir -p "$blobs"
# keep FILE: under its digest, which is printed
keep() {
  digest=$(sha256sum "$1" | cut -d ' ' -f 1)
  mv "$1" "$blobs/$digest"
  echo "$digest"
}
size() { stat -c %s "$blobs/$1"; }
oci=application/vnd.oci.image

# No times, names or order of this machine: the same files give the same digest.
# shellcheck disable=SC2086 # two options, or none
tar --sort=name --mtime=@0 $owners --numeric-owner -C "$root" -cf "$into/layer" .
layer=$(keep "$into/layer")
architecture=$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')
printf '{"architecture":"%s","os":"linux","config":{"Env":["PATH=%s"],"Cmd":["%s"]},"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
  "$architecture" "$search" "${IMAGE_CMD:-/bin/sh}" "$layer" >"$into/config"
config=$(keep "$into/config")
printf '{"schemaVersion":2,"mediaType":"%s.manifest.v1+json","config":{"mediaType":"%s.config.v1+json","digest":"sha256:%s","size":%s},"layers":[{"mediaType":"%s.layer.v1.tar","digest":"sha256:%s","size":%s}]}' \
  "$oci" "$oci" "$config" "$(size "$config")" "$oci" "$layer" "$(size "$layer")" >"$into/manifest"
manifest=$(keep "$into/manifest")
printf '{"schemaVersion":2,"manifests":[{"mediaType":"%s.manifest.v1+json","digest":"sha256:%s","size":%s}]}' \
  "$oci" "$manifest" "$(size "$manifest")" >"$into/index.json"
printf '{"imageLayoutVersion":"1.0.0"}' >"$into/oci-layout"
echo "sha256:$manifest"
