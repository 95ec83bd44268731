"""Writes tiny checkpoints with random weights, in the layouts that publishers use: tiny_checkpoints.py FOLDER."""

import json
import sys
from pathlib import Path

import torch
from safetensors.torch import save_file
from tokenizers import Tokenizer, decoders, models, pre_tokenizers
from transformers import AutoConfig, AutoModelForCausalLM, AutoModelForImageTextToText

WIDTH = 128
GROUP = 32
VOCABULARY = 320
# vLLM has routing kernels for only a few counts.
EXPERTS = 256
NAMED = ["im_end", "im_start", "vision_start", "vision_end", "image_pad", "video_pad"]
IDS = {name: 256 + index for index, name in enumerate(NAMED)}
TEMPLATE = (
    "{% for message in messages %}<|im_start|>{{ message.role }}\n"
    "{% if message.content is string %}{{ message.content }}{% else %}{% for part in message.content %}"
    "{{ part.text if part.type == 'text' else '<|vision_start|><|image_pad|><|vision_end|>' }}"
    "{% endfor %}{% endif %}<|im_end|>\n{% endfor %}<|im_start|>assistant\n"
)
TEXT = {
    "vocab_size": VOCABULARY,
    "hidden_size": WIDTH,
    "intermediate_size": WIDTH,
    "num_hidden_layers": 2,
    "num_attention_heads": 2,
    "num_key_value_heads": 2,
    "head_dim": 64,
    "max_position_embeddings": 8192,
    "eos_token_id": IDS["im_end"],
    "tie_word_embeddings": False,
    "dtype": "bfloat16",
}


def matrix(rows, columns=WIDTH):
    return (torch.randn(rows, columns) / columns**0.5).bfloat16()


def head():
    """Spreads the logits as a trained model does, and lets no special token end an answer early."""
    weights = 4 * matrix(VOCABULARY)
    weights[256:] = 0
    return weights


def stock(family, factory=AutoModelForCausalLM, **settings):
    model = factory.from_config(AutoConfig.for_model(family, **settings), dtype=torch.bfloat16)
    tensors = model.state_dict()
    for name, tensor in tensors.items():
        if "embed_tokens" in name:
            tensor.normal_()
        elif tensor.dim() == 2:
            tensor.copy_(matrix(*tensor.shape))
    config = {"model_type": family, "architectures": [type(model).__name__], **settings}
    return config, {**tensors, "lm_head.weight": head()}


def packed(codes, order=range(8)):
    """Eight 4-bit codes of a row in each 32-bit word."""
    words = codes.long().unflatten(1, (-1, 8))[..., list(order)]
    return (words << torch.arange(0, 32, 4)).sum(-1).int()


def quantised(store):
    config, tensors = stock("qwen3", **TEXT)
    for name in [name for name in tensors if name.endswith("_proj.weight")]:
        parts = store(tensors.pop(name).float())
        tensors.update({name.removesuffix("weight") + part: tensor for part, tensor in parts.items()})
    return config, tensors


def four_bits(weights):
    groups = weights.unflatten(1, (-1, GROUP))
    scales = groups.abs().amax(-1) / 7
    return (groups / scales[..., None]).round().flatten(1) + 8, scales.T.half()


def awq():
    def store(weights):
        codes, scales = four_bits(weights)
        zeros = packed(torch.full(scales.shape, 8))
        return {"qweight": packed(codes.T, (0, 2, 4, 6, 1, 3, 5, 7)), "scales": scales, "qzeros": zeros}

    config, tensors = quantised(store)
    settings = {"quant_method": "awq", "bits": 4, "group_size": GROUP, "zero_point": True, "version": "gemm"}
    return {**config, "quantization_config": settings}, tensors, {}


def gptq():
    def store(weights):
        codes, scales = four_bits(weights)
        zeros = packed(torch.full(scales.shape, 7))
        groups = (torch.arange(weights.shape[1]) // GROUP).int()
        return {"qweight": packed(codes).T, "scales": scales, "qzeros": zeros, "g_idx": groups}

    config, tensors = quantised(store)
    settings = {"quant_method": "gptq", "bits": 4, "group_size": GROUP, "sym": True, "desc_act": False}
    return {**config, "quantization_config": settings}, tensors, {}


def fp4(*shape):
    """Two values in each byte, and a scale of 1/32 for each group."""
    values = torch.randint(256, (*shape, WIDTH // GROUP, GROUP // 2), dtype=torch.uint8)
    return values, torch.full((*shape, WIDTH // GROUP), 122, dtype=torch.uint8)


def gpt_oss():
    config, tensors = stock("gpt_oss", **TEXT, num_local_experts=8, num_experts_per_tok=4)
    for name in [name for name in tensors if name.endswith("_proj")]:
        experts, _, rows = tensors.pop(name).shape
        tensors[name + "_blocks"], tensors[name + "_scales"] = fp4(experts, rows)
    # The renderer has this family's vocabulary built in.
    size = 201_088
    tensors["model.embed_tokens.weight"] = torch.randn(size, WIDTH).bfloat16()
    tensors["lm_head.weight"] = 4 * matrix(size)
    return {**config, "vocab_size": size, "quantization_config": {"quant_method": "mxfp4"}}, tensors, {}


def linear_attention():
    """Qwen3.5. It reads images, so vLLM must be its reference."""
    rope = {"rope_type": "default", "rope_theta": 1e4, "mrope_section": [3, 3, 2], "mrope_interleaved": True}
    text = {
        **TEXT,
        "layer_types": ["linear_attention", "full_attention"],
        "linear_num_key_heads": 2,
        "linear_num_value_heads": 2,
        "rope_parameters": {**rope, "partial_rotary_factor": 0.25},
    }
    vision = {"depth": 1, "hidden_size": 64, "intermediate_size": 64, "num_heads": 1, "out_hidden_size": WIDTH}
    config, tensors = stock(
        "qwen3_5",
        AutoModelForImageTextToText,
        dtype="bfloat16",
        text_config=text,
        vision_config=vision,
        **{name.removesuffix("_pad") + "_token_id": IDS[name] for name in NAMED[2:]},
    )
    size = {"shortest_edge": 4096, "longest_edge": 65536}
    patches = {"size": size, "patch_size": 16, "merge_size": 2, "processor_class": "Qwen3VLProcessor"}
    files = {
        "preprocessor_config.json": {**patches, "image_processor_type": "Qwen2VLImageProcessorFast"},
        "video_preprocessor_config.json": {**patches, "video_processor_type": "Qwen3VLVideoProcessor"},
    }
    return config, tensors, files


def hyper_connection(name, rows, scales):
    weights = matrix(rows, 4 * WIDTH).float()
    return {name + "_fn": weights, name + "_base": torch.zeros(rows), name + "_scale": torch.ones(scales)}


def deepseek_layer():
    tensors = {**hyper_connection("hc_attn", 24, 3), **hyper_connection("hc_ffn", 24, 3)}
    shapes = {"attn.wq_b": (1024, WIDTH), "attn.wkv": (512, WIDTH), "attn.wo_a": (WIDTH, 1024)}
    for name in [*shapes, "attn.wq_a", "attn.wo_b", *(f"ffn.shared_experts.w{index}" for index in (1, 2, 3))]:
        rows, columns = shapes.get(name, (WIDTH, WIDTH))
        tensors[name + ".weight"] = (256 * matrix(rows, columns)).to(torch.float8_e4m3fn)
        tensors[name + ".scale"] = torch.full((rows // 128, columns // 128), 1 / 256).to(torch.float8_e8m0fnu)
    for name in [f"ffn.experts.{expert}.w{index}" for expert in range(EXPERTS) for index in (1, 2, 3)]:
        values, scales = fp4(WIDTH)
        tensors[name + ".weight"] = values.flatten(1).view(torch.int8)
        tensors[name + ".scale"] = scales.view(torch.float8_e8m0fnu)
    for name, size in {"attn_norm": WIDTH, "ffn_norm": WIDTH, "attn.q_norm": WIDTH, "attn.kv_norm": 512}.items():
        tensors[name + ".weight"] = torch.ones(size).bfloat16()
    table = torch.rand(VOCABULARY, EXPERTS).argsort()[:, :8]
    return {**tensors, "attn.attn_sink": torch.zeros(2), "ffn.gate.weight": matrix(EXPERTS), "ffn.gate.tid2eid": table}


def expert_tables():
    """DeepSeek V4: FP8 matrices, FP4 experts, and a table of each token's experts.

    The real model has six. This one has eight, because the CPU's kernel takes no fewer than six.
    """
    config = {
        **TEXT,
        "model_type": "deepseek_v4",
        "architectures": ["DeepseekV4ForCausalLM"],
        "num_key_value_heads": 1,
        "head_dim": 512,
        "qk_rope_head_dim": 64,
        "q_lora_rank": WIDTH,
        "o_lora_rank": WIDTH,
        "o_groups": 1,
        "sliding_window": 128,
        "compress_ratios": [0, 0],
        "compress_rope_theta": 160000,
        "rope_scaling": {"type": "yarn", "factor": 2, "original_max_position_embeddings": 4096},
        "index_topk": 512,
        "index_n_heads": 64,
        "index_head_dim": 128,
        "hc_mult": 4,
        "hc_eps": 1e-6,
        "hc_sinkhorn_iters": 20,
        "rms_norm_eps": 1e-6,
        "hidden_act": "silu",
        "swiglu_limit": 10.0,
        "moe_intermediate_size": WIDTH,
        "n_routed_experts": EXPERTS,
        "n_shared_experts": 1,
        "num_experts_per_tok": 8,
        "num_hash_layers": 2,
        "norm_topk_prob": True,
        "expert_dtype": "fp4",
        "quantization_config": {
            "quant_method": "fp8",
            "activation_scheme": "dynamic",
            "scale_fmt": "ue8m0",
            "weight_block_size": [128, 128],
        },
    }
    tensors = {f"layers.{layer}.{name}": tensor for layer in (0, 1) for name, tensor in deepseek_layer().items()}
    tensors.update(hyper_connection("hc_head", 4, 1))
    tensors["embed.weight"] = torch.randn(VOCABULARY, WIDTH).bfloat16()
    return config, {**tensors, "norm.weight": torch.ones(WIDTH).bfloat16(), "head.weight": head()}, {}


def own_code():
    """As for MiMo-V2.5, neither vLLM nor Transformers has a class for the configuration."""
    config, tensors = stock("qwen3", **TEXT)
    return {**config, "model_type": "mimo_v2", "auto_map": {"AutoConfig": "own.Config"}}, tensors, {}


def byte_tokenizer():
    alphabet = sorted(pre_tokenizers.ByteLevel.alphabet())
    tokenizer = Tokenizer(models.BPE({char: index for index, char in enumerate(alphabet)}, []))
    tokenizer.pre_tokenizer = pre_tokenizers.ByteLevel(add_prefix_space=False)
    tokenizer.decoder = decoders.ByteLevel()
    tokenizer.add_special_tokens([*(f"<|{name}|>" for name in NAMED), "<think>", "</think>"])
    tokenizer.add_special_tokens([f"<|reserved_{index}|>" for index in range(tokenizer.get_vocab_size(), VOCABULARY)])
    return json.loads(tokenizer.to_str())


def publish(folder, config, tensors, files):
    folder.mkdir(parents=True, exist_ok=True)
    save_file({name: tensor.contiguous() for name, tensor in tensors.items()}, folder / "model.safetensors")
    settings = {"tokenizer_class": "PreTrainedTokenizerFast", "eos_token": "<|im_end|>", "chat_template": TEMPLATE}
    common = {"config.json": config, "tokenizer.json": byte_tokenizer(), "tokenizer_config.json": settings}
    for name, content in {**common, **files}.items():
        (folder / name).write_text(json.dumps(content), encoding="utf-8")


if __name__ == "__main__":
    for shape in (awq, gptq, gpt_oss, linear_attention, expert_tables, own_code):
        torch.manual_seed(1)
        publish(Path(sys.argv[1], shape.__name__), *shape())
