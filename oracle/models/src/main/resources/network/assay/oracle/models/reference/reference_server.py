"""An oracle's reference server. It evaluates given tokens with a checkpoint, in 32 bits or in BF16.

It answers the part of vLLM's token route that audits use, with the additional field `precision`. It generates no text.
"""

import argparse
import json
import os
import select
import sys
import threading
from collections.abc import Iterator
from concurrent.futures import CancelledError
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import psutil
import torch
import transformers
from reference_memory import LOGIT_ROWS, Plan, plan
from reference_model import Model
from reference_pass import Text
from reference_passes import Passes
from reference_rounding import FLOAT32
from reference_weights import Unsupported

Json = dict[str, Any]

# Tells a node that this is no vLLM server.
OWNER = "assay-reference"
BODY_BYTES_MAX = 16 << 20
LOGITS_MAX = 64
# What Python, PyTorch and Transformers take on the CPU before any weights.
PROGRAM_BYTES = 400_000_000
CUDA_ERRORS = ("CUDA error", "CUDA driver error", "CUBLAS_STATUS", "CUDNN_STATUS")


class Evaluator:
    def __init__(self, model: Model, memory: Plan, unused_gpu: str = "") -> None:
        self.model = model
        self.passes = Passes(model, memory)
        self._unused_gpu = unused_gpu
        self._head = threading.Lock()

    def describe(self) -> Json:
        weights = self.model.weights
        return {
            "version": transformers.__version__,
            "reference": {
                "device": self.model.device,
                "unused_gpu": self._unused_gpu,
                "precisions": self.model.precisions,
                "keeps_layers": self.model.keeps_layers,
                "weight_bytes": weights.total_bytes,
                "read_bytes": weights.read_bytes,
                "passes": self.passes.count,
            },
        }

    def describe_model(self) -> Json:
        return {
            "id": "model",
            "owned_by": OWNER,
            "max_model_len": self.passes.plan.context_tokens,
            "has_branches": self.passes.has_branches,
        }

    def text_of(self, request: Json) -> Text:
        """Raises ValueError unless the request can be evaluated."""
        tokens = tuple(request["token_ids"])
        parameters = request["sampling_params"]
        start = parameters.get("prompt_logprob_start", 0 if "prompt_logprobs" in parameters else len(tokens) - 1)
        precision = request.get("precision", FLOAT32)
        chosen = parameters.get("logprob_token_ids", [])
        if request.get("stream") or "content_parts" in request:
            raise ValueError("The reference server generates no text, and reads no images.")
        if not all(type(token) is int and 0 <= token < self.model.config.vocab_size for token in (*tokens, *chosen)):
            raise ValueError("A token is not in the model's vocabulary.")
        if len(tokens) > self.passes.plan.context_tokens:
            raise ValueError(f"The server's memory suffices for {self.passes.plan.context_tokens:,} tokens.")
        if precision not in self.model.precisions:
            raise ValueError(f"The precision is one of {', '.join(self.model.precisions)}.")
        if type(start) is not int or not 0 <= start < len(tokens):
            raise ValueError("prompt_logprob_start must be a position in token_ids, which cannot be empty.")
        count = parameters.get("prompt_logprobs", len(chosen))
        if type(count) is not int or not 0 < count <= LOGITS_MAX:
            raise ValueError(f"A request asks for 1 to {LOGITS_MAX} logits of each position.")
        return Text(tokens, start, precision)

    def rows(self, text: Text, states: torch.Tensor, count: int) -> Iterator[Json | None]:
        """For each token, the largest logits that predict it, and its own."""
        yield from [None] * (text.start + 1)
        following = text.tokens[text.start + 1 :]
        for first in range(0, len(following), LOGIT_ROWS):
            tokens = following[first : first + LOGIT_ROWS]
            yield from self._largest(states[first : first + len(tokens)], text.precision, tokens, count)

    def _largest(self, states: torch.Tensor, precision: str, tokens: tuple[int, ...], count: int) -> list[Json]:
        with self._head:
            logits = self._logits(states, precision)
            ids = torch.cat([logits.topk(count).indices, torch.tensor(tokens)[:, None]], 1)
            rows = zip(ids.tolist(), logits.gather(1, ids).tolist(), strict=True)
        return [{str(token): {"logprob": logit} for token, logit in zip(*row, strict=True)} for row in rows]

    def score(self, text: Text, chosen: list[int]) -> Json:
        """The logits of chosen tokens after the text."""
        states = self.passes.recent_states(text)
        with self._head:
            logits = self._logits(states, text.precision)[-1]
        entries = [{"token_id": token, "logprob": logits[token].item()} for token in chosen]
        return {"choices": [{"logprobs": {"content": [{**entries[0], "top_logprobs": entries}]}}]}

    def _logits(self, states: torch.Tensor, precision: str) -> torch.Tensor:
        with self.model.computing(precision):
            return self.model.network(precision).logits(states.to(self.model.device)).float().cpu()


class Server(ThreadingHTTPServer):
    request_queue_size = 1024
    evaluator: Evaluator

    def handle_error(self, request: Any, client_address: Any) -> None:
        exit_if_fatal(sys.exc_info()[1])
        super().handle_error(request, client_address)


def exit_if_fatal(error: BaseException | None) -> None:
    """After a CUDA error other than a lack of memory, no kernel runs in this process. Its node starts another."""
    is_cuda = isinstance(error, torch.AcceleratorError) or any(word in str(error) for word in CUDA_ERRORS)
    if is_cuda and not isinstance(error, torch.OutOfMemoryError):
        print(f"Error: {error}", file=sys.stderr, flush=True)
        os._exit(1)


class Handler(BaseHTTPRequestHandler):
    server: Server
    timeout = 600
    wbufsize = 1 << 16

    def do_GET(self) -> None:
        evaluator = self.server.evaluator
        routes = {
            "/health": {},
            "/version": evaluator.describe(),
            "/v1/models": {"data": [evaluator.describe_model()]},
        }
        if self.path in routes:
            self._send(200, routes[self.path])
        else:
            self._refuse(404, "The reference server has no such route.")

    def do_POST(self) -> None:
        try:
            size = int(self.headers.get("Content-Length", "0"))
            if self.path != "/inference/v1/generate" or not 0 < size <= BODY_BYTES_MAX:
                raise ValueError(f"Only /inference/v1/generate takes a body, of at most {BODY_BYTES_MAX:,} bytes.")
            request = json.loads(self.rfile.read(size))
            text = self.server.evaluator.text_of(request)
        except KeyError as missing:
            self._refuse(400, f"The request lacks {missing}.")
        except (ValueError, TypeError, AttributeError) as error:
            self._refuse(400, str(error))
        else:
            text.is_awaited = self._is_connected
            self._evaluate(text, request["sampling_params"])

    def _is_connected(self) -> bool:
        """The whole request has been read, so the socket becomes readable only when it is closed."""
        poll = select.poll()
        poll.register(self.connection, select.POLLIN)
        return not poll.poll(0)

    def _evaluate(self, text: Text, parameters: Json) -> None:
        evaluator = self.server.evaluator
        try:
            if "prompt_logprobs" not in parameters:
                self._send(200, evaluator.score(text, parameters["logprob_token_ids"]))
                return
            states = evaluator.passes.states(text)
        except CancelledError:
            self.close_connection = True
        except Exception as error:
            exit_if_fatal(error)
            self._refuse(500, f"The reference server's pass failed: {error}")
        else:
            self._send_rows(evaluator.rows(text, states, parameters["prompt_logprobs"]))

    def _send_rows(self, rows: Iterator[Json | None]) -> None:
        """A long answer has a gigabyte of rows, so each is sent when it is known."""
        self._start(200)
        separator = '{"prompt_logprobs":['
        for row in rows:
            self.wfile.write((separator + json.dumps(row)).encode())
            separator = ","
        self.wfile.write(b"]}")

    def _refuse(self, status: int, message: str) -> None:
        self._send(status, {"error": {"message": message}})

    def _send(self, status: int, body: Any) -> None:
        self._start(status)
        self.wfile.write(json.dumps(body).encode())

    def _start(self, status: int) -> None:
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.end_headers()

    def log_request(self, code: int | str = "-", size: int | str = "-") -> None:
        """Health checks would fill the log."""


def choose_device(wanted: str) -> str:
    if wanted == "auto":
        return "cuda:0" if torch.cuda.is_available() else "cpu"
    if wanted != "cpu" and not torch.cuda.is_available():
        sys.exit(f"Error: PyTorch finds no GPU {wanted}. Check the driver, or use the CPU.")
    return wanted


def describe_unused_gpu(devices: Path = Path("/dev")) -> str:
    """Empty unless the machine has an NVIDIA GPU that PyTorch cannot use."""
    if torch.cuda.is_available() or not any(devices.glob("nvidia[0-9]*")):
        return ""
    return f"PyTorch cannot use this machine's GPU. It needs access to it, and a driver for CUDA {torch.version.cuda}."


def usable_memory(device: str, limit_mb: int | None) -> int:
    """Without a limit, a CPU leaves half of its free memory to other programs."""
    if device != "cpu":
        return limit_mb * 1_000_000 if limit_mb else int(0.9 * torch.cuda.mem_get_info(device)[0])
    return (limit_mb * 1_000_000 if limit_mb else int(psutil.virtual_memory().available) // 2) - PROGRAM_BYTES


def start(folder: Path, wanted_device: str, limit_mb: int | None) -> Evaluator:
    device = choose_device(wanted_device)
    memory_bytes = usable_memory(device, limit_mb)
    memory = plan(folder, memory_bytes)
    model = Model(folder, device, memory_bytes)
    # Shows whether the checkpoint's tensors fit the architecture.
    with model.layer(0):
        return Evaluator(model, memory, describe_unused_gpu() if wanted_device == "auto" else "")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--device", default="auto")
    parser.add_argument("--memory-mb", type=int)
    parser.add_argument("--threads", type=int)
    parser.add_argument("--host", required=True)
    parser.add_argument("--port", type=int, required=True)
    options = parser.parse_args()
    transformers.logging.disable_progress_bar()
    # TF32 has only ten bits of mantissa, and cuDNN uses it by default.
    torch.backends.fp32_precision = "ieee"
    if options.threads:
        torch.set_num_threads(options.threads)
    try:
        evaluator = start(options.folder, options.device, options.memory_mb)
    except Unsupported as error:
        sys.exit(f"Error: Unsupported checkpoint. {error}")
    except MemoryError as error:
        advice = "Raise --memory-mb, or an oracle's inference.reference.memoryMb."
        sys.exit(f"Error: The reference server has too little memory. {error} {advice}")
    with Server((options.host, options.port), Handler) as server:
        server.evaluator = evaluator
        server.serve_forever()


if __name__ == "__main__":
    main()
