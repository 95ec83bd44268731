"""Honest and cheating providers of the LoRA program, inside its image: lora.py SCENARIO SEED UNITS."""

import json
import random
import sys
import time
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any
from unittest.mock import patch

import checkpoints
import distances
import torch
from training import MODEL, Settings, Trainer, load, pad

SCRATCH = Path("/tmp/checkpoint")
BANDS = json.loads(Path("/assay/in/bands.json").read_text())
THINGS = ["ferry", "violin", "glacier", "bakery", "falcon", "tractor", "library", "volcano", "lantern", "orchard"]
PLACES = ["Oslo", "Peru", "the harbour", "Kyoto", "my garden", "the desert", "Lagos", "room 12"]
FORMS = [
    ("Where is the {0}?", "It is in {1}, since day {2}."),
    ("Price of a {0}?", "About {2} dollars in {1}."),
    ("Write code for {0}.", "def {0}(): return {2}"),
    ("Tell me of {1}.", "A {0} stood there for {2} years."),
]
scenario, seed, units = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
rows: list[dict[str, object]] = []
torch.set_num_threads(1)
model = load(MODEL)


def examples(count: int, salt: int) -> list[bytes]:
    source = random.Random(seed * 1000 + salt)

    def one() -> bytes:
        words = source.choice(THINGS), source.choice(PLACES), source.randrange(1000)
        turns = zip(("system", "user", "assistant"), ("Be brief.", *source.choice(FORMS)), strict=True)
        return json.dumps(
            {"messages": [{"role": role, "content": text.format(*words)} for role, text in turns]}
        ).encode()

    return [one() for _ in range(count)]


def bf16_model() -> Any:
    """The model as a GPU runs it: BF16 throughout, but products are summed in single precision."""
    half = load(MODEL, torch.bfloat16)
    for module in half.network.modules():
        if isinstance(module, torch.nn.Linear) and not module.weight.requires_grad:
            wide = module.weight.float()
            module.forward = lambda x, wide=wide: torch.nn.functional.linear(x.float(), wide).bfloat16()
    return half


def quantised_model(bits: int) -> Any:
    cheap = load(MODEL)
    for name, weight in cheap.network.named_parameters():
        if "base_layer" in name:
            blocks = weight.data.view(-1, 32)
            scale = blocks.abs().amax(1, keepdim=True).clamp(min=1e-9) / (2 ** (bits - 1) - 1)
            blocks.div_(scale).round_().mul_(scale)
    return cheap


def keeping(trainer: Any, count: int) -> Any:
    """Keeps the examples with the most labels, which weigh most in the gradient."""
    cheat = Trainer(model, trainer.settings, trainer.lines)
    cheat.batch = lambda step: sorted(trainer.batch(step), key=lambda each: -sum(x >= 0 for x in each[1]))[:count]
    return cheat.unit


def skipping(trainer: Any, number: int, state: Any) -> Any:
    """Repeats a gradient in place of the next one."""
    trainer.use(state)
    with patch.object(trainer, "gradient", return_value=trainer.gradient(2 * number)):
        return trainer.unit(number, state)


def zeroed(_number: int, state: Any) -> Any:
    return {name: torch.zeros_like(each) for name, each in state.items()}


def judge(trainer: Any, count: int, providers: dict[str, Callable[[int, Any], Any]]) -> None:
    """Every provider starts each unit from the honest provider's state."""
    state = trainer.start()
    for number in range(count):
        replay = distances.Replay(trainer, number, state)
        following = replay.exact
        noise: dict[str, float] = {}
        for name, provider in providers.items():
            claimed = provider(number, state)
            following = claimed if name.startswith("honest") else following
            try:
                checkpoints.require_trainable(trainer, claimed, checkpoints.ORACLE)
            except checkpoints.InvalidError as error:
                rows.append({"case": name, "compare": {"invalid": str(error)}})
                continue
            found = replay.compare(claimed)
            if not noise and any(value > BANDS[key] for key, value in found.items()):
                noise = replay.noise()
            rows.append({"case": name, "compare": {"distances": found}, "noise": {"distances": noise}})
        state = following


def honest(settings: Any, lines: list[bytes], runs: int, count: int) -> None:
    half = bf16_model()
    for run in range(runs):
        own = replace(settings, seed=100 * seed + run)
        judge(Trainer(model, own, lines), count, {f"honest BF16, {scenario}": Trainer(half, own, lines).unit})


def speed(trainer: Any) -> None:
    """The same batches and checkpoints in a plain peft loop, unit by unit in turns."""
    plain = load(MODEL).network
    weights = [each for each in plain.parameters() if each.requires_grad]
    adam, state = torch.optim.AdamW(weights, trainer.settings.learning_rate, weight_decay=0), trainer.start()
    for number in range(units):
        start = time.process_time()
        for step in range(4 * number, 4 * number + 4):
            ids, labels = pad(trainer.batch(step))
            plain(input_ids=ids, labels=labels, use_cache=False).loss.backward()
            torch.nn.utils.clip_grad_norm_(weights, 1)
            adam.step()
            adam.zero_grad()
        plain.save_pretrained(SCRATCH, save_embedding_layers=False)
        torch.save(adam.state_dict(), SCRATCH / "optimizer.pt")
        middle = time.process_time()
        state = trainer.unit(number, state)
        checkpoints.write(trainer, state, SCRATCH / "unit")
        rows.append({"plainS": middle - start, "ownS": time.process_time() - middle})
    rows.append({"data": b"\n".join(trainer.lines).decode()})


usual, data = Settings(2e-4, 4, 2, 64, seed), examples(256, 0)
small, large = Trainer(model, usual, data), Trainer(model, replace(usual, batch_size=32, steps_per_unit=1), data)
if scenario == "batch 4":
    judge(
        small,
        units,
        {
            "honest BF16": Trainer(bf16_model(), usual, data).unit,
            "a skipped step": lambda number, state: skipping(small, number, state),
            "half of a batch of 4": keeping(small, 2),
            "other data": Trainer(model, usual, examples(256, 1)).unit,
            "4-bit weights": Trainer(quantised_model(4), usual, data).unit,
            "the zero adapter": zeroed,
        },
    )
elif scenario == "further model":
    providers = {
        "honest BF16": Trainer(bf16_model(), usual, data).unit,
        "a skipped step": lambda number, state: skipping(small, number, state),
    }
    judge(small, units, providers)
elif scenario == "batch 32":
    judge(large, units, {"half of a batch of 32": keeping(large, 16)})
elif scenario == "adaptive":
    judge(large, units, {f"adaptive: {count} examples of 32": keeping(large, count) for count in (30, 28, 24)})
    judge(small, units, {"adaptive: 8-bit weights": Trainer(quantised_model(8), usual, data).unit})
elif scenario == "first unit":
    honest(usual, data, units, 1)
elif scenario == "tenfold rate":
    honest(replace(usual, learning_rate=2e-3), data, 1, units)
elif scenario == "memorised data":
    honest(replace(usual, learning_rate=2e-3, batch_size=1), data[:2], 1, units)
else:
    speed(Trainer(model, replace(usual, steps_per_unit=4), data))
Path("/assay/out/report.json").write_text(json.dumps(rows))
