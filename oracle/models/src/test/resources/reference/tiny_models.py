"""Tiny copies of the architectures, with random weights."""

import torch
from transformers import AutoConfig, AutoModelForCausalLM, AutoModelForImageTextToText

TINY = {
    "vocab_size": 200,
    "hidden_size": 64,
    "intermediate_size": 96,
    "num_hidden_layers": 4,
    "num_attention_heads": 4,
    "num_key_value_heads": 2,
    "head_dim": 16,
    "initializer_range": 0.1,
    "pad_token_id": 0,
    "bos_token_id": 1,
    "eos_token_id": 2,
}
EXPERTS = {"num_experts": 4, "num_experts_per_tok": 2, "moe_intermediate_size": 32}
LATENT = {"kv_lora_rank": 16, "q_lora_rank": 16, "qk_nope_head_dim": 8, "qk_rope_head_dim": 16, "v_head_dim": 8}
LOCAL_EXPERTS = {"num_local_experts": 4, "num_experts_per_tok": 2}
ROUTED = {"n_routed_experts": 4, "num_experts_per_tok": 2, "moe_intermediate_size": 32, "n_group": 1, "topk_group": 1}
DEEPSEEK = {**LATENT, **ROUTED, "num_key_value_heads": 4}
SPARSE = {**DEEPSEEK, "index_head_dim": 32, "index_n_heads": 32, "index_topk": 16}
LINEAR = {"linear_key_head_dim": 8, "linear_value_head_dim": 8, "linear_num_key_heads": 2, "linear_num_value_heads": 4}
SLIDING = {"sliding_window": 8, "layer_types": ["sliding_attention", "full_attention"] * 2}
TOWER = {"hidden_size": 32, "intermediate_size": 32, "num_hidden_layers": 4, "num_attention_heads": 4}
FAMILIES = {
    "deepseek_v3": DEEPSEEK,
    "deepseek_v32": SPARSE,
    "gemma2": {**SLIDING, "final_logit_softcapping": 1.0},
    "gemma3_text": SLIDING,
    "gemma4_text": {**SLIDING, "global_head_dim": 32, "hidden_size_per_layer_input": 0},
    "glm4_moe": ROUTED,
    "glm_moe_dsa": {**SPARSE, "v_head_dim": 24, "indexer_types": ["full", "shared"] * 2},
    "gpt_oss": {**LOCAL_EXPERTS, **SLIDING},
    # It ignores this window.
    "granite": {"sliding_window": 8},
    "granitemoe": {**LOCAL_EXPERTS, "logits_scaling": 6.0},
    "hy_v3": EXPERTS,
    "laguna": {**EXPERTS, **SLIDING},
    "llama": {"tie_word_embeddings": True},
    "minimax_m2": LOCAL_EXPERTS,
    "minimax_m3_vl_text": {
        **LOCAL_EXPERTS,
        "shared_intermediate_size": 32,
        "layer_types": ["full_attention", "indexed_attention"] * 2,
        "rotary_dim": 8,
        "index_n_heads": 2,
        "index_head_dim": 16,
        "index_block_size": 4,
        "index_topk_blocks": 3,
    },
    "mistral": {"sliding_window": 8},
    "mixtral": LOCAL_EXPERTS,
    "nemotron_h": {
        **ROUTED,
        "moe_shared_expert_intermediate_size": 32,
        "mamba_num_heads": 8,
        "mamba_head_dim": 8,
        "ssm_state_size": 8,
        "chunk_size": 16,
    },
    "qwen2": {**SLIDING, "use_sliding_window": True},
    "qwen3_5_moe_text": {**EXPERTS, **LINEAR},
    "qwen3_5_text": LINEAR,
    "qwen3_moe": EXPERTS,
    "qwen3_next": {**EXPERTS, **LINEAR},
    "step3p5": {**ROUTED, **SLIDING, "share_expert_dim": 32, "mlp_layer_types": ["dense", "sparse"] * 2},
    # These are evaluated whole.
    "llama4_text": {**LOCAL_EXPERTS, "intermediate_size_mlp": 96},
    "olmoe": EXPERTS,
    "phi3": {},
}


def settings_of(family):
    return {**TINY, **FAMILIES.get(family, {})}


def factory_of(family):
    """Step exists only with its vision encoder."""
    return AutoModelForImageTextToText if family == "step3p5" else AutoModelForCausalLM


def publish(family, folder, **changes):
    torch.manual_seed(1)
    if family == "step3p5":
        config = AutoConfig.for_model("step3p7", text_config=settings_of(family), vision_config=TOWER)
    else:
        config = AutoConfig.for_model(family, **settings_of(family) | changes)
    factory_of(family).from_config(config, dtype=torch.bfloat16).save_pretrained(folder)
