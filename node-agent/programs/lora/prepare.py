"""Builds the image's model folder, and prints its commit: prepare.py HUB_ID FOLDER."""

import py_compile
import shutil
import sys
from pathlib import Path

from huggingface_hub import snapshot_download
from training import Settings, Trainer, load

FILES = ["*config.json", "tokenizer*", "*.jinja", "model*.safetensors", "model*.index.json"]

snapshot = Path(snapshot_download(sys.argv[1], allow_patterns=FILES))
folder = Path(sys.argv[2])
folder.mkdir()
for pattern in FILES:
    for file in snapshot.glob(pattern):
        shutil.copyfile(file, folder / file.name)

# One step shows that the model trains, and imports every module that a job needs.
example = b'{"messages": [{"role": "user", "content": "a"}, {"role": "assistant", "content": "b"}]}'
trainer = Trainer(load(folder), Settings(1e-4, 1, 1, 64, 0), [example])
size = sum(tensor.nbytes for tensor in trainer.unit(0, trainer.start()).values())
print(f"A checkpoint has about {size:,} bytes. The manifest's unitBytesMax must exceed that by 1 %.", file=sys.stderr)

# The image is read-only and has no file times, so bytecode must not depend on them.
for module in list(sys.modules.values()):
    source = str(vars(module).get("__file__"))
    if source.endswith(".py") and source.startswith(str(folder.parent)):
        py_compile.compile(source, invalidation_mode=py_compile.PycInvalidationMode.UNCHECKED_HASH)
print(snapshot.name)
