"""Calls Transformers' own masks, attention and indexers so that none needs memory for every pair of tokens."""

import copy
from collections.abc import Callable, Iterator
from contextvars import ContextVar
from dataclasses import dataclass
from functools import partial
from typing import Any

import torch
from transformers.integrations.sdpa_attention import sdpa_attention_forward
from transformers.masking_utils import ALL_MASK_ATTENTION_FUNCTIONS
from transformers.modeling_utils import ALL_ATTENTION_FUNCTIONS

# How many attention scores the calling thread may compute at once. With 0, Transformers works as it always does.
SCORES_MAX: ContextVar[int] = ContextVar("scores_max", default=0)


@dataclass
class LazyMask:
    """A model makes its masks before the first layer, and every waiting block would hold them."""

    create: Callable[[], torch.Tensor]


def lazy_mask(create: Callable[..., Any], *args: Any, **named: Any) -> Any:
    if not SCORES_MAX.get():
        return create(*args, **named)
    # Without a mask, attention cannot be computed for some of its queries.
    return LazyMask(partial(create, *args, **{**named, "allow_is_causal_skip": False}))


def with_masks(layer: Callable[..., Any], *args: Any, **named: Any) -> Any:
    def created(value: Any) -> Any:
        return value.create() if isinstance(value, LazyMask) else value

    return layer(*map(created, args), **{name: created(value) for name, value in named.items()})


def is_fused(query: torch.Tensor, value: torch.Tensor) -> bool:
    """Whether PyTorch has a kernel that stores no scores, on CPUs and GPUs alike."""
    return bool(query.shape[-1] == value.shape[-1] and query.shape[-1] % 8 == 0)


def slices(queries: int, scores_of_one: int) -> Iterator[slice]:
    step = max(1, SCORES_MAX.get() // scores_of_one)
    return (slice(first, min(first + step, queries)) for first in range(0, queries, step))


def by_rows(compute: Callable[[slice], torch.Tensor], queries: int, scores_of_one: int) -> torch.Tensor:
    """Joins the results for a few queries at a time, along the second axis."""
    output = None
    for rows in slices(queries, scores_of_one):
        part = compute(rows)
        if output is None:
            output = part.new_empty((1, queries, *part.shape[2:]))
        output[:, rows] = part
        # In a dry run, the further slices would show nothing new.
        if part.is_meta and rows.start > 0:
            break
    return output


def sliced_attention(attend: Callable[..., Any], module: Any, *tensors: torch.Tensor, **named: Any) -> Any:
    """Takes one key head at a time, because Transformers would copy each for all of its query heads."""
    query, key, value, mask = tensors if len(tensors) > 3 else (*tensors, named.pop("attention_mask"))
    count = key.shape[1] if key.shape[1] < query.shape[1] else 1
    stores_scores = not (attend is sdpa_attention_forward and is_fused(query, value))

    def compute(group: int, rows: slice) -> torch.Tensor:
        queries, keys, values = (each.chunk(count, 1)[group] for each in (query, key, value))
        # In MiniMax M3, each head has its own mask.
        seen = mask.chunk(count, 1)[group] if mask.shape[1] > 1 else mask
        return attend(heads_of(module, group, count), queries[:, :, rows], keys, values, seen[:, :, rows], **named)[0]

    scores_of_one = query.shape[1] // count * key.shape[2] if stores_scores else 1
    groups = [by_rows(partial(compute, group), query.shape[2], scores_of_one) for group in range(count)]
    return torch.cat(groups, 2), None


def heads_of(module: Any, group: int, count: int) -> Any:
    """The module as one group of heads sees it. In gpt-oss, each head has a sink."""
    if getattr(module, "sinks", None) is None:
        return module
    part = copy.copy(module)
    vars(part)["sinks"] = module.sinks.chunk(count)[group]
    return part


def sliced_indexer(index: Callable[..., torch.Tensor], heads: int, **named: Any) -> torch.Tensor:
    """For DeepSeek's sparse attention. Its mask counts the tokens so far, and its cache keeps the earlier slices."""
    queries, counts = named["hidden_states"].shape[1], named["attention_mask"]

    def compute(rows: slice) -> torch.Tensor:
        part = {
            "hidden_states": named["hidden_states"][:, rows],
            "q_resid": named["q_resid"][:, rows],
            "position_embeddings": tuple(each[:, rows] for each in named["position_embeddings"]),
            "attention_mask": counts[:, : counts.shape[1] - queries + rows.stop],
        }
        return index(**(named | part))

    return by_rows(compute, queries, heads * counts.shape[1])


def find_attention(find: Callable[..., Any], *args: Any) -> Any:
    return partial(sliced_attention, find(*args)) if SCORES_MAX.get() else find(*args)


ALL_ATTENTION_FUNCTIONS.get_interface = partial(find_attention, ALL_ATTENTION_FUNCTIONS.get_interface)
for implementation in ("eager", "sdpa"):
    ALL_MASK_ATTENTION_FUNCTIONS[implementation] = partial(lazy_mask, ALL_MASK_ATTENTION_FUNCTIONS[implementation])
