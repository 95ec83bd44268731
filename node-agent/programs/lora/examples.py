"""Turns an example into tokens, and decides which of them are learned.

It needs no PyTorch, so that the consumer's command can run the same code before it pays:
examples.py MODEL_FOLDER MAX_TOKENS FILE prints a summary of the file as JSON.
"""

import json
import sys
from dataclasses import dataclass
from itertools import groupby
from os.path import commonprefix
from pathlib import Path
from typing import Any

from jinja2 import TemplateError
from transformers import AutoTokenizer

IGNORED = -100
# Some chat templates print the date, and a re-run may happen on another day.
NO_DATE: dict[str, Any] = {"strftime_now": lambda _: "unknown", "date_string": "unknown", "datetime": "unknown"}
PROBE = "probe_1d8f"

Message = dict[str, Any]
# Token ids, and for each its label: the same id, or IGNORED.
Example = tuple[list[int], list[int]]


class ExampleError(Exception):
    """The model cannot learn this example."""


@dataclass
class Rendering:
    """A text, and the ranges of its characters that are learned."""

    text: str
    learned: list[range]


class Labeller:
    def __init__(self, tokenizer: Any) -> None:
        self.tokenizer = tokenizer
        question, answer = {"role": "user", "content": "a"}, {"role": "assistant", "content": "b"}
        tool = {"type": "function", "function": {"name": PROBE, "description": "", "parameters": {"properties": {}}}}
        self.has_tools = self.shows_probe([question], [tool])
        self.has_reasoning = self.shows_probe([question, answer | {"reasoning_content": PROBE}], None)

    def shows_probe(self, messages: list[Message], tools: Any) -> bool:
        try:
            return PROBE in self.render(messages, tools, prompt=False)
        except ExampleError:
            return False

    def render(self, messages: list[Message], tools: Any, prompt: bool) -> str:
        template = self.tokenizer.apply_chat_template
        try:
            return str(template(messages, tools=tools, add_generation_prompt=prompt, tokenize=False, **NO_DATE))
        except (TemplateError, TypeError, ValueError) as error:
            raise ExampleError(f"The model's chat template refuses it: {error}") from error

    def sequences(self, line: bytes) -> list[Example]:
        """One sequence, or several if the template rewrites earlier turns. None of them is cut yet."""
        example = json.loads(line)
        if "text" in example:
            return [self.text(example["text"])]
        return [self.tokens(each) for each in self.renderings(example["messages"], example.get("tools"))]

    def text(self, text: str) -> Example:
        """Nothing predicts the first token of a sequence, so a marker comes before the text."""
        end = self.tokenizer.eos_token_id
        start = end if self.tokenizer.bos_token_id is None else self.tokenizer.bos_token_id
        ids = [*self.tokenizer(text, add_special_tokens=False)["input_ids"], end]
        return [start, *ids], [IGNORED, *ids]

    def renderings(self, given: list[Message], tools: Any) -> list[Rendering]:
        """Each answer is learned after the very prompt that the model would get for it.

        Templates for reasoning drop or add traces in earlier turns. Then a later prompt does not continue the
        earlier answer, and starts a rendering of its own.
        """
        if not self.has_tools and (tools or any("tool_calls" in each for each in given)):
            raise ExampleError("It has tools, but the model's chat template has no format for them.")
        messages = [self.with_reasoning(each) for each in given]
        found: list[Rendering] = []
        for turn, message in enumerate(messages):
            if turn == 0 or message["role"] != "assistant" or not message.get("weight", 1):
                continue
            prompt, text = self.render(messages[:turn], tools, True), self.render(messages[: turn + 1], tools, False)
            answer = range(len(commonprefix([prompt, text])), len(text))
            if any(call["function"]["name"] not in text[answer.start :] for call in message.get("tool_calls", [])):
                raise ExampleError("It has tool calls, but the model's chat template has no format for them.")
            earlier = found.pop().learned if found and text.startswith(found[-1].text) else []
            found.append(Rendering(text, [*earlier, answer]))
        return found

    def with_reasoning(self, message: Message) -> Message:
        """A template without the field would drop the reasoning, so it goes into the usual tags."""
        if self.has_reasoning or "reasoning_content" not in message:
            return message
        return message | {"content": f"<think>\n{message['reasoning_content']}\n</think>\n\n{message['content']}"}

    def tokens(self, rendering: Rendering) -> Example:
        encoded = self.tokenizer(rendering.text, add_special_tokens=False, return_offsets_mapping=True)
        ids = list(encoded["input_ids"])
        learned = [any(end - 1 in each for each in rendering.learned) for _, end in encoded["offset_mapping"]]
        return ids, [token if wanted else IGNORED for token, wanted in zip(ids, learned, strict=True)]


def cut(example: Example, max_tokens: int) -> Example:
    """A long answer loses its end, and a long prompt its start. If both are long, each gets half."""
    ids, labels = example
    first = next((at for at, label in enumerate(labels) if label != IGNORED), 0)
    start = max(0, min(len(ids) - max_tokens, first - max_tokens // 2))
    return ids[start : start + max_tokens], labels[start : start + max_tokens]


def marked(tokenizer: Any, example: Example) -> list[dict[str, object]]:
    runs = groupby(zip(*example, strict=True), key=lambda pair: pair[1] != IGNORED)
    return [{"text": tokenizer.decode([token for token, _ in run]), "learned": learned} for learned, run in runs]


def summary(labeller: Labeller, lines: list[bytes], max_tokens: int) -> dict[str, object]:
    tokens = shortened = split = 0
    for index, line in enumerate(lines):
        try:
            sequences = labeller.sequences(line)
        except ExampleError as error:
            return {"index": index, "error": str(error)}
        tokens += sum(min(len(ids), max_tokens) for ids, _ in sequences)
        shortened += any(len(ids) > max_tokens for ids, _ in sequences)
        split += len(sequences) > 1
    sample = marked(labeller.tokenizer, cut(labeller.sequences(lines[0])[-1], max_tokens))
    return {"tokens": tokens, "cut": shortened, "split": split, "sample": sample}


if __name__ == "__main__":
    chosen = Labeller(AutoTokenizer.from_pretrained(sys.argv[1]))
    print(json.dumps(summary(chosen, Path(sys.argv[3]).read_bytes().splitlines(), int(sys.argv[2]))))
