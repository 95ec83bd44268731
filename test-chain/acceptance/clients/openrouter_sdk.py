"""Uses the proxy with OpenRouter's own SDK, which validates every response. Prints the results as JSON."""

import json
import os
from urllib.parse import urljoin, urlparse

from openrouter import OpenRouter, errors

BASE, KEY = os.environ["OPENAI_BASE_URL"], os.environ["OPENAI_API_KEY"]
MODEL, EMBEDDER = os.environ["CHAT_MODEL"], os.environ["EMBEDDING_MODEL"]
QUESTION = "What is the capital of France?"


def chat(client, model, **fields):
    messages = [{"role": "user", "content": QUESTION}]
    return client.chat.send(model=model, messages=messages, max_tokens=8, temperature=0, **fields)


def refusal(client):
    try:
        chat(client, "no/such")
    except errors.NotFoundResponseError as error:
        return str(error)
    return ""


def main():
    assert urlparse(BASE).hostname == "127.0.0.1"
    with OpenRouter(server_url=urljoin(BASE, "/api/v1"), api_key=KEY, retry_config=None) as client:
        whole = chat(client, MODEL, provider={"sort": "latency"})
        with chat(client, MODEL + ":nitro", stream=True) as chunks:
            streamed = "".join(choice.delta.content or "" for chunk in chunks for choice in chunk.choices)
        client.embeddings.generate(model=EMBEDDER, input=QUESTION)
        client.credits.get_credits()
        models = client.models.list().result.data
        return {
            "text": whole.choices[0].message.content,
            "streamed": streamed,
            "cost": whole.usage.cost,
            "generation": client.generations.get_generation(id=whole.id).data.total_cost,
            "spentToday": client.api_keys.get_current_key_metadata().data.usage_daily,
            "modality": next(each for each in models if each.id == EMBEDDER).architecture.modality,
            "refusal": refusal(client),
        }


if __name__ == "__main__":
    print(json.dumps(main()))
