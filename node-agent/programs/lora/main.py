"""The program's commands: run, compare UNIT, noise UNIT and measure."""

import json
import os
import sys
from pathlib import Path

import checkpoints
import distances
import measure
import torch
import transformers
from training import DEVICE, MODEL, Settings, State, Trainer, load

IN, OUT = Path("/assay/in"), Path("/assay/out")
VALIDATION_EXAMPLES = 32


def set_up() -> None:
    if torch.version.cuda and DEVICE != "cuda":
        sys.exit("This is the program's GPU image, but PyTorch finds no GPU.")
    transformers.logging.disable_progress_bar()
    # PyTorch would start a thread for each core of the host.
    limits = json.loads(Path(__file__).with_name("manifest.json").read_text())["limits"]
    torch.set_num_threads(min(torch.get_num_threads(), limits["cpuMillis"] // 1000))


def open_trainer(dtype: torch.dtype) -> Trainer:
    settings = Settings(**json.loads((IN / "data/settings.json").read_bytes()))
    return Trainer(load(MODEL, dtype), settings, (IN / "data/train.jsonl").read_bytes().splitlines())


def state_before(trainer: Trainer, unit: int, strictness: int) -> State:
    return checkpoints.read(trainer, IN / "previous", strictness) if unit else trainer.start()


def run(first: int, count: int) -> None:
    trainer = open_trainer(
        torch.bfloat16 if DEVICE == "cuda" and torch.cuda.is_bf16_supported(False) else torch.float32
    )
    state = state_before(trainer, first, checkpoints.GIVEN)
    file = IN / "data/validation.jsonl"
    held_out = file.read_bytes().splitlines()[:VALIDATION_EXAMPLES] if file.exists() else []
    (OUT / "units").mkdir()
    for unit in range(first, first + count):
        extra = f" baseline={trainer.evaluate(state, held_out):.4f}" if held_out and unit == 0 else ""
        state = trainer.unit(unit, state)
        checkpoints.write(trainer, state, OUT / f"units/{unit:06}")
        if held_out and unit == first + count - 1:
            extra += f" validation={trainer.evaluate(state, held_out):.4f}"
        print(f"unit={unit} loss={trainer.loss:.4f}{extra}", flush=True)


def report(action: str, unit: int) -> dict[str, object]:
    trainer = open_trainer(torch.float32)
    try:
        before = state_before(trainer, unit, checkpoints.ORACLE)
        other = checkpoints.read(trainer, IN / "claimed", checkpoints.ORACLE)
    except checkpoints.InvalidError as error:
        return {"invalid": str(error)}
    replay = distances.Replay(trainer, unit, before)
    return {"distances": replay.noise() if action == "noise" else replay.compare(other)}


if __name__ == "__main__":
    set_up()
    if sys.argv[1] == "run":
        try:
            run(int(os.environ["ASSAY_FIRST"]), int(os.environ["ASSAY_COUNT"]))
        except checkpoints.InvalidError as invalid:
            sys.exit(f"The checkpoint is unusable. {invalid}")
    else:
        found = measure.report() if sys.argv[1] == "measure" else report(sys.argv[1], int(sys.argv[2]))
        (OUT / "report.json").write_text(json.dumps(found, allow_nan=False))
