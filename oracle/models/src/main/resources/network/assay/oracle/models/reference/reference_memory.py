"""Finds the context that fits a memory limit, by running one layer of each kind on tensors that have only shapes."""

import bisect
import math
import sys
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

import torch
from reference_allocations import Allocations, FusedAttention, storages
from reference_blocks import Block, divide, has_blocks
from reference_model import Model
from reference_network import OUTER
from reference_rounding import FLOAT32
from reference_weights import Unsupported
from transformers.cache_utils import LinearAttentionLayer

# A larger block is faster, and a smaller one leaves room for a longer text.
BLOCK_TOKENS = (4_096, 1_024, 256)
# From 256 to 1,048,576, in four steps for each doubling.
CONTEXT_TOKENS = sorted({quarters << shift for shift in range(6, 18) for quarters in range(4, 9)})
# The logits of so many positions are computed at once.
LOGIT_ROWS = 64
# The rest of the free memory is for the allocator's gaps, the kernels' work space and recent results.
USABLE_SHARE = 0.85


@dataclass(frozen=True)
class Plan:
    # For each size of block, how many tokens a pass may have.
    tokens_by_block: dict[int, int]
    spare_bytes: int

    @property
    def context_tokens(self) -> int:
        return max(self.tokens_by_block.values())

    def block_tokens(self, pass_tokens: int) -> int:
        return max(block for block, tokens in self.tokens_by_block.items() if tokens >= pass_tokens)


class DryRun:
    """Evaluates the last block of a text, which needs most memory."""

    def __init__(self, folder: Path, memory_bytes: int) -> None:
        self.model = model = Model(folder, "meta", memory_bytes)
        layers = [size for group, size in model.group_bytes.items() if group != OUTER]
        self.weight_bytes = model.group_bytes[OUTER] + (sum(layers) if model.keeps_layers else max(layers))
        self._chosen = one_of_each_kind(model)
        self._loading_bytes = max(map(self._load, self._chosen))
        self._logit_bytes = max(map(self._compute_logits, model.precisions))
        self._run: Callable[[int, Callable[[], Any]], Any] = lambda _, layer: layer()
        self._output: Any = None
        self._held_bytes = 0
        for network in model.networks.values():
            for index, layer in enumerate(network.layers):
                layer.forward = partial(self._at_layer, index, layer.forward)

    def _load(self, layer: int) -> int:
        with Allocations() as seen:
            self.model.load(layer)
        return int(seen.peak_bytes - seen.live_bytes)

    def _compute_logits(self, precision: str) -> int:
        network = self.model.network(precision)
        with Allocations() as seen, self.model.computing(precision):
            head = network.model.get_output_embeddings().weight
            network.logits(head.new_empty((LOGIT_ROWS, self.model.config.hidden_size))).float()
        return int(seen.peak_bytes)

    def _at_layer(self, index: int, forward: Callable[..., Any], *args: Any, **named: Any) -> Any:
        """A layer that is skipped repeats the output of the one before."""
        output = self._run(index, partial(forward, *args, **named)) if index in self._chosen else None
        if output is not None:
            self._output = output
        return args[0] if self._output is None else self._output

    def _evaluate(self, precision: str, block: Block, seen: Allocations) -> None:
        self._output = None
        with seen, FusedAttention(), self.model.computing(precision):
            tokens = torch.zeros(block.end - block.start, dtype=torch.long, device="meta")
            self.model.network(precision).hidden_states(tokens, block.cache())

    def _fill_cache(self, block: Block, index: int, layer: Callable[[], Any]) -> Any:
        """The state of linear attention does not grow, and its loop over a long text would be slow."""
        return None if block.layers and type(block.layers[index]) is LinearAttentionLayer else layer()

    def _measure(self, block: Block, seen: Allocations, index: int, layer: Callable[[], Any]) -> Any:
        """Counts the earlier cache twice, because the block may belong to a branch."""
        earlier = storages(vars(block.layers[index])) if block.layers else set()
        cache_bytes = sum(storage.nbytes() for storage in earlier)
        seen.add(2 * cache_bytes)
        output = layer()
        seen.add(-2 * cache_bytes)
        block.leave(index)
        # The previous layer's output is about to be freed.
        replaced = sum(storage.nbytes() for storage in storages(self._output) - storages(output))
        self._held_bytes = max(self._held_bytes, seen.live_bytes - replaced)
        return output

    def _needed_in(self, precision: str, tokens: int, block_tokens: int, limit_bytes: float) -> int:
        *earlier, last = divide(self.model.config, range(0, tokens, tokens), [max(0, tokens - block_tokens)])
        for block in earlier:
            self._run = partial(self._fill_cache, block)
            self._evaluate(precision, block, Allocations())
        seen = Allocations(limit_bytes)
        self._held_bytes = 0
        self._run = partial(self._measure, last, seen)
        self._evaluate(precision, last, seen)
        # This block counts too, because a later layer's input exists beside the embeddings.
        waiting_bytes = self._held_bytes * tokens // (last.end - last.start)
        return waiting_bytes + max(seen.peak_bytes, self._loading_bytes) + self._logit_bytes

    def needed_bytes(self, tokens: int, block_tokens: int, limit_bytes: float = math.inf) -> float:
        """The least memory limit for a text. Beyond `limit_bytes`, it may be infinite."""
        precisions = (FLOAT32, self.model.precisions[-1])
        try:
            working = max(self._needed_in(each, tokens, block_tokens, limit_bytes) for each in precisions)
        except MemoryError:
            return math.inf
        return self.weight_bytes + working / USABLE_SHARE

    def longest(self, block_tokens: int, known: int) -> int:
        """The longest text that fits, or `known` if that is no shorter."""
        limit = float(self.model.memory_bytes)
        longer = [tokens for tokens in CONTEXT_TOKENS if tokens > known]
        count = bisect.bisect(longer, limit, key=lambda tokens: self.needed_bytes(tokens, block_tokens, limit))
        return [known, *longer][count]


def one_of_each_kind(model: Model) -> set[int]:
    first: dict[str, int] = {}
    for index, layer in enumerate(model.network(FLOAT32).layers):
        switches = [
            value
            for module in layer.modules()
            for name, value in vars(module).items()
            if isinstance(value, bool | str) or name == "sliding_window"
        ]
        layer_type = (getattr(model.config, "layer_types", None) or [])[index : index + 1]
        first.setdefault(repr((layer, switches, layer_type)), index)
    return set(first.values())


def estimate(run: DryRun) -> int:
    """The context of an architecture that is evaluated whole, and whose code needs values."""
    config = run.model.config
    floats = max(0, run.model.memory_bytes - run.weight_bytes) * 2 // 3 // 4
    width = getattr(config, "intermediate_size", None) or 4 * config.hidden_size
    limits = [floats // (8 * config.hidden_size + 4 * width)]
    if config._attn_implementation == "eager":
        limits.append(math.isqrt(floats // (3 * getattr(config, "num_attention_heads", 1))))
    elif getattr(config, "sliding_window", None):
        limits.append(math.isqrt(floats // 2))
    return int(min(limits))


def measure(run: DryRun) -> dict[int, int]:
    missing = run.needed_bytes(CONTEXT_TOKENS[0], BLOCK_TOKENS[-1]) - run.model.memory_bytes
    if missing > 0:
        raise MemoryError(f"It needs {math.ceil(missing / 1e6):,} MB more, to hold one layer and the embeddings.")
    tokens_by_block: dict[int, int] = {}
    for block_tokens in BLOCK_TOKENS if has_blocks(run.model.config) else BLOCK_TOKENS[-1:]:
        tokens_by_block[block_tokens] = run.longest(block_tokens, max(tokens_by_block.values(), default=0))
    return tokens_by_block


def measure_or_estimate(run: DryRun) -> dict[int, int]:
    try:
        return measure(run)
    except RuntimeError as error:
        if has_blocks(run.model.config):
            raise
        print(f"Warning: the context is only estimated. {error}", file=sys.stderr)
        return {BLOCK_TOKENS[-1]: estimate(run)}


def plan(folder: Path, memory_bytes: int) -> Plan:
    """Raises MemoryError if not even a short text fits."""
    try:
        run = DryRun(folder, memory_bytes)
        return Plan(measure_or_estimate(run), int((1 - USABLE_SHARE) * (memory_bytes - run.weight_bytes)))
    except (RuntimeError, TypeError, AttributeError, LookupError) as error:
        raise Unsupported(f"The reference server cannot run this architecture: {error}") from error
