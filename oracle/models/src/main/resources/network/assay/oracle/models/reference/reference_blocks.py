"""Divides texts into blocks of tokens. Each block continues from Transformers' cache of the blocks before it.

All blocks pass one layer before any passes the next, so only that layer's cache exists. An earlier turn of a
conversation is a *branch* of the latest one, if the client has dropped its reasoning. It continues from a copy of the
cache.
"""

import copy
from dataclasses import dataclass
from itertools import pairwise
from typing import Any

from transformers.cache_utils import Cache, DynamicCache, DynamicLayer, DynamicSlidingWindowLayer

Tokens = tuple[int, ...]

# Tests compare each of these with a whole evaluation. A wrong logit would cost an honest provider a penalty, so no
# other architecture is assumed to work.
MODEL_TYPES = (
    "deepseek_v3",
    "deepseek_v32",
    "gemma2",
    "gemma3_text",
    "gemma4_text",
    "glm4_moe",
    "glm_moe_dsa",
    "gpt_oss",
    "granite",
    "granitemoe",
    "hy_v3",
    "laguna",
    "llama",
    "minimax_m2",
    "minimax_m3_vl_text",
    "mistral",
    "mixtral",
    "nemotron_h",
    "qwen2",
    "qwen3",
    "qwen3_5_moe_text",
    "qwen3_5_text",
    "qwen3_moe",
    "qwen3_next",
    "smollm3",
    "step3p5",
)
# These choose each layer's mask as the cache does. Others may ignore a window in their configuration.
WINDOWED_TYPES = ("gemma2", "gemma3_text", "gemma4_text", "gpt_oss", "laguna", "step3p5")
# The oracle's SharedPrefixes applies the same limits.
TAIL_TOKENS_MAX = 8_192
TAIL_SHARE_MAX = 0.25


def has_blocks(config: Any) -> bool:
    # These rotary embeddings change with the length of the text.
    varies = any(kind in str(getattr(config, "rope_parameters", "")) for kind in ("dynamic", "longrope"))
    shares = getattr(config, "num_kv_shared_layers", 0) or "reuse" in (getattr(config, "kv_sharing_modes", None) or ())
    return config.model_type in MODEL_TYPES and not varies and not shares


class BlockCache(Cache):  # type: ignore[misc]
    """A text's cache as one block sees it. A model asks for its length before the earlier blocks have run."""

    def __init__(self, layers: list[Any], offset: int) -> None:
        super().__init__(layers=layers)
        self._offset = offset

    def get_seq_length(self, layer_idx: int = 0) -> int:
        return self._offset

    def get_mask_sizes(self, query_length: int, layer_idx: int) -> tuple[int, int]:
        window = getattr(self.layers[layer_idx], "sliding_window", None)
        dropped = max(0, self._offset - window + 1) if window else 0
        return self._offset - dropped + query_length, dropped


@dataclass(eq=False)
class Block:
    start: int
    end: int
    # The cache's layers, which the blocks of a text share. A text that is evaluated whole has none.
    layers: list[Any] | None = None
    # For the first block of a branch, the layers of the text that it continues.
    trunk: list[Any] | None = None
    is_last: bool = False

    def cache(self) -> BlockCache | None:
        return BlockCache(self.layers, self.start) if self.layers else None

    def enter(self, layer: int) -> None:
        if self.layers and self.trunk:
            self.layers[layer] = copy.deepcopy(self.trunk[layer])

    def leave(self, layer: int) -> None:
        """Call it once the layer's attention has run."""
        if self.layers and self.is_last:
            self.layers[layer] = None


def divide(config: Any, tokens: range, forks: list[int]) -> list[Block]:
    """Blocks of the range's step, of which one also ends at each fork."""
    if not has_blocks(config):
        return [Block(tokens.start, tokens.stop)]
    layers = DynamicCache(config=config).layers
    if config.model_type not in WINDOWED_TYPES:
        layers = [DynamicLayer() if isinstance(layer, DynamicSlidingWindowLayer) else layer for layer in layers]
    edges = sorted({*tokens, *forks, tokens.stop})
    return [Block(start, end, layers, is_last=end == tokens.stop) for start, end in pairwise(edges)]


def fork_of(tokens: Tokens, start: int, trunk: Tokens) -> int:
    """How many tokens before `start` a text takes from the trunk; 0 if too many would be left."""
    fork = len(tokens) - min(TAIL_TOKENS_MAX, int(TAIL_SHARE_MAX * len(tokens)))
    if fork > start or tokens[:fork] != trunk[:fork]:
        return 0
    while fork < start and tokens[fork] == trunk[fork]:
        fork += 1
    return fork
