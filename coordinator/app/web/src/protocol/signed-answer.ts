// The answer that follows from a chat's signed request and output; see docs/reference/receipt-format.md.
import type { Answer, Call } from "./paid-response";

const TRACE_START = "<think>";
const TRACE_END = "</think>";
const CALL_START = "<tool_call>";
const BEFORE_NAME = '{"name": "';
const AFTER_NAME = '", "arguments": ';
const BEFORE_INPUT = '{"input": "';
/** The rules version that allows calls after text. */
const EXTENDED = 2;

export interface ChatRequest {
  messages?: unknown;
  stream?: boolean;
  reasoning_effort?: string;
  continue_final_message?: boolean;
  tools?: { type: string; custom?: { name: string } }[];
  tool_choice?: unknown;
  response_format?: { type: string };
}

export interface ChatOutput {
  text: string;
  finish: string;
  message?: { reasoning: string; content: string; calls: { name: string; arguments: string }[] };
}

/** A part of a text, and what follows it. `rest` is undefined if the text ends inside the part. */
interface Split {
  part: string;
  rest?: string;
}

const isCustom = (request: ChatRequest, name: string) => request.tools?.some((tool) => tool.type === "custom" && tool.custom?.name === name);
const inputText = (input: unknown) => (typeof input === "object" ? "" : String(input));
const finishReason = (isComplete: boolean, calls: Call[]) => (!isComplete ? "length" : calls.length > 0 ? "tool_calls" : "stop");

/** A checkpoint signs its message, unless all of its text is content. */
export function statedAnswer(request: ChatRequest, output: ChatOutput): Answer {
  const message = output.message ?? { reasoning: "", content: output.text, calls: [] };
  const calls = message.calls.map(({ name, arguments: json }) =>
    isCustom(request, name) ? { type: "custom", name, arguments: inputText(JSON.parse(json).input ?? "") } : { type: "function", name, arguments: json },
  );
  return { reasoning: message.reasoning, content: message.content, calls, finishReason: finishReason(output.finish === "stop", calls) };
}

/** A converted model signs only its raw text, in which tags mark the reasoning and the calls. */
export function markupAnswer(request: ChatRequest, output: ChatOutput, rulesVersion: number): Answer {
  const isComplete = output.finish === "stop";
  const trace = splitTrace(request, output.text, isComplete);
  const content = splitContent(request, trace.rest ?? "", isComplete, rulesVersion);
  const { calls, isCut } = readCalls(request, content.rest);
  return { reasoning: trace.part, content: content.part, calls, finishReason: finishReason(isComplete && !isCut, calls) };
}

/** Drops the tag, or its start at the end of the text, and one line break before it. */
function splitAt(text: string, tag: string): Split {
  const before = (end: number) => text.slice(0, end).replace(/\n$/, "");
  const at = text.indexOf(tag);
  if (at >= 0) return { part: before(at), rest: text.slice(at + tag.length) };
  const last = text.lastIndexOf("<");
  return { part: last >= 0 && tag.startsWith(text.slice(last)) ? before(last) : text };
}

function splitTrace(request: ChatRequest, text: string, isComplete: boolean): Split {
  const thinks = request.messages && !request.continue_final_message && (request.reasoning_effort ?? "none") !== "none";
  if (thinks && !isComplete && TRACE_START.startsWith(text)) return { part: "" };
  if (!thinks || !text.startsWith(TRACE_START)) return { part: "", rest: text };
  const trace = text.slice(TRACE_START.length);
  const { part, rest } = splitAt(trace, TRACE_END);
  return { part: part === trace ? part.replace(/\n$/, "") : part, rest: rest?.replace(/^\n+/, "") };
}

function splitContent(request: ChatRequest, text: string, isComplete: boolean, rulesVersion: number): Split {
  if (!request.tools?.length || request.tool_choice === "none") return { part: text };
  const isFreeText = (request.tool_choice ?? "auto") === "auto" && (request.response_format?.type ?? "text") === "text";
  const mayCall = (rulesVersion >= EXTENDED && isFreeText) || CALL_START.startsWith(text.slice(0, CALL_START.length));
  const split = splitAt(text, CALL_START);
  return mayCall && (split.rest !== undefined || !isComplete) ? split : { part: text };
}

function readCalls(request: ChatRequest, afterTag: string | undefined): { calls: Call[]; isCut: boolean } {
  const calls: Call[] = [];
  for (let text = afterTag; text !== undefined; ) {
    const nameEnd = text.indexOf(AFTER_NAME, BEFORE_NAME.length + 1);
    if (nameEnd < 0) return { calls, isCut: true };
    const name = text.slice(BEFORE_NAME.length, nameEnd);
    const type = isCustom(request, name) ? "custom" : "function";
    const { part, rest } = (type === "custom" ? splitInput : splitArguments)(text.slice(nameEnd + AFTER_NAME.length));
    // Only a stream shows a call that was cut off.
    if (rest !== undefined || request.stream) calls.push({ type, name, arguments: part });
    if (rest === undefined) return { calls, isCut: true };
    text = splitAt(rest, `\n${CALL_START}`).rest;
  }
  return { calls, isCut: false };
}

/** The arguments end at the first unmatched brace outside a string. */
function splitArguments(text: string): Split {
  let depth = 0;
  for (const token of text.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"?|[{}]/gs)) {
    if (token[0] === "{") depth++;
    if (token[0] === "}") depth--;
    if (depth < 0) return { part: text.slice(0, token.index), rest: text.slice(token.index + 1) };
  }
  return { part: text };
}

/** Decodes a custom tool's one JSON string, up to its last whole escape sequence. */
function splitInput(text: string): Split {
  const encoded = /^(?:[^"\\]+|\\u.{4}|\\[^u])*/s.exec(text.slice(BEFORE_INPUT.length))?.[0] ?? "";
  const end = BEFORE_INPUT.length + encoded.length;
  return { part: JSON.parse(`"${encoded}"`), rest: text[end] === '"' ? text.slice(end + 1) : undefined };
}
