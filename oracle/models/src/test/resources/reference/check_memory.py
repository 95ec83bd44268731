"""Runs a tiny copy of each architecture at the context that it announces, and reads the process's real peak."""

import ctypes
import gc
import re
import sys
import tempfile
import unittest
from pathlib import Path

import torch
from reference_blocks import MODEL_TYPES
from reference_memory import plan
from reference_model import Model
from reference_pass import Text
from reference_passes import Passes
from tiny_models import FAMILIES, publish

LIMIT_BYTES = 30_000_000
# With this limit, an indexer takes one query at a time, which is slow. GLM-5 has the same one at its full width.
SMALLER = {"deepseek_v32": {"index_n_heads": 4, "num_hidden_layers": 1}}
CHOSEN = sys.argv[1:] or sorted({*FAMILIES, *MODEL_TYPES})


def status_bytes(name):
    return 1_024 * int(re.search(name + r":\s*(\d+)", Path("/proc/self/status").read_text())[1])


def evaluate(passes, length):
    tokens = tuple(5 + at * at % 191 for at in range(length))
    for precision in passes.model.precisions:
        passes.states(Text(tokens, length - 1, precision))


class CheckMemory(unittest.TestCase):
    def test_each_family_stays_within_its_limit(self):
        for family in CHOSEN:
            with self.subTest(family), tempfile.TemporaryDirectory() as name:
                publish(family, name, **SMALLER.get(family, {}))
                memory = plan(Path(name), LIMIT_BYTES)
                passes = Passes(Model(Path(name), "cpu", LIMIT_BYTES), memory)
                # Loads the libraries' code, for which the server sets other memory aside.
                evaluate(passes, 256)
                gc.collect()
                ctypes.CDLL(None).malloc_trim(0)
                Path("/proc/self/clear_refs").write_text("5")
                before = status_bytes("VmRSS") - sum(passes.model.group_bytes.values())
                evaluate(passes, memory.context_tokens)
                used = status_bytes("VmHWM") - before
                print(f"{family}: {memory.context_tokens:,} tokens took {used / 1e6:.1f} MB", flush=True)
                self.assertGreater(memory.context_tokens, 2_000)
                self.assertLess(used, LIMIT_BYTES)
                with self.assertRaises(MemoryError):
                    evaluate(passes, memory.context_tokens + 1)

    def test_too_little_memory_is_named(self):
        with tempfile.TemporaryDirectory() as name, self.assertRaisesRegex(MemoryError, "MB more"):
            publish("llama", name)
            plan(Path(name), 100_000)


if __name__ == "__main__":
    torch.set_num_threads(1)
    unittest.main(argv=sys.argv[:1])
