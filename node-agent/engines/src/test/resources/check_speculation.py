"""Decodes made-up logits with vLLM's own samplers in Triton's interpreter: ordinarily, and with speculation."""

import os
import random
from types import SimpleNamespace
from unittest import TestCase

os.environ.update(TRITON_INTERPRET="1", CUDA_VISIBLE_DEVICES="", VLLM_TARGET_DEVICE="cpu")

import numpy
import torch
import triton
import triton.language
import vllm.triton_utils

# Without a GPU, vLLM would use placeholders for Triton.
vllm.triton_utils.triton, vllm.triton_utils.tl = triton, triton.language

from prometheus_client import generate_latest  # noqa: E402
from vllm.plugins import load_general_plugins  # noqa: E402
from vllm.v1.worker.gpu.sample.gumbel import gumbel_sample  # noqa: E402
from vllm.v1.worker.gpu.spec_decode import rejection_sampler  # noqa: E402

VOCABULARY, STEPS, POSITIONS, PROMPT = 1500, 3, 125, 17
TEMPERATURES = torch.tensor([1.0, 0.0, 0.7, 1.0, 1.3, 1.0, 0.7, 2.0])
SEEDS = torch.tensor([11, 12, 13, 14, 2**40, 16, 17, 18])
REQUESTS = range(len(SEEDS))


def logits_after(request, tokens):
    """Depends on all earlier tokens, and has the temperature and a top-k applied, as the samplers get it."""
    generator = torch.Generator().manual_seed(hash((request, *tokens)) % 2**31)
    logits = 3 * torch.randn(VOCABULARY, generator=generator) / (TEMPERATURES[request] or 1)
    return logits.masked_fill(logits < logits.topk(20).values[-1], -torch.inf)


def ordinary():
    answers = [[] for _ in REQUESTS]
    for position in range(POSITIONS):
        logits = torch.stack([logits_after(request, answers[request]) for request in REQUESTS])
        pos = torch.full((len(SEEDS),), PROMPT + position)
        index = torch.arange(len(SEEDS), dtype=torch.int32)
        tokens = gumbel_sample(logits, index, TEMPERATURES, SEEDS, pos, apply_temperature=False, is_drafting=False)
        for answer, token in zip(answers, tokens.tolist(), strict=True):
            answer.append(token)
    return answers


def drafts_for(request, answer, expected, rng):
    """Up to three: mostly the right token, and otherwise the likeliest one or vLLM's placeholder."""
    drafts = []
    for right in expected[len(answer) : len(answer) + rng.randint(0, STEPS)]:
        likeliest = int(logits_after(request, answer + drafts).argmax())
        drafts.append(rng.choices([right, likeliest, -1], [6, 3, 1])[0])
    return drafts


def verifier(method="ngram"):
    """vLLM's RejectionSampler, whose method calls the function that the plug-in replaces."""
    on_gpu = SimpleNamespace(gpu=TEMPERATURES)
    sampler = SimpleNamespace(
        apply_sampling_params=lambda logits, *_: logits,
        sampling_states=SimpleNamespace(temperature=on_gpu, draft_temperature=on_gpu, seeds=SimpleNamespace(gpu=SEEDS)),
        use_fp64_gumbel=False,
        may_mask_logits=numpy.ones(len(SEEDS), bool),
        trace_replay_state=None,
    )
    config = SimpleNamespace(
        method=method,
        suffix_decoding_max_cached_requests=10000,
        suffix_decoding_corpus_tokens=1 << 20,
        num_speculative_tokens=STEPS,
        enable_adaptive_verification=False,
        rejection_sample_method="standard",
        fly_entropy_threshold=0.3,
        fly_entropy_top_k=3,
    )
    return rejection_sampler.RejectionSampler(sampler, config, torch.device("cpu"))


def speculative(expected, positions):
    rng = random.Random(1)
    answers = [[] for _ in REQUESTS]
    passes = 0
    while batch := [request for request in rng.sample(REQUESTS, len(SEEDS)) if len(answers[request]) < positions]:
        logits, inputs, pos, owners, local, ends = [], [], [], [], [], [0]
        for request in batch:
            answer = answers[request]
            drafts = drafts_for(request, answer, expected[request], rng)
            for step in range(len(drafts) + 1):
                logits.append(logits_after(request, answer + drafts[:step]))
                inputs.append(([0] + answer + drafts[:step])[-1])
                pos.append(PROMPT + len(answer) + step)
                owners.append(request)
                local.append(step)
            ends.append(len(logits))
        lists = (inputs, ends, batch, owners, local)
        inputs, ends, index, owners, local = (torch.tensor(each, dtype=torch.int32) for each in lists)
        _, sampled, counts = verifier()._verify(
            torch.stack(logits), None, inputs, torch.tensor(pos), ends, index, numpy.array(batch), owners, local, None
        )
        assert (sampled.dtype, sampled.shape, counts.dtype) == (torch.int64, (len(batch), STEPS + 1), torch.int32)
        passes += len(batch)
        for request, tokens, count in zip(batch, sampled.tolist(), counts.tolist(), strict=True):
            answers[request] += tokens[:count]
    return [answer[:positions] for answer in answers], passes


expected = ordinary()
stock, _ = speculative(expected, 10)
assert stock != [answer[:10] for answer in expected], "vLLM's own rule gives the seeded tokens"
load_general_plugins()
assert b"\nassay_seeded_speculation 1.0" in generate_latest()
with TestCase().assertRaisesRegex(ValueError, "other consumers"):
    verifier("suffix")
answers, passes = speculative(expected, POSITIONS)
assert answers == expected
assert passes < 0.7 * POSITIONS * len(SEEDS), passes
print(f"{POSITIONS * len(SEEDS)} seeded tokens are equal, from {passes} verifications")
