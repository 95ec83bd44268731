// From a quote to a signed order: the browser's side of what ./assay does (coordinator/client: PriceDesk, Purchases).
import { hashText, toHex, uint, ZERO_ADDRESS, type Hex } from "./protocol/bytes";
import { ORDER, PAYMENT, PERMIT, QUOTE, assayDomain, signerOf, type Domain, type Struct, type Text } from "./protocol/structs";
import type { Kept } from "./kept";
import type { Network } from "./network";

/** What `GET /quote` answers, in the words of `POST /v1/quotes`. */
export interface Quote {
  order: Text;
  price: string;
  quote: Hex;
  quoteTerms: Text;
  quoteSignature: string;
  spec: string;
}

/** What the person asked for. */
export interface Wish {
  input: Uint8Array;
  /** Of the work, with the input's root. */
  spec: string;
  deviceClass: string;
  /** The only provider that may do the work; empty for any. */
  owner: string;
  grade: string;
  priceMax: bigint;
}

const GRADES = ["", "ATTESTED", "PROVED", "SAMPLED", "REPLICATED", "ACCEPTED"];

/** Beyond the order's deadline: clocks differ. */
const SLACK_S = 60n;

/** The server proposes windows and who may join an offer; what is bought, and for how much, is the person's. */
export async function requireAsAsked(quote: Quote, wish: Wish, network: Network): Promise<void> {
  const order = quote.order;
  const terms = quote.quoteTerms;
  const digest = QUOTE.digest(terms, assayDomain(network.chainId, network.market));
  const asked: [string, boolean][] = [
    ["the work", quote.spec === wish.spec && order["specHash"] === hashText(wish.spec) && terms["specHash"] === order["specHash"]],
    ["the grade", GRADES[Number(order["grade"])] === wish.grade],
    ["the hardware", order["deviceClass"] === (wish.deviceClass || uint(0, 32))],
    ["the price", BigInt(order["amount"]!) <= wish.priceMax && order["amount"] === terms["price"] && order["priceMax"] === terms["price"]],
    ["the payment", order["lane"] === LANE.signature && order["callback"] === ZERO_ADDRESS && order["callbackGas"] === "0"],
    ["the server's signature", digest === quote.quote && (await signerOf(digest, quote.quoteSignature)) === order["matcher"]],
  ];
  for (const [what, holds] of asked) {
    if (!holds) throw new Error(`The server's price is not for what you asked: ${what} differs. Nothing is signed.`);
  }
}

/** A fresh key to which the result is sealed. */
async function oneTimeKey(): Promise<{ secret: JsonWebKey; publicKey: Hex }> {
  const pair = (await crypto.subtle.generateKey({ name: "X25519" }, true, ["deriveBits"])) as CryptoKeyPair;
  const raw = new Uint8Array(await crypto.subtle.exportKey("raw", pair.publicKey));
  return { secret: await crypto.subtle.exportKey("jwk", pair.privateKey), publicKey: toHex(raw) };
}

/** Ways to pay, as the Order numbers them. */
export const LANE = { signature: "1", permit: "3", transfer: "4" };

/** The order with everything that is its consumer's to set. */
export async function compose(quote: Quote, network: Network, consumer: Hex, lane: string): Promise<{ order: Text; orderHash: Hex; secret: JsonWebKey; spec: string }> {
  const { secret, publicKey } = await oneTimeKey();
  const salt = crypto.getRandomValues(new BigUint64Array(1))[0]!;
  const order = { ...quote.order, lane, consumer, resultKey: publicKey, salt: String(salt) };
  return { order, orderHash: ORDER.digest(order, assayDomain(network.chainId, network.market)), secret, spec: quote.spec };
}

/** One thing for the wallet to sign, and the member of the payment that its signature is. */
export interface ToSign {
  member: "signature" | "permit";
  struct: Struct;
  message: Text;
  domain: Domain;
  /** For the person, while the wallet asks. */
  words: string;
}

/** Until when the signatures of an order pay. */
export const validBefore = (order: Text): string => String(BigInt(order["orderDeadline"]!) + SLACK_S);

/** EIP-3009: one payment whose nonce is the order, so that it can pay nothing else. */
export function authorisation({ order, orderHash }: Kept, network: Network): ToSign[] {
  const message = { from: order["consumer"]!, to: network.vault, value: order["amount"]!, validAfter: "0", validBefore: validBefore(order), nonce: orderHash };
  return [{ member: "signature", struct: PAYMENT, message, domain: network.token, words: "It asks for one payment." }];
}

/** EIP-2612: a permit names no order, so the order is signed, too. */
export function permit({ order }: Kept, network: Network, nonce: string): ToSign[] {
  const message = { owner: order["consumer"]!, spender: network.vault, value: order["amount"]!, nonce, deadline: validBefore(order) };
  return [
    { member: "signature", struct: ORDER, message: order, domain: assayDomain(network.chainId, network.market), words: "This token takes two signatures, and no fee. The first is your order." },
    { member: "permit", struct: PERMIT, message, domain: network.token, words: "The second allows the network's vault to collect only the price." },
  ];
}

/** What is posted to `/v1/jobs`; posting it again changes nothing. */
export function submission(quote: Quote, kept: Kept, { input, owner }: Wish, payment: Text) {
  let binary = "";
  for (const byte of input) binary += String.fromCharCode(byte);
  return {
    spec: quote.spec,
    hardware: { cards: (JSON.parse(quote.spec) as { gpus?: number }).gpus ?? 0, ...(owner ? { owner } : {}) },
    inputBase64: btoa(binary),
    order: kept.order,
    quote: quote.quote,
    payment: { validAfter: "0", ...payment },
  };
}
