// Uses the proxy with OpenRouter's provider for Vercel's `ai`. Prints the results as JSON.
import assert from "node:assert";
import { createOpenRouter } from "@openrouter/ai-sdk-provider";
import { generateText, streamText } from "ai";

const { OPENAI_BASE_URL: baseURL, CHAT_MODEL: name } = process.env;
assert.equal(new URL(baseURL).hostname, "127.0.0.1");
const router = createOpenRouter({ baseURL, apiKey: "unused" });

function request(settings) {
  const model = router.chat(`${name.toLowerCase()}:floor`, settings);
  return { model, prompt: "What is the capital of France?", maxOutputTokens: 8, temperature: 0 };
}

async function describe(result) {
  const text = await result.text;
  const { openrouter } = await result.providerMetadata;
  return { text, cost: openrouter.usage.cost, provider: openrouter.provider };
}

const whole = await describe(await generateText(request({})));
const stream = await describe(streamText(request({ usage: { include: true } })));
const refusal = await generateText(request({ provider: { max_price: { prompt: 0 } } })).catch((error) => error.message);
console.log(JSON.stringify({ whole, stream, refusal }));
