"""Tokenises only the new parts of a conversation, with the model's stock tokenizer.

A tokenizer splits its text at added tokens before it does anything else. A prompt that is cut just before such a token
therefore has the tokens of its pieces, and a later turn finds most of those pieces in the cache.
"""

import asyncio
import hashlib
import re
import string
import threading
from array import array
from collections import OrderedDict
from collections.abc import Iterable
from contextvars import ContextVar
from functools import partial
from typing import Any

from transformers import TokenizersBackend

# Requests share cached pieces only within a scope, so that nobody can time a guess about another's prompt.
SCOPE: ContextVar[str] = ContextVar("scope", default="")

CACHE_BYTES_MAX = 256 << 20
ENTRY_BYTES = 256
# A shorter piece is joined to the next, which bounds the number of pieces.
PIECE_CHARS_MIN = 256
MARKS_MAX = 128
MARK_STARTS = set(string.punctuation) - {"_"}
ENCODING_METHODS = ("__call__", "_encode_plus", "_batch_encode_plus", "_switch_to_input_mode")


def has_plain_encoding(tokenizer: Any) -> bool:
    """False if a model's class changes the text or the tokens around the library's, or the result is random."""
    if not isinstance(tokenizer, TokenizersBackend) or tokenizer.split_special_tokens:
        return False
    classes = type(tokenizer).__mro__
    # vLLM's own subclasses only pool copies of the tokenizer and cache its properties.
    own = [each for each in classes[: classes.index(TokenizersBackend)] if each.__module__ != "vllm.tokenizers.hf"]
    model = tokenizer.backend_tokenizer.model
    is_random = getattr(model, "dropout", None) or getattr(model, "alpha", None)
    return not is_random and not any(method in vars(each) for each in own for method in ENCODING_METHODS)


def is_safe_mark(token: Any, others: Iterable[str]) -> bool:
    """Whether this token is matched wherever its text stands, whatever comes before it."""
    mark = token.content
    # Before a space, another token's rstrip would go on. Before a letter, its single_word would fail.
    if token.lstrip or token.single_word or mark[0] not in MARK_STARTS:
        return False
    for other in others:
        if other != mark and other.startswith(mark):
            return False
        ends = (other[at:] for at in range(1, len(other)) if other[at] == mark[0])
        if any(end.startswith(mark) or mark.startswith(end) for end in ends):
            return False
    return True


def marks_of(tokenizer: Any) -> list[str]:
    """The added tokens before which a text may be cut. Empty if the tokenizer must not be cached."""
    if not has_plain_encoding(tokenizer):
        return []
    # Normalised tokens are matched later, within the pieces that these leave.
    added = tokenizer.backend_tokenizer.get_added_tokens_decoder()
    tokens = [added[number] for number in sorted(added) if not added[number].normalized]
    texts = [token.content for token in tokens]
    # Numbered tokens are placeholders, which no template writes.
    likely = [token for token in tokens if not any(map(str.isdigit, token.content))][:MARKS_MAX]
    return [token.content for token in likely if is_safe_mark(token, texts)]


class TokenCache:
    """Keeps the tokens of recently used pieces, by a hash of their scope and text. Thread-safe."""

    def __init__(self, tokenizer: Any, marks: list[str], bytes_max: int = CACHE_BYTES_MAX) -> None:
        self.tokenizer = tokenizer
        self.marks = re.compile("|".join(map(re.escape, marks)))
        self.bytes_max = bytes_max
        self.bytes_used = 0
        self.entries: OrderedDict[bytes, array[int]] = OrderedDict()
        self.lock = threading.Lock()

    def encode(self, scope: str, text: str, cut_at: int | None = None) -> list[int]:
        """The same tokens as the tokenizer gives without adding special ones, and with this max_length."""
        pieces = self.cut(text)
        keys = [self.key(scope, piece) for piece in pieces]
        found = self.find(keys)
        missing = {key: piece for key, piece in zip(keys, pieces, strict=True) if key not in found}
        added = {}
        if missing:
            batch = self.tokenizer(list(missing.values()), add_special_tokens=False, verbose=False)["input_ids"]
            added = {key: array("i", ids) for key, ids in zip(missing, batch, strict=True)}
            found |= added
        tokens = array("i")
        for key in keys:
            tokens.extend(found[key])
        # vLLM refuses a prompt that reaches the limit. Nobody pays for it, so it must not displace others.
        if cut_at is None or len(tokens) < cut_at:
            self.keep(added)
        return tokens[:cut_at].tolist()

    def cut(self, text: str) -> list[str]:
        """Cuts from the left, so that a longer text begins with the same pieces."""
        pieces = []
        start = 0
        while mark := self.marks.search(text, start + PIECE_CHARS_MIN):
            pieces.append(text[start : mark.start()])
            start = mark.start()
        return [*pieces, text[start:]]

    @staticmethod
    def key(scope: str, piece: str) -> bytes:
        return hashlib.sha256(f"{len(scope)}:{scope}{piece}".encode(errors="surrogatepass")).digest()

    def find(self, keys: list[bytes]) -> dict[bytes, "array[int]"]:
        with self.lock:
            found = {key: self.entries[key] for key in keys if key in self.entries}
            for key in found:
                self.entries.move_to_end(key)
        return found

    def keep(self, added: dict[bytes, "array[int]"]) -> None:
        with self.lock:
            for key, tokens in added.items():
                if key not in self.entries:
                    self.entries[key] = tokens
                    self.bytes_used += size_of(tokens)
            while self.bytes_used > self.bytes_max:
                self.bytes_used -= size_of(self.entries.popitem(last=False)[1])


def size_of(tokens: "array[int]") -> int:
    return ENTRY_BYTES + tokens.itemsize * len(tokens)


def install(renderer: Any) -> None:
    """Puts the cache before the step of vLLM's renderer that tokenises a rendered text, for requests with a scope."""
    from vllm.renderers.hf import BaseHfRenderer

    is_stock = type(renderer)._tokenize_prompt is BaseHfRenderer._tokenize_prompt
    marks = marks_of(renderer.tokenizer) if is_stock else []
    if not marks:
        print("This model's tokenizer cannot be cached, so every prompt is tokenised whole.", flush=True)
        return
    cache = TokenCache(renderer.tokenizer, marks)
    whole = renderer._tokenize_text_prompt_async

    async def tokenize(prompt: dict[str, Any], params: Any) -> Any:
        is_plain = not (params.add_special_tokens or params.return_token_offsets)
        if not (SCOPE.get() and is_plain and params.truncate_prompt_tokens is None):
            return await whole(prompt, params)
        encode = partial(cache.encode, SCOPE.get(), prompt["prompt"], params.get_encode_kwargs()["max_length"])
        tokens = await asyncio.get_running_loop().run_in_executor(renderer._executor, encode)
        return {**prompt, "prompt_token_ids": tokens}, False

    renderer._tokenize_text_prompt_async = tokenize
