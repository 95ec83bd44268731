"""Counts the memory that code would take, while it runs on tensors that have only shapes."""

import weakref
from collections.abc import Callable
from typing import Any

import torch
from reference_attention import is_fused
from torch.overrides import TorchFunctionMode
from torch.utils._python_dispatch import TorchDispatchMode
from torch.utils._pytree import tree_leaves

# A layer that loops over its tokens would delay each start by many minutes.
OPERATIONS_MAX = 100_000


class Allocations(TorchDispatchMode):  # type: ignore[misc]
    """Raises MemoryError once the tensors that were made under it exceed a limit."""

    def __init__(self, limit_bytes: float = float("inf")) -> None:
        super().__init__()
        self.live_bytes = 0
        self.peak_bytes = 0
        self._limit_bytes = limit_bytes
        self._operations = 0

    def __torch_dispatch__(
        self, function: Any, types: Any, args: tuple[Any, ...] = (), kwargs: dict[str, Any] | None = None
    ) -> Any:
        self._operations += 1
        if self._operations > OPERATIONS_MAX:
            raise RuntimeError("The dry run takes too many steps.")
        if function is torch.ops.aten._local_scalar_dense.default and args[0].is_meta:
            return False if args[0].dtype == torch.bool else 0
        # Models ask whether all tokens belong to one text without padding.
        if function is torch.ops.aten.all.default and args[0].is_meta:
            return torch.tensor(True)
        is_search = function is torch.ops.aten.nonzero.default and args[0].is_meta
        result = to_one_expert(args[0]) if is_search else function(*args, **(kwargs or {}))
        for storage in storages(result) - storages((args, kwargs)):
            self.add(storage.nbytes())
            weakref.finalize(storage, self.add, -storage.nbytes())
        return result

    def add(self, size_bytes: int) -> None:
        self.live_bytes += size_bytes
        self.peak_bytes = max(self.peak_bytes, self.live_bytes)
        if size_bytes > 0 and self.live_bytes > self._limit_bytes:
            raise MemoryError


def storages(values: Any) -> set[Any]:
    return {each.untyped_storage() for each in tree_leaves(values) if isinstance(each, torch.Tensor)}


def to_one_expert(mask: torch.Tensor) -> torch.Tensor:
    """Routing depends on values. It needs most memory if an expert gets every token, and so did the one before."""
    return mask.new_empty((2 if mask.dim() == 1 else mask.shape[-1], mask.dim()), dtype=torch.long)


class FusedAttention(TorchFunctionMode):  # type: ignore[misc]
    """On the device `meta`, PyTorch would store all scores. A fused kernel only converts the mask to numbers."""

    def __torch_function__(
        self, function: Callable[..., Any], types: Any, args: tuple[Any, ...] = (), kwargs: dict[str, Any] | None = None
    ) -> Any:
        named = kwargs or {}
        if function is not torch.nn.functional.scaled_dot_product_attention or not is_fused(args[0], args[2]):
            return function(*args, **named)
        mask = named.get("attn_mask")
        # A GPU copies it once more, to align its rows.
        _copies = [args[0].new_empty(mask.shape) for _ in range(2) if mask is not None]
        return torch.empty_like(args[0])
