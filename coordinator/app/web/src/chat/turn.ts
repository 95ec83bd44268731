// One question and its answer: the signed request, and the checks of what the device signed.
import { fromBase64, type Hex, hash, toBytes, toHex, utf8 } from "../protocol/bytes";
import { AUDIT_FLAG, amountOf, FULL_TIER_FLAGS, INFERENCE_REQUEST, INFERENCE_RESPONSE, INFERENCE_SESSION } from "../protocol/inference";
import { type Domain, signerOf } from "../protocol/structs";
import type { Receipt, Result } from "./api";
import { randomHex, type Session, signDigest, termsOf } from "./session";

export interface Turn {
  id: Hex;
  sessionId: Hex;
  question: string;
  answer: string;
  /** An interrupted answer was stopped or cut off, so its text could not be checked. */
  state: "streaming" | "verified" | "interrupted" | "failed";
  problem?: string;
  askedAtMs: number;
  domain: Domain;
  /** The canonical words of session and request. */
  session: Hex;
  request: Hex;
  /** Base64, as in a receipt. */
  payload: string;
  output?: string;
  receipt?: Receipt;
}

const toBase64 = (bytes: Uint8Array): string => btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));

function requestBody(model: string, earlier: Turn[], question: string): string {
  const messages = earlier
    .filter((turn) => turn.state !== "failed" && turn.answer !== "")
    .flatMap((turn) => [
      { role: "user", content: turn.question },
      { role: "assistant", content: turn.answer },
    ]);
  return JSON.stringify({ model, messages: [...messages, { role: "user", content: question }], temperature: 0.7, stream: true });
}

/** The price of a full context, or the rest of the budget if that is less. */
function amountMax(session: Session, audit: boolean): bigint {
  const terms = termsOf(session);
  const context = BigInt(session.contextTokens);
  const most = amountOf(terms, context, context) * BigInt(audit ? 1 + session.auditFactor : 1);
  const left = BigInt(terms.budget) - BigInt(session.spent);
  return most < left ? most : left;
}

/** A new turn, and the signed body that asks for its answer. */
export async function signTurn(session: Session, earlier: Turn[], question: string, audit: boolean): Promise<[Turn, object]> {
  const bytes = new Uint8Array([...toBytes(randomHex(32)), ...utf8(requestBody(session.model, earlier, question))]);
  const askedAtMs = Date.now();
  const message = {
    session: session.id,
    payloadHash: hash(toHex(bytes)),
    amountMax: String(amountMax(session, audit)),
    flags: String((audit ? AUDIT_FLAG : 0) | (session.full ? FULL_TIER_FLAGS : 0)),
    issuedAt: String(Math.floor(askedAtMs / 1000)),
  };
  const id = INFERENCE_REQUEST.digest(message, session.domain);
  const sent = { request: INFERENCE_REQUEST.words(message), payload: toBase64(bytes) };
  const origin = { sessionId: session.id, domain: session.domain, session: session.payment.session };
  const turn: Turn = { id, question, answer: "", state: "streaming", askedAtMs, ...origin, ...sent };
  return [turn, { ...sent, signature: await signDigest(session, id) }];
}

export function costOf(receipt: Receipt): bigint {
  const { amount, auditFee } = INFERENCE_RESPONSE.parse(receipt.response);
  return BigInt(amount) + BigInt(auditFee);
}

/** Throws unless the session's device signed this response to this request, for the right amount. */
export async function checkReceipt(turn: Turn, receipt: Receipt): Promise<void> {
  const terms = INFERENCE_SESSION.parse(turn.session);
  const request = INFERENCE_REQUEST.parse(turn.request);
  const response = INFERENCE_RESPONSE.parse(receipt.response);
  const signer = await signerOf(INFERENCE_RESPONSE.digest(response, turn.domain), receipt.responseSignature);
  if (signer !== terms.device || response.request !== turn.id) throw new Error("The provider did not sign this answer.");
  const amount = amountOf(terms, BigInt(response.inputTokens), BigInt(response.outputTokens));
  const unaskedFee = (Number(request.flags) & AUDIT_FLAG) === 0 && response.auditFee !== "0";
  if (BigInt(response.amount) !== amount || unaskedFee || costOf(receipt) > BigInt(request.amountMax)) {
    throw new Error("The provider's charge is not the agreed price.");
  }
}

/** The text that the receipt commits to. Throws unless the streamed text is its beginning. */
export function signedText(turn: Turn, { receipt, output }: Result): string {
  const bytes = fromBase64(output);
  const salt = toHex(fromBase64(turn.payload).subarray(0, 32));
  const isSigned = hash(salt, toHex(bytes)) === INFERENCE_RESPONSE.parse(receipt.response).outputHash;
  const text: unknown = isSigned && JSON.parse(new TextDecoder().decode(bytes)).text;
  if (typeof text !== "string" || !text.startsWith(turn.answer)) throw new Error("The text differs from the answer that the provider signed.");
  return text;
}
