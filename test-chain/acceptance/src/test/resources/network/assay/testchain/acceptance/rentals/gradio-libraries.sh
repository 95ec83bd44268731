#!/bin/sh
# gradio-libraries.sh FOLDER: installs Gradio for Debian's Python into FOLDER/libraries, unless it is there.
set -eu
[ ! -d "$1/libraries" ] || exit 0
rm -rf "$1"
version=$(/usr/bin/python3 -c 'import sys; print("%d.%d" % sys.version_info[:2])')
python3 -m venv "$1/venv"
"$1/venv/bin/pip" install --quiet --no-compile --only-binary=:all: --python-version "$version" --target "$1/part" \
  gradio==6.31.0
rm -rf "$1/venv"
mv "$1/part" "$1/libraries"
