"""Writes an FP8 copy of a model, and prints the greedy answers of emulated kernels with their largest logits.

Usage: fp8_kernels.py FOLDER MODEL
"""

import json
import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

import torch
from reference_rounding import RoundedProducts
from safetensors.torch import save_file
from transformers import AutoModelForCausalLM, AutoTokenizer

Rounding = Callable[[torch.Tensor], torch.Tensor]

BLOCK = 128
ANSWER_TOKENS = 64
CALIBRATION = [
    task.format(subject)
    for task in ("Describe {} in detail.", "Write a poem about {}.", "List five facts about {}, as JSON.")
    for subject in ("glaciers", "the printing press", "binary search", "olive oil")
]
HELD_OUT = [
    task.format(subject)
    for task in (
        "Write a Python class that models {}.",
        "Draft an email to a colleague about {}.",
        "Was ist {}? Antworte auf Deutsch.",
        "Work out, step by step, what {} costs in 7 years at $340 a month.",
    )
    for subject in ("a library", "a bakery", "a wind farm", "a chess club", "a ferry")
]


def blocks_of(matrix: torch.Tensor, rows: int) -> torch.Tensor:
    padded = torch.nn.functional.pad(matrix, (0, -matrix.shape[1] % BLOCK, 0, -matrix.shape[0] % rows))
    return padded.unflatten(1, (-1, BLOCK)).unflatten(0, (-1, rows))


def matrix_of(blocks: torch.Tensor, like: torch.Tensor) -> torch.Tensor:
    return blocks.flatten(2).flatten(0, 1)[: like.shape[0], : like.shape[1]].contiguous()


def quantised(matrix: torch.Tensor, rows: int, powers_of_two: bool = False) -> tuple[torch.Tensor, torch.Tensor]:
    blocks = blocks_of(matrix, rows)
    scales = blocks.abs().amax((1, 3), keepdim=True).clamp(min=1e-10) / 448
    if powers_of_two:
        scales = 2 ** scales.log2().ceil()
    return (blocks / scales).to(torch.float8_e4m3fn), scales


def in_fp8(matrix: torch.Tensor, rows: int, powers_of_two: bool = False) -> torch.Tensor:
    values, scales = quantised(matrix, rows, powers_of_two)
    return matrix_of(values.float() * scales, matrix)


def in_bf16(matrix: torch.Tensor) -> torch.Tensor:
    return matrix.bfloat16().float()


def in_four_bits(matrix: torch.Tensor) -> torch.Tensor:
    """Sixteen levels between the least and the largest of each 32 weights."""
    groups = matrix.unflatten(1, (-1, 32))
    low, high = groups.aminmax(dim=2, keepdim=True)
    step = ((high - low) / 15).clamp(min=1e-10)
    return (((groups - low) / step).round() * step + low).flatten(1)


# How each kernel rounds the weights and the activations.
KERNELS: dict[str, tuple[Rounding, Rounding]] = {
    "Marlin": (in_bf16, in_bf16),
    "CUTLASS": (torch.clone, partial(in_fp8, rows=1)),
    "DeepGEMM, rounding twice": (
        partial(in_fp8, rows=BLOCK, powers_of_two=True),
        partial(in_fp8, rows=1, powers_of_two=True),
    ),
    "4-bit weights": (in_four_bits, in_bf16),
}


def product(weights: torch.Tensor, round_inputs: Rounding, inputs: torch.Tensor) -> torch.Tensor:
    return (round_inputs(inputs.float().flatten(0, 1)) @ weights.T).unflatten(0, inputs.shape[:2]).bfloat16()


def publish(model: Any, folder: Path) -> None:
    tensors = {name: value.detach() for name, value in model.named_parameters()}
    for name in [name for name in tensors if "proj" in name]:
        values, scales = quantised(tensors[name].float(), BLOCK)
        tensors |= {name: matrix_of(values, tensors[name]), name + "_scale_inv": scales[:, 0, :, 0].contiguous()}
    settings = {"quant_method": "fp8", "activation_scheme": "dynamic", "weight_block_size": [BLOCK, BLOCK]}
    (folder / "config.json").write_text(json.dumps(model.config.to_dict() | {"quantization_config": settings}))
    save_file(tensors, folder / "model.safetensors")


def answer(model: Any, tokenizer: Any, questions: list[str]) -> list[dict[str, Any]]:
    chats = [[{"role": "user", "content": question}] for question in questions]
    batch = tokenizer.apply_chat_template(chats, add_generation_prompt=True, padding=True, return_tensors="pt")
    with RoundedProducts():
        output = model.generate(**batch, max_new_tokens=ANSWER_TOKENS, output_logits=True, return_dict_in_generate=True)
    top = torch.stack(output.logits, 1).topk(20)
    return [
        {
            "isHeldOut": question in HELD_OUT,
            "prompt": batch["input_ids"][row][batch["attention_mask"][row] > 0].tolist(),
            "answer": output.sequences[row, -ANSWER_TOKENS:].tolist(),
            "rows": [
                {"ids": ids, "logits": logits}
                for ids, logits in zip(top.indices[row].tolist(), top.values[row].tolist(), strict=True)
            ],
        }
        for row, question in enumerate(questions)
    ]


def main(folder: Path, source: str) -> None:
    model = AutoModelForCausalLM.from_pretrained(source, dtype=torch.bfloat16).requires_grad_(False)
    model.generation_config.eos_token_id = None
    model.lm_head.weight.wide = model.lm_head.weight.float()
    tokenizer = AutoTokenizer.from_pretrained(source, padding_side="left")
    publish(model, folder)
    answers = {}
    for kernel, (round_weights, round_inputs) in KERNELS.items():
        print(f"Generating with {kernel}", file=sys.stderr)
        for name, module in model.named_modules():
            if name.endswith("proj"):
                module.forward = partial(product, round_weights(in_fp8(module.weight.float(), BLOCK)), round_inputs)
        calibrates = kernel in ("Marlin", "4-bit weights")
        answers[kernel] = answer(model, tokenizer, HELD_OUT + (CALIBRATION if calibrates else []))
    print(json.dumps(answers))


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2])
