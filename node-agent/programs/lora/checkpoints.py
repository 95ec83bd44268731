"""A checkpoint is one safetensors file: the adapter under peft's names, Adam's moments and the trace."""

from pathlib import Path

import torch
from safetensors import SafetensorError
from safetensors.torch import load_file, save_file
from training import RANK, SKETCH, State, Trainer

# Oracles accept more than a provider writes, and a provider writes more than it accepts from a consumer.
ORACLE, WRITTEN, GIVEN = 1, 2, 3


class InvalidError(Exception):
    """No honest run writes this checkpoint."""


def require_trainable(trainer: Trainer, state: State, strictness: int) -> None:
    """Refuses states in which further steps would cost nothing, such as the zero adapter."""
    if not all(each.isfinite().all() for each in state.values()):
        raise InvalidError("A number is not finite.")
    if state["square"].min() < 0 or max(state["square"].sum(), state["mean"].norm()) > 4 / strictness:
        raise InvalidError("Clipped gradients cannot give these moments.")
    pairs = zip(trainer.matrices, state["weights"].split(trainer.sizes), strict=True)
    smallest = min(part.norm() for name, part in pairs if "lora_A" in name)
    if smallest < 0.05 * strictness * RANK**0.5 or state["weights"].abs().max() > 12 / strictness:
        raise InvalidError("The adapter is degenerate. Lower the learning rate.")


def write(trainer: Trainer, state: State, file: Path) -> None:
    require_trainable(trainer, state, WRITTEN)
    pairs = zip(trainer.matrices.items(), state["weights"].split(trainer.sizes), strict=True)
    adapter = {name: part.view(matrix.shape).clone() for (name, matrix), part in pairs}
    save_file(adapter | {name: state[name] for name in ("mean", "square", "trace")}, file)


def read(trainer: Trainer, file: Path, strictness: int) -> State:
    try:
        tensors: State = load_file(file)
    except SafetensorError as error:
        raise InvalidError("It is not a safetensors file.") from error
    flat = (sum(trainer.sizes),)
    shapes = {name: matrix.shape for name, matrix in trainer.matrices.items()}
    shapes |= {"mean": flat, "square": flat, "trace": (trainer.settings.steps_per_unit, SKETCH)}
    if {name: each.dtype == torch.float32 and each.shape for name, each in tensors.items()} != shapes:
        raise InvalidError("It has other tensors than this training.")
    tensors["weights"] = torch.cat([tensors.pop(name).flatten() for name in trainer.matrices])
    require_trainable(trainer, tensors, strictness)
    return tensors
