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
from reference_branches import MODEL_TYPES, Trunk, fork_of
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

    def kept_room(self) -> int:
        """The size of its result in tokens. A token's id takes less than a hundredth of its hidden state."""
        return len(self.tokens) - self.start + len(self.tokens) // 100


@dataclass
class Group:
    """A conversation's turns, whose common tokens are evaluated once."""

    # The longest first, and then its prefixes.
    texts: list[Text]
    # How many tokens each takes from the longest.
    branches: dict[Text, int]
    room: int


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
        self.has_branches = model.config.model_type in MODEL_TYPES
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

    def _collect(self) -> list[Group]:
        with self._arrived:
            self._arrived.wait_for(lambda: self._waiting)
            deadline = time.monotonic() + COLLECT_MAX_S
            # Unrelated texts gain nothing by waiting if no layer is read again.
            quiet_s = 0 if self.model.keeps_layers else self._quiet_s
            quiet_s += len(self._waiting[0].tokens) / TOKENS_PER_QUIET_S
            while self._arrived.wait(min(quiet_s, deadline - time.monotonic())):
                pass
            return self._take_groups()

    def _take_groups(self) -> list[Group]:
        """The oldest conversations that fit into one pass."""
        texts = awaited(list(self._waiting))
        groups: list[Group] = []
        while texts:
            group = self._group_of(texts)
            if groups and sum(each.room for each in groups) + group.room > self._tokens_max:
                break
            groups.append(group)
            texts = [text for text in texts if text not in group.texts and text not in group.branches]
        self._waiting = deque(texts)
        return groups

    def _group_of(self, texts: list[Text]) -> Group:
        """The conversation of the first text. Branches without room are left for another group."""
        later = (each for each in texts if texts[0].is_prefix_of(each) or self._fork(texts[0], each))
        longest = max(later, key=lambda each: len(each.tokens))
        group = Group([longest], {}, len(longest.tokens))
        for text in (each for each in texts if each is not longest):
            if text.is_prefix_of(longest):
                group.texts.append(text)
            elif (fork := self._fork(text, longest)) and group.room + self._room(text, fork) <= self._tokens_max:
                group.branches[text] = fork
                group.room += self._room(text, fork)
        return group

    def _fork(self, text: Text, trunk: Text) -> int:
        may_branch = self.has_branches and text.precision == trunk.precision and len(text.tokens) <= len(trunk.tokens)
        return fork_of(text.tokens, text.start, trunk.tokens) if may_branch else 0

    def _room(self, branch: Text, fork: int) -> int:
        """In tokens. A waiting branch also holds its masks, which have an entry for each token that it can see."""
        config = self.model.networks[FLOAT32].model.config.get_text_config()
        masks = 2 if getattr(config, "sliding_window", None) else 1
        mask_bytes = masks * len(branch.tokens) * (FLOAT_BYTES if config._attn_implementation == "eager" else 1)
        return int((len(branch.tokens) - fork) * (1 + mask_bytes / (2 * FLOAT_BYTES * config.hidden_size)))

    def _run(self, groups: list[Group]) -> None:
        self.count += 1
        calls: list[LayerCall | None] = []
        for group in groups:
            trunk = Trunk(self.model.config.num_hidden_layers, len(group.branches)) if group.branches else None
            calls.append(self._start(group.texts, 0, trunk))
            calls.extend(self._start([text], fork, trunk) for text, fork in group.branches.items())
        while open_calls := [call for call in calls if call is not None]:
            calls = self._run_layer(open_calls)

    def _start(self, texts: list[Text], fork: int, trunk: Trunk | None) -> LayerCall | None:
        threading.Thread(target=self._evaluate, args=(texts, fork, trunk), daemon=True).start()
        return self._stops.get()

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

    def _evaluate(self, group: list[Text], fork: int, trunk: Trunk | None) -> None:
        longest = group[0]
        try:
            with self.model.computing(longest.precision):
                tokens = torch.tensor(longest.tokens[fork:], device=self.model.device)
                states = self.model.networks[longest.precision].hidden_states(tokens, trunk and trunk.cache(fork))
            parts = [states[text.start - fork : len(text.tokens) - fork].to("cpu", copy=True) for text in group]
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
        while len(self._recent) > 1 and sum(each.kept_room() for each in self._recent) > self._tokens_max // 2:
            self._recent.popleft()


def awaited(texts: list[Text]) -> list[Text]:
    """Work for a caller that has timed out or restarted would only delay the others."""
    for text in texts:
        if not text.is_awaited():
            text.states.cancel()
    return [text for text in texts if not text.states.cancelled()]
