"""Runs the index kernels of DeepSeek V4's attention in Triton's interpreter.

They need Triton's CPU backend, which the tests' vLLM lacks. All arithmetic on weights stays vLLM's own.
"""

import os
import sys
from importlib.machinery import PathFinder, SourceFileLoader
from unittest.mock import patch

MODULES = ("vllm.v1.attention.ops.metadata", "vllm.v1.attention.backends.mla.sparse_swa")


class Loader(SourceFileLoader):
    def exec_module(self, module):
        import triton

        with patch.multiple("vllm.triton_utils", triton=triton, tl=triton.language):
            super().exec_module(module)
        # vLLM 0.32 looks up a GPU schedule for two types of layer that its CPU code does not list.
        module._LAYER_TYPE_C1A = module._LAYER_TYPE_C2A = "swaonly"


class Finder:
    @staticmethod
    def find_spec(name, path, target=None):
        if name not in MODULES:
            return None
        spec = PathFinder.find_spec(name, path, target)
        spec.loader = Loader(name, spec.origin)
        return spec


os.environ["TRITON_INTERPRET"] = "1"
sys.meta_path.insert(0, Finder)
