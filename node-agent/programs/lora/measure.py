"""Measures what a base model needs, and how far honest and dishonest units lie from a re-run."""

import json
import random
import resource
import time
from pathlib import Path
from unittest.mock import patch

import checkpoints
import distances
from training import MODEL, PASS_TOKENS, Model, Settings, State, Trainer, load

UNITS = 5
CITIES = ["Lima", "Accra", "Hanoi", "Quito", "Bergen", "Perth", "Sofia", "Tunis"]
GOODS = ["tea", "copper", "wool", "paper", "salt", "glass", "rice", "timber"]


def examples(count: int) -> list[bytes]:
    source = random.Random(0)

    def one() -> bytes:
        city, good = source.choice(CITIES), source.choice(GOODS)
        answer = f"{city} ships {source.randrange(900)} tons of {good}, mostly to {source.choice(CITIES)}."
        turns = [{"role": "user", "content": f"What does {city} export?"}, {"role": "assistant", "content": answer}]
        return json.dumps({"messages": turns}).encode()

    return [one() for _ in range(count)]


def tokens_per_second(model: Model) -> float:
    """Trains on the longest pass, which also takes the most memory."""
    text = json.dumps({"text": " ".join(GOODS * PASS_TOKENS)}).encode()
    trainer = Trainer(model, Settings(2e-4, 1, 1, PASS_TOKENS, 0), [text])
    start = time.monotonic()
    trainer.unit(0, trainer.start())
    return PASS_TOKENS / (time.monotonic() - start)


def with_a_skipped_step(trainer: Trainer, number: int, state: State) -> State:
    trainer.use(state)
    with patch.object(trainer, "gradient", return_value=trainer.gradient(2 * number)):
        return trainer.unit(number, state)


def report() -> dict[str, object]:
    model = load(MODEL)
    trainer = Trainer(model, Settings(2e-4, 4, 2, 128, 0), examples(64))
    state, honest = trainer.start(), []
    for number in range(UNITS):
        replay = distances.Replay(trainer, number, state)
        honest.append(replay.compare(replay.rounded(1)))
        state = replay.exact
    skipped = replay.compare(with_a_skipped_step(trainer, replay.number, replay.before))
    file = Path("/tmp/checkpoint")
    checkpoints.write(trainer, state, file)
    return {
        "checkpointBytes": file.stat().st_size,
        "tokensPerSecond": tokens_per_second(model),
        "memoryBytes": resource.getrusage(resource.RUSAGE_SELF).ru_maxrss * 1024,
        "tools": model.labeller.has_tools,
        "honest": honest,
        "skipped": skipped,
    }
