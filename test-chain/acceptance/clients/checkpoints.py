"""Uses a checkpoint through the proxy with OpenAI's Agents SDK, unscripted. Prints the result as JSON."""

import json
import os

import agents

called = []


@agents.function_tool
def get_weather(city: str) -> str:
    """Get the weather in a city."""
    called.append(city)
    return f"{city}: 17 degrees and foggy."


settings = agents.ModelSettings(temperature=0, max_tokens=48)
agent = agents.Agent(name="helper", model="openai/" + os.environ["CHAT_MODEL"], model_settings=settings)
result = agents.Runner.run_sync(agent.clone(tools=[get_weather]), "What is the weather in Paris?")
print(json.dumps({"called": called, "answer": result.final_output}))
