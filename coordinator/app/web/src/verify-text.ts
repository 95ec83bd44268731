// Shows the question and the answer that a receipt's signatures cover.
import { answerOf, parseOutput, partsOf } from "./chat/answer";
import { make } from "./dom";
import { fromBase64 } from "./protocol/bytes";
import { type Fields, isObject, isSet, readSaved, strictJson } from "./protocol/paid-response";
import type { ChatOutput } from "./protocol/signed-answer";

const SALT_BYTES = 32;
const CHARS_MAX = 20_000;
const HARMLESS = ["model", "messages", "prompt", "stream", "stream_options", "max_tokens", "max_completion_tokens", "temperature", "top_p", "seed"];

function quote(text: string): HTMLElement {
  const cut = text.length > CHARS_MAX ? ` [${text.length - CHARS_MAX} more characters are not shown]` : "";
  return make("blockquote", { class: "signed", tabindex: "0" }, text.slice(0, CHARS_MAX) + cut);
}

const labelled = (label: string, text: string): HTMLElement[] => [make("p", {}, make("b", {}, label)), quote(text)];

function textOf(content: unknown): string {
  if (typeof content === "string") return content;
  const parts: unknown[] = Array.isArray(content) ? content : [];
  return parts.map((part) => (isObject(part) && typeof part["text"] === "string" ? part["text"] : "[not text]")).join("\n");
}

/** What else in the request can dictate an answer, such as a system message or a schema. */
function otherInput(request: Fields, otherMessages: number): string[] {
  const fields = Object.keys(request).filter((name) => isSet(request[name]) && !HARMLESS.includes(name));
  return [...(otherMessages > 0 ? [`${otherMessages} more of the conversation's messages`] : []), ...fields.map((name) => name.slice(0, 40))];
}

function answer(output: string): string {
  const signed = parseOutput(output);
  const hasCalls = ((signed as ChatOutput).message?.calls.length ?? 0) > 0;
  return (hasCalls ? "" : partsOf(answerOf(signed)).content.trim()) || signed.text;
}

function chat(request: Fields, output: string): HTMLElement[] {
  const messages = Array.isArray(request["messages"]) ? request["messages"].filter(isObject) : [];
  const question = messages.filter((message) => message["role"] === "user").at(-1);
  const others = otherInput(request, messages.length - (question ? 1 : 0));
  const warning = `The request also has the following, which can dictate the answer: ${others.slice(0, 20).join(", ")}.`;
  return [
    ...labelled("Signed question", textOf(question ? question["content"] : request["prompt"])),
    ...(others.length > 0 ? [make("p", {}, warning)] : []),
    ...labelled("Signed answer", answer(output)),
    make("details", {}, make("summary", {}, "The whole signed request"), quote(JSON.stringify(request, null, 2))),
  ];
}

/** Call it only after the check "content" has passed. */
export function signedText(json: string): HTMLElement[] {
  const { payload, output } = readSaved(json).receipt;
  try {
    return chat(strictJson(new TextDecoder().decode(fromBase64(String(payload)).subarray(SALT_BYTES))) as Fields, String(output));
  } catch {
    return [make("p", {}, "The signed bytes are intact. They are no chat, so there is no text to show.")];
  }
}
