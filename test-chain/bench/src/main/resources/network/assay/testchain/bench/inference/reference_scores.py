"""Score pairs of texts with sentence-transformers, as the peer of `assay bench inference`.

Usage: reference_scores.py REQUEST.json RESULT.json

The request has `model` (a hub id or a folder), `revision` and `pairs`. The result has `version` and
`logits`. The exit code is 3 where the library is not installed.
"""

import importlib
import json
import sys
from pathlib import Path


def main(request_file: str, result_file: str) -> int:
    try:
        library = importlib.import_module("sentence_transformers")
    except ImportError:
        return 3
    request = json.loads(Path(request_file).read_text(encoding="utf-8"))
    model = library.CrossEncoder(request["model"], revision=request["revision"] or None, device="cpu")
    logits = model.predict(request["pairs"], activation_fn=lambda logit: logit)
    result = {"version": library.__version__, "logits": logits.tolist()}
    Path(result_file).write_text(json.dumps(result), encoding="utf-8")
    return 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
