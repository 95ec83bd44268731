"""One pass over the weights."""

import queue
import threading
from collections import deque
from collections.abc import Callable
from concurrent.futures import Future
from contextvars import ContextVar
from dataclasses import dataclass, field
from functools import partial
from typing import Any

import torch
from reference_blocks import Block, Tokens, divide
from reference_experts import ExpertBatch
from reference_model import Model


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


@dataclass(eq=False)
class Job:
    """A block of the first text. The others are its prefixes."""

    block: Block
    texts: list[Text]
    # The failures in its conversation. A later block would continue from an incomplete cache.
    errors: list[Exception]
    # Its thread reports each layer that it reaches, and None when it has ended.
    stops: "queue.SimpleQueue[LayerCall | None]" = field(default_factory=queue.SimpleQueue)

    @property
    def precision(self) -> str:
        return self.texts[0].precision


@dataclass
class LayerCall:
    job: Job
    index: int
    run: Callable[[], Any]
    output: Any = None
    is_done: threading.Event = field(default_factory=threading.Event)


JOB: ContextVar[Job] = ContextVar("job")


def stop_at_layers(model: Model) -> None:
    for network in model.networks.values():
        for index, layer in enumerate(network.layers):
            layer.forward = partial(stop_at, index, layer.forward)


def stop_at(index: int, forward: Callable[..., Any], *args: Any, **named: Any) -> Any:
    call = LayerCall(JOB.get(), index, partial(forward, *args, **named))
    call.job.stops.put(call)
    call.is_done.wait()
    if call.job.errors:
        raise RuntimeError("A block of this conversation has failed.")
    return call.output


class Pass:
    """Each block runs the stock forward method in a thread of its own, which stops at every layer. The calling thread
    loads that layer, runs it for all blocks, and lets them go on, one at a time. No text is padded.
    """

    def __init__(self, model: Model, block_tokens: int) -> None:
        self._model = model
        self._block_tokens = block_tokens
        self._parts: dict[Text, list[torch.Tensor]] = {}

    def run(self, groups: list[Group]) -> None:
        """Gives each text its states or its failure."""
        jobs = [job for group in sorted(groups, key=lambda each: each.texts[0].precision) for job in self._jobs(group)]
        calls = [call for job in jobs if (call := self._start(job))]
        while calls:
            calls = self._run_layer(calls)
        for text, errors in {text: job.errors for job in jobs for text in job.texts}.items():
            if errors:
                text.states.set_exception(errors[0])
            else:
                text.states.set_result(torch.cat(self._parts.pop(text)))

    def _jobs(self, group: Group) -> list[Job]:
        """A branch runs right after the block that ends at its fork."""
        jobs = []
        errors: list[Exception] = []
        for block in self._divide(group.texts[0], 0, list(group.branches.values())):
            jobs.append(Job(block, group.texts, errors))
            for branch in (text for text, fork in group.branches.items() if fork == block.end):
                blocks = self._divide(branch, block.end, [])
                blocks[0].trunk = block.layers
                jobs += [Job(each, [branch], errors) for each in blocks]
        return jobs

    def _divide(self, text: Text, start: int, forks: list[int]) -> list[Block]:
        return divide(self._model.config, range(start, len(text.tokens), self._block_tokens), forks)

    def _start(self, job: Job) -> LayerCall | None:
        try:
            threading.Thread(target=self._evaluate, args=(job,), daemon=True).start()
        except RuntimeError as error:  # The host limits the number of threads.
            fail(job, error)
            return None
        return job.stops.get()

    def _evaluate(self, job: Job) -> None:
        JOB.set(job)
        block = job.block
        try:
            with self._model.computing(job.precision):
                tokens = torch.tensor(job.texts[0].tokens[block.start : block.end], device=self._model.device)
                states = self._model.network(job.precision).hidden_states(tokens, block.cache())
            for text in job.texts:
                wanted = states[max(0, text.start - block.start) : max(0, len(text.tokens) - block.start)]
                self._parts.setdefault(text, []).append(wanted.to("cpu", copy=True))
        except Exception as error:
            fail(job, error)
        job.stops.put(None)

    def _run_layer(self, calls: list[LayerCall]) -> list[LayerCall]:
        """Serves the calls of the earliest layer, and returns those that wait afterwards."""
        index = min(call.index for call in calls)
        due = deque(call for call in calls if call.index == index)
        later = [call for call in calls if call.index != index]
        calls.clear()
        try:
            with self._model.layer(index):
                while due:
                    later += self._serve(self._next_batch(due))
        except Exception as error:  # The layer cannot be loaded, so each text that needs it fails.
            for call in due:
                fail(call.job, error)
                resume(call)
        return later

    def _next_batch(self, due: deque[LayerCall]) -> list[LayerCall]:
        """Calls that have one precision, and together no more tokens than a block."""
        batch = [due.popleft()]
        while due and len(batch) < ExpertBatch.TEXTS_MAX and due[0].job.precision == batch[0].job.precision:
            if sum(call.job.block.end - call.job.block.start for call in (*batch, due[0])) > self._block_tokens:
                break
            batch.append(due.popleft())
        return batch

    def _serve(self, batch: list[LayerCall]) -> list[LayerCall]:
        with self._model.computing(batch[0].job.precision):
            ExpertBatch(partial(compute, call, batch[:at]) for at, call in enumerate(batch)).run()
        return [following for call in batch if (following := resume(call))]


def compute(call: LayerCall, earlier: list[LayerCall]) -> None:
    """The earlier calls of its batch may still wait for their experts, but they need their caches no longer."""
    for other in earlier:
        other.job.block.leave(other.index)
    try:
        if not call.job.errors:
            call.job.block.enter(call.index)
            call.output = call.run()
    except Exception as error:  # One text's failure, such as too little memory, must not end the others.
        fail(call.job, error)
    call.job.block.leave(call.index)


def fail(job: Job, error: Exception) -> None:
    """A traceback would keep the failed layer's tensors."""
    job.errors.append(error.with_traceback(None))


def resume(call: LayerCall) -> LayerCall | None:
    call.is_done.set()
    return call.job.stops.get()
