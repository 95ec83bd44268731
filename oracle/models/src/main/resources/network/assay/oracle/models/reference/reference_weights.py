"""Reads a checkpoint's tensors from its safetensors files, and unpacks quantised ones."""

import json
import re
from collections import defaultdict
from pathlib import Path
from typing import Any

import torch
from safetensors import safe_open
from transformers.integrations.mxfp4 import convert_moe_packed_tensors

Tensors = dict[str, torch.Tensor]

LAYER = re.compile(r"(?:^|\.)(?:layers|h|blocks)\.(\d+)\.")
# The group of the tensors that belong to no layer, such as the embeddings.
OUTER = -1
FP8_SCALES = ("_scale_inv", "_scale")
FORMATS = "BF16, FP16, FP32, FP8 (fp8, or compressed-tensors with float-quantized) and MXFP4"


class Unsupported(Exception):
    """The checkpoint needs something that this server lacks."""


class Weights:
    def __init__(self, folder: Path) -> None:
        config = json.loads((folder / "config.json").read_text(encoding="utf-8"))
        self.quantisation: dict[str, Any] = config.get("quantization_config") or {}
        self._require_known_format()
        files = sorted(folder.glob("*.safetensors"))
        self.total_bytes = sum(file.stat().st_size for file in files)
        self.read_bytes = 0
        self._groups: dict[int, dict[Path, list[str]]] = defaultdict(lambda: defaultdict(list))
        for file in files:
            with safe_open(file, "pt") as tensors:
                names = tensors.keys()
            for name in names:
                layer = LAYER.search(name)
                self._groups[int(layer[1]) if layer else OUTER][file].append(name)

    def _require_known_format(self) -> None:
        method = self.quantisation.get("quant_method")
        is_float = method == "compressed-tensors" and self.quantisation.get("format") == "float-quantized"
        if self.quantisation and method not in ("fp8", "mxfp4") and not is_float:
            raise Unsupported(f"The reference server reads {FORMATS}, but not this checkpoint's {method}.")

    def read(self, group: int) -> Tensors:
        """The tensors of one layer, or the outer ones. The files are closed again, so their pages can be freed."""
        stored: Tensors = {}
        for file, names in self._groups[group].items():
            with safe_open(file, "pt") as tensors:
                stored.update({name: tensors.get_tensor(name) for name in names})
        self.read_bytes += sum(tensor.nbytes for tensor in stored.values())
        return self._unpacked(stored)

    def _unpacked(self, stored: Tensors) -> Tensors:
        plain = dict(stored)
        for name, tensor in stored.items():
            if tensor.dtype == torch.float8_e4m3fn:
                plain[name] = self._from_fp8(name, stored)
            elif name.endswith("_blocks"):
                matrix = name.removesuffix("_blocks")
                plain[matrix] = convert_moe_packed_tensors(plain.pop(name), plain.pop(matrix + "_scales"))
        return {name: tensor for name, tensor in plain.items() if not self._is_scale(name, stored)}

    def _is_scale(self, name: str, stored: Tensors) -> bool:
        belongs_to_matrix = any(name.endswith(end) and name.removesuffix(end) in stored for end in FP8_SCALES)
        return bool(self.quantisation) and (belongs_to_matrix or name.endswith(".input_scale"))

    def _from_fp8(self, name: str, stored: Tensors) -> torch.Tensor:
        """A scale covers the whole matrix, a row or a block."""
        matrix = stored[name].float()
        scales = [stored[name + end].float() for end in FP8_SCALES if name + end in stored]
        if not scales:
            raise Unsupported(f"The FP8 tensor {name} has no scale.")
        scale = scales[0]
        if scale.dim() < 2:
            return matrix * scale.reshape(-1, 1)
        for axis in (-2, -1):
            if scale.shape[axis] not in (1, matrix.shape[axis]):
                block = self._block_size(axis) or matrix.shape[axis] // scale.shape[axis]
                scale = scale.repeat_interleave(block, axis).narrow(axis, 0, matrix.shape[axis])
        return matrix * scale

    def _block_size(self, axis: int) -> int | None:
        """The last block of a row may be shorter, so the shapes do not tell."""
        groups = self.quantisation.get("config_groups", {}).values()
        stated = [self.quantisation.get("weight_block_size")]
        stated += [(group.get("weights") or {}).get("block_structure") for group in groups]
        return next((int(sizes[axis]) for sizes in stated if sizes), None)
