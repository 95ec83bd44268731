"""The text model of a stock Transformers architecture, in one precision."""

import copy
from collections import defaultdict
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any

import torch
from reference_attention import sliced_indexer, with_masks
from reference_blocks import has_blocks
from reference_experts import PackedExperts, batched
from reference_weights import Stored, Unsupported
from transformers import (
    MODEL_FOR_CAUSAL_LM_MAPPING,
    MODEL_FOR_IMAGE_TEXT_TO_TEXT_MAPPING,
    AutoConfig,
    AutoModelForCausalLM,
    AutoModelForImageTextToText,
)
from transformers import core_model_loading as loading
from transformers.conversion_mapping import get_model_conversion_mapping
from transformers.modeling_utils import LoadStateDictConfig

Tensors = dict[str, torch.Tensor]

# The group of the tensors that belong to no layer, such as the embeddings.
OUTER = -1


@dataclass
class Sources:
    """The names of the checkpoint's tensors that make one parameter."""

    # By their position in the parameter, such as the gate's rows before the up projection's.
    parts: dict[int, list[str]] = field(default_factory=lambda: defaultdict(list))
    # Whether Transformers would only stack and join them.
    is_plain: bool = True

    def names(self) -> list[str]:
        return [name for part in self.parts.values() for name in part]

    def packed(self, stored: dict[str, Stored], dtype: torch.dtype) -> PackedExperts:
        return PackedExperts([[stored[name] for name in self.parts[at]] for at in sorted(self.parts)], dtype)


class LastStates:
    """Stands in for a backbone's output, of which only the last hidden states are known."""

    def __init__(self, *_: Any, inputs_embeds: torch.Tensor, **__: Any) -> None:
        self.last_hidden_state = inputs_embeds

    def __getitem__(self, index: int) -> torch.Tensor:
        return [self.last_hidden_state][index]

    def __getattr__(self, _: str) -> None:
        return None


class Network:
    """Until a layer is loaded, its parameters have no memory. Those of a vision or audio encoder never have any."""

    def __init__(self, config: Any, dtype: torch.dtype, device: str) -> None:
        self.model = model = create(config, dtype, device)
        self.config = model.config.get_text_config()
        # Llama 4 does not name its backbone.
        base = model.model if model.base_model is model else model.base_model
        decoder = base if self.config is model.config else model.get_decoder()
        self.layers = find_layers(decoder, self.config.num_hidden_layers)
        self._empty: Tensors = model.state_dict(keep_vars=True)
        self.groups = self._group_names(decoder)
        self._loading = LoadStateDictConfig(
            device_map={"": device},
            dtype=dtype,
            dtype_plan=model._get_dtype_plan(dtype),
            weight_mapping=get_model_conversion_mapping(model),
        )
        self._wrap_modules()
        # Logits are computed later and in pieces, so the whole model is made to start from the last hidden states.
        self._backbone = decoder.forward
        base.forward = LastStates

    def _group_names(self, decoder: Any) -> dict[int, list[str]]:
        """The names of the tensors that a text needs, by layer."""
        prefixes = {module: name + "." for name, module in self.model.named_modules()}
        needed = (prefixes[decoder], prefixes[self.model.get_output_embeddings()])
        groups = defaultdict(list)
        for name in self._empty:
            if name.startswith(prefixes[self.layers]):
                groups[int(name.removeprefix(prefixes[self.layers]).split(".")[0])].append(name)
            elif self.config is self.model.config or name.startswith(needed):
                groups[OUTER].append(name)
        return groups

    def _wrap_modules(self) -> None:
        if not has_blocks(self.config):
            return
        for layer in self.layers:
            layer.forward = partial(with_masks, layer.forward)
        for module in self.layers.modules():
            if is_experts(module):
                module.forward = partial(batched, module.forward)
            elif hasattr(module, "index_topk") and hasattr(module, "n_heads"):
                module.forward = partial(sliced_indexer, module.forward, module.n_heads)
            elif hasattr(module, "store_full_length_kv"):
                # Gemma 4 would keep a copy of the cache for each block, although no later layer shares it.
                module.store_full_length_kv = False

    def sources(self, names: list[str]) -> dict[str, Sources]:
        """Finds each parameter's tensors in a checkpoint, by the rules of from_pretrained."""
        rules = self._loading.weight_mapping or []
        renamings = [rule for rule in rules if isinstance(rule, loading.WeightRenaming)]
        converters = [rule for rule in rules if isinstance(rule, loading.WeightConverter)]
        by_pattern = {pattern: rule for rule in converters for pattern in rule.source_patterns}
        found: dict[str, Sources] = defaultdict(Sources)
        prefix = self.model.base_model_prefix
        for name in sorted(names, key=loading.dot_natural_key):
            target, pattern = loading.rename_source_key(name, renamings, converters, prefix, self._empty)
            if target not in self._empty:
                target, pattern = name, None
            rule = by_pattern.get(pattern)
            found[target].parts[rule.source_patterns.index(pattern) if rule else 0].append(name)
            found[target].is_plain &= not rule or all(map(only_joins, rule.operations))
        return found

    def is_experts_stack(self, name: str) -> bool:
        return is_experts(self._place(name)[0]) and self._empty[name].dim() == 3

    def _place(self, name: str) -> tuple[Any, str]:
        path, _, attribute = name.rpartition(".")
        return self.model.get_submodule(path), attribute

    def get(self, name: str) -> Any:
        return getattr(*self._place(name))

    def put(self, name: str, value: Any) -> None:
        """Replaces a parameter, also by something that is none."""
        module, attribute = self._place(name)
        if isinstance(value, PackedExperts):
            delattr(module, attribute)
        setattr(module, attribute, value)

    def load(self, tensors: Tensors) -> None:
        loading.convert_and_load_state_dict_in_model(self.model, tensors, self._loading)

    def unload(self, layer: int) -> None:
        for name in self.groups[layer]:
            self.put(name, self._empty[name])

    def hidden_states(self, tokens: torch.Tensor, cache: Any = None) -> torch.Tensor:
        continued = {} if cache is None else {"cache": cache}
        return self._backbone(input_ids=tokens[None], use_cache=cache is not None, **continued).last_hidden_state[0]

    def logits(self, hidden_states: torch.Tensor) -> torch.Tensor:
        return self.model(inputs_embeds=hidden_states[None]).logits[0]


def is_experts(module: Any) -> bool:
    """Transformers marks the experts that have its common layout."""
    return hasattr(module, "is_transposed")


def only_joins(operation: Any) -> bool:
    step = (type(operation), getattr(operation, "dim", None))
    return step in ((loading.MergeModulelist, 0), (loading.Concatenate, 1))


def create(config: Any, dtype: torch.dtype, device: str) -> Any:
    factory = AutoModelForCausalLM if type(config) in MODEL_FOR_CAUSAL_LM_MAPPING else AutoModelForImageTextToText
    with torch.device("meta"):
        model = factory.from_config(
            copy.deepcopy(config), dtype=dtype, experts_implementation="eager", trust_remote_code=False
        )
    if device != "meta":
        # As from_pretrained does: creates the buffers that no checkpoint has, such as rotary frequencies.
        model._move_missing_keys_from_meta_to_device(set(), {"": device}, None, None)
        model.initialize_weights()
    return model.eval().requires_grad_(False)


def find_layers(decoder: Any, count: int) -> Any:
    for module in decoder.modules():
        if isinstance(module, torch.nn.ModuleList) and len(module) == count:
            return module
    raise Unsupported(f"The reference server finds no list of layers in {type(decoder).__name__}.")


def read_config(folder: Path) -> Any:
    try:
        config = AutoConfig.from_pretrained(folder, trust_remote_code=False)
    except ValueError as error:
        raise Unsupported("Transformers does not know this checkpoint's architecture.") from error
    if type(config) not in MODEL_FOR_CAUSAL_LM_MAPPING and type(config) not in MODEL_FOR_IMAGE_TEXT_TO_TEXT_MAPPING:
        raise Unsupported(f"Transformers has no text model for {config.model_type}.")
    if hasattr(config, "quantization_config"):
        # The network sees only unpacked weights.
        del config.quantization_config
    return config
