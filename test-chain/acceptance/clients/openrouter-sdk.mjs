// Uses the proxy or a coordinator with OpenRouter's own SDK, which validates every response. Prints the results as JSON.
import assert from "node:assert";
import { OpenRouter } from "@openrouter/sdk";

const { OPENAI_BASE_URL: base, CHAT_MODEL: model, EMBEDDING_MODEL: embedder } = process.env;
assert.equal(new URL(base).hostname, "127.0.0.1");
const client = new OpenRouter({ serverURL: new URL("/api/v1", base).href, apiKey: process.env.OPENAI_API_KEY, retryConfig: { strategy: "none" } });
const question = "What is the capital of France?";
const chat = (fields) => client.chat.send({ chatRequest: { model, maxTokens: 8, temperature: 0, messages: [{ role: "user", content: question }], ...fields } });

const whole = await chat({ provider: { sort: "throughput" } });
let streamed = "";
for await (const chunk of await chat({ model: `${model}:nitro`, stream: true })) streamed += chunk.choices[0]?.delta.content ?? "";
await client.embeddings.generate({ requestBody: { model: embedder, input: question } });
await client.responses.send({ responsesRequest: { model, input: question, maxOutputTokens: 16 } });
await client.credits.getCredits();
const models = (await client.models.list()).result.data;
console.log(
  JSON.stringify({
    text: whole.choices[0].message.content,
    streamed,
    cost: whole.usage.cost,
    generation: (await client.generations.getGeneration({ id: whole.id })).data.totalCost,
    spentToday: (await client.apiKeys.getCurrentKeyMetadata()).data.usageDaily,
    modality: models.find(({ id }) => id === embedder).architecture.modality,
    refusal: await chat({ model: "no/such" }).catch((error) => error.message),
  }),
);
