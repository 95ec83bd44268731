#!/bin/sh
# bin/assay of a package: runs a command on the package's own Java runtime. It writes nothing into the package.
# ASSAY_JAVA_OPTS adds JVM options.
set -u

self=$0
case $self in */*) ;; *) [ -f "$self" ] && self=./$self || self=$(command -v -- "$self") ;; esac
while [ -L "$self" ]; do
  target=$(readlink "$self")
  case $target in /*) self=$target ;; *) self=${self%/*}/$target ;; esac
done
home=$(CDPATH='' cd -P "${self%/*}/.." && pwd -P) || exit 1
# shellcheck source=test-chain/package/commands.sh
. "$home/libexec/commands.sh"

usage() {
  list_commands assay
  printf "\nRun \`assay COMMAND --help\` for the options of a command.\n"
}

case ${1:-} in
  help | --help | -h) usage && exit 0 ;;
  --version | -V) read -r version <"$home/VERSION" && echo "assay $version" && exit 0 ;;
  "") usage >&2 && exit 2 ;;
  bench | test | package | manual) say "\"$1\" needs the source code. Run ./assay $1 in a checkout." && exit 2 ;;
esac
select_command "$1" || { say_unknown assay "$1" && exit 2; }
case $home in
  *:*) say "Java cannot run from a path with a colon. Move $home to another folder." && exit 3 ;;
esac

export ASSAY_HOME="$home" ASSAY_ANVIL="${ASSAY_ANVIL:-$home/libexec/anvil}"
# The machine's own PostgreSQL and micromamba come first.
export PATH="${PATH:+$PATH:}$home/postgres/bin:$home/libexec"
# A restored database must also open in the image, which has only the package's PostgreSQL.
[ "$1 ${2:-}" != "coordinator restore" ] || PATH=$home/postgres/bin:$PATH
if wants_llama "$@"; then "$home/libexec/install-llama.sh" || exit; fi
case $1 in agent | oracle | coordinator) export ASSAY_LLAMA_INSTALLER="$home/libexec/install-llama.sh" ;; esac

# The JVM ignores a cache that no longer matches the jars or the options.
cache=-Dassay.cache=none
[ ! -f "$home/lib/$archive.aot" ] || cache=-XX:AOTCache=$home/lib/$archive.aot
exec_java "$home/runtime" "${XDG_STATE_HOME:-${HOME:-.}/.local/state}/assay" "$cache" \
  "--class-path=$home/lib/$archive.jar" "$@"
