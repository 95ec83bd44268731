"""Routes that Assay adds to vLLM's renderer, through its --middleware option.

They expose what the pinned vLLM and xgrammar compute but do not serve: a model's description, a prompt before its
images are expanded, and the tokens that a grammar allows. They change none of vLLM's own routes, but they bound the
time of every request and the pixels of its images. A request with a cache scope is tokenised by assay_tokens.py.
"""

import asyncio
import base64
import faulthandler
import hashlib
import io
import json
import re
import threading
import time
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from importlib.metadata import version
from typing import Any

import assay_tokens
import numpy
import xgrammar
from PIL import Image
from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import JSONResponse
from starlette.types import ASGIApp, Message, Receive, Scope, Send
from vllm.entrypoints.openai.chat_completion.protocol import ChatCompletionRequest
from vllm.multimodal.image import open_image
from vllm.parser.abstract_parser import structured_outputs_to_format
from vllm.sampling_params import StructuredOutputsParams
from vllm.v1.structured_output.backend_xgrammar import has_xgrammar_unsupported_json_features

Json = dict[str, Any]

# An oracle asks its engine for the logits of these, and vLLM's --max-logprobs limits their number.
CHOICES_MAX = 64
# Stands for the first byte of an end token, and of a token without text.
NO_BYTE = -1
GRAMMAR_CACHE_BYTES = 256 << 20
# A paused matcher keeps its compiled grammar in memory.
PAUSED_MAX = 256
PAUSE_MAX_S = 60
# xgrammar names the source line of the check that a grammar has failed.
GRAMMAR_ERROR = re.compile(r"/cpp/\S+:\d+: ")

# The limits of ImageHeader.java and ImageBudget.java.
IMAGE_SIDE_MAX = 4096
PIXELS_MAX = 1 << 26
ROUTES_WITH_IMAGES = ("/v1/chat/completions/render", "/assay/prompt")

# A node of release 0.4.0 sends no timeout. It waits at most ten minutes.
TIMEOUT_HEADER = "Assay-Timeout-Ms"
DEFAULT_TIMEOUT_MS = 600_000
SCOPE_HEADER = "Assay-Cache-Scope"
# The masks stop by themselves before their caller gives up, and the watchdog ends the process after it.
MASKS_SHARE = 0.9
WATCHDOG_DELAY_S = 5
STANDARD_ERROR = 2


class TooCostlyError(Exception):
    """Gets the status 413, which never counts against a provider."""


class Watchdog:
    """Ends the process when a request overruns, because a thread cannot be stopped. Its timer needs no GIL."""

    def __init__(self) -> None:
        self.deadlines: list[float] = []

    @contextmanager
    def until(self, deadline: float) -> Iterator[None]:
        self.deadlines.append(deadline)
        self.arm()
        try:
            yield
        finally:
            self.deadlines.remove(deadline)
            self.arm()

    def arm(self) -> None:
        if self.deadlines:
            left_s = max(min(self.deadlines) - time.monotonic(), 0.001)
            faulthandler.dump_traceback_later(left_s, exit=True, file=STANDARD_ERROR)
        else:
            faulthandler.cancel_dump_traceback_later()


class PausedMatchers:
    """Keeps the matchers of growing answers, so that each measurement goes on where the last one ended."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.paused: list[tuple[float, bytes, xgrammar.GrammarMatcher]] = []

    @staticmethod
    def key(body: Json, position: int) -> bytes:
        place = [body["tag"], body["end_tokens"], body["answer"][:position]]
        return hashlib.sha256(json.dumps(place).encode()).digest()

    def put(self, body: Json, matcher: xgrammar.GrammarMatcher) -> None:
        key = self.key(body, len(body["answer"]))
        now = time.monotonic()
        with self.lock:
            self.paused.append((now, key, matcher))
            while len(self.paused) > PAUSED_MAX or self.paused[0][0] < now - PAUSE_MAX_S:
                del self.paused[0]

    def take(self, body: Json, position: int) -> xgrammar.GrammarMatcher | None:
        wanted = self.key(body, position)
        with self.lock:
            for index, (_, key, matcher) in enumerate(self.paused):
                if key == wanted:
                    del self.paused[index]
                    return matcher
        return None


class Routes:
    """ASGI middleware that serves POST /assay/NAME, and passes every other request on."""

    def __init__(self, app: ASGIApp) -> None:
        self.app = app
        self.compiler: xgrammar.GrammarCompiler | None = None
        self.first_bytes = numpy.empty(0, numpy.int16)
        self.watchdog = Watchdog()
        self.matchers = PausedMatchers()
        self.has_token_cache = False

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if scope.get("method") != "POST":
            await self.app(scope, receive, send)
            return
        request = Request(scope, receive)
        body = await request.body()
        self.enter_cache_scope(request)
        timeout_s = int(request.headers.get(TIMEOUT_HEADER, DEFAULT_TIMEOUT_MS)) / 1000
        with self.watchdog.until(time.monotonic() + timeout_s + WATCHDOG_DELAY_S):
            handler: ASGIApp
            try:
                handler = await self.handler(request, time.monotonic() + MASKS_SHARE * timeout_s)
            except TooCostlyError as refusal:
                handler = JSONResponse({"error": {"message": str(refusal)}}, 413)
            except (ValueError, RuntimeError) as refusal:
                handler = JSONResponse({"error": {"message": str(refusal)}}, 400 if is_invalid(refusal) else 500)
            await handler(scope, replay(body), send)

    def enter_cache_scope(self, request: Request) -> None:
        assay_tokens.SCOPE.set(request.headers.get(SCOPE_HEADER, ""))
        if assay_tokens.SCOPE.get() and not self.has_token_cache:
            self.has_token_cache = True
            assay_tokens.install(request.app.state.online_renderer.renderer)

    async def handler(self, request: Request, deadline: float) -> ASGIApp:
        """The response of one of Assay's routes, or vLLM's own application."""
        state = request.app.state
        path = request.scope["path"]
        if path in ROUTES_WITH_IMAGES and may_have_images(await request.body()):
            await run_in_threadpool(require_bounded_images, await request.json())
        routes: dict[str, Callable[[Json], Awaitable[Json]]] = {
            "/assay/model": lambda _: describe(state),
            "/assay/prompt": lambda body: unexpanded_prompt(state, body),
            "/assay/grammar": lambda body: run_in_threadpool(self.grammar, state, body),
            "/assay/masks": lambda body: run_in_threadpool(self.masks, state, body, deadline),
        }
        return JSONResponse(await routes[path](await request.json())) if path in routes else self.app

    def compile(self, state: Any, tag: str) -> xgrammar.CompiledGrammar:
        if self.compiler is None:
            vocabulary = xgrammar.TokenizerInfo.from_huggingface(
                state.online_renderer.renderer.get_tokenizer(),
                vocab_size=state.vllm_config.model_config.get_vocab_size(),
            )
            self.first_bytes = first_bytes_of(vocabulary)
            self.compiler = xgrammar.GrammarCompiler(vocabulary, cache_limit_bytes=GRAMMAR_CACHE_BYTES)
        return self.compiler.compile_structural_tag(tag)

    def grammar(self, state: Any, body: Json) -> Json:
        """Returns one structural tag for the whole answer, so that an engine's reasoning parser has no say."""
        fields = {name: value for name, value in body["structured_outputs"].items() if not name.startswith("_")}
        answer = structured_outputs_to_format(StructuredOutputsParams(**fields)).model_dump()
        if body["strict"] and has_xgrammar_unsupported_json_features(answer):
            raise ValueError('xgrammar cannot enforce all of this schema. Simplify it, or set "strict" to false.')
        if body["in_reasoning"]:
            answer = {"type": "sequence", "elements": [*reasoning(state, body["chat_template_kwargs"]), answer]}
        tag = json.dumps({"type": "structural_tag", "format": answer})
        self.compile(state, tag)
        return {"tag": tag}

    def masks(self, state: Any, body: Json, deadline: float) -> Json:
        """Follows an answer through a grammar. The rows end before the first token that the grammar forbids.

        A last token of -1 asks only what the grammar allows at its position. With timed_from, the rows start at that
        position, and the response has their time.
        """
        start = body.get("timed_from", 0)
        paused = self.matchers.take(body, start) if start else None
        matcher = paused or self.matcher_at(state, body, start, deadline)
        began_ns = time.monotonic_ns()
        rows = self.rows(state, body, matcher, start, deadline) if matcher else []
        took_ns = time.monotonic_ns() - began_ns
        if "timed_from" not in body:
            return {"rows": rows}
        if matcher and start + len(rows) == len(body["answer"]):
            self.matchers.put(body, matcher)
        return {"rows": rows, "took_ns": took_ns}

    def matcher_at(self, state: Any, body: Json, position: int, deadline: float) -> xgrammar.GrammarMatcher | None:
        """Accepts the earlier tokens without their masks. None if the grammar forbids one."""
        matcher = xgrammar.GrammarMatcher(self.compile(state, body["tag"]), override_stop_tokens=body["end_tokens"])
        for token in body["answer"][:position]:
            require_time(deadline)
            if matcher.is_terminated() or not matcher.accept_token(token):
                return None
        return matcher

    def rows(self, state: Any, body: Json, matcher: xgrammar.GrammarMatcher, start: int, deadline: float) -> list[Json]:
        size = state.vllm_config.model_config.get_vocab_size()
        bitmask = xgrammar.allocate_token_bitmask(1, size)
        first_bytes = self.first_bytes.copy()
        first_bytes[body["end_tokens"]] = NO_BYTE
        rows = []
        for token, candidates in zip(body["answer"][start:], body["candidates"][start:], strict=True):
            if matcher.is_terminated():
                break
            require_time(deadline)
            matcher.fill_next_token_bitmask(bitmask)
            allowed = numpy.unpackbits(bitmask.numpy().view(numpy.uint8), count=size, bitorder="little")
            row = mask_row(allowed, candidates, first_bytes, token < 0)
            if token >= 0 and not (allowed[token] and matcher.accept_token(token)):
                break
            rows.append(row)
        return rows


def require_time(deadline: float) -> None:
    if time.monotonic() > deadline:
        raise TooCostlyError("Checking this answer against its schemas takes too long. Simplify them.")


def is_invalid(error: Exception) -> bool:
    """Whether every machine refuses the input. A RuntimeError can also mean a lack of threads or memory."""
    is_from_xgrammar = type(error).__module__.startswith("xgrammar") or bool(GRAMMAR_ERROR.search(str(error)))
    return isinstance(error, ValueError) or is_from_xgrammar


def replay(body: bytes) -> Receive:
    """Hides a disconnect. vLLM would cancel its handler, and leave a busy thread without a deadline."""
    messages: asyncio.Queue[Message] = asyncio.Queue()
    messages.put_nowait({"type": "http.request", "body": body})
    return messages.get


def may_have_images(body: bytes) -> bool:
    """Saves parsing a long text twice. An escape could spell the field's name."""
    return b"image_url" in body or re.search(rb"\\u00[5-7]", body) is not None


def require_bounded_images(body: Json) -> None:
    pixels = 0
    for message in body.get("messages", []):
        content = message.get("content")
        for part in content if isinstance(content, list) else []:
            width, height = image_size(part["image_url"]["url"]) if "image_url" in part else (0, 0)
            pixels += width * height
            if max(width, height) > IMAGE_SIDE_MAX or pixels > PIXELS_MAX:
                raise TooCostlyError(
                    f"An image may have {IMAGE_SIDE_MAX} pixels a side, and all images together {PIXELS_MAX} pixels."
                )


def image_size(url: str) -> tuple[int, int]:
    """Reads the headers with vLLM's own decoder, and decodes no pixel."""
    try:
        with open_image(io.BytesIO(base64.b64decode(url.partition(",")[2]))) as image:
            return image.width, image.height
    except Image.DecompressionBombError:
        return PIXELS_MAX, PIXELS_MAX
    except (OSError, SyntaxError, ValueError):
        # vLLM refuses it, and names the cause.
        return 0, 0


def first_bytes_of(vocabulary: xgrammar.TokenizerInfo) -> Any:
    first_bytes = numpy.full(vocabulary.vocab_size, NO_BYTE, numpy.int16)
    for token, text in enumerate(vocabulary.decoded_vocab[: vocabulary.vocab_size]):
        first_bytes[token] = text[0] if text else NO_BYTE
    return first_bytes


def mask_row(allowed: Any, candidates: list[int], first_bytes: Any, is_asked: bool) -> Json:
    """Where no candidate is allowed and the grammar leaves a real choice, the row also names allowed tokens."""
    kept = [token for token in candidates if allowed[token]]
    count = int(numpy.count_nonzero(allowed))
    is_open = not kept and (is_asked or (count > 1 and not forces_text(allowed, first_bytes)))
    choices = numpy.flatnonzero(allowed)[:CHOICES_MAX].tolist() if is_open else []
    return {"allowed": kept, "count": count, "choices": choices}


def forces_text(allowed: Any, first_bytes: Any) -> bool:
    """Whether all allowed tokens start with the same byte. xgrammar's own test computes the whole forced text."""
    starts = first_bytes[allowed.view(bool)]
    return bool(starts.min() == starts.max() != NO_BYTE)


def reasoning(state: Any, template_arguments: Json) -> list[Json]:
    """The format of a reasoning trace: any tokens, and then the marker that ends it."""
    tokenizer = state.online_renderer.renderer.get_tokenizer()
    parser = state.online_renderer.parser(
        tokenizer, None, chat_template_kwargs=template_arguments, model_config=state.vllm_config.model_config
    )
    marker = parser.reasoning_parser.reasoning_end_str
    if not marker:
        raise ValueError("This model's reasoning has no end marker. Set reasoning_effort to none to use a schema.")
    tokens = tokenizer.encode(marker, add_special_tokens=False)
    if len(tokens) > 1:
        return [{"type": "tag", "begin": "", "content": {"type": "any_text"}, "end": marker}]
    return [{"type": "any_tokens", "exclude_tokens": tokens}, {"type": "token", "token": tokens[0]}]


async def describe(state: Any) -> Json:
    config = state.vllm_config.model_config
    tokenizer = state.online_renderer.renderer.get_tokenizer()
    return {
        "vllm": version("vllm"),
        "xgrammar": version("xgrammar"),
        "tool_parser": state.args.tool_call_parser or "",
        "reasoning_parser": state.args.reasoning_parser or "",
        "generates": config.runner_type == "generate" and not config.is_encoder_decoder,
        "reads_images": reads_images(state),
        "context_tokens": config.max_model_len,
        "vocabulary_size": config.get_vocab_size(),
        "end_token": tokenizer.eos_token_id,
    }


def reads_images(state: Any) -> bool:
    processor = state.online_renderer.renderer.mm_processor
    return processor is not None and "image" in processor.info.supported_mm_limits


async def unexpanded_prompt(state: Any, body: Json) -> Json:
    """An engine expands each image's placeholder itself, so it needs the prompt as it was before that step."""
    request = ChatCompletionRequest.model_validate(body)
    renderer = state.online_renderer.renderer
    tools = [tool.model_dump() for tool in request.tools] if request.tools else None
    params = renderer.resolve_chat_params(
        request.build_chat_params(), template_kwargs={"tools": tools, "tokenize": False}
    )
    _, prompt = await renderer.render_messages_async(request.messages, params)
    [tokens] = await renderer.tokenize_prompts_async([prompt], request.build_tok_params(state.vllm_config.model_config))
    return {"token_ids": tokens["prompt_token_ids"]}
