"""Run lm-eval and Cohere's clients against the proxy with their defaults. Prints one JSON object."""

import contextlib
import json
import os
import sys
import tempfile
from pathlib import Path

import cohere
import lm_eval
from lm_eval.tasks import TaskManager

BASE_URL = os.environ["OPENAI_BASE_URL"]
CAPITALS = {"France": "Paris", "Italy": "Rome", "Spain": "Madrid"}
DOCUMENTS = ["Bread is baked in an oven.", "Paris is the capital of France."]


def generation_task(folder):
    """lm-eval sends token ids unless it is told otherwise."""
    rows = [{"country": country, "city": city} for country, city in CAPITALS.items()]
    (folder / "rows.json").write_text(json.dumps(rows))
    task = {
        "task": "capitals",
        "dataset_path": "json",
        "dataset_kwargs": {"data_files": {"test": str(folder / "rows.json")}, "cache_dir": str(folder)},
        "test_split": "test",
        "output_type": "generate_until",
        "doc_to_text": "The capital of Japan is Tokyo.\nThe capital of {{country}} is",
        "doc_to_target": " {{city}}",
        "generation_kwargs": {"until": ["."], "max_gen_toks": 8},
        "metric_list": [{"metric": "exact_match"}],
    }
    found = lm_eval.simple_evaluate(
        model="local-completions",
        model_args={"model": os.environ["CHAT_MODEL"], "base_url": BASE_URL + "/completions"},
        tasks=[task],
        task_manager=TaskManager(include_defaults=False),
    )
    return [sample["filtered_resps"][0].strip() for sample in found["samples"]["capitals"]]


def best_document(client_type):
    client = client_type(api_key="unused", base_url=BASE_URL.removesuffix("/v1"))
    query = "What is the capital of France?"
    found = client.rerank(model=os.environ["RERANK_MODEL"], query=query, documents=DOCUMENTS, top_n=1)
    return [result.index for result in found.results]


with tempfile.TemporaryDirectory() as scratch, contextlib.redirect_stdout(sys.stderr):
    results = {
        "lm-eval": generation_task(Path(scratch)),
        "cohere-v1": best_document(cohere.Client),
        "cohere-v2": best_document(cohere.ClientV2),
    }
print(json.dumps(results))
