"""Routes that Assay adds to vLLM's renderer, through its --middleware option.

They expose what the pinned vLLM and xgrammar compute but do not serve: a model's description, a prompt before its
images are expanded, and the tokens that a grammar allows. They change none of vLLM's own routes.
"""

import json
from collections.abc import Awaitable, Callable
from importlib.metadata import version
from typing import Any

import numpy
import xgrammar
from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import JSONResponse
from starlette.types import ASGIApp, Receive, Scope, Send
from vllm.entrypoints.openai.chat_completion.protocol import ChatCompletionRequest
from vllm.parser.abstract_parser import structured_outputs_to_format
from vllm.sampling_params import StructuredOutputsParams
from vllm.v1.structured_output.backend_xgrammar import has_xgrammar_unsupported_json_features

Json = dict[str, Any]

# An oracle asks its engine for the logits of these, and vLLM's --max-logprobs limits their number.
CHOICES_MAX = 64
GRAMMAR_CACHE_BYTES = 256 << 20


class Routes:
    """ASGI middleware that serves POST /assay/NAME, and passes every other request on."""

    def __init__(self, app: ASGIApp) -> None:
        self.app = app
        self.compiler: xgrammar.GrammarCompiler | None = None
        self.routes: dict[str, Callable[[Any, Json], Awaitable[Json]]] = {
            "/assay/model": describe,
            "/assay/prompt": unexpanded_prompt,
            "/assay/grammar": lambda state, body: run_in_threadpool(self.grammar, state, body),
            "/assay/masks": lambda state, body: run_in_threadpool(self.masks, state, body),
        }

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        route = self.routes.get(scope.get("path", ""))
        if route is None:
            await self.app(scope, receive, send)
            return
        try:
            response = JSONResponse(await route(scope["app"].state, await Request(scope, receive).json()))
        except (ValueError, RuntimeError) as refusal:
            response = JSONResponse({"error": {"message": str(refusal)}}, 400)
        await response(scope, receive, send)

    def compile(self, state: Any, tag: str) -> xgrammar.CompiledGrammar:
        if self.compiler is None:
            vocabulary = xgrammar.TokenizerInfo.from_huggingface(
                state.online_renderer.renderer.get_tokenizer(),
                vocab_size=state.vllm_config.model_config.get_vocab_size(),
            )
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

    def masks(self, state: Any, body: Json) -> Json:
        """Follows an answer through a grammar. The rows end before the first token that the grammar forbids.

        A last token of -1 asks only what the grammar allows at its position.
        """
        matcher = xgrammar.GrammarMatcher(self.compile(state, body["tag"]), override_stop_tokens=body["end_tokens"])
        size = state.vllm_config.model_config.get_vocab_size()
        bitmask = xgrammar.allocate_token_bitmask(1, size)
        rows = []
        for token, candidates in zip(body["answer"], body["candidates"], strict=True):
            if matcher.is_terminated():
                break
            matcher.fill_next_token_bitmask(bitmask)
            allowed = numpy.unpackbits(bitmask.numpy().view(numpy.uint8), count=size, bitorder="little")
            row = mask_row(allowed, candidates, matcher, token < 0)
            if token >= 0 and not (allowed[token] and matcher.accept_token(token)):
                break
            rows.append(row)
        return {"rows": rows}


def mask_row(allowed: Any, candidates: list[int], matcher: xgrammar.GrammarMatcher, is_asked: bool) -> Json:
    """Where no candidate is allowed and the grammar leaves a real choice, the row also names allowed tokens."""
    kept = [token for token in candidates if allowed[token]]
    count = int(numpy.count_nonzero(allowed))
    is_open = not kept and (is_asked or (count > 1 and not forces_text(matcher)))
    choices = numpy.flatnonzero(allowed)[:CHOICES_MAX].tolist() if is_open else []
    return {"allowed": kept, "count": count, "choices": choices}


def forces_text(matcher: xgrammar.GrammarMatcher) -> bool:
    try:
        return bool(matcher.find_jump_forward_string())
    except UnicodeDecodeError:
        # The forced bytes end inside a character.
        return True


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


async def describe(state: Any, _: Json) -> Json:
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
