#!/bin/sh
# Replaces the base image's program `vllm`, below the recipe's vllm.sh. Only `vllm serve` changes, to the CPU's build.
set -eu
[ "$1" = serve ] || exec python3 -m vllm.entrypoints.cli.main "$@"

# The other build is older, so the image's own vLLM must accept the arguments first.
export VLLM_TARGET_DEVICE=cpu CUDA_VISIBLE_DEVICES=
python3 -c '
from vllm.entrypoints.cli.serve import ServeSubcommand
from vllm.utils.argparse_utils import FlexibleArgumentParser

parser, serve = FlexibleArgumentParser(), ServeSubcommand()
serve.subparser_init(parser.add_subparsers())
serve.validate(parser.parse_args())
' "$@"

mkdir -p "$XDG_CACHE_HOME/assay"
ln -sf /stand-ins/engines/* "$XDG_CACHE_HOME/assay"
# A CPU without BF16 instructions is eight times as fast in 32 bits.
exec /stand-ins/vllm-cpu.sh "$@" --dtype float32
