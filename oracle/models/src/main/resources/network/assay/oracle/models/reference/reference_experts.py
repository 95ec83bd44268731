"""Keeps a layer's experts as they are stored, and unpacks one when the stock forward method asks for it."""

from collections import deque
from collections.abc import Callable, Iterable
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Any

import torch
from reference_weights import Stored


class PackedExperts:
    """Stands in for the stacked matrices of all experts."""

    def __init__(self, parts: list[list[Stored]], dtype: torch.dtype) -> None:
        """A part, such as the gate's rows, is one stack or a matrix for each expert."""
        self._parts = parts
        self._dtype = dtype

    def __getitem__(self, index: Any) -> torch.Tensor:
        rows = [matrix_of(part, int(index)) for part in self._parts]
        matrix = (torch.cat(rows) if len(rows) > 1 else rows[0]).to(self._dtype)
        matrix.is_fp8 = self._parts[0][0].is_fp8
        return matrix

    def has_shape(self, shape: torch.Size) -> bool:
        counts = {len(part[0].values) if is_stack(part) else len(part) for part in self._parts}
        return counts == {shape[0]} and self[0].shape == shape[1:]

    @property
    def nbytes(self) -> int:
        return sum(each.nbytes for part in self._parts for each in part)


def is_stack(part: list[Stored]) -> bool:
    return bool(part[0].values.dim() > 2)


def matrix_of(part: list[Stored], index: int) -> torch.Tensor:
    return part[0].expert(index).unpacked()[0] if is_stack(part) else part[index].unpacked()


@dataclass(eq=False)
class Share:
    """One text's hidden states and their routing, with a row for each token."""

    forward: Callable[..., torch.Tensor]
    inputs: tuple[torch.Tensor, ...]
    output: torch.Tensor | None = None


class ExpertBatch:
    """Runs one layer for several short texts, so that each expert is unpacked once for all of them.

    A text that reaches the experts starts the next text, further down the same call stack. The last one computes the
    experts for all, and then each finishes its layer.
    """

    # Bounds the depth of that stack.
    TEXTS_MAX = 32

    def __init__(self, layer_calls: Iterable[Callable[[], None]]) -> None:
        self._unstarted = deque(layer_calls)
        self._waiting: list[Share] = []

    def run(self) -> None:
        token = BATCH.set(self)
        try:
            while self._unstarted:
                self._unstarted.popleft()()
        finally:
            BATCH.reset(token)

    def compute(self, own: Share) -> torch.Tensor:
        self._waiting.append(own)
        try:
            self.run()
            if own.output is None:
                compute_together([each for each in self._waiting if each.forward is own.forward])
            return own.output
        finally:
            self._waiting.remove(own)


def compute_together(shares: list[Share]) -> None:
    joined = [torch.cat(column) for column in zip(*(each.inputs for each in shares), strict=True)]
    outputs = shares[0].forward(*joined).split([len(each.inputs[0]) for each in shares])
    for share, output in zip(shares, outputs, strict=True):
        share.output = output


BATCH: ContextVar[ExpertBatch] = ContextVar("batch")


def batched(forward: Callable[..., torch.Tensor], *inputs: torch.Tensor, **named: Any) -> torch.Tensor:
    """Wraps the forward method of a layer's experts."""
    if named:
        return forward(*inputs, **named)
    return BATCH.get(ExpertBatch([])).compute(Share(forward, inputs))
