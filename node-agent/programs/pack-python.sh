#!/bin/sh
# Copies what runs of a conda environment into an image's folder: pack-python.sh PREFIX FOLDER.
set -eu
[ $# -eq 2 ] || { sed -n '2s/^# //p' "$0" >&2 && exit 2; }
mkdir "$2"
into=$(cd "$2" && pwd -P)
cp -al "$1/bin" "$1/lib" "$into" 2>/dev/null || cp -af "$1/bin" "$1/lib" "$into"
find "$into" \( -name __pycache__ -o -name '*.a' -o -name include \) -prune -exec rm -rf {} +

# A link that leads out of the folder works on this machine, but not in the image.
dangling=$(find "$into" -type l \( -name '*.so' -o -name '*.so.*' \) | while read -r link; do
  case $(readlink -e "$link") in "$into"/*) ;; *) echo "$link" ;; esac
done)
[ -z "$dangling" ] || { printf 'These libraries would be missing from the image:\n%s\n' "$dangling" >&2 && exit 1; }
