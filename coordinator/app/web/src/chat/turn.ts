// One question and its answer: the signed request, and the checks of what the device signed.
import { fromBase64, type Hex, hash, randomHex, toBytes, toHex, utf8 } from "../protocol/bytes";
import { AUDIT_FLAG, amountOf, FULL_TIER_FLAGS, INFERENCE_REQUEST, INFERENCE_RESPONSE, INFERENCE_SESSION, INFERENCE_TURN, surchargeOn } from "../protocol/inference";
import { type Domain, signerOf } from "../protocol/structs";
import { agreesWithStream, answerOf, parseOutput, partsOf } from "./answer";
import type { Receipt, Result } from "./api";
import { type Session, signDigest, termsOf } from "./session";

/** A checkpoint's answer could otherwise fill its context, and reserve more than a usual budget. */
const CHECKPOINT_TOKENS_MAX = 4096;
const WRONG_CHARGE = "The provider's charge is not the agreed price.";

/** What the user asks. */
export interface Prompt {
  system: string;
  earlier: Turn[];
  question: string;
  audit: boolean;
}

/** What a request signs to get the cached price. */
export interface Discount {
  cachedPrice: string;
  predecessor: string;
  run: string;
  runSpent: string;
}

export interface Turn {
  id: Hex;
  sessionId: Hex;
  question: string;
  answer: string;
  /** An interrupted answer was stopped or cut off, so its text could not be checked. */
  state: "streaming" | "verified" | "interrupted" | "failed";
  problem?: string;
  /** After a retry, the model no longer sees this turn. It is kept for its receipt. */
  replaced?: boolean;
  discount?: Discount;
  surchargePercent?: number;
  askedAtMs: number;
  domain: Domain;
  /** The canonical words of session and request. */
  session: Hex;
  request: Hex;
  /** Base64, as in a receipt. Empty once a long conversation has needed its space. */
  payload: string;
  output?: string;
  receipt?: Receipt;
}

const toBase64 = (bytes: Uint8Array): string => btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));

const requestType = (discount?: Discount): typeof INFERENCE_REQUEST => (discount ? INFERENCE_TURN : INFERENCE_REQUEST) as typeof INFERENCE_REQUEST;

function requestBody(session: Session, { system, earlier, question }: Prompt): string {
  const messages = earlier
    .filter((turn) => turn.state !== "failed" && !turn.replaced && partsOf(turn.answer).content !== "")
    .flatMap((turn) => [
      { role: "user", content: turn.question },
      { role: "assistant", content: partsOf(turn.answer).content },
    ]);
  if (system.trim() !== "") messages.unshift({ role: "system", content: system });
  messages.push({ role: "user", content: question });
  const limit = session.isCheckpoint ? { max_tokens: CHECKPOINT_TOKENS_MAX } : {};
  return JSON.stringify({ model: session.model, messages, ...limit, temperature: 0.7, stream: true });
}

/** The price of a full context, or the rest of the budget if that is less. */
function amountMax(session: Session, audit: boolean): bigint {
  const terms = termsOf(session);
  const context = BigInt(session.contextTokens);
  const price = amountOf(terms, context, context);
  const most = price * BigInt(audit ? 1 + session.auditFactor : 1) + surchargeOn(price, session.surchargePercent);
  const left = BigInt(terms.budget) - BigInt(session.spent);
  return most < left ? most : left;
}

/** A new turn, and the signed body that asks for its answer. */
export async function signTurn(session: Session, prompt: Prompt, discount?: Discount): Promise<[Turn, object]> {
  const { question, audit } = prompt;
  const bytes = new Uint8Array([...toBytes(randomHex(32)), ...utf8(requestBody(session, prompt))]);
  const askedAtMs = Date.now();
  const message = {
    session: session.id,
    payloadHash: hash(toHex(bytes)),
    amountMax: String(amountMax(session, audit)),
    flags: String((audit ? AUDIT_FLAG : 0) | (session.ruleFlags ?? (session.full ? FULL_TIER_FLAGS : 0))),
    issuedAt: String(Math.floor(askedAtMs / 1000)),
    ...discount,
  };
  const id = requestType(discount).digest(message, session.domain);
  const sent = { request: requestType(discount).words(message), payload: toBase64(bytes) };
  const origin = { sessionId: session.id, domain: session.domain, session: session.payment.session };
  const turn: Turn = { id, question, answer: "", state: "streaming", askedAtMs, discount, surchargePercent: session.surchargePercent, ...origin, ...sent };
  return [turn, { ...sent, signature: await signDigest(session, id) }];
}

export function costOf(receipt: Receipt): bigint {
  const { amount, auditFee } = INFERENCE_RESPONSE.parse(receipt.response);
  return BigInt(amount) + BigInt(auditFee);
}

/** The input tokens at the cached price. Without a discount, the output's count changes no price. */
export const cachedTokens = (turn: Turn, output = turn.output): bigint => BigInt(turn.discount && output ? (parseOutput(output).cached ?? 0) : 0);

function priceOf(turn: Turn, receipt: Receipt, cached: bigint): bigint {
  const { inputTokens, outputTokens } = INFERENCE_RESPONSE.parse(receipt.response);
  return amountOf(INFERENCE_SESSION.parse(turn.session), BigInt(inputTokens), BigInt(outputTokens), cached, turn.discount?.cachedPrice);
}

/** Throws unless the session's device signed this response to this request, for a possible amount. */
export async function checkReceipt(turn: Turn, receipt: Receipt): Promise<void> {
  const terms = INFERENCE_SESSION.parse(turn.session);
  const request = requestType(turn.discount).parse(turn.request);
  const response = INFERENCE_RESPONSE.parse(receipt.response);
  const signer = await signerOf(INFERENCE_RESPONSE.digest(response, turn.domain), receipt.responseSignature);
  if (signer !== terms.device || response.request !== turn.id) throw new Error("The provider did not sign this answer.");
  const amount = BigInt(response.amount);
  const isPossible = priceOf(turn, receipt, BigInt(response.inputTokens)) <= amount && amount <= priceOf(turn, receipt, 0n);
  const unaskedFee = (Number(request.flags) & AUDIT_FLAG) === 0 && BigInt(response.auditFee) !== surchargeOn(amount, turn.surchargePercent);
  if (!isPossible || unaskedFee || costOf(receipt) > BigInt(request.amountMax)) {
    throw new Error(WRONG_CHARGE);
  }
}

/** The text that the receipt commits to. Throws unless the stream and the exact charge agree with the output. */
export function signedText(session: Session, turn: Turn, { receipt, output }: Result): string {
  const { outputHash, amount } = INFERENCE_RESPONSE.parse(receipt.response);
  const salt = toHex(fromBase64(turn.payload).subarray(0, 32));
  const signed = hash(salt, toHex(fromBase64(output))) === outputHash ? parseOutput(output) : undefined;
  if (typeof signed?.text !== "string" || !agreesWithStream(signed, turn.answer, session.isCheckpoint ?? false)) {
    throw new Error("The text differs from the answer that the provider signed.");
  }
  if (BigInt(amount) !== priceOf(turn, receipt, cachedTokens(turn, output))) throw new Error(WRONG_CHARGE);
  return answerOf(signed);
}
