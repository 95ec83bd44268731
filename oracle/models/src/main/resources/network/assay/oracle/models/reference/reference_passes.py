"""Puts all waiting texts through one pass over the weights."""

import math
import queue
import threading
import time
from collections import deque
from collections.abc import Callable
from concurrent.futures import Future
from dataclasses import dataclass, field
from functools import partial
from typing import Any

import torch
from reference_model import FLOAT32, Model

Tokens = tuple[int, ...]

FLOAT_BYTES = 4
# Bounds the time for which a pass keeps later audits waiting.
PASS_TOKENS_MAX = 1 << 19
# A pass starts once no text has arrived for a share of the last pass's time, within these limits.
QUIET_SHARE = 0.05
QUIET_MIN_S = 1.0
COLLECT_MAX_S = 60.0
# The turns of a long conversation arrive seconds apart, because each is rendered first.
TOKENS_PER_QUIET_S = 20_000


@dataclass(eq=False)
class Text:
    """Asks for the last hidden states of the tokens from `start` on."""

    tokens: Tokens
    start: int
    precision: str
    is_awaited: Callable[[], bool] = lambda: True
    states: Future[torch.Tensor] = field(default_factory=Future)

    def is_prefix_of(self, other: "Text") -> bool:
        return self.precision == other.precision and other.tokens[: len(self.tokens)] == self.tokens


@dataclass
class LayerCall:
    index: int
    precision: str
    run: Callable[[], Any]
    result: Future[Any] = field(default_factory=Future)


class Passes:
    """Each text runs the stock forward method in a thread of its own, which stops at every layer. One worker loads
    that layer, runs it for all texts, and lets them go on. No text is padded, and no architecture is special.
    """

    def __init__(self, model: Model) -> None:
        self.model = model
        self.count = 0
        self._waiting: deque[Text] = deque()
        self._arrived = threading.Condition()
        self._recent: deque[Text] = deque()
        self._quiet_s = QUIET_MIN_S
        # A text's thread reports each layer that it reaches, and None when it has ended.
        self._stops: queue.SimpleQueue[LayerCall | None] = queue.SimpleQueue()
        # A waiting text holds its embeddings and its hidden states. A quarter of the free memory is for those.
        self._tokens_max = min(PASS_TOKENS_MAX, model.free_bytes // 4 // (2 * FLOAT_BYTES * model.config.hidden_size))
        for precision, network in model.networks.items():
            for index, layer in enumerate(network.layers):
                layer.forward = partial(self._stop_at, index, precision, layer.forward)
        threading.Thread(target=self._work, daemon=True).start()

    def context_tokens(self) -> int:
        """The longest text whose layer can be computed in two thirds of the free memory."""
        config = self.model.networks[FLOAT32].model.config.get_text_config()
        width = getattr(config, "intermediate_size", None) or 4 * config.hidden_size
        budget = self.model.free_bytes * 2 // 3
        limits = [budget // (FLOAT_BYTES * (8 * config.hidden_size + 4 * width))]
        if config._attn_implementation == "eager":
            limits.append(math.isqrt(budget // (3 * FLOAT_BYTES * config.num_attention_heads)))
        elif getattr(config, "sliding_window", None):
            # The mask has an entry for each pair of tokens.
            limits.append(math.isqrt(budget // (2 * FLOAT_BYTES)))
        return int(min(limits))

    def states(self, text: Text) -> torch.Tensor:
        """Waits for the next pass that has room."""
        with self._arrived:
            self._waiting.append(text)
            self._arrived.notify()
        return text.states.result()

    def recent_states(self, text: Text) -> torch.Tensor:
        """The same, but without a pass if a recent one covered these positions."""
        for known in list(self._recent):
            if known.start <= text.start and text.is_prefix_of(known):
                return known.states.result()[text.start - known.start : len(text.tokens) - known.start]
        return self.states(text)

    def _work(self) -> None:
        while True:
            groups = self._collect()
            started = time.monotonic()
            self._run(groups)
            self._quiet_s = max(QUIET_MIN_S, QUIET_SHARE * (time.monotonic() - started))

    def _collect(self) -> list[list[Text]]:
        with self._arrived:
            self._arrived.wait_for(lambda: self._waiting)
            deadline = time.monotonic() + COLLECT_MAX_S
            # Unrelated texts gain nothing by waiting if no layer is read again.
            quiet_s = 0 if self.model.keeps_layers else self._quiet_s
            quiet_s += len(self._waiting[0].tokens) / TOKENS_PER_QUIET_S
            while self._arrived.wait(min(quiet_s, deadline - time.monotonic())):
                pass
            return self._take_groups()

    def _take_groups(self) -> list[list[Text]]:
        """The oldest groups that fit into one pass. A group takes only the room of its longest text."""
        texts = awaited(list(self._waiting))
        groups: list[list[Text]] = []
        tokens = 0
        for group in sorted(by_prefix(texts), key=lambda each: min(map(texts.index, each))):
            tokens += len(group[0].tokens)
            if groups and tokens > self._tokens_max:
                break
            groups.append(group)
        self._waiting = deque(text for text in texts if not any(text in group for group in groups))
        return groups

    def _run(self, groups: list[list[Text]]) -> None:
        self.count += 1
        calls: list[LayerCall | None] = []
        for group in groups:
            threading.Thread(target=self._evaluate, args=(group,), daemon=True).start()
            calls.append(self._stops.get())
        while open_calls := [call for call in calls if call is not None]:
            calls = self._run_layer(open_calls)

    def _run_layer(self, calls: list[LayerCall]) -> list[LayerCall | None]:
        """Serves the calls of the earliest layer, and returns those that wait afterwards."""
        index = min(call.index for call in calls)
        due = deque(call for call in calls if call.index == index)
        later: list[LayerCall | None] = [call for call in calls if call.index != index]
        calls.clear()
        try:
            with self.model.layer(index):
                while due:
                    later.append(self._serve(due.popleft()))
        except Exception as error:  # The layer cannot be loaded, so each text that needs it fails.
            for call in due:
                call.result.set_exception(error)
                later.append(self._stops.get())
        return later

    def _serve(self, call: LayerCall) -> LayerCall | None:
        try:
            with self.model.computing(call.precision):
                result = call.run()
        except Exception as error:  # One text's failure, such as too little memory, must not end the others.
            call.result.set_exception(error)
        else:
            call.result.set_result(result)
        return self._stops.get()

    def _stop_at(self, index: int, precision: str, forward: Callable[..., Any], *args: Any, **named: Any) -> Any:
        call = LayerCall(index, precision, partial(forward, *args, **named))
        self._stops.put(call)
        return call.result.result()

    def _evaluate(self, group: list[Text]) -> None:
        longest = group[0]
        try:
            with self.model.computing(longest.precision):
                tokens = torch.tensor(longest.tokens, device=self.model.device)
                states = self.model.networks[longest.precision].hidden_states(tokens)
            parts = [states[text.start : len(text.tokens)].to("cpu", copy=True) for text in group]
        except Exception as error:
            for text in group:
                text.states.set_exception(error)
        else:
            for text, part in zip(group, parts, strict=True):
                text.states.set_result(part)
                self._remember(text)
        self._stops.put(None)

    def _remember(self, text: Text) -> None:
        """An audit under a grammar asks about up to 16 of its positions again."""
        if text.precision == FLOAT32:
            self._recent.append(text)
        while len(self._recent) > 1 and sum(len(each.tokens) for each in self._recent) > self._tokens_max // 2:
            self._recent.popleft()


def awaited(texts: list[Text]) -> list[Text]:
    """Work for a caller that has timed out or restarted would only delay the others."""
    for text in texts:
        if not text.is_awaited():
            text.states.cancel()
    return [text for text in texts if not text.states.cancelled()]


def by_prefix(texts: list[Text]) -> list[list[Text]]:
    """Groups each text with a longer one that starts with it, such as a conversation's later turn."""
    groups: list[list[Text]] = []
    for text in sorted(texts, key=lambda each: -len(each.tokens)):
        group = next((each for each in groups if text.is_prefix_of(each[0])), None)
        if group is None:
            groups.append([text])
        else:
            group.append(text)
    return groups
