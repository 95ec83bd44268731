"""The arithmetic of the yardstick pass. Its noise decides audits, so it must not depend on this machine's kernels."""

from collections.abc import Callable
from typing import Any

import torch
from torch.nn import functional
from torch.overrides import TorchFunctionMode

FLOAT32 = "float32"
BFLOAT16 = "bfloat16"
# BF16, except that the inputs of FP8 matrices are rounded to FP8, as on an H100.
FLOAT8 = "float8"
# The same with scales that are powers of two. Its errors are independent of those, so it stands in for an honest H100.
FLOAT8_OTHER = "float8_other"
E4M3_MAX = 448.0

PRODUCTS = {
    functional.linear,
    functional.conv1d,
    functional.scaled_dot_product_attention,
    torch.addmm,
    torch.bmm,
    torch.matmul,
    torch.Tensor.matmul,
    torch.Tensor.__matmul__,
}


class RoundedProducts(TorchFunctionMode):  # type: ignore[misc]
    """Computes each BF16 product in 32 bits and rounds its result, as a GPU does.

    A matrix may have the attribute `wide`, its copy in 32 bits, and `is_fp8`, if the checkpoint stores it so.
    """

    def __init__(self, round_input: Callable[[torch.Tensor], torch.Tensor] | None = None) -> None:
        super().__init__()
        self._round_input = round_input

    def __torch_function__(
        self, function: Callable[..., Any], types: Any, args: tuple[Any, ...] = (), kwargs: dict[str, Any] | None = None
    ) -> Any:
        named = kwargs or {}
        if function not in PRODUCTS or not any(is_bfloat16(value) for value in args):
            return function(*args, **named)
        operands = [widened(value) for value in args]
        if self._round_input and any(getattr(matrix, "is_fp8", False) for matrix in args[1:2]):
            operands[0] = self._round_input(operands[0])
        return function(*operands, **{name: widened(value) for name, value in named.items()}).bfloat16()


def widened(value: Any) -> Any:
    if not is_bfloat16(value):
        return value
    return value.wide if hasattr(value, "wide") else value.float()


def is_bfloat16(value: Any) -> bool:
    return isinstance(value, torch.Tensor) and value.dtype == torch.bfloat16


def to_fp8(block: list[int] | None, precision: str, inputs: torch.Tensor) -> torch.Tensor:
    """Each token has one scale, or one for each block of the matrix's columns."""
    width = inputs.shape[-1]
    size = block[-1] if block else width
    groups = functional.pad(inputs, (0, -width % size)).unflatten(-1, (-1, size))
    scale = groups.abs().amax(-1, keepdim=True).clamp(min=1e-10) / E4M3_MAX
    if precision == FLOAT8_OTHER:
        scale = scale.log2().ceil().exp2()
    return (groups / scale).to(torch.float8_e4m3fn).float().mul_(scale).flatten(-2)[..., :width]
