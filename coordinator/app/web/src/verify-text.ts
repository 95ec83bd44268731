// Shows the question and the answer that a receipt's signatures cover.
import { answerOf, parseOutput, partsOf } from "./chat/answer";
import { make } from "./dom";
import { fromBase64 } from "./protocol/bytes";
import { isObject, readSaved, strictJson } from "./protocol/paid-response";

const SALT_BYTES = 32;
const CHARS_MAX = 20_000;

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

/** A system message can dictate an answer, so the reader must learn that there is more than the question. */
function chat(request: unknown, output: string): HTMLElement[] {
  const messages = isObject(request) && Array.isArray(request["messages"]) ? request["messages"].filter(isObject) : [];
  const question = messages.filter((message) => message["role"] === "user").at(-1);
  const others = messages.length - (question ? 1 : 0);
  const signed = parseOutput(output);
  const warning = `The request has ${others} other ${others === 1 ? "message" : "messages"}, which can change the answer.`;
  return [
    ...(question ? labelled("Signed question", textOf(question["content"])) : []),
    ...(others > 0 ? [make("p", {}, warning)] : []),
    ...labelled("Signed answer", partsOf(answerOf(signed)).content.trim() || signed.text),
    make("details", {}, make("summary", {}, "The whole signed request"), quote(JSON.stringify(request, null, 2))),
  ];
}

/** Call it only after the check "content" has passed. */
export function signedText(json: string): HTMLElement[] {
  const { payload, output } = readSaved(json).receipt;
  try {
    return chat(strictJson(new TextDecoder().decode(fromBase64(String(payload)).subarray(SALT_BYTES))), String(output));
  } catch {
    return [make("p", {}, "The signed bytes are intact. They are no chat, so there is no text to show.")];
  }
}
