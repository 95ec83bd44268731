// Shows the conversation. Text from the model is set as text, or goes through markdown.ts.
import { copyButton, make, one } from "../dom";
import { money } from "../money";
import { INFERENCE_RESPONSE } from "../protocol/inference";
import { parseOutput, partsOf } from "./answer";
import type { AuditState } from "./api";
import { renderMarkdown } from "./markdown";
import { receiptFile } from "./receipt";
import { cachedTokens, costOf, type Turn } from "./turn";

const RENDER_MS = 50;

const AUDIT_WORDS: Record<AuditState, [kind: string, words: string]> = {
  pending: ["wait", "Not audited yet"],
  not_sampled: ["", "Not audited: no oracle sampled it"],
  passed: ["good", "Audited: an oracle re-ran it, and it passed"],
  failed: ["bad", "Audited: it failed, and its price was refunded"],
  inconclusive: ["wait", "Audited without a clear result"],
  unclaimed: ["", "Not audited and not charged"],
};

export const dollars = (units: bigint | string): string => money(BigInt(units));

const tag = (kind: string, words: string): HTMLElement => make("span", { class: `tag ${kind}` }, words);

/** In a new tab, so that an answer that is streaming goes on. */
const verifyLink = (turn: Turn): HTMLElement => make("a", { href: `/verify#${turn.id}`, target: "_blank" }, "Verify");

function receiptLink(turn: Turn): HTMLElement {
  const file = new Blob([receiptFile(turn)], { type: "application/json" });
  return make("a", { href: URL.createObjectURL(file), download: `receipt-${turn.id.slice(2, 10)}.json` }, "Download the receipt");
}

function facts(turn: Turn): HTMLElement[] {
  const notes: HTMLElement[] = {
    streaming: [],
    verified: [tag("good", "Signature checked")],
    interrupted: [tag("wait", "Stopped early, so the text is not checked")],
    failed: [tag("bad", turn.problem ?? "")],
  }[turn.state];
  if (turn.replaced) notes.push(tag("", "Replaced by a retry"));
  if (!turn.receipt) return notes;
  const { inputTokens, outputTokens } = INFERENCE_RESPONSE.parse(turn.receipt.response);
  if (turn.output && parseOutput(turn.output).finish === "length") notes.push(tag("wait", `Cut off at the limit of ${outputTokens} tokens`));
  const cached = cachedTokens(turn) > 0n ? ` (${cachedTokens(turn)} cached)` : "";
  const cost = make("span", { class: "cost" }, `${dollars(costOf(turn.receipt))} for ${inputTokens} input${cached} and ${outputTokens} output tokens`);
  const { state, unrefunded } = turn.receipt.audit;
  const audit = unrefunded ? tag("bad", "Audited: it failed, but was not refunded") : tag(...(AUDIT_WORDS[state] ?? AUDIT_WORDS.pending));
  return [...notes, audit, cost, verifyLink(turn), receiptLink(turn)];
}

export const elementOf = (turn: Turn): HTMLElement | null => document.getElementById(`turn-${turn.id}`);

/** Adds or updates a turn. */
export function showTurn(turn: Turn): void {
  const old = elementOf(turn);
  const isStreaming = turn.state === "streaming";
  const { reasoning, content } = partsOf(turn.answer);
  const thoughts = make("details", { class: "reasoning" }, make("summary", {}, "Reasoning"), make("p", {}, reasoning.trim()));
  thoughts.open = isStreaming || (old?.ariaBusy === "false" && old.querySelector("details[open]") !== null);
  const answer = make("div", { class: "answer" });
  renderMarkdown(answer, content);
  const notes = make("p", { class: "facts" }, ...facts(turn));
  if (!isStreaming && content !== "") {
    for (const code of answer.querySelectorAll("pre")) code.after(copyButton("Copy the code", code.textContent ?? ""));
    notes.append(copyButton("Copy", content));
  }
  const attributes = { id: `turn-${turn.id}`, class: turn.replaced ? "replaced" : "", "aria-busy": String(isStreaming) };
  const item = make("li", attributes, make("p", { class: "question" }, turn.question), reasoning.trim() ? thoughts : null, answer, notes);
  if (old) old.replaceWith(item);
  else one("#turns").append(item);
}

const outdated = new Set<Turn>();

/** Each update parses the whole answer, so tokens that arrive close together share one. */
export function showTurnSoon(turn: Turn): void {
  if (outdated.has(turn)) return;
  outdated.add(turn);
  setTimeout(() => {
    outdated.delete(turn);
    if (turn.state === "streaming") showTurn(turn);
  }, RENDER_MS);
}
