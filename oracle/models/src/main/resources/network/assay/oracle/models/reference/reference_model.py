"""A stock Transformers model in 32 bits and in BF16, whose layers are loaded only while they are needed."""

import copy
import math
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from pathlib import Path
from typing import Any

import torch
from reference_weights import OUTER, Tensors, Unsupported, Weights
from torch.nn import functional
from torch.overrides import TorchFunctionMode
from transformers import MODEL_FOR_CAUSAL_LM_MAPPING, AutoConfig, AutoModelForCausalLM
from transformers.conversion_mapping import get_model_conversion_mapping
from transformers.core_model_loading import convert_and_load_state_dict_in_model
from transformers.modeling_utils import LoadStateDictConfig

FLOAT32 = "float32"
BFLOAT16 = "bfloat16"
# A loaded parameter exists in both precisions.
PARAMETER_BYTES = 6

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

    The noise of the BF16 pass is the yardstick of an audit, so it must not depend on this machine's BF16 kernels.
    """

    def __init__(self, wide_copies: dict[int, torch.Tensor]) -> None:
        super().__init__()
        self._wide_copies = wide_copies

    def __torch_function__(
        self, function: Callable[..., Any], types: Any, args: tuple[Any, ...] = (), kwargs: dict[str, Any] | None = None
    ) -> Any:
        named = kwargs or {}
        if function not in PRODUCTS or not any(is_bfloat16(value) for value in args):
            return function(*args, **named)
        wide = function(*map(self._widened, args), **{name: self._widened(value) for name, value in named.items()})
        return wide.bfloat16()

    def _widened(self, value: Any) -> Any:
        if not is_bfloat16(value):
            return value
        wide = self._wide_copies.get(value.untyped_storage().data_ptr())
        return value.float() if wide is None else wide.as_strided(value.shape, value.stride(), value.storage_offset())


def is_bfloat16(value: Any) -> bool:
    return isinstance(value, torch.Tensor) and value.dtype == torch.bfloat16


class Network:
    """The model in one precision. Until a layer is loaded, its parameters have no memory."""

    def __init__(self, config: Any, dtype: torch.dtype, device: str) -> None:
        with torch.device("meta"):
            model = AutoModelForCausalLM.from_config(
                copy.deepcopy(config), dtype=dtype, experts_implementation="eager", trust_remote_code=False
            )
        # As from_pretrained does: creates the buffers that no checkpoint has, such as rotary frequencies.
        model._move_missing_keys_from_meta_to_device(set(), {"": device}, None, None)
        model.initialize_weights()
        self.model = model.eval().requires_grad_(False)
        self.layers = find_layers(model)
        self._empty = [layer.state_dict() for layer in self.layers]
        self._loading = LoadStateDictConfig(
            device_map={"": device},
            dtype=dtype,
            dtype_plan=model._get_dtype_plan(dtype),
            weight_mapping=get_model_conversion_mapping(model),
        )
        # Logits are computed later and in pieces, so the whole model is made to start from the last hidden states.
        self._backbone = model.base_model.forward
        self._output_type: Callable[..., Any] = dict
        model.base_model.forward = lambda *_, **named: self._output_type(last_hidden_state=named["inputs_embeds"])

    def load(self, tensors: Tensors) -> None:
        convert_and_load_state_dict_in_model(self.model, tensors, self._loading)

    def unload(self, layer: int) -> None:
        self.layers[layer].load_state_dict(self._empty[layer], assign=True)

    def outer_state(self) -> Tensors:
        prefix = next(name for name, module in self.model.named_modules() if module is self.layers)
        return {name: value for name, value in self.model.state_dict().items() if not name.startswith(prefix + ".")}

    def hidden_states(self, tokens: torch.Tensor, cache: Any = None) -> torch.Tensor:
        # Older versions of Transformers would silently ignore the newer name, `cache`.
        continued = {} if cache is None else {"past_key_values": cache}
        output = self._backbone(input_ids=tokens[None], use_cache=cache is not None, **continued)
        self._output_type = type(output)
        return output.last_hidden_state[0]

    def logits(self, hidden_states: torch.Tensor) -> torch.Tensor:
        return self.model(inputs_embeds=hidden_states[None]).logits[0]


def find_layers(model: Any) -> Any:
    count = model.config.get_text_config().num_hidden_layers
    for module in model.base_model.modules():
        if isinstance(module, torch.nn.ModuleList) and len(module) == count:
            return module
    raise Unsupported(f"The reference server finds no list of layers in {type(model).__name__}.")


class Model:
    """Both networks of a checkpoint. The outer tensors are always loaded, and layers stay loaded if all fit."""

    def __init__(self, folder: Path, device: str, memory_bytes: int) -> None:
        self.weights = Weights(folder)
        self.device = device
        config = read_config(folder)
        self.config = config.get_text_config()
        self.networks = {name: Network(config, getattr(torch, name), device) for name in (FLOAT32, BFLOAT16)}
        self._is_stored_in_bfloat16 = config.dtype == torch.bfloat16
        self._wide_copies: dict[int, torch.Tensor] = {}
        self._loaded: set[int] = set()
        self._plan_memory(memory_bytes)
        self._load(OUTER)
        # Shows at the start whether the checkpoint's tensors fit the architecture.
        with self.layer(0):
            pass

    def _plan_memory(self, memory_bytes: int) -> None:
        network = self.networks[FLOAT32]
        layers = [PARAMETER_BYTES * count_parameters(layer) for layer in network.layers]
        whole = PARAMETER_BYTES * count_parameters(network.model)
        self.keeps_layers = whole <= memory_bytes // 2
        loaded = whole if self.keeps_layers else whole - sum(layers) + max(layers)
        self.free_bytes = memory_bytes - loaded
        # While a layer is converted, its stored form takes up to half as much again.
        needed = loaded + max(layers) * 2 // 3
        if needed > memory_bytes:
            raise MemoryError(
                f"The reference server needs {math.ceil((needed - memory_bytes) / 1e6):,} MB more memory, to hold one"
                " layer and the embeddings. Raise --memory-mb, or an oracle's inference.reference.memoryMb."
            )

    def _states(self, group: int) -> dict[str, Tensors]:
        return {
            name: network.outer_state() if group == OUTER else network.layers[group].state_dict()
            for name, network in self.networks.items()
        }

    def _load(self, group: int) -> None:
        tensors = self.weights.read(group)
        for network in self.networks.values():
            network.load(tensors)
            if group == OUTER:
                network.model.tie_weights(missing_keys={n for n, v in network.outer_state().items() if v.is_meta})
        states = self._states(group)
        for name, wide in states[FLOAT32].items():
            if wide.is_meta:
                raise Unsupported(f"The checkpoint has no tensor of the right shape for {name}.")
            self._share(states[BFLOAT16][name], wide)
        self._loaded.add(group)

    def _share(self, narrow: torch.Tensor, wide: torch.Tensor) -> None:
        """Lets BF16 products use the 32-bit copy of a matrix, which saves a conversion for every text."""
        is_whole = all(t.is_contiguous() and t.untyped_storage().nbytes() == t.nbytes for t in (narrow, wide))
        if self._is_stored_in_bfloat16 and is_whole:
            self._wide_copies[narrow.data_ptr()] = wide

    @contextmanager
    def layer(self, index: int) -> Iterator[None]:
        try:
            if index not in self._loaded:
                self._load(index)
            yield
        finally:
            if not self.keeps_layers:
                self._unload(index)

    def _unload(self, index: int) -> None:
        for narrow in self._states(index)[BFLOAT16].values():
            self._wide_copies.pop(narrow.data_ptr(), None)
        for network in self.networks.values():
            network.unload(index)
        self._loaded.discard(index)

    @contextmanager
    def computing(self, precision: str) -> Iterator[None]:
        """Applies to the calling thread only."""
        rounding: AbstractContextManager[Any] = (
            RoundedProducts(self._wide_copies) if precision == BFLOAT16 else nullcontext()
        )
        with torch.no_grad(), rounding:
            yield


def read_config(folder: Path) -> Any:
    try:
        config = AutoConfig.from_pretrained(folder, trust_remote_code=False)
    except ValueError as error:
        raise Unsupported("Transformers does not know this checkpoint's architecture.") from error
    if type(config) not in MODEL_FOR_CAUSAL_LM_MAPPING:
        raise Unsupported(f"Transformers has no text model for {config.model_type}.")
    if hasattr(config, "quantization_config"):
        # The weights arrive unpacked.
        del config.quantization_config
    return config


def count_parameters(module: Any) -> int:
    return sum(parameter.numel() for parameter in module.parameters())
