"""Collects waiting texts, so that they share one pass over the weights."""

import threading
import time
from collections import deque

import torch
from reference_blocks import fork_of, has_blocks
from reference_memory import Plan
from reference_model import Model
from reference_pass import Group, Pass, Text, stop_at_layers
from reference_rounding import FLOAT32

FLOAT_BYTES = 4
# Bounds the time for which a pass keeps later audits waiting.
PASS_TOKENS_MAX = 1 << 19
# A pass starts once no text has arrived for a share of the last pass's time, within these limits.
QUIET_SHARE = 0.05
QUIET_MIN_S = 1.0
COLLECT_MAX_S = 60.0
# The turns of a long conversation arrive seconds apart, because each is rendered first.
TOKENS_PER_QUIET_S = 20_000


class Passes:
    def __init__(self, model: Model, plan: Plan) -> None:
        self.plan = plan
        self.model = model
        self.count = 0
        self.has_branches = has_blocks(model.config)
        self._waiting: deque[Text] = deque()
        self._arrived = threading.Condition()
        self._recent: deque[Text] = deque()
        self._quiet_s = QUIET_MIN_S
        self._tokens_max = min(PASS_TOKENS_MAX, plan.context_tokens)
        self._recent_tokens_max = plan.spare_bytes // 2 // (FLOAT_BYTES * model.config.hidden_size)
        stop_at_layers(model)
        threading.Thread(target=self._work, daemon=True).start()

    def states(self, text: Text) -> torch.Tensor:
        """Waits for the next pass that has room."""
        if len(text.tokens) > self.plan.context_tokens:
            raise MemoryError(f"The server's memory suffices for {self.plan.context_tokens:,} tokens.")
        with self._arrived:
            self._waiting.append(text)
            self._arrived.notify()
        states = text.states.result()
        with self._arrived:
            self._remember(text)
        return states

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
            if groups and sum(each.room for each in groups) + group.room > self._room_beside(groups[0]):
                break
            groups.append(group)
            texts = [text for text in texts if text not in group.texts and text not in group.branches]
        self._waiting = deque(texts)
        return groups

    def _room_beside(self, first: Group) -> int:
        """Further texts must not force smaller blocks, because each block unpacks the experts again."""
        return min(self._tokens_max, self.plan.tokens_by_block[self.plan.block_tokens(first.room)])

    def _group_of(self, texts: list[Text]) -> Group:
        """The conversation of the first text. Branches without room are left for another group."""
        later = (each for each in texts if texts[0].is_prefix_of(each) or self._fork(texts[0], each))
        longest = max(later, key=lambda each: len(each.tokens))
        group = Group([longest], {}, len(longest.tokens))
        for text in (each for each in texts if each is not longest):
            if text.is_prefix_of(longest):
                group.texts.append(text)
            elif (fork := self._fork(text, longest)) and group.room + len(text.tokens) - fork <= self._tokens_max:
                group.branches[text] = fork
                group.room += len(text.tokens) - fork
        return group

    def _fork(self, text: Text, trunk: Text) -> int:
        may_branch = self.has_branches and text.precision == trunk.precision and len(text.tokens) <= len(trunk.tokens)
        return fork_of(text.tokens, text.start, trunk.tokens) if may_branch else 0

    def _run(self, groups: list[Group]) -> None:
        self.count += 1
        Pass(self.model, self.plan.block_tokens(sum(group.room for group in groups))).run(groups)

    def _remember(self, text: Text) -> None:
        """An audit under a grammar asks about up to 16 of its positions again."""
        if text.precision == FLOAT32:
            self._recent.append(text)
        while len(self._recent) > 1 and sum(each.kept_room() for each in self._recent) > self._recent_tokens_max:
            self._recent.popleft()


def awaited(texts: list[Text]) -> list[Text]:
    """Work for a caller that has timed out or restarted would only delay the others."""
    for text in texts:
        if not text.is_awaited():
            text.states.cancel()
    return [text for text in texts if not text.states.cancelled()]
