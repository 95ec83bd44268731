"""A checkpoint in 32 bits and in BF16, whose layers are loaded only while they are needed."""

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from functools import partial
from pathlib import Path

import torch
from reference_attention import SCORES_MAX
from reference_blocks import has_blocks
from reference_network import OUTER, Network, read_config
from reference_rounding import BFLOAT16, FLOAT8, FLOAT8_OTHER, FLOAT32, RoundedProducts, to_fp8
from reference_weights import Stored, Unsupported, Weights

# An unpacked parameter exists in both precisions.
PARAMETER_BYTES = 6
# One tensor of attention scores takes at most 1/32 of the memory. More than a gigabyte would be no faster.
BYTES_PER_SCORE = 128
SCORES_LIMIT = 1 << 28


class Model:
    """The outer tensors are always loaded, and layers stay loaded if all fit into half of the memory."""

    def __init__(self, folder: Path, device: str, memory_bytes: int) -> None:
        """On the device `meta`, tensors have only shapes."""
        self.weights = Weights(folder)
        self.device = device
        self.memory_bytes = memory_bytes
        config = read_config(folder)
        self.networks = {name: Network(config, getattr(torch, name), device) for name in (FLOAT32, BFLOAT16)}
        self._wide, self._narrow = self.networks.values()
        self.config = self._wide.config
        self.precisions = [FLOAT32, BFLOAT16, *([FLOAT8, FLOAT8_OTHER] if self.weights.has_fp8_activations else [])]
        # Otherwise the BF16 pass also rounds the weights.
        self._shares_weights = torch.bfloat16 in (config.dtype, config.get_text_config().dtype) or (
            self.weights.quantisation.get("quant_method") == "mxfp4"
        )
        self._sources = self._wide.sources(self.weights.names())
        self._packed_bytes = self._find_packed()
        self.group_bytes = {group: self._bytes_of(names) for group, names in self._wide.groups.items()}
        self.keeps_layers = sum(self.group_bytes.values()) <= memory_bytes // 2
        self._loaded: set[int] = set()
        self._load(OUTER)

    def network(self, precision: str) -> Network:
        return self._wide if precision == FLOAT32 else self._narrow

    def _find_packed(self) -> dict[str, int]:
        """The parameters that stay as they are stored, with their sizes."""
        sizes = {}
        for name in (name for names in self._wide.groups.values() for name in names):
            sources = self._sources[name]
            if sources.is_plain and self._wide.is_experts_stack(name):
                experts = sources.packed(self.weights.read(sources.names(), "meta"), torch.float32)
                if experts.has_shape(self._wide.get(name).shape):
                    sizes[name] = experts.nbytes
        return sizes

    def _bytes_of(self, names: list[str]) -> int:
        # Tied embeddings are one tensor with two names.
        plain = {self._wide.get(name) for name in names if name not in self._packed_bytes}
        packed = sum(self._packed_bytes.get(name, 0) for name in names)
        return packed + PARAMETER_BYTES * sum(int(tensor.numel()) for tensor in plain)

    def _load(self, group: int) -> None:
        names = self._wide.groups[group]
        plain = [name for name in names if name not in self._packed_bytes]
        fp8 = self._load_plain(plain)
        if group == OUTER:
            for network in self.networks.values():
                network.model.tie_weights(missing_keys={name for name in names if not self._sources[name].parts})
        for name in plain:
            self._link(name, name in fp8)
        for name in self._packed_bytes.keys() & names:
            self._load_packed(name)
        self._loaded.add(group)

    def _read(self, names: list[str]) -> dict[str, Stored]:
        return self.weights.read([source for name in names for source in self._sources[name].names()], self.device)

    def _load_plain(self, names: list[str]) -> set[str]:
        """Returns those that the checkpoint has in FP8."""
        stored = self._read(names)
        tensors = {source: each.unpacked() for source, each in stored.items()}
        for network in self.networks.values():
            network.load(tensors)
        return {name for name in names if any(stored[source].is_fp8 for source in self._sources[name].names())}

    def _link(self, name: str, is_fp8: bool) -> None:
        """Sets the attributes for RoundedProducts. Sharing the 32-bit copy saves a conversion for every block."""
        wide, narrow = self._wide.get(name), self._narrow.get(name)
        if wide.is_meta and self.device != "meta":
            raise Unsupported(f"The checkpoint has no tensor of the right shape for {name}.")
        narrow.is_fp8 = is_fp8
        if self._shares_weights and narrow is not wide:
            narrow.wide = wide

    def _load_packed(self, name: str) -> None:
        stored = self._read([name])
        self._wide.put(name, self._sources[name].packed(stored, torch.float32))
        rounded = torch.float32 if self._shares_weights else torch.bfloat16
        self._narrow.put(name, self._sources[name].packed(stored, rounded))

    def load(self, layer: int) -> None:
        if layer not in self._loaded:
            self._load(layer)

    @contextmanager
    def layer(self, index: int) -> Iterator[None]:
        try:
            self.load(index)
            yield
        finally:
            if not self.keeps_layers:
                for network in self.networks.values():
                    network.unload(index)
                self._loaded.discard(index)

    @contextmanager
    def computing(self, precision: str) -> Iterator[None]:
        """Applies to the calling thread only."""
        with torch.no_grad(), ExitStack() as stack:
            if has_blocks(self.config):
                scores = min(SCORES_LIMIT, max(1, self.memory_bytes // BYTES_PER_SCORE))
                stack.callback(SCORES_MAX.reset, SCORES_MAX.set(scores))
            if precision != FLOAT32:
                round_input = partial(to_fp8, self.weights.block, precision) if precision != BFLOAT16 else None
                stack.enter_context(RoundedProducts(round_input))
            yield
