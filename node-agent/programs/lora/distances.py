"""How far two runs of a unit are apart, relative to what the unit changed."""

from contextlib import ExitStack

import torch
from training import BETAS, State, Trainer

# On data that the model has memorised, a gradient is mostly rounding. Shorter ones count as this long.
GRADIENT_MIN = 0.1
# The same for an update, as a share of a full step of Adam.
UPDATE_MIN = 0.05
# Rounding errors average out over tokens. With fewer than these, distances count less, and noise is measured thrice.
FEW_TOKENS, MANY_TOKENS = 9, 64


class Replay:
    """A unit that was re-run in single precision."""

    def __init__(self, trainer: Trainer, number: int, before: State) -> None:
        self.trainer, self.number, self.before = trainer, number, before
        self.exact = trainer.unit(number, before)
        self.tokens = trainer.tokens

    def compare(self, claimed: State) -> dict[str, float]:
        return {
            name: value * min(1, self.tokens / FEW_TOKENS) ** 0.5 for name, value in self.distances(claimed).items()
        }

    def noise(self) -> dict[str, float]:
        runs = [
            self.distances(self.rounded(scale)) for scale in ([1] if self.tokens >= MANY_TOKENS else [1, 1.26, 1.59])
        ]
        return {name: max(run[name] for run in runs) for name in runs[0]}

    def rounded(self, scale: float) -> State:
        """Runs with activations and gradients rounded to BF16, on any hardware. Each scale rounds differently."""

        def to_bf16(_module: object, _inputs: object, output: object) -> object:
            return (output * scale).bfloat16().float() / scale if isinstance(output, torch.Tensor) else output

        with ExitStack() as hooks:
            for module in self.trainer.model.network.modules():
                hooks.enter_context(module.register_forward_hook(to_bf16))
            return self.trainer.unit(self.number, self.before)

    def distances(self, other: State) -> dict[str, float]:
        settings, exact = self.trainer.settings, self.exact
        steps, count = settings.steps_per_unit, len(exact["weights"])

        def worst(name: str, kept: float, floor: float, slices: int = 1) -> float:
            errors = (other[name].double() - exact[name]).chunk(slices)
            changes = (exact[name] - kept * self.before[name] if kept else exact[name]).chunk(slices)
            return max(float(a.norm() / max(floor, b.norm())) for a, b in zip(errors, changes, strict=True))

        mean, square = (beta**steps for beta in BETAS)
        # Adam's first steps take the sign of each gradient, however small it is.
        update = "firstUpdate" if self.number * steps < 4 else "update"
        return {
            "trace": worst("trace", 0, GRADIENT_MIN, steps),
            update: worst("weights", 1, UPDATE_MIN * settings.learning_rate * steps * count**0.5),
            # Not for each layer: rounding can move one layer's gradient by more than half of its length.
            "mean": worst("mean", mean, (1 - mean) * GRADIENT_MIN),
            "square": worst("square", square, (1 - square) * GRADIENT_MIN**2 * 10 / count**0.5),
        }
