// Shows the conversation. Text from the model is only ever set as text.
import { make, one } from "../dom";
import { money } from "../money";
import { INFERENCE_RESPONSE, type Prices } from "../protocol/inference";
import type { AuditState, Receipt } from "./api";
import { costOf, type Turn } from "./turn";

const AUDIT_WORDS: Record<AuditState, [kind: string, words: string]> = {
  pending: ["wait", "Not audited yet"],
  not_sampled: ["", "Not audited: no oracle sampled it"],
  passed: ["good", "Audited: an oracle re-ran it, and it passed"],
  failed: ["bad", "Audited: it failed, and its price was refunded"],
  inconclusive: ["wait", "Audited without a clear result"],
  unclaimed: ["", "Not audited and not charged"],
};

export const dollars = (units: bigint | string): string => money(BigInt(units));

export const priceWords = ({ inputPrice, outputPrice }: Prices): string =>
  `${dollars(inputPrice)} per million input tokens, ${dollars(outputPrice)} per million output tokens.`;

const tag = (kind: string, words: string): HTMLElement => make("span", { class: `tag ${kind}` }, words);

function receiptLink(turn: Turn, receipt: Receipt): HTMLElement {
  const content = turn.output === undefined ? {} : { payload: turn.payload, output: turn.output };
  const file = new Blob([JSON.stringify({ ...receipt, ...content }, null, 2)], { type: "application/json" });
  return make("a", { href: URL.createObjectURL(file), download: `receipt-${turn.id.slice(2, 10)}.json` }, "Download the receipt");
}

function facts(turn: Turn): HTMLElement[] {
  const notes = {
    streaming: [],
    verified: [tag("good", "Signature checked")],
    interrupted: [tag("wait", "Stopped early, so the text is not checked")],
    failed: [tag("bad", turn.problem ?? "")],
  }[turn.state];
  if (!turn.receipt) return notes;
  const { inputTokens, outputTokens } = INFERENCE_RESPONSE.parse(turn.receipt.response);
  const cost = make("span", { class: "cost" }, `${dollars(costOf(turn.receipt))} for ${inputTokens} input and ${outputTokens} output tokens`);
  const { state, unrefunded } = turn.receipt.audit;
  const audit = unrefunded ? tag("bad", "Audited: it failed, but was not refunded") : tag(...(AUDIT_WORDS[state] ?? AUDIT_WORDS.pending));
  return [...notes, audit, cost, receiptLink(turn, turn.receipt)];
}

/** Adds or updates a turn, and returns the element of its answer. */
export function showTurn(turn: Turn): HTMLElement {
  const answer = make("p", { class: "answer" }, turn.answer);
  const attributes = { id: `turn-${turn.id}`, "aria-busy": String(turn.state === "streaming") };
  const item = make("li", attributes, make("p", { class: "question" }, turn.question), answer, make("p", { class: "facts" }, ...facts(turn)));
  const old = document.getElementById(attributes.id);
  if (old) old.replaceWith(item);
  else one("#turns").append(item);
  return answer;
}
