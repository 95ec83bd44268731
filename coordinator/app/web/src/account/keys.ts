// API keys for a coordinator without hosted keys. Each spends one x402 deposit; see docs/buy/x402.md.
import { type Listing, listOffers, type Offer } from "../chat/api";
import { offerPrices, showModels } from "../chat/models";
import { chatOffers } from "../chat/session";
import type { Connection } from "../connection";
import { copyButton, make, one, say } from "../dom";
import { accepted, ApiError, post } from "../http";
import { baseUnits } from "../money";
import { readNetwork } from "../network";
import { type Hex, randomHex } from "../protocol/bytes";
import { TRANSFER } from "../protocol/structs";
import { keysKept, recall, store } from "../storage";
import { look, signTyped } from "../wallets";
import { type Action, brief, button, dollars, onChain, run, upTo, utc } from "./actions";
import type { Balance } from "./api";

const PREFIX = "assay:key:";
const ROUTE = "/v1/chat/completions";
const KEY_LIFE_MAX_S = 24 * 3_600;
/** A lagging RPC endpoint may not show a new key's session yet. */
const UNSEEN_MAX_MS = 120_000;

/** It is stored before its payment is sent. Sending the same payment again is free, and returns the same key. */
interface Deposit {
  nonce: Hex;
  account: Hex;
  /** The model's id, because a name can lead to another. */
  model: string;
  name: string;
  amount: string;
  atMs: number;
  lifeS: number;
  /** With a spare, a second session can take the key over. */
  hasSpare: boolean;
  payment: string;
  key?: string;
}

interface Price {
  amount: string;
  payTo: Hex;
  maxTimeoutSeconds: number;
  extra: { spare?: string };
}

const save = (deposit: Deposit): boolean => store("localStorage", PREFIX + deposit.nonce, JSON.stringify(deposit));
const lifeS = ({ sessionMaxS }: Listing): number => Math.min(KEY_LIFE_MAX_S, sessionMaxS);
const forget = (deposit: Deposit): void => localStorage.removeItem(PREFIX + deposit.nonce);

function deposits(): Deposit[] {
  const all = keysKept().filter((name) => name.startsWith(PREFIX));
  return all.map((name) => JSON.parse(recall("localStorage", name) ?? "null") as Deposit | null).filter((deposit) => deposit !== null).sort((a, b) => b.atMs - a.atMs);
}

/** A key contains its session's id. */
export const depositOf = (session: string): Deposit | undefined => deposits().find(({ key }) => key?.includes(session));

/** A deposit is made together with a request, so this asks for one token. */
function firstRequest({ account, model, amount }: Pick<Deposit, "account" | "model" | "amount">, headers: Record<string, string> = {}): Promise<Response> {
  const body = { model, max_tokens: 1, messages: [{ role: "user", content: "Hi" }] };
  return post(ROUTE, body, { Authorization: `Bearer ${account}`, "Assay-Deposit": amount, ...headers });
}

async function priceOf(wanted: Pick<Deposit, "account" | "model" | "amount">): Promise<Price> {
  const response = await firstRequest(wanted);
  if (response.status !== 402) await accepted(response);
  const [price] = JSON.parse(atob(response.headers.get("PAYMENT-REQUIRED") ?? "")).accepts as [Price];
  if (price.amount !== wanted.amount) throw new Error(`The smallest deposit for this model is ${dollars(price.amount)}.`);
  return price;
}

async function signDeposit({ wallet, account }: Connection, model: string, name: string, amount: string): Promise<Deposit> {
  const { balance, paysBySignature } = await look(account);
  if (!paysBySignature) throw new Error("This account cannot pay by signature. Choose an ordinary account in the wallet.");
  if (balance < BigInt(amount)) throw new Error(`This account holds only ${dollars(balance)}. Lower the deposit.`);
  const price = await priceOf({ account, model, amount });
  const listing = await listOffers();
  const validBefore = String(listing.timeS + price.maxTimeoutSeconds);
  const nonce = randomHex(32);
  const authorization = { from: account, to: price.payTo, value: amount, validAfter: "0", validBefore, nonce };
  const signature = await signTyped(wallet, account, TRANSFER.typedData(authorization, readNetwork().token), "Nothing was paid.");
  const payment = btoa(JSON.stringify({ x402Version: 2, accepted: price, payload: { signature, authorization } }));
  return { nonce, account, model, name, amount, atMs: Date.now(), lifeS: lifeS(listing), hasSpare: price.extra.spare !== undefined, payment };
}

async function fetchKey(where: HTMLElement, deposit: Deposit): Promise<void> {
  say(where, "wait", "Opening the deposit.", "This takes a few blocks.");
  const response = await firstRequest(deposit, { "PAYMENT-SIGNATURE": deposit.payment });
  // The key also comes with a first request that failed.
  const key = response.headers.get("Assay-Api-Key");
  if (!key) {
    if (response.status < 500 && response.status !== 429) forget(deposit);
    throw new ApiError(response.status, await response.json().catch(() => ({})));
  }
  if (!save({ ...deposit, key })) return say(where, "wait", "This browser cannot store your API key. Copy it now.", "", copyButton("Copy the key", key));
  say(where, "good", "Your API key is ready.");
}

const create: Action = onChain(async (where, connection) => {
  const models = one<HTMLSelectElement>("#key-model");
  const amount = baseUnits(one<HTMLInputElement>("#deposit").value);
  if (amount === 0n) throw new Error("The deposit must be more than 0.");
  const isRepeated = (each: Deposit): boolean => each.account === connection.account && each.model === models.value && each.amount === String(amount);
  const unfinished = deposits().find((each) => isRepeated(each) && !each.key && !isOver(each, null));
  if (unfinished) return fetchKey(where, unfinished);
  const deposit = await signDeposit(connection, models.value, models.selectedOptions[0]?.text ?? models.value, String(amount));
  if (!save(deposit)) throw new Error("This browser does not let the page store the key. Nothing was paid.");
  await fetchKey(where, deposit);
});

/** Ends the key's session, and that of its spare. */
export async function closeKey(deposit: Deposit): Promise<void> {
  await accepted(await post("/v1/inference/keys/close", {}, { Authorization: `Bearer ${deposit.key}` }));
  forget(deposit);
}

const close =
  (deposit: Deposit): Action =>
  async (where) => {
    await closeKey(deposit);
    say(where, "good", "The key is closed.", "The rest of its deposit returns to your wallet.");
  };

function examples({ key, model }: Deposit): Record<string, string> {
  const body = JSON.stringify({ model, messages: [{ role: "user", content: "Hello" }] });
  return {
    curl: `curl ${location.origin}${ROUTE} \\\n  -H 'Authorization: Bearer ${key}' \\\n  --json '${body}'`,
    Python: [
      "from openai import OpenAI",
      `client = OpenAI(base_url="${location.origin}/v1", api_key="${key}")`,
      `chat = client.chat.completions.create(model=${JSON.stringify(model)}, messages=[{"role": "user", "content": "Hello"}])`,
      "print(chat.choices[0].message.content)",
    ].join("\n"),
  };
}

function view(deposit: Deposit, where: HTMLElement): HTMLElement {
  const title = make("h3", {}, `${deposit.name}, with a deposit of ${dollars(deposit.amount)}`);
  const item = make("li", { id: `key-${deposit.nonce}-${Boolean(deposit.key)}` }, title);
  if (!deposit.key) {
    item.append(make("p", {}, "Its key has not arrived yet. However often you ask, the deposit is paid at most once."), button("Fetch the key", where, () => fetchKey(where, deposit)));
    return item;
  }
  const code = Object.entries(examples(deposit)).map(([name, text]) => make("details", {}, make("summary", {}, `Use it with ${name}`), make("pre", { class: "file request", tabindex: "0" }, text)));
  const buttons = make("p", { class: "actions" }, copyButton("Copy the key", deposit.key), button("Close and refund the rest", where, close(deposit)));
  item.append(make("p", { class: "mono" }, `assay-${brief(deposit.key.slice("assay-".length))}`), make("p", {}, `It ends at ${utc(endsAtMs(deposit) / 1000)}.`), buttons, ...code);
  return item;
}

const endsAtMs = ({ atMs, lifeS }: Deposit): number => atMs + 1000 * lifeS;

function isOver(deposit: Deposit, balance: Balance | null): boolean {
  const { key, atMs, hasSpare } = deposit;
  if (Date.now() > endsAtMs(deposit)) return true;
  if (!key || !balance || Date.now() < atMs + UNSEEN_MAX_MS) return false;
  return !balance.holdings.some(({ kind, id }) => kind === "SESSION" && (hasSpare || key.includes(id)));
}

/** Shows this browser's keys of an account, unless their deposits have ended. */
export function showKeys(account: Hex, balance: Balance | null): void {
  const items = deposits().filter((each) => each.account === account && !isOver(each, balance)).map((each) => view(each, one("#keys-say")));
  const list = one("#key-list");
  if ([...list.children].map((item) => item.id).join() !== items.map((item) => item.id).join()) list.replaceChildren(...items);
}

export async function offerKeys(): Promise<void> {
  one("#new-key").addEventListener("submit", (event) => {
    event.preventDefault();
    void run(one("#keys-say"), create);
  });
  const listing = await listOffers().catch(() => null);
  const offers = listing ? await chatOffers(listing) : new Map<string, Offer>();
  const models = one<HTMLSelectElement>("#key-model");
  const showPrices = (): void => {
    const offer = offers.get(models.value);
    one("#key-prices").textContent = offer && listing ? `From ${offerPrices(offer)} The key lasts ${upTo(lifeS(listing))}.` : "";
  };
  showModels(models, offers);
  showPrices();
  models.addEventListener("change", showPrices);
  one("#new-key").hidden = offers.size === 0;
  one("#deposit-keys .empty").hidden = offers.size > 0;
}
