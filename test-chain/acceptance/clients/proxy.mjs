// Uses the proxy with `openai`, LangChain and Vercel's `ai` as npm has them. Prints what each client got, as JSON.
import { createOpenAI } from "@ai-sdk/openai";
import { ChatOpenAI, OpenAIEmbeddings } from "@langchain/openai";
import { embed, generateText, Output, streamText, tool } from "ai";
import OpenAI from "openai";
import { zodFunction, zodResponseFormat } from "openai/helpers/zod";
import { z } from "zod";

const { PROXY_URL: baseURL, CHAT_MODEL: model, EMBEDDING_MODEL: embeddingModel } = process.env;
const apiKey = "unused";
const question = "What is the capital of France?";
const weather = { name: "Weather", description: "Get the weather." };
const schema = z.object({ city: z.enum(["Paris", "London"]) });

const realFetch = globalThis.fetch;
globalThis.fetch = (target, options) => {
  const url = String(target.url ?? target);
  if (!url.startsWith(baseURL)) throw new Error(`A client tried to reach ${url}.`);
  return realFetch(target, options);
};

const errorOf = (call) => call.then(() => "", (error) => error.message);

async function piecesOf(chunks, textOf) {
  const pieces = [];
  for await (const chunk of await chunks) pieces.push(textOf(chunk));
  return pieces.filter(Boolean);
}

async function withOpenai() {
  const client = new OpenAI({ baseURL, apiKey });
  const chat = client.chat.completions;
  const asked = { model: (await client.models.retrieve(model)).id, messages: [{ role: "user", content: question }], temperature: 0 };
  const called = await chat.parse({ ...asked, tools: [zodFunction({ ...weather, parameters: schema })], tool_choice: "required" });
  return {
    pieces: await piecesOf(chat.create({ ...asked, max_tokens: 12, stream: true }), (chunk) => chunk.choices[0]?.delta.content),
    chat: (await chat.create({ ...asked, max_tokens: 12 })).choices[0].message.content,
    tool: called.choices[0].message.tool_calls[0].function.parsed_arguments.city,
    schema: (await chat.parse({ ...asked, response_format: zodResponseFormat(schema, "place") })).choices[0].message.parsed.city,
    embedding: (await client.embeddings.create({ model: embeddingModel, input: question })).data[0].embedding,
    error: await errorOf(chat.create({ ...asked, top_p: 7 })),
  };
}

async function withLangChain() {
  const endpoint = { apiKey, configuration: { baseURL } };
  const chat = (options) => new ChatOpenAI({ ...endpoint, model, temperature: 0, ...options });
  const called = await chat().bindTools([{ ...weather, schema }], { tool_choice: weather.name }).invoke(question);
  return {
    pieces: await piecesOf(chat({ maxTokens: 12 }).stream(question), (chunk) => chunk.content),
    chat: (await chat({ maxTokens: 12 }).invoke(question)).content,
    tool: called.tool_calls[0].args.city,
    schema: (await chat().withStructuredOutput(schema).invoke(question)).city,
    embedding: (await new OpenAIEmbeddings({ ...endpoint, model: embeddingModel }).embedDocuments([question]))[0],
    error: await errorOf(chat({ topP: 7 }).invoke(question)),
  };
}

async function withVercel() {
  const provider = createOpenAI({ baseURL, apiKey });
  const asked = { model: provider(model), prompt: question, temperature: 0 };
  const tools = { [weather.name]: tool({ description: weather.description, inputSchema: schema }) };
  return {
    pieces: await piecesOf(streamText({ ...asked, maxOutputTokens: 12 }).textStream, (text) => text),
    chat: (await generateText({ ...asked, maxOutputTokens: 12 })).text,
    tool: (await generateText({ ...asked, tools, toolChoice: "required" })).toolCalls[0].input.city,
    schema: (await generateText({ ...asked, output: Output.object({ schema }) })).output.city,
    embedding: (await embed({ model: provider.embedding(embeddingModel), value: question })).embedding,
    error: await errorOf(generateText({ ...asked, topP: 7 })),
  };
}

process.stdout.write(JSON.stringify({ openai: await withOpenai(), langchain: await withLangChain(), ai: await withVercel() }));
