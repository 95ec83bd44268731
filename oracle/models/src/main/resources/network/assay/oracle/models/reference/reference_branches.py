"""Lets a text continue from a longer one's keys and values, where the two differ only at its end.

An earlier turn of a conversation is such a *branch* of the latest one, if the client has dropped its reasoning.
"""

from typing import Any

import torch
from transformers.cache_utils import Cache, DynamicLayer

KeysAndValues = tuple[torch.Tensor, torch.Tensor]

# The state of these architectures is only keys and values, and tests compare each with a whole evaluation.
# A wrong logit would cost an honest provider a penalty, so no other architecture is assumed to work.
MODEL_TYPES = (
    "deepseek_v3",
    "gemma2",
    "glm4_moe",
    "gpt_oss",
    "granite",
    "granitemoe",
    "llama",
    "mistral",
    "qwen2",
    "qwen3",
    "qwen3_moe",
)
# The oracle's SharedPrefixes applies the same limits.
TAIL_TOKENS_MAX = 8_192
TAIL_SHARE_MAX = 0.25


class Trunk:
    """Keeps one layer's keys and values of the longest text, until each of its branches has read them."""

    def __init__(self, layers: int, branches: int) -> None:
        self._layers = layers
        self._branches = branches
        self._unread: dict[int, list[KeysAndValues]] = {}

    def cache(self, fork: int) -> Any:
        """For the text that starts after `fork` tokens of the trunk. The trunk itself starts at 0, and runs first."""
        return Cache(layers=[SharedLayer(self, index, fork) for index in range(self._layers)])

    def write(self, layer: int, states: KeysAndValues) -> None:
        self._unread = {layer: [states] * self._branches}

    def read(self, layer: int) -> KeysAndValues:
        return self._unread[layer].pop()


class SharedLayer(DynamicLayer):  # type: ignore[misc]
    """A cache layer that stores nothing itself."""

    def __init__(self, trunk: Trunk, index: int, fork: int) -> None:
        super().__init__()
        self._trunk = trunk
        self._index = index
        self._fork = fork

    def get_seq_length(self) -> int:
        return self._fork

    def update(self, keys: torch.Tensor, values: torch.Tensor, *_: Any, **__: Any) -> KeysAndValues:
        if self._fork == 0:
            self._trunk.write(self._index, (keys, values))
            return keys, values
        shared_keys, shared_values = (each[..., : self._fork, :] for each in self._trunk.read(self._index))
        return torch.cat([shared_keys, keys], -2), torch.cat([shared_values, values], -2)


def fork_of(tokens: tuple[int, ...], start: int, trunk: tuple[int, ...]) -> int:
    """How many tokens before `start` a text takes from the trunk; 0 if too many would be left."""
    fork = len(tokens) - min(TAIL_TOKENS_MAX, int(TAIL_SHARE_MAX * len(tokens)))
    if fork > start or tokens[:fork] != trunk[:fork]:
        return 0
    while fork < start and tokens[fork] == trunk[fork]:
        fork += 1
    return fork
