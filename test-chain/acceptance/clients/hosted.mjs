// Buys from each model with the stock clients of OpenAI, Anthropic and OpenRouter: `node hosted.mjs URL KEY MODEL...`.
// Prints each call's outcome as JSON: its text's length, or its error's status and message.
import assert from "node:assert";
import Anthropic from "@anthropic-ai/sdk";
import { OpenRouter } from "@openrouter/sdk";
import OpenAI from "openai";

const [url, apiKey, ...models] = process.argv.slice(2);
assert.equal(new URL(url).hostname, "127.0.0.1");
const openAi = new OpenAI({ baseURL: `${url}/v1`, apiKey });
const anthropic = new Anthropic({ baseURL: url, apiKey });
const router = new OpenRouter({ serverURL: `${url}/api/v1`, apiKey, retryConfig: { strategy: "none" } });
const messages = [{ role: "user", content: "Hello" }];

const calls = {
  chat: async (model) => (await openAi.chat.completions.stream({ model, messages, max_tokens: 16 }).finalChatCompletion()).choices[0].message.content,
  responses: async (model) => (await openAi.responses.create({ model, input: "Hello", max_output_tokens: 16 })).output_text,
  messages: async (model) => (await anthropic.messages.stream({ model, messages, max_tokens: 16 }).finalMessage()).content[0].text,
  router: async (model) => (await router.chat.send({ chatRequest: { model, messages, maxTokens: 16 } })).choices[0].message.content,
};

const outcomes = models.flatMap((model) =>
  Object.entries(calls).map(([name, call]) =>
    call(model).then(
      (text) => ({ name, status: 200, characters: text.length }),
      (error) => ({ name, status: error.status ?? error.statusCode ?? 0, message: error.message }),
    ),
  ),
);
console.log(JSON.stringify(await Promise.all(outcomes)));
