"""Uses the proxy with agent frameworks and vendors' SDKs, with their default settings. Prints the results as JSON."""

import base64
import datetime
import json
import os
import sys
from pathlib import Path
from typing import Literal

import agents
import anthropic
import jsonschema
import litellm
import llm_comply
import openai
import pydantic
import pydantic_ai
from langchain_core.exceptions import ContextOverflowError
from langchain_openai import ChatOpenAI
from llama_index.core import Document, VectorStoreIndex
from llama_index.embeddings.openai_like import OpenAILikeEmbedding
from llama_index.llms.openai_like import OpenAILike

URL, CHAT, EMBEDDINGS = (os.environ[name] for name in ("OPENAI_BASE_URL", "CHAT_MODEL", "EMBEDDING_MODEL"))
QUESTION = "What is the capital of France? Answer in one word."
CALL = '<tool_call>{"name": "weather", "arguments": {"city": "Oslo"}}</tool_call>'
called = []


class Trip(pydantic.BaseModel):
    city: Literal["Paris", "London"]
    day: datetime.date
    confidence: float = pydantic.Field(ge=0, le=1)


def weather(city: str) -> str:
    """Get the weather."""
    called.append(city)
    return "cold"


def scripted(answer):
    return "SCRIPTED " + base64.b16encode(answer.encode()).decode()


def user(text):
    return [{"role": "user", "content": text}]


def with_openai():
    responses = openai.OpenAI().responses
    first = responses.create(model=CHAT, input=QUESTION)
    assert responses.retrieve(first.id) == first
    with responses.stream(model=CHAT, input="Plan a trip.", previous_response_id=first.id, text_format=Trip) as stream:
        second = stream.get_final_response()
    assert isinstance(second.output_parsed, Trip)
    assert second.usage.input_tokens > first.usage.total_tokens
    return first.output_text


def with_agents_sdk():
    # The SDK reads the part of a name before the slash as a provider.
    agent = agents.Agent(name="helper", model="openai/" + CHAT)
    agents.Runner.run_sync(agent.clone(tools=[agents.function_tool(weather)]), scripted(CALL))
    assert called.pop() == "Oslo"
    assert isinstance(agents.Runner.run_sync(agent.clone(output_type=Trip), "Plan a trip.").final_output, Trip)
    return agents.Runner.run_sync(agent, QUESTION).final_output


def with_pydantic_ai():
    pydantic_ai.Agent("openai:" + CHAT, tools=[weather]).run_sync(scripted("I will look.\n" + CALL))
    assert called.pop() == "Oslo"
    return pydantic_ai.Agent("openai:" + CHAT, output_type=Trip).run_sync("Plan a trip.").output.model_dump_json()


def with_anthropic():
    client = anthropic.Anthropic(base_url=URL, api_key="unused")
    assert CHAT in [model.id for model in client.models.list()]
    asked = {"model": CHAT, "max_tokens": 99}
    tools = [anthropic.beta_tool(weather)]
    client.beta.messages.tool_runner(**asked, messages=user(scripted(CALL)), tools=tools, stream=True).until_done()
    assert called.pop() == "Oslo"
    with client.messages.stream(**asked, messages=user(QUESTION)) as stream:
        message = stream.get_final_message()
    counted = client.messages.count_tokens(model=CHAT, messages=user(QUESTION)).input_tokens
    assert counted == message.usage.input_tokens + message.usage.cache_read_input_tokens
    return message.content[0].text


def overflows(error, call):
    try:
        call("word " * 9000)
    except error:
        return True
    return False


def with_langchain():
    assert overflows(ContextOverflowError, ChatOpenAI(model=CHAT).invoke)
    return ChatOpenAI(model=CHAT).with_structured_output(Trip).invoke("Plan a trip.").model_dump_json()


def with_litellm():
    model = "openai/" + CHAT
    assert overflows(litellm.ContextWindowExceededError, lambda text: litellm.completion(model, user(text)))
    first = litellm.completion(model, user(scripted("Hello."))).choices[0].message
    return litellm.completion(model, [*user("Hi."), first, *user(QUESTION)]).choices[0].message.content


def with_llamaindex():
    texts = ["Bees make honey.", "The capital of France is Paris.", "Trains run on rails."]
    embedding = OpenAILikeEmbedding(model_name=EMBEDDINGS, api_base=URL)
    index = VectorStoreIndex.from_documents([Document(text=text) for text in texts], embed_model=embedding)
    answer = index.as_query_engine(llm=OpenAILike(model=CHAT, api_base=URL)).query(QUESTION)
    assert answer.source_nodes[0].text == texts[1]
    return answer.response


def nullable(schema):
    """Rewrites OpenAPI's keyword for JSON Schema."""
    return {"anyOf": [schema, {"type": "null"}]} if schema.get("nullable") is True else schema


def faults(document, name, values):
    """Validates against a vendor's OpenAPI document, as llm-comply ships it."""
    if name.startswith("Response"):
        # That copy predates custom tools. OpenAI generates its library's types from the current document.
        current = pydantic.TypeAdapter(getattr(openai.types.responses, name))
        for value in values:
            current.validate_json(json.dumps(value), strict=True)
        return []
    spec = json.loads((Path(llm_comply.__file__).parent / "specs" / document).read_text(), object_hook=nullable)
    components = spec["components"]
    validator = jsonschema.Draft202012Validator({"$ref": "#/components/schemas/" + name, "components": components})
    errors = (jsonschema.exceptions.best_match(validator.iter_errors(value)) for value in values)
    return [f"{name} at {error.json_path}: {error.message[-300:]}" for error in errors if error]


def with_published_schemas():
    text = scripted("<think>Hm.</think>I will look.\n" + CALL)
    function = {"name": "weather", "parameters": {"type": "object"}}
    custom = scripted('<tool_call>{"name": "patch", "arguments": {"input": "a"}}</tool_call>')
    chat = {"messages": user(text), "reasoning_effort": "low", "tools": [{"type": "function", "function": function}]}
    response = {"input": text, "reasoning": {"effort": "low"}, "tools": [{"type": "function", **function}]}
    message = {"messages": user(text), "max_tokens": 99, "thinking": {"type": "adaptive"}, "tools": [function]}
    cases = [
        ("chat/completions", {**chat, "logprobs": True}, "CreateChatCompletionResponse"),
        ("completions", {"prompt": scripted("Hello."), "logprobs": 1}, "CreateCompletionResponse"),
        ("responses", response, "Response"),
        ("responses", {"input": custom, "tools": [{"type": "custom", "name": "patch"}]}, "Response"),
        ("messages", message, "Message"),
    ]
    streams = {"Response": "ResponseStreamEvent", "Message": "MessageStreamEvent"}
    found, count = [], 0
    for route, body, name in cases:
        document = "anthropic.json" if route == "messages" else "openai_chat.json"
        whole, stream = (
            openai.OpenAI().post(route, cast_to=str, body={**body, "model": CHAT, "stream": on}) for on in (False, True)
        )
        events = [json.loads(line[6:]) for line in stream.splitlines() if line.startswith("data: {")]
        if route == "completions":
            # OpenAI publishes no schema for a chunk without a finish reason, such as the last one, with the usage.
            assert events[-1]["usage"]["total_tokens"] > 0, events[-1]
            events = [event for event in events if event["choices"][0]["finish_reason"]]
            assert len(events) == 1, events
        found += faults(document, name, [json.loads(whole)])
        found += faults(document, streams.get(name, name.replace("ChatCompletion", "ChatCompletionStream")), events)
        count += 1 + len(events)
    assert not found, sorted(set(found))
    return f"{count} objects"


def refuse_other_hosts(event, args):
    if event == "socket.getaddrinfo" and args[0] not in ("127.0.0.1", b"127.0.0.1"):
        raise OSError(f"A client tried to reach {args[0]}.")


if __name__ == "__main__":
    sys.addaudithook(refuse_other_hosts)
    sys.stdout = sys.stderr
    results = {name[5:]: story() for name, story in list(globals().items()) if name.startswith("with_")}
    print(json.dumps(results), file=sys.__stdout__)
