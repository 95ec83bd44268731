// A session: one wallet signature pays its budget, and a key made in this browser signs its requests.
import { generatePrivateKey, privateKeyToAddress, sign } from "viem/accounts";
import { money } from "../money";
import { readNetwork } from "../network";
import { type Hex, randomHex } from "../protocol/bytes";
import { INFERENCE_OFFER, INFERENCE_SESSION, SESSION_CLOSE } from "../protocol/inference";
import { assayDomain, type Domain, PAYMENT, signerOf } from "../protocol/structs";
import { accountOf, look, requireChain, signTyped, type Wallet, WalletProblem } from "../wallets";
import { call, type Listing, type Offer, RULES_VERSION_MAX, type SessionState } from "./api";

const LANE_EIP3009 = "1";
const LIFE_MAX_S = 4 * 3600;
const CHAT_KINDS = ["chat", "checkpoint", "vision-checkpoint"];
const FULL_TIER = 1;
const PAYMENT_VALID_S = 600;

/** What survives a reload. The key can spend only this session's budget, at this device. */
export interface Session {
  id: Hex;
  key: Hex;
  domain: Domain;
  model: string;
  contextTokens: number;
  /** The rules version and the tier that the device offered. */
  ruleFlags?: number;
  cachedPrice?: string;
  surchargePercent?: number;
  isCheckpoint?: boolean;
  /** Sessions that earlier releases stored have this instead of `ruleFlags`. */
  full?: boolean;
  auditFactor: number;
  noticeS: number;
  /** The body that opens the session. Sending it again changes nothing. */
  payment: { session: Hex; validAfter: string; validBefore: string; signature: string };
  state: SessionState["state"];
  /** What the verified answers have cost. */
  spent: string;
}

export const termsOf = (session: Session): ReturnType<typeof INFERENCE_SESSION.parse> => INFERENCE_SESSION.parse(session.payment.session);

export const signDigest = (session: Session, hash: Hex): Promise<Hex> => sign({ hash, privateKey: session.key, to: "hex" });


const domainOf = (listing: Listing): Domain => assayDomain(readNetwork().chainId, listing.market);

const ruleFlags = ({ rules, tier }: Offer): number => (Math.min(rules, RULES_VERSION_MAX) << 4) | (tier === "full" ? FULL_TIER << 2 : 0);

/** The cheapest chat offer of each model, by its id, among those that their device signed. */
export async function chatOffers(listing: Listing): Promise<Map<string, Offer>> {
  const offers = new Map<string, Offer>();
  for (const offer of listing.offers) {
    if (!CHAT_KINDS.includes(offer.kind)) continue;
    const terms = INFERENCE_OFFER.parse(offer.offer);
    if (offers.has(terms.model)) continue;
    const signer = await signerOf(INFERENCE_OFFER.digest(terms, domainOf(listing)), offer.signature);
    if (signer === terms.device) offers.set(terms.model, offer);
  }
  return offers;
}

async function payingAccount(wallet: Wallet, budget: bigint): Promise<Hex> {
  const account = await accountOf(wallet);
  await requireChain(wallet, Number(readNetwork().chainId));
  const { balance, paysBySignature } = await look(account);
  if (!paysBySignature) throw new WalletProblem("This account cannot pay by signature.", "Choose an ordinary account in the wallet.");
  if (balance < budget) throw new WalletProblem("This account has insufficient funds.", `It holds ${money(balance)}. Lower the budget, or get dollars on the Account page.`);
  return account;
}

/** Asks the wallet for the session's one signature. Nothing is sent yet. */
export async function signSession(wallet: Wallet, listing: Listing, offer: Offer, budget: bigint): Promise<Session> {
  const network = readNetwork();
  const consumer = await payingAccount(wallet, budget);
  const key = generatePrivateKey();
  const { device, model, inputPrice, outputPrice } = INFERENCE_OFFER.parse(offer.offer);
  const expiry = String(listing.timeS + Math.min(LIFE_MAX_S, Math.floor(listing.sessionMaxS * 0.9)));
  const signer = privateKeyToAddress(key).toLowerCase();
  const salt = String(BigInt(randomHex(7)));
  const terms = { consumer, signer, device, model, inputPrice, outputPrice, budget: String(budget), lane: LANE_EIP3009, expiry, salt };
  const domain = domainOf(listing);
  const id = INFERENCE_SESSION.digest(terms, domain);
  const validity = { validAfter: "0", validBefore: String(listing.timeS + PAYMENT_VALID_S) };
  const transfer = { from: consumer, to: network.vault, value: terms.budget, ...validity, nonce: id };
  const signature = await signTyped(wallet, consumer, PAYMENT.typedData(transfer, network.token), "Nothing was paid.");
  const payment = { session: INFERENCE_SESSION.words(terms), ...validity, signature };
  const { auditFactor, noticeS } = listing;
  const sold = {
    model: offer.name,
    contextTokens: offer.contextTokens,
    ruleFlags: ruleFlags(offer),
    cachedPrice: offer.cachedPrice ?? undefined,
    surchargePercent: offer.surchargePercent ?? undefined,
    isCheckpoint: offer.kind !== "chat",
  };
  return { id, key, domain, ...sold, auditFactor, noticeS, payment, state: "opening", spent: "0" };
}

export async function endSession(session: Session): Promise<SessionState> {
  const signature = await signDigest(session, SESSION_CLOSE.digest({ session: session.id }, session.domain));
  return call(`sessions/${session.id}/close`, { signature });
}
