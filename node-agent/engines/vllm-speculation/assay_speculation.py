"""A vLLM plug-in with which speculative decoding gives the same seeded tokens as ordinary decoding.

vLLM accepts a draft by a separate random number, so an oracle could not replay the result. This plug-in samples every
position as ordinary decoding does, and accepts drafts for as long as they equal those tokens.
"""

from importlib.metadata import version
from typing import Any

import torch
from prometheus_client import Gauge

# The plug-in replaces an internal function, which another version may call differently.
VLLM_VERSION = "0.36.0"
# The agent looks for it in /metrics.
METRIC = "assay_seeded_speculation"


def seeded_sample(
    target_logits: torch.Tensor,
    draft_logits: Any,
    draft_sampled: torch.Tensor,
    cu_num_logits: torch.Tensor,
    pos: torch.Tensor,
    idx_mapping: torch.Tensor,
    expanded_idx_mapping: torch.Tensor,
    expanded_local_pos: torch.Tensor,
    temperature: torch.Tensor,
    seed: torch.Tensor,
    num_speculative_steps: int,
    synthetic_conditional_rates: torch.Tensor | None = None,
    use_fp64: bool = False,
    **_: Any,
) -> tuple[torch.Tensor, torch.Tensor]:
    """Takes the arguments of vLLM's rejection_sample. Returns each request's tokens, and how many of them count."""
    from vllm.v1.worker.gpu.sample.gumbel import gumbel_sample

    tokens = gumbel_sample(
        target_logits,
        expanded_idx_mapping,
        temperature,
        seed,
        pos,
        apply_temperature=False,
        is_drafting=False,
        use_fp64=use_fp64,
    )
    # A request has one row for its last token, and one for each draft. Each row's input is in draft_sampled.
    rows = cu_num_logits[:-1, None] + torch.arange(num_speculative_steps + 1, device=tokens.device)
    is_own_row = rows < cu_num_logits[1:, None]
    rows = rows.clamp(max=len(tokens) - 1)
    sampled = tokens[rows]
    is_right_draft = is_own_row[:, 1:] & (draft_sampled[rows[:, 1:]] == sampled[:, :-1])
    accepted = is_right_draft.cumprod(dim=1).sum(dim=1)
    return sampled, (accepted + 1).to(torch.int32)


def require_supported(config: Any, watermark_key: int | None) -> None:
    """The methods "standard" and "block" keep the model's distribution, as the rule that replaces them does."""
    if config.rejection_sample_method not in ("standard", "block") or watermark_key is not None:
        raise ValueError(
            "assay-speculation accepts drafts by its own rule. Remove rejection_sample_method and the watermark."
        )
    has_corpus = config.suffix_decoding_max_cached_requests and config.suffix_decoding_corpus_tokens
    if config.method == "suffix" and has_corpus:
        raise ValueError(
            "Drafts from other consumers' answers would reveal them by their timing. "
            'Set "suffix_decoding_max_cached_requests" to 0.'
        )


def register() -> None:
    """vLLM calls this once in each of its processes."""
    installed = version("vllm").partition("+")[0]
    if installed != VLLM_VERSION:
        raise RuntimeError(
            f"assay-speculation needs vLLM {VLLM_VERSION}, but this is {installed}. "
            "Install that version, or run: pip uninstall assay-speculation"
        )
    from vllm.v1.worker.gpu.spec_decode import rejection_sampler

    stock_init = rejection_sampler.RejectionSampler.__init__

    def checked_init(self: Any, sampler: Any, spec_config: Any, *args: Any, **options: Any) -> None:
        require_supported(spec_config, options.get("watermark_key"))
        stock_init(self, sampler, spec_config, *args, **options)

    rejection_sampler.RejectionSampler.__init__ = checked_init
    rejection_sampler.rejection_sample = seeded_sample
    Gauge(METRIC, "1 if speculative decoding gives the seeded tokens.", multiprocess_mode="max").set(1)
