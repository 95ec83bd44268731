"""Reads a checkpoint's tensors from its safetensors files, as they are stored, and unpacks quantised ones."""

import json
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import torch
from safetensors import safe_open
from transformers.integrations.mxfp4 import convert_moe_packed_tensors

FP8_SCALES = ("_scale_inv", "_scale")
FORMATS = "BF16, FP16, FP32, FP8 (fp8, or compressed-tensors with float-quantized) and MXFP4"


class Unsupported(Exception):
    """The checkpoint needs something that this server lacks."""


@dataclass(frozen=True)
class Stored:
    """A tensor with its scales, if it is quantised."""

    values: torch.Tensor
    scale: torch.Tensor | None = None
    # The rows and columns that an FP8 scale covers. The last block may be smaller, so the shapes do not tell.
    block: list[int] | None = None

    @property
    def is_fp8(self) -> bool:
        return bool(self.values.dtype == torch.float8_e4m3fn)

    @property
    def nbytes(self) -> int:
        return sum(each.nbytes for each in (self.values, self.scale) if each is not None)

    def expert(self, index: int) -> "Stored":
        """One matrix of a stack, as a stack of one."""
        scale = self.scale
        if scale is not None and scale.numel() > 1:
            scale = scale[index : index + 1]
        return replace(self, values=self.values[index : index + 1], scale=scale)

    def unpacked(self) -> torch.Tensor:
        if self.scale is None:
            return self.values
        if self.is_fp8:
            return self._from_fp8(self.scale.float())
        return convert_moe_packed_tensors(self.values, self.scale)

    def _from_fp8(self, scale: torch.Tensor) -> torch.Tensor:
        """A scale covers the whole matrix, a row or a block. In a stack, its first axis is the expert."""
        matrix = self.values.float()
        while scale.dim() < matrix.dim():
            scale = scale[..., None]
        for axis in (-1, -2):
            if scale.shape[axis] not in (1, matrix.shape[axis]):
                block = self.block[axis] if self.block else matrix.shape[axis] // scale.shape[axis]
                scale = scale.repeat_interleave(block, axis).narrow(axis, 0, matrix.shape[axis])
        return matrix.mul_(scale)


class Weights:
    def __init__(self, folder: Path) -> None:
        config = json.loads((folder / "config.json").read_text(encoding="utf-8"))
        self.quantisation: dict[str, Any] = config.get("quantization_config") or {}
        self._require_known_format()
        groups = self.quantisation.get("config_groups", {}).values()
        blocks = [(group.get("weights") or {}).get("block_structure") for group in groups]
        self.block = next(filter(None, [self.quantisation.get("weight_block_size"), *blocks]), None)
        # Whether engines may round the inputs of the FP8 matrices to FP8 too.
        self.has_fp8_activations = self.quantisation.get("quant_method") == "fp8" or any(
            group.get("input_activations") for group in groups
        )
        files = sorted(folder.glob("*.safetensors"))
        self.total_bytes = sum(file.stat().st_size for file in files)
        self.read_bytes = 0
        self._files: dict[str, Path] = {}
        for file in files:
            with safe_open(file, "pt") as tensors:
                self._files.update(dict.fromkeys(tensors.keys(), file))

    def _require_known_format(self) -> None:
        method = self.quantisation.get("quant_method")
        is_float = method == "compressed-tensors" and self.quantisation.get("format") == "float-quantized"
        if self.quantisation and method not in ("fp8", "mxfp4") and not is_float:
            raise Unsupported(f"The reference server reads {FORMATS}, but not this checkpoint's {method}.")

    def names(self) -> list[str]:
        """Those that an unquantised copy would have."""
        names = [key.removesuffix("_blocks") for key in self._files]
        scales = {key for name in names for key in self._keys(name)[1:]}
        return [name for name in names if name not in scales]

    def _keys(self, name: str) -> list[str]:
        """The key of a tensor's values, and then that of its scales."""
        if name + "_blocks" in self._files:
            return [name + "_blocks", name + "_scales"]
        return [name, *(name + end for end in FP8_SCALES if self.quantisation and name + end in self._files)]

    def read(self, names: Iterable[str], device: str) -> dict[str, Stored]:
        """The files are closed again, so their pages can be freed. The device `meta` gets only the shapes."""
        keys = {name: self._keys(name) for name in names}
        by_file = defaultdict(list)
        for parts in keys.values():
            for key in parts:
                by_file[self._files[key]].append(key)
        found = {}
        for file, wanted in by_file.items():
            with safe_open(file, "pt") as tensors:
                found.update({key: tensors.get_tensor(key).to(device) for key in wanted})
        self.read_bytes += sum(tensor.nbytes for tensor in found.values() if not tensor.is_meta)
        return {name: self._stored(name, [found[key] for key in parts]) for name, parts in keys.items()}

    def _stored(self, name: str, parts: list[torch.Tensor]) -> Stored:
        stored = Stored(parts[0], parts[1] if len(parts) > 1 else None, self.block)
        if stored.is_fp8 and stored.scale is None:
            raise Unsupported(f"The FP8 tensor {name} has no scale.")
        return stored
