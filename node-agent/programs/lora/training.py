"""LoRA training in units. The data order and the first weights follow from the job's seed alone."""

import json
import math
import random
from collections.abc import Iterator
from dataclasses import dataclass
from functools import lru_cache
from pathlib import Path
from typing import Any

import torch
from examples import IGNORED, Example, Labeller, cut
from peft import LoraConfig, get_peft_model
from transformers import AutoModelForCausalLM, AutoTokenizer

RANK = int(json.loads(Path(__file__).with_name("manifest.json").read_text())["about"]["rank"])
BETAS = (0.9, 0.999)
SKETCH = 256
PASS_TOKENS = 1024
MODEL = Path("/assay/in/model")
DEVICE = "cuda" if torch.cuda.is_available() else "cpu"

# The weights and Adam's "mean" and "square" as flat vectors, and a sketch of each step's gradient as "trace".
State = dict[str, torch.Tensor]


@dataclass(frozen=True)
class Settings:
    """The consumer's choices, within bounds in which training repeats."""

    learning_rate: float
    batch_size: int
    steps_per_unit: int
    max_tokens: int
    seed: int

    def __post_init__(self) -> None:
        bounds = {
            "learning_rate": (1e-6, 2e-3),
            "batch_size": (1, 64),
            "steps_per_unit": (1, 16),
            "max_tokens": (16, 8192),
            "seed": (0, 2**31 - 1),
        }
        for name, (low, high) in bounds.items():
            if not low <= getattr(self, name) <= high:
                raise SystemExit(f"{name} must be from {low} to {high}.")


@dataclass(frozen=True)
class Model:
    network: Any
    labeller: Labeller


def load(folder: Path, dtype: torch.dtype = torch.float32) -> Model:
    base = AutoModelForCausalLM.from_pretrained(folder, dtype=dtype, use_safetensors=True).to(DEVICE)
    config = LoraConfig(r=RANK, lora_alpha=2 * RANK, target_modules="all-linear", task_type="CAUSAL_LM")
    # Evaluation mode turns dropout off, whose random numbers differ between devices.
    return Model(get_peft_model(base, config).eval(), Labeller(AutoTokenizer.from_pretrained(folder)))


@lru_cache(maxsize=2)
def shuffled(count: int, seed: int, epoch: int) -> list[int]:
    return random.Random(f"{seed}/{epoch}").sample(range(count), count)


class Trainer:
    """Adam with a constant learning rate, on gradients that are clipped to length 1."""

    def __init__(self, model: Model, settings: Settings, lines: list[bytes]) -> None:
        self.model, self.settings, self.lines = model, settings, lines
        named = model.network.named_parameters()
        self.matrices = {name.replace(".default", ""): each for name, each in named if each.requires_grad}
        self.sizes = [each.numel() for each in self.matrices.values()]
        self.signs = torch.randint(2, (sum(self.sizes),), generator=self.random()).mul(2.0).sub(1).to(DEVICE)
        # Of the last unit: its mean loss, and the fewest tokens on which a step's gradient effectively rested.
        self.loss, self.tokens = 0.0, math.inf

    def random(self) -> torch.Generator:
        return torch.Generator().manual_seed(self.settings.seed)

    def start(self) -> State:
        """As peft starts: A is uniform, and B is zero."""
        source = self.random()
        parts = [
            (torch.rand(each.numel(), generator=source) * 2 - 1) * ("lora_A" in name) / each.shape[1] ** 0.5
            for name, each in self.matrices.items()
        ]
        weights = torch.cat(parts)
        return {"weights": weights, "mean": torch.zeros_like(weights), "square": torch.zeros_like(weights)}

    def sequences(self, lines: list[bytes]) -> list[Example]:
        return [cut(each, self.settings.max_tokens) for line in lines for each in self.model.labeller.sequences(line)]

    def batch(self, step: int) -> list[Example]:
        size, count = self.settings.batch_size, len(self.lines)
        places = (divmod(at, count) for at in range(step * size, (step + 1) * size))
        return self.sequences([self.lines[shuffled(count, self.settings.seed, epoch)[at]] for epoch, at in places])

    def losses(self, batch: list[Example]) -> Iterator[torch.Tensor]:
        """The loss of each labelled token, in passes that bound the memory."""
        rows = max(1, PASS_TOKENS // max(len(ids) for ids, _ in batch))
        for first in range(0, len(batch), rows):
            ids, labels = pad(batch[first : first + rows])
            logits, wanted = self.model.network(input_ids=ids, use_cache=False).logits[:, :-1], labels[:, 1:]
            labelled = wanted != IGNORED
            yield torch.nn.functional.cross_entropy(logits[labelled].float(), wanted[labelled], reduction="none")

    def gradient(self, step: int) -> torch.Tensor:
        total = torch.zeros_like(self.signs)
        passes = []
        for losses in self.losses(self.batch(step)):
            parts = torch.autograd.grad(losses.sum(), list(self.matrices.values()), materialize_grads=True)
            total += torch.nn.utils.parameters_to_vector(parts)
            passes.append(losses.detach())
        losses = torch.cat(passes)
        total /= max(1, len(losses))
        self.loss += float(losses.mean()) / self.settings.steps_per_unit
        misses = 1 - (-losses).exp()
        self.tokens = min(self.tokens, max(1, float(misses.sum() ** 2 / (misses.square().sum() + 1e-20))))
        return total / total.norm().clamp(min=1)

    def use(self, state: State) -> torch.Tensor:
        """Loads the weights into the model. Changes to the returned vector reach it too."""
        weights = state["weights"].to(DEVICE, copy=True)
        torch.nn.utils.vector_to_parameters(weights, self.matrices.values())
        return weights

    def unit(self, number: int, state: State) -> State:
        weights = self.use(state)
        mean, square = (state[name].to(DEVICE, copy=True) for name in ("mean", "square"))
        steps = range(number * self.settings.steps_per_unit, (number + 1) * self.settings.steps_per_unit)
        adam = torch.optim.Adam([weights], self.settings.learning_rate, BETAS)
        adam.state[weights] = {"step": torch.tensor(float(steps.start)), "exp_avg": mean, "exp_avg_sq": square}
        self.loss, self.tokens = 0.0, math.inf
        trace = []
        for step in steps:
            weights.grad = self.gradient(step)
            signed = torch.nn.functional.pad(weights.grad * self.signs, (0, -len(weights) % SKETCH))
            trace.append(signed.view(-1, SKETCH).sum(0))
            adam.step()
        return {"weights": weights.cpu(), "mean": mean.cpu(), "square": square.cpu(), "trace": torch.stack(trace).cpu()}

    def evaluate(self, state: State, lines: list[bytes]) -> float:
        self.use(state)
        with torch.no_grad():
            return float(torch.cat(list(self.losses(self.sequences(lines)))).mean())


def pad(batch: list[Example]) -> tuple[torch.Tensor, torch.Tensor]:
    """Pads on the right, where causal attention needs no mask."""
    width = max(len(ids) for ids, _ in batch)
    ids = [row + [0] * (width - len(row)) for row, _ in batch]
    labels = [row + [IGNORED] * (width - len(row)) for _, row in batch]
    return torch.tensor(ids, device=DEVICE), torch.tensor(labels, device=DEVICE)
