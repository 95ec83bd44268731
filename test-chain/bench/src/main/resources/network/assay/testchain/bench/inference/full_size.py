"""Prints the context that the reference server announces for full-size models, whose files are sparse and empty.

Usage: full_size.py FOLDER. The reference server's modules must be on the path.
"""

import json
import math
import sys
from pathlib import Path
from typing import Any

import torch
from reference_memory import plan
from reference_network import Network
from transformers import AutoConfig

# The type and shape of each tensor.
Layout = dict[str, tuple[str, list[int]]]

FP8 = {"quant_method": "fp8", "weight_block_size": [128, 128]}
GEMMA_31B = {
    "hidden_size": 5_376,
    "intermediate_size": 21_504,
    "num_hidden_layers": 60,
    "num_attention_heads": 32,
    "num_key_value_heads": 16,
    "num_global_key_value_heads": 4,
    "attention_k_eq_v": True,
    "sliding_window": 1_024,
    "hidden_size_per_layer_input": 0,
}
WINDOWS = ["full_attention", *["sliding_attention"] * 3] * 12
LAGUNA_S = {
    "hidden_size": 3_072,
    "intermediate_size": 12_288,
    "num_hidden_layers": 48,
    "layer_types": WINDOWS,
    "num_attention_heads_per_layer": [48, 72, 72, 72] * 12,
    "num_experts_per_tok": 10,
    "moe_intermediate_size": 1_024,
    "shared_expert_intermediate_size": 1_024,
}
NEMOTRON_ULTRA = {
    "hidden_size": 8_192,
    # As many layers of each kind as the model has. Their order does not change the memory.
    "hybrid_override_pattern": "MEMEMEM*E" * 12,
    "num_attention_heads": 64,
    "num_key_value_heads": 2,
    "mamba_num_heads": 256,
    "n_routed_experts": 512,
    "num_experts_per_tok": 22,
    "moe_intermediate_size": 5_120,
    "moe_latent_size": 2_048,
    "moe_shared_expert_intermediate_size": 10_240,
}
STEP_FLASH = {"sliding_window": 512, "layer_types": WINDOWS[:45], "num_sliding_attention_heads": 96}
MINIMAX_M3 = {
    "layer_types": ["full_attention"] * 3 + ["indexed_attention"] * 57,
    "mlp_layer_types": ["dense"] * 3 + ["sparse"] * 57,
}
GRANITE_1B = {
    "vocab_size": 49_155,
    "hidden_size": 1_024,
    "intermediate_size": 512,
    "num_hidden_layers": 24,
    "num_attention_heads": 16,
    "num_key_value_heads": 8,
    "num_local_experts": 32,
    "num_experts_per_tok": 8,
}
SMOLLM2_360M = {
    "vocab_size": 49_152,
    "hidden_size": 960,
    "intermediate_size": 2_560,
    "num_attention_heads": 15,
    "num_key_value_heads": 5,
}
# Each has its architecture, its quantisation, and the sizes that differ from Transformers' defaults.
MODELS: dict[str, tuple[str, dict[str, Any], dict[str, Any]]] = {
    "gpt-oss-120b": ("gpt_oss", {"quant_method": "mxfp4"}, {}),
    "Llama 3.1 8B": ("llama", {}, {"vocab_size": 128_256, "intermediate_size": 14_336, "num_key_value_heads": 8}),
    "Qwen3-30B-A3B": ("qwen3_moe", {}, {"num_hidden_layers": 48, "head_dim": 128}),
    "GLM-5": ("glm_moe_dsa", FP8, {}),
    "Qwen3.5-35B-A3B": ("qwen3_5_moe_text", FP8, {}),
    "MiniMax M2": ("minimax_m2", FP8, {}),
    "Gemma 4 31B": ("gemma4_text", {}, GEMMA_31B),
    "Hy3": ("hy_v3", FP8, {}),
    "Laguna S 2.1": ("laguna", {}, LAGUNA_S),
    "Nemotron 3 Ultra": ("nemotron_h", {}, NEMOTRON_ULTRA),
    "Step 3.7 Flash": ("step3p7", {}, {"text_config": STEP_FLASH}),
    "MiniMax M3": ("minimax_m3_vl_text", {}, MINIMAX_M3),
    "Granite 3.1 1B": ("granitemoe", {}, GRANITE_1B),
    "SmolLM2-360M": ("llama", {}, SMOLLM2_360M),
    "SmolLM3-3B": ("smollm3", {}, {}),
}
GPU_GB = (24, 80)
# The server leaves the rest of a GPU's memory free.
USED_SHARE = 0.9
TYPE_BYTES = {"F32": 4, "BF16": 2, "F8_E4M3": 1, "U8": 1}


def layout_of(network: Network, name: str, method: str | None) -> Layout:
    shape = list(network.get(name).shape)
    if method == "mxfp4" and network.is_experts_stack(name):
        groups = [shape[0], shape[2], shape[1] // 32]
        return {name + "_blocks": ("U8", [*groups, 16]), name + "_scales": ("U8", groups)}
    if method == "fp8" and "proj" in name and len(shape) > 1:
        blocks = [*shape[:-2], *(math.ceil(size / 128) for size in shape[-2:])]
        return {name: ("F8_E4M3", shape), name + "_scale_inv": ("F32", blocks)}
    return {name: ("BF16", shape)}


def write_sparse(file: Path, layout: Layout) -> None:
    header, offset = {}, 0
    for name, (kind, shape) in layout.items():
        end = offset + TYPE_BYTES[kind] * math.prod(shape)
        header[name] = {"dtype": kind, "shape": shape, "data_offsets": [offset, end]}
        offset = end
    text = json.dumps(header).encode()
    text += b" " * (-len(text) % 8)
    with file.open("wb") as out:
        out.write(len(text).to_bytes(8, "little") + text)
        out.truncate(out.tell() + offset)


def measure(model: str, folder: Path) -> dict[str, int]:
    family, quantisation, sizes = MODELS[model]
    config = AutoConfig.for_model(family, dtype="bfloat16", **sizes)
    network = Network(config, torch.bfloat16, "meta")
    config.quantization_config = quantisation
    config.save_pretrained(folder)
    for group, names in network.groups.items():
        parts = [layout_of(network, name, quantisation.get("quant_method")) for name in names]
        write_sparse(folder / f"{group}.safetensors", {key: value for part in parts for key, value in part.items()})
    figures = {f"{model}: billions of parameters": round(network.model.num_parameters() / 1e9)}
    for gb in GPU_GB:
        try:
            tokens = plan(folder, int(USED_SHARE * gb * 1e9)).context_tokens
        except MemoryError:
            tokens = 0
        figures[f"{model}: derived context on {gb} GB"] = tokens
    print(figures, file=sys.stderr)
    return figures


if __name__ == "__main__":
    found = [measure(model, Path(sys.argv[1]) / model) for model in MODELS]
    print(json.dumps({name: value for figures in found for name, value in figures.items()}))
