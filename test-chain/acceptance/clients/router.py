"""Uses the proxy with Pydantic AI's OpenRouterModel. Prints the results as JSON."""

import asyncio
import json
import os
import sys

from openai import AsyncOpenAI
from pydantic_ai import Agent
from pydantic_ai.exceptions import ModelHTTPError
from pydantic_ai.models.openrouter import OpenRouterModel
from pydantic_ai.providers.openrouter import OpenRouterProvider

QUESTION = "What is the capital of France?"


def describe(text, response):
    details = response.provider_details
    return {"text": text, "cost": details["cost"], "provider": details["downstream_provider"]}


async def main():
    provider = OpenRouterProvider(openai_client=AsyncOpenAI(base_url=os.environ["OPENAI_BASE_URL"]))
    model = OpenRouterModel(os.environ["CHAT_MODEL"].lower(), provider=provider)
    agent = Agent(model, model_settings={"max_tokens": 8, "temperature": 0, "openrouter_usage": {"include": True}})
    whole = await agent.run(QUESTION)
    results = {"whole": describe(whole.output, whole.response)}
    async with agent.run_stream(QUESTION) as stream:
        results["stream"] = describe(await stream.get_output(), stream.response)
    try:
        await agent.run(QUESTION, model_settings={"openrouter_provider": {"max_price": {"prompt": 0}}})
    except ModelHTTPError as error:
        results["refusal"] = str(error)
    return results


def refuse_other_hosts(event, args):
    if event == "socket.getaddrinfo" and args[0] not in ("127.0.0.1", b"127.0.0.1"):
        raise OSError(f"A client tried to reach {args[0]}.")


if __name__ == "__main__":
    sys.addaudithook(refuse_other_hosts)
    sys.stdout = sys.stderr
    print(json.dumps(asyncio.run(main())), file=sys.__stdout__)
