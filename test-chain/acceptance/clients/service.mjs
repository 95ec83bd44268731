// Calls a service of `assay serve` with OpenAI's SDK or a WebSocket: node service.mjs chat|socket ADDRESS TOKEN
import dns from "node:dns";
import { once } from "node:events";
import OpenAI from "openai";
import WebSocket from "ws";

const [kind, address, token] = process.argv.slice(2);

// The test's domain exists only on this machine.
const lookup = dns.lookup;
dns.lookup = (_name, options, done) => lookup("127.0.0.1", options, done);

async function chat() {
  const stream = await new OpenAI({ baseURL: `${address}/v1`, apiKey: token, maxRetries: 0 }).chat.completions.create({
    model: "any",
    messages: [{ role: "user", content: "hi" }],
    grammar: 'root ::= "hello from a service"',
    max_tokens: 30,
    stream: true,
  });
  const parts = [];
  for await (const chunk of stream) parts.push(chunk.choices[0]?.delta.content ?? "");
  return { text: parts.join(""), chunks: parts.length };
}

async function socket() {
  const connection = new WebSocket(address.replace("https", "wss"), { headers: { "Assay-Token": token } });
  await once(connection, "open");
  connection.send("ping");
  const [reply] = await once(connection, "message");
  connection.terminate();
  return { text: String(reply) };
}

console.log(JSON.stringify(await (kind === "chat" ? chat() : socket())));
