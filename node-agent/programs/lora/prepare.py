"""Checks that the image's packages can train, and compiles the modules that a job imports: prepare.py ROOT."""

import py_compile
import sys
import tempfile
from importlib import import_module
from pathlib import Path

import tokenizers
import transformers
from training import Settings, Trainer, load

import_module("main")
transformers.logging.disable_progress_bar()
with tempfile.TemporaryDirectory() as folder:
    sizes = {"hidden_size": 16, "intermediate_size": 16, "num_hidden_layers": 1, "num_attention_heads": 2}
    transformers.LlamaForCausalLM(transformers.LlamaConfig(vocab_size=4, **sizes)).save_pretrained(folder)
    words = tokenizers.Tokenizer(tokenizers.models.WordLevel({"a": 0, "end": 1}, "a"))
    tokenizer = transformers.PreTrainedTokenizerFast(tokenizer_object=words, eos_token="end", chat_template="a")
    tokenizer.save_pretrained(folder)
    trainer = Trainer(load(Path(folder)), Settings(1e-4, 1, 1, 16, 0), [b'{"text": "a"}'])
    trainer.unit(0, trainer.start())

# The image is read-only and has no file times, so bytecode must not depend on them.
for module in list(sys.modules.values()):
    source = str(vars(module).get("__file__"))
    if source.endswith(".py") and source.startswith(sys.argv[1]):
        py_compile.compile(source, invalidation_mode=py_compile.PycInvalidationMode.UNCHECKED_HASH)
