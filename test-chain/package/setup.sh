# shellcheck shell=sh
# Finds the tools that a checkout needs, and installs missing ones with a package manager. Sourced by ./assay.
# Each tool has a function has_TOOL and a row in package_names.

JDK_WANTED=25
NODE_WANTED=20
POSTGRES_VERSION=17.12.0
LOCK_WAIT_MAX_S=3600

cache=${XDG_CACHE_HOME:-${HOME:-}/.cache}/assay
# Tools from conda-forge and the portable PostgreSQL. They exist only if the machine's own were missing or too old.
tools=$cache/tools
# Where package managers put programs that are not on the PATH. Tests move these below a folder of their own.
system=${ASSAY_SYSTEM_ROOT:-}

has() { command -v "$1" >/dev/null; }

# Puts the folder $1 first on the PATH, if it has the program $2.
prefer() {
  [ -x "$1/$2" ] || return 0
  case $PATH in "$1":*) ;; *) export PATH="$1:$PATH" ;; esac
}

# --- Finding tools. ---

# Accepts the JDK in the folder $1 if it is new enough. Reads its `release` file, which is faster than starting it.
try_jdk() {
  [ -x "$1/bin/java" ] && [ -x "$1/bin/javac" ] && [ -f "$1/release" ] || return 1
  found_version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release")
  [ "${found_version:-0}" -ge "$JDK_WANTED" ] && export JAVA_HOME="$1"
}

has_jdk() {
  for candidate in "${JAVA_HOME:-/nonexistent}" "$system"/usr/lib/jvm/* "$system"/opt/* "$system"/opt/*/Contents/Home \
    "${HOME:-/nonexistent}"/.sdkman/candidates/java/* "${HOME:-/nonexistent}"/.jdks/* \
    "$system"/Library/Java/JavaVirtualMachines/*/Contents/Home "$tools/jdk/lib/jvm"; do
    try_jdk "$candidate" && return
  done
  if on_path=$(command -v java); then
    while [ -L "$on_path" ]; do
      target=$(readlink "$on_path")
      case $target in /*) on_path=$target ;; *) on_path=${on_path%/*}/$target ;; esac
    done
    try_jdk "${on_path%/*/*}" && return
  fi
  if [ -x "$system/usr/libexec/java_home" ]; then
    try_jdk "$("$system/usr/libexec/java_home" -v "$JDK_WANTED+" 2>/dev/null)" && return
  fi
  has brew || return 1
  for candidate in "$(brew --prefix)"/opt/openjdk*/libexec; do
    if try_jdk "$candidate/openjdk.jdk/Contents/Home" || try_jdk "$candidate"; then return; fi
  done
  return 1
}

has_maven() {
  for mvn in "${MAVEN_HOME:-/nonexistent}/bin/mvn" "$tools/maven/bin/mvn" "$(command -v mvn)"; do
    [ -x "$mvn" ] || continue
    case $("$mvn" -B --version 2>/dev/null) in
      *"Apache Maven 3."[0-7].* | *"Apache Maven 3.8."[0-6]*) ;;
      *) return 0 ;;
    esac
  done
  return 1
}

has_node() {
  prefer "$tools/node/bin" node
  has node && has npm || return 1
  node_version=$(node --version)
  node_version=${node_version#v}
  [ "${node_version%%.*}" -ge "$NODE_WANTED" ]
}

has_python() {
  prefer "$tools/python/bin" python3
  python3 -c 'import ensurepip, venv' 2>/dev/null
}

# The Java side searches the same folders, and checks the version.
has_postgres() {
  [ ! -d "$tools/postgres" ] || PATH=$PATH:$tools/postgres/bin
  has postgres && return
  for program in "$system"/usr/lib/postgresql/*/bin/postgres "$system"/usr/pgsql-*/bin/postgres \
    "$system"/opt/homebrew/opt/postgresql@*/bin/postgres "$system"/usr/local/opt/postgresql@*/bin/postgres; do
    [ -x "$program" ] && return
  done
  return 1
}

# macOS's tar reads xz archives by itself.
has_xz() {
  prefer "$tools/xz/bin" xz
  has xz || [ "$(uname -s)" = Darwin ]
}

has_busybox() { has busybox; }

has_sandbox() { has podman || has bwrap; }

has_conda() {
  [ ! -x "${HOME:-}/.local/bin/micromamba" ] || PATH=$PATH:$HOME/.local/bin
  conda=$(command -v micromamba || command -v mamba || command -v conda)
}

# --- Installing tools. ---

# Sets the description of the tool $1 and its packages for each manager. An empty value means that there is none.
package_names() {
  case $1 in
    jdk) title="JDK $JDK_WANTED" apt=openjdk-$JDK_WANTED-jdk-headless dnf=java-$JDK_WANTED-openjdk-devel brew=openjdk@$JDK_WANTED forge=openjdk=$JDK_WANTED ;;
    maven) title="Maven 3.8.7" apt=maven dnf=maven brew=maven forge="--no-deps maven=3" ;;
    node) title="Node.js $NODE_WANTED" apt="nodejs npm" dnf="nodejs npm" brew=node forge="nodejs>=$NODE_WANTED" ;;
    python) title="Python 3 with venv" apt=python3-venv dnf=python3 brew=python forge=python=3.12 ;;
    postgres) title=PostgreSQL apt=postgresql dnf=postgresql-server brew=postgresql@17 forge=postgresql ;;
    xz) title=xz apt=xz-utils dnf=xz brew=xz forge=xz ;;
    busybox) title=BusyBox apt=busybox-static dnf=busybox brew='' forge='' ;;
    sandbox) title=podman apt="podman runc" dnf=podman brew='' forge='' ;;
    conda) title=micromamba apt=micromamba dnf=micromamba brew=micromamba forge='' ;;
  esac
}

# Whether apt's package for the tool $1 is new enough. Older releases of Debian and Ubuntu have no JDK 25 or Node.js 20.
apt_offers() {
  offered=$(LC_ALL=C apt-cache policy "${apt%% *}" 2>/dev/null | sed -n 's/^ *Candidate: \([0-9]*:\)\{0,1\}\([0-9].*\)/\2/p')
  case $1:$offered in
    *: | maven:3.[0-7].* | maven:3.8.[0-6]*) return 1 ;;
    node:*) [ "${offered%%.*}" -ge "$NODE_WANTED" ] ;;
  esac
}

# Runs a package manager. Its output goes to the log, and sudo asks for a password on the terminal.
# apt and Homebrew fail at once while another process has their lock, as a new machine's automatic updates do for
# minutes. apt's own DPkg::Lock::Timeout does not cover `apt-get update`. dnf and conda wait by themselves.
logged() {
  say "  $*"
  waited_s=0
  # The empty lines keep an earlier attempt's error out of the lines that are searched.
  until { printf '\n\n\n\n' && LANGUAGE=C "$@"; } >>"$install_log" 2>&1 </dev/null; do
    if ! holder=$(tail -n 4 "$install_log" | grep -E 'Could not get lock|has already locked'); then
      say "  That failed. The output is in $install_log."
      return 1
    elif [ "$waited_s" -ge "$LOCK_WAIT_MAX_S" ]; then
      say "  The package manager is still locked after $LOCK_WAIT_MAX_S s. $holder"
      return 1
    fi
    [ $((waited_s % 60)) != 0 ] || say "  Waiting up to $((LOCK_WAIT_MAX_S - waited_s)) s for another installation. $holder"
    sleep 5
    waited_s=$((waited_s + 5))
  done
}

# Sets $sudo to what runs a command as root, or fails if nothing can.
can_be_root() {
  sudo=
  [ "$(id -u)" != 0 ] || return 0
  sudo=sudo
  has sudo && { sudo -n true 2>/dev/null || { [ -t 0 ] && [ -t 2 ]; }; }
}

# shellcheck disable=SC2086 # Package lists are split into words on purpose.
install_with_apt() {
  has apt-get && can_be_root || return 1
  [ -n "${apt_updated:-}" ] || logged $sudo apt-get update
  apt_updated=yes
  apt_offers "$1" && logged $sudo env DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends $apt
}

# shellcheck disable=SC2086
install_with_dnf() { has dnf && can_be_root && logged $sudo dnf install -y $dnf; }

install_with_brew() { [ -n "$brew" ] && has brew && [ "$(id -u)" != 0 ] && logged brew install "$brew"; }

# Makes the complete folder $2 the tool $1. An interrupted installation is never linked, so it is never used.
link_tool() {
  [ -e "$tools/$1" ] || rm -f "$tools/$1"
  if [ -e "$tools/$1" ]; then rm -rf "$2"; else ln -sn "${2##*/}" "$tools/$1"; fi
}

# conda-forge's JDK in $1 trusts only public authorities. Behind a company's proxy, Maven also needs those that the
# machine's administrator added.
trust_local_authorities() {
  store=$1/lib/security/cacerts
  for certificate in "$system"/usr/local/share/ca-certificates/*.crt "$system"/etc/pki/ca-trust/source/anchors/*; do
    [ -f "$certificate" ] || continue
    # The file is a hard link into conda's package cache, which must not change.
    cp "$store" "$store.new" && mv "$store.new" "$store" &&
      logged "$1/bin/keytool" -importcert -noprompt -cacerts -storepass changeit -alias "${certificate##*/}" -file "$certificate"
  done
}

# shellcheck disable=SC2086
install_with_conda() {
  [ -n "$forge" ] && has_conda || return 1
  if logged "$conda" create --yes --prefix "$tools/$1.$$" --override-channels --channel conda-forge $forge; then
    [ "$1" != jdk ] || trust_local_authorities "$tools/$1.$$/lib/jvm"
    link_tool "$1" "$tools/$1.$$"
  else
    rm -rf "${tools:?}/$1.$$"
    return 1
  fi
}

# Root uses the system's manager first. Other users try the managers that need no privileges before sudo.
install_tool() {
  [ "${ASSAY_NO_INSTALL:-}" != 1 ] && mkdir -p "$tools" || return 1
  install_log=$cache/install.log
  package_names "$1"
  say "$title is missing. Installing it (set ASSAY_NO_INSTALL=1 to prevent this):"
  managers="brew conda apt dnf"
  [ "$(id -u)" != 0 ] || managers="apt dnf conda"
  for manager in $managers; do
    "install_with_$manager" "$1" && "has_$1" && return
  done
  say "  No package manager on this machine could install it."
  return 1
}

# Prints one command that installs the tools $@, or else a package manager that has them.
print_remedy() {
  titles='' with_apt='sudo apt-get install -y' with_dnf='sudo dnf install -y' with_brew='brew install'
  for tool; do
    package_names "$tool"
    titles="${titles:+$titles, }$title"
    if apt_offers "$tool"; then with_apt="${with_apt:+$with_apt $apt}"; else with_apt=; fi
    with_dnf="$with_dnf $dnf" with_brew="$with_brew $brew"
  done
  if has brew; then
    remedy=$with_brew
  elif has dnf; then
    remedy=$with_dnf
  elif has apt-get && [ -n "$with_apt" ]; then
    remedy=$with_apt
  elif has_conda; then
    remedy="ASSAY_NO_INSTALL=0 ./assay demo"
  else
    remedy="curl -fsSL https://micro.mamba.pm/install.sh | bash && ASSAY_NO_INSTALL=0 ./assay demo"
  fi
  say "Missing or too old: $titles. Run this command, then try again:"
  printf '\n    %s\n\n' "$remedy" >&2
}

# Finds the tools $@, and installs them if $may_install is yes. Exits with 3 if one is still missing.
require() {
  missing=
  for wanted; do
    "has_$wanted" || { [ "${may_install:-}" = yes ] && install_tool "$wanted"; } || missing="$missing $wanted"
  done
  # shellcheck disable=SC2086
  [ -z "$missing" ] || { print_remedy $missing; exit 3; }
}

# Unpacks zonky's portable PostgreSQL for this platform from Maven's repository into $tools/postgresql-VERSION.
fetch_postgres() {
  portable_postgres=$tools/postgresql-$POSTGRES_VERSION
  [ ! -d "$portable_postgres" ] || return 0
  require jdk maven xz
  case $(uname -m) in aarch64 | arm64) processor=arm64v8 ;; *) processor=amd64 ;; esac
  case $(uname -s) in Darwin) platform=darwin-$processor ;; *) platform=linux-$processor ;; esac
  unpacked=$portable_postgres.$$ install_log=$cache/install.log
  say "Downloading a portable PostgreSQL ${POSTGRES_VERSION%.*} (15 MB) into $portable_postgres."
  mkdir -p "$unpacked" || return
  if (cd "$unpacked" && logged "$mvn" -B org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy -DoutputDirectory=. \
    "-Dartifact=io.zonky.test.postgres:embedded-postgres-binaries-$platform:$POSTGRES_VERSION" &&
    "$JAVA_HOME/bin/jar" xf ./*.jar && tar -xJf ./*.txz --no-same-owner && rm -rf ./*.jar ./*.txz META-INF); then
    link_tool "${portable_postgres##*/}" "$unpacked"
  else
    rm -rf "$unpacked"
    return 1
  fi
}

may_download() { [ "${may_install:-}" = yes ] && [ "${ASSAY_NO_INSTALL:-}" != 1 ]; }

# Uses the machine's PostgreSQL, or else the portable one, which needs neither root nor a package manager.
# A database that a portable server created needs one of its major version, even after the machine gets its own.
provide_postgres() {
  portable=
  for installed in "$tools/postgresql-${POSTGRES_VERSION%%.*}".*.0; do
    [ ! -d "$installed" ] || portable=$installed
  done
  if [ -n "$portable" ] || ! has_postgres; then
    ! may_download || fetch_postgres
  fi
  [ ! -d "$tools/postgresql-$POSTGRES_VERSION" ] || portable=$tools/postgresql-$POSTGRES_VERSION
  [ -z "$portable" ] || export PATH="$PATH:$portable/bin"
}
