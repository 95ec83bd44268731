#!/bin/sh
# debian-image.sh FOLDER IMAGE_SCRIPT: builds a Debian image from this machine's package sources, unless it is there.
# FOLDER then has the OCI layout in images/debian, its digest in "digest", and an APT repository in "mirror".
set -eu
into=$1
[ ! -s "$into/digest" ] || exit 0
rm -rf "$into"
mkdir -p "$into/mirror"
root=$into/root
# shellcheck source=/dev/null
suite=$(. /etc/os-release && echo "$VERSION_CODENAME")
# shellcheck disable=SC2016 # apt expands it
source=$(apt-get indextargets --format '$(REPO_URI)' "Codename: $suite" 'Component: main' | head -n 1)
/usr/sbin/debootstrap --variant=minbase --include=python3,python3-venv,nginx "$suite" "$root" "$source"
rm -rf "${root:?}"/dev/* "$root"/var/cache/apt/archives/*.deb "$root"/var/lib/apt/lists/* "$root"/usr/share/doc "$root"/usr/share/locale
: >"$root/etc/apt/sources.list"
/usr/bin/python3 -m venv "$into/venv" --without-pip
PYTHONPATH=$(echo "$root"/usr/share/python-wheels/pip-*.whl) "$into/venv/bin/python" -m pip install --quiet --target "$root/opt/lab" jupyterlab
rm -rf "$into/venv"

cd "$into/mirror"
apt-get download hello
deb=$(echo hello_*.deb)
mkdir -p "$root/opt/debs"
cp "$deb" "$root/opt/debs"
{
  dpkg-deb --field "$deb"
  printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n' "$deb" "$(stat -c %s "$deb")" "$(sha256sum "$deb" | cut -d ' ' -f 1)"
} >Packages
IMAGE_ROOT=$root IMAGE_COMPLETE=1 "$2" "$into/images/debian" >"$into/digest.part"
mv "$into/digest.part" "$into/digest"
