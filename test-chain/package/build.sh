# shellcheck shell=sh disable=SC2154
# Builds what is missing or out of date in a checkout, and downloads the chat model and its engine meanwhile.
# Sourced by ./assay after setup.sh.

select_module() {
  module=$1
  module_folder=$home/$module
  classpath_file=$module_folder/target/runtime.classpath
}

# True when the class path file names only jars that exist, and nothing that they were built from is newer than it.
is_current() (
  [ -f "$module_folder/target/runtime.args" ] && [ -f "$classpath_file" ] || return 1
  set -- "$home/pom.xml" "$module_folder/pom.xml" "$module_folder/src/main" "$module_folder/src/deprecated"
  [ -d "$module_folder/web/src" ] && set -- "$@" "$module_folder/web/src"
  IFS=:
  # shellcheck disable=SC2013 # The file is one line, split at colons.
  for jar in $(cat "$classpath_file"); do
    [ -f "$jar" ] || return 1
    case $jar in
      "$home"/*/target/*) built_from=${jar%/target/*} ;;
      *) continue ;;
    esac
    set -- "$@" "$built_from/pom.xml" "$built_from/../pom.xml"
    [ -d "$built_from/src/main" ] && set -- "$@" "$built_from/src/main"
    [ -d "$built_from/src/deprecated" ] && set -- "$@" "$built_from/src/deprecated"
    case $jar in *-tests.jar) set -- "$@" "$built_from/src/fixtures" ;; esac
    [ -d "$built_from/web/src" ] && set -- "$@" "$built_from/web/src"
    if [ "$built_from" != "$home/contracts/bindings" ] || [ ! -d "$home/contracts/src" ]; then continue; fi
    [ -d "$home/contracts/out" ] && [ -d "$home/contracts/node_modules" ] || return 1
    set -- "$@" "$built_from/src/codegen" "$home/contracts/src" "$home/contracts/script" "$home/contracts/solc" \
      "$home/contracts/foundry.toml" "$home/contracts/package-lock.json" "$home"/contracts/artifacts.*
  done
  [ -z "$(find "$@" -newer "$module_folder/target/runtime.args" -print 2>/dev/null | head -n 1)" ]
)

# Two Maven runs in one tree would overwrite each other's files. The lock of a dead process is removed.
take_build_lock() {
  lock=$home/target/assay-build.lock
  mkdir -p "$home/target"
  told=no
  until mkdir "$lock" 2>/dev/null; do
    holder=$(cat "$lock/pid" 2>/dev/null)
    if [ -n "$holder" ] && ! kill -0 "$holder" 2>/dev/null; then
      rm -rf "$lock"
      continue
    fi
    [ "$told" = yes ] || say "waiting for another ./assay (process ${holder:-unknown}) to finish building"
    told=yes
    sleep 1
  done
  printf '%s\n' "$$" >"$lock/pid"
}

# Installs the package manager that llama.cpp comes from. It may ask for a password, so it never runs in the background.
provide_conda_for_llama() {
  [ -n "${ASSAY_LLAMA_HOME:-}" ] || [ -e "$cache/llama.cpp" ] || has llama-server || has_conda ||
    { [ "$may_install" = yes ] && install_tool conda; }
}

# Without llama.cpp or a way to get it, the commands that need it report what they leave out.
provide_llama() {
  provide_conda_for_llama
  "$home/oracle/inference/install-llama.sh" || exit
}

is_running() { [ -n "$1" ] && kill -0 "$1" 2>/dev/null; }

# Starts the model's import once llama.cpp is installed and Maven has built the importer.
start_model_when_possible() {
  [ "$model_is_due" = yes ] && [ -s "$importer/runtime.classpath" ] && ! is_running "$download" || return 0
  model_is_due=no
  (select_module oracle/models && write_arguments)
  # The importer is a library, so its class path has no logger, and SLF4J would warn about that.
  "$JAVA_HOME/bin/java" -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED -Dslf4j.internal.verbosity=ERROR \
    "@$importer/runtime.args" "$home/test-chain/package/PrepareModel.java" >&2 </dev/null &
  download=$!
}

# Builds the modules of all commands, for the command line $@. Only benchmarks and the package need the benchmarks.
build() {
  if wants_llama "$@"; then provide_conda_for_llama; fi
  take_build_lock
  maven='' download='' model_is_due=no importer=$home/oracle/models/target
  trap 'kill $maven $download 2>/dev/null; rm -rf "$lock"' EXIT
  trap 'exit 130' INT TERM HUP
  if wants_llama "$@"; then
    "$home/oracle/inference/install-llama.sh" </dev/null &
    download=$!
  fi
  if starts_network "$@"; then model_is_due=yes; fi
  case $1 in
    package) run_maven -pl test-chain/devnet,test-chain/bench -DfixturesOnly -Psbom ;;
    bench) is_current || run_maven -pl test-chain/devnet,test-chain/bench -DfixturesOnly ;;
    *) is_current || run_maven -pl test-chain/devnet -DfixturesOnly ;;
  esac
  wait
  trap - EXIT INT TERM HUP
  rm -rf "$lock"
}

# Prints a line every ten seconds, with the module that Maven started last.
show_progress() {
  elapsed=$(($(date +%s) - started))
  [ "$elapsed" -ge $((shown + 10)) ] || return 0
  shown=$elapsed
  at=$(sed -n 's/^\[INFO\] Building \([^ ]*\) .*\(\[[0-9]*\/[0-9]*\]\).*/\2 \1/p' "$log" | tail -n 1)
  say "building $at ($elapsed s, $(grep -c '^\[INFO\] Downloaded' "$log") files downloaded)"
}

run_maven() {
  log=$home/target/assay-build.log
  say "building what changed (the first time downloads libraries; log: target/assay-build.log)"
  started=$(date +%s) shown=0
  # Afterwards, exactly the modules of this build have the file.
  rm -f "$home"/*/*/target/runtime.classpath
  (cd "$home" && export MAVEN_OPTS="${MAVEN_OPTS:--XX:+UseParallelGC -XX:TieredStopAtLevel=1}" &&
    exec "$mvn" -B -Dstyle.color=never -T4 -Dfast -Dmaven.test.skip=true "$@" -am package) >"$log" 2>&1 </dev/null &
  maven=$!
  while is_running "$maven"; do
    start_model_when_possible
    show_progress
    sleep 0.5
  done
  wait "$maven"
  built=$?
  maven=
  if [ "$built" != 0 ]; then
    sed -e '/^\[INFO\]/d' -e '/^\[WARNING\]/d' -e 's/^\[ERROR\] *//' -e '/^ *$/d' -e '/\[INFO\] Scanning/d' "$log" |
      grep -v -e '^-> \[Help' -e '^Re-run Maven' -e '^To see the full stack' -e '^For more information' -e '^After correcting' \
        -e 'mvn <args>' -e '^\[Help' | head -n 40 >&2
    say "the build failed; the whole log is in $log"
    exit 1
  fi
  for written in "$home"/*/*/target/runtime.classpath; do
    written=${written#"$home"/}
    (select_module "${written%/target/*}" && write_arguments)
  done
  say "built in $(($(date +%s) - started)) s"
}

# Java reads its class path from a file: a command line of many kilobytes upsets some native libraries and every `ps`.
write_arguments() {
  # A checkout may still hold the jars of an earlier version.
  own_jar='' version=$(sed -n 's|^  <version>\(.*\)</version>|\1|p' "$home/pom.xml")
  for jar in "$module_folder"/target/assay-*-"$version".jar; do own_jar=$jar; done
  escaped=$(printf '%s:%s' "$own_jar" "$(cat "$classpath_file")" | sed 's/[\\"]/\\&/g')
  printf -- '-classpath\n"%s"\n' "$escaped" >"$module_folder/target/runtime.args.new"
  mv "$module_folder/target/runtime.args.new" "$module_folder/target/runtime.args"
}
