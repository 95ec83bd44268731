# shellcheck shell=sh disable=SC2034
# Assay's commands and their JVM options. Sourced by a checkout's ./assay and by a package's bin/assay.

say() { printf 'assay: %s\n' "$*" >&2; }

# Prints the commands that both launchers have, under the headings of docs/reference/commands.md.
# $1 is how the launcher is called.
list_commands() {
  cat <<TEXT
Assay: verified GPU compute, paid straight from a wallet

Try Assay:
  $1 demo          run a temporary network that sells a chat and three jobs, and catches a cheating provider
  $1 devnet        start or stop a development network with a funded wallet

Buy:
  $1 chat          buy an answer from a model, or hold a conversation
  $1 proxy         serve a local OpenAI endpoint that pays per token from your wallet
  $1 finetune      fine-tune a model, verified by the oracles
  $1 programs      list, add and run other verified programs, such as rendering
  $1 ask           ask a model a question on chain, as a contract would
  $1 rent          rent a machine with a shell
  $1 serve         run a container at an HTTPS address
  $1 run           order a job, wait for it and fetch the result
  $1 job           order, follow, stop or dispute a job step by step
  $1 mcp           give an AI agent tools to buy jobs, within a budget
  $1 usage         show what you spent, by day and by model

Wallet and stake:
  $1 wallet        create a wallet, show its balance, get test dollars and withdraw credit
  $1 stake         add, delegate, unbond and withdraw a provider's stake
  $1 rewards       list, claim, sponsor and fund weekly rewards

Models:
  $1 models        list, add and download models

Verify:
  $1 verify        check a receipt
  $1 attest        verify TEE evidence and manage vendor collateral
  $1 stats         show the network's figures, or recompute them from the chain

Provide compute:
  $1 agent         sell this machine's compute

Report device readings:
  $1 device        register a sensor, a connection or a disk, and explain its scores
  $1 storage       pay devices to keep a file, see which pass, and fetch it back

Run an oracle:
  $1 oracle        run an oracle node

Run a coordinator:
  $1 coordinator   run a coordinator

Deploy a network:
  $1 network       set up a network that you run yourself, and hand its seats to others
  $1 deploy        deploy the contracts
  $1 doctor        check this machine, a chain and a deployment
  $1 governance    change parameters, models, the committee and modules through the timelock
  $1 seat          manage a deposit for the named appeal panel
TEXT
}

# Short-lived commands start faster without the optimising compiler.
short="-Xmx768m -XX:+UseSerialGC -XX:TieredStopAtLevel=1"
# Smaller objects, and no Netty stack trace for every 128th buffer.
lean="-XX:+UseCompactObjectHeaders -Dio.grpc.netty.shaded.io.netty.leakDetection.level=disabled"
# A service starts with a small heap, which grows with its live data.
growing="-Xms96m -XX:NewSize=32m -XX:+UseSerialGC $lean"
# glibc keeps the memory that the compiler frees, unless it is asked to return it.
[ ! -d /proc/sys/vm ] || growing="$growing -XX:TrimNativeHeapInterval=5000"
server="$growing -Xmx1g"
# A coordinator keeps the prompt of every running request, so its heap follows the machine or the container.
# Under load, garbage fills the whole heap before it is collected, so that stops at 2 GB.
relay="$growing -XX:MaxRAMPercentage=50 -XX:ErgoHeapSizeLimit=2g"
network="-Xmx3g -XX:+UseParallelGC"
# Benchmarks run whole networks in one process. A fixed heap in large pages keeps the collector out of their figures.
measured="-XX:InitialRAMPercentage=25 -XX:MaxRAMPercentage=40 -XX:NewRatio=1 -XX:-UseAdaptiveSizePolicy"
measured="$measured -XX:MaxTenuringThreshold=1 -XX:+UseParallelGC $lean"

# Sets module, main, archive (the name of its class cache) and heap for the command $1. Fails for an unknown command.
# Tests and ./assay package read the rows of this table, so each stays on one line.
select_command() {
  case $1 in
    demo | devnet) module=test-chain/devnet main=network.assay.testchain.devnet.DevnetCommand archive=devnet heap=$network ;;
    bench) module=test-chain/bench main=network.assay.testchain.bench.BenchCommand archive=bench heap=$measured ;;
    network | deploy | doctor | seat | governance | wallet | stake) module=contracts/cli main=network.assay.contracts.cli.ContractsCommand archive=contracts heap=$short ;;
    oracle) module=oracle/node main=network.assay.oracle.node.OracleCommand archive=oracle heap=$server ;;
    coordinator) module=coordinator/app main=network.assay.coordinator.app.CoordinatorCommand archive=coordinator heap=$relay ;;
    agent) module=node-agent/app main=network.assay.agent.app.AgentCommand archive=agent heap=$server ;;
    proxy) module=coordinator/client main=network.assay.coordinator.client.cli.ConsumerCommand archive=consumer heap="$short -Xmx2g -XX:TieredStopAtLevel=4" ;;
    # Only the optimising compiler uses the CPU's instructions to hash and encrypt large files.
    job | run | ask | chat | rent | serve | mcp | usage | models | finetune | programs) module=coordinator/client main=network.assay.coordinator.client.cli.ConsumerCommand archive=consumer heap="$short -XX:TieredStopAtLevel=4" ;;
    verify | attest | rewards) module=oracle/tools main=network.assay.oracle.tools.OracleToolsCommand archive=verify heap=$short ;;
    # Recomputing checks millions of signatures, and measured devices hash and encrypt at the speed of their link.
    stats | device | storage) module=oracle/tools main=network.assay.oracle.tools.OracleToolsCommand archive=verify heap="$short -XX:TieredStopAtLevel=4" ;;
    *) return 1 ;;
  esac
  if [ "$1" = bench ] && grep -qs '\[madvise\]' /sys/kernel/mm/transparent_hugepage/enabled; then
    heap="$heap -XX:+UseTransparentHugePages"
  fi
}

# Says that $2 is no command of the launcher $1.
say_unknown() {
  case $2 in
    ssh | logs | stop | volume) hint="For a rental, write: $1 rent $2 NAME" ;;
    ps | ls | list) hint="$1 job ls lists your orders, and $1 rent list your rentals." ;;
    *) hint="Run $1 --help for the list." ;;
  esac
  say "\"$2\" is not a command. $hint"
}

asks_for_help() {
  case " $* " in *" --help "* | *" -h "*) return 0 ;; *) return 1 ;; esac
}

# Whether the command line $@ starts a development network.
starts_network() {
  ! asks_for_help "$@" || return 1
  case "$1 ${2:-}" in "demo "* | "devnet " | "devnet up" | "devnet -"*) return 0 ;; *) return 1 ;; esac
}

# Whether the command line $@ installs llama.cpp, which runs chat models, if it is missing.
wants_llama() {
  ! asks_for_help "$@" || return 1
  case "$* " in "ask "*--vllm[\ =]*) return 1 ;; "ask "*"--dry-run "*) return 0 ;; esac
  case "$1 ${2:-}" in "bench inference" | "bench engines" | "bench gateway" | "bench conversations" | "bench cheats" | "models add" | "models prepare") return 0 ;; *) starts_network "$@" ;; esac
}

# OpenCL drivers take over signals that the JVM needs, unless libjsig is loaded first.
# A path in LD_PRELOAD cannot contain a space or a colon. Without the library the agent reports that it skips OpenCL.
chain_signals() {
  case $1 in *[\ :]*) return ;; esac
  [ ! -f "$1/lib/libjsig.so" ] || export LD_PRELOAD="$1/lib/libjsig.so${LD_PRELOAD:+:$LD_PRELOAD}"
}

# Replaces the shell with the selected command. Arguments: the Java installation, the folder for default state, the
# option that names the class cache, the option that names the class path, and the command line.
# shellcheck disable=SC2086 # The options are split into words on purpose.
exec_java() {
  java_home=$1 state=$2 cache_option=$3 class_path_option=$4
  shift 4
  case "$1 ${2:-}" in "agent "* | "bench work") chain_signals "$java_home" ;; esac
  # In the C locale, Java cannot open a file whose name has accents.
  case ${LC_ALL:-${LC_CTYPE:-${LANG:-C}}} in C | POSIX) export LC_ALL=C.UTF-8 ;; esac
  exec "$java_home/bin/java" $heap "$cache_option" -Xlog:cds=off -Xlog:cds+dynamic=off -Xlog:aot=off \
    --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
    -Dassay.home="$ASSAY_HOME" -Dassay.state="$state" -Dfile.encoding=UTF-8 -Dsun.net.httpserver.nodelay=true \
    -Dassay.launcher="${self:-assay}" ${ASSAY_JAVA_OPTS:-} "$class_path_option" "$main" "$@"
}
