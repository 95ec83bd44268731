// Hosted API keys. Each has its own account at the coordinator, which the wallet funds; see docs/buy/hosted-keys.md.
import type { Connection } from "../connection";
import { copyButton, make, one, say } from "../dom";
import { ApiError, request } from "../http";
import { baseUnits } from "../money";
import { readNetwork } from "../network";
import { hashText, type Hex, randomHex } from "../protocol/bytes";
import { TRANSFER } from "../protocol/structs";
import { awaitRelayed, VALID_S } from "../relayed";
import { look, signText, signTyped } from "../wallets";
import { type Action, button, CHANGED, dollars, onChain, run } from "./actions";
import { showReceipts } from "./key-receipts";
import { showRows } from "./table";

interface Key {
  account: Hex;
  name: string;
  state: "ACTIVE" | "REVOKED" | "LOST";
  balance: string;
  limit?: string;
  per: string;
  models: string[];
  reduced: boolean;
  spentInPeriod: string;
  spent: string;
}

export interface KeyList {
  /** Absent if the coordinator creates no keys. */
  balanceMax?: string;
  nextAccount: Hex;
  chainTimeS: number;
  keys: Key[];
  hasMore: boolean;
}

interface Settings {
  secretHash: Hex;
  name: string;
  limit: string;
  per: string;
  models: string[];
  reduced: boolean;
}

let shownPage = 0;

/** A network without an inference market has no such route. */
const NO_KEYS: KeyList = { nextAccount: "0x", chainTimeS: 0, keys: [], hasMore: false };

export async function readKeys(wallet: Hex): Promise<KeyList> {
  try {
    return await request<KeyList>(`/v1/accounts/${wallet}/keys?page=${shownPage}`);
  } catch (e) {
    if (e instanceof ApiError && e.status === 404) return NO_KEYS;
    throw e;
  }
}

const typed = (field: string): string => one<HTMLInputElement>(field).value.trim();
const nameOf = ({ name, account }: Key): string => name || `Key ${account.slice(0, 10)}…`;

function readSettings(secret: string): Settings {
  const limit = typed("#key-limit") ? baseUnits(typed("#key-limit")) : null;
  if (limit === 0n) throw new Error("A limit must be more than 0. Leave it empty for none.");
  return {
    secretHash: hashText(secret),
    name: typed("#key-name"),
    limit: String(limit ?? 0n),
    per: typed("#key-per"),
    models: typed("#key-models").split(/[\s,]+/).filter(Boolean),
    reduced: one<HTMLInputElement>("#key-reduced").checked,
  };
}

/** Binds the settings to the wallet's signature. KeySettings.java computes the same. */
const nonceOf = (account: Hex, { secretHash, name, limit, per, models, reduced }: Settings): Hex =>
  hashText(["Assay API key", account, secretHash, name, limit, per, models.join(","), reduced].join("\n"));

async function signTransfer({ wallet, account }: Connection, list: KeyList, to: Hex, amount: bigint, nonce: Hex): Promise<object> {
  const held = BigInt(list.keys.find((key) => key.account === to)?.balance ?? 0);
  if (amount === 0n) throw new Error("The amount must be more than 0.");
  if (held + amount > BigInt(list.balanceMax ?? 0)) throw new Error(`A key holds at most ${dollars(list.balanceMax ?? 0n)} here. Lower the amount.`);
  const { balance, paysBySignature } = await look(account);
  if (!paysBySignature) throw new Error("This account cannot pay by signature. Choose an ordinary account in the wallet.");
  if (balance < amount) throw new Error(`This account holds only ${dollars(balance)}. Lower the amount.`);
  const authorization = { from: account, to, value: String(amount), validAfter: "0", validBefore: String(list.chainTimeS + VALID_S), nonce };
  return { authorization, signature: await signTyped(wallet, account, TRANSFER.typedData(authorization, readNetwork().token), "Nothing was paid.") };
}

/** It is shown before the transfer is sent, so that no lost connection can lose a paid key. */
function showSecret(secret: string): void {
  const variables = [
    `export OPENAI_BASE_URL=${location.origin}/v1`,
    `export OPENAI_API_KEY=${secret}`,
    `export ANTHROPIC_BASE_URL=${location.origin}`,
    "export ANTHROPIC_API_KEY=$OPENAI_API_KEY",
  ];
  const code = make("pre", { class: "file request", tabindex: "0" }, variables.join("\n"));
  const others = make("p", {}, "OpenRouter's SDKs take the server URL ", make("code", {}, `${location.origin}/api/v1`), ". See the ", make("a", { href: "/models" }, "models"), ".");
  say(one("#key-secret"), "plain", "Copy your key now.", "It is not stored, and is not shown again.", code, copyButton("Copy the key", secret), others);
}

const create: Action = onChain(async (where, connection) => {
  const secret = `sk-assay_${randomHex(32).slice(2)}`;
  const key = readSettings(secret);
  const amount = baseUnits(typed("#key-amount"));
  const list = await readKeys(connection.account);
  const transfer = await signTransfer(connection, list, list.nextAccount, amount, nonceOf(list.nextAccount, key));
  showSecret(secret);
  say(where, "wait", "Funding the key.", "This takes one block.");
  const failure = await awaitRelayed("/v1/keys", { key, ...transfer }).catch((refusal: Error) => {
    one("#key-secret").replaceChildren();
    throw refusal;
  });
  if (failure !== null) throw new Error(`${failure} If the key is listed below, you can refill it.`);
  shownPage = 0;
  say(where, "good", "Your API key is ready.");
});

const refill = (key: Key): Action =>
  onChain(async (where, connection) => {
    const amount = baseUnits(typed("#refill-amount"));
    const transfer = await signTransfer(connection, await readKeys(connection.account), key.account, amount, randomHex(32));
    say(where, "wait", "Refilling the key.", "This takes one block.");
    const failure = await awaitRelayed("/v1/keys/refills", transfer);
    if (failure !== null) throw new Error(failure);
    one("#key-detail").replaceChildren();
    say(where, "good", `You added ${dollars(amount)} to ${nameOf(key)}.`);
  });

const offerRefill =
  (key: Key): Action =>
  async (where) => {
    const amount = make("input", { type: "text", id: "refill-amount", inputmode: "decimal", value: "5.00", required: "" });
    const field = make("div", { class: "field" }, make("label", { for: "refill-amount" }, `Dollars to add to ${nameOf(key)}`), amount);
    const form = make("form", { class: "inline" }, field, make("button", { class: "button main" }, "Add the dollars"));
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      void run(where, refill(key));
    });
    where.replaceChildren();
    one("#key-detail").replaceChildren(form);
    amount.focus();
  };

const revoke = (key: Key): Action =>
  onChain(async (where, { wallet, account }) => {
    const signature = await signText(wallet, account, `Assay: revoke the API key ${key.account} and return its balance`, "The key still works.");
    say(where, "wait", "Revoking the key.", "Its sessions are being closed.");
    const failure = await awaitRelayed(`/v1/keys/${key.account}/revoke`, { signature });
    if (failure !== null) throw new Error(`${failure} If the key is listed as revoked, its balance returns later by itself.`);
    say(where, "good", `${nameOf(key)} is revoked.`, "Its balance returns to your wallet. The list shows any part that is still on its way.");
  });

function describe({ state, limit, per, spentInPeriod, models, reduced }: Key): string {
  if (state === "REVOKED") return "Revoked.";
  if (state === "LOST") return "The coordinator has no record of its secret. Revoke it to get its balance.";
  const spending = limit ? `${dollars(spentInPeriod)} of ${dollars(limit)} ${per === "day" ? "today" : "this month"}.` : "No limit.";
  return `${spending} ${models.length > 0 ? `Only ${models.join(", ")}` : "All models"}${reduced ? ", also at the reduced tier" : ""}.`;
}

function row(key: Key, takesMoney: boolean): (Node | string)[] {
  const where = one("#keys-say");
  const action = (label: string, step: Action): HTMLElement => {
    const element = button(label, where, step);
    element.setAttribute("aria-label", `${label}: ${nameOf(key)}`);
    element.dataset["account"] = key.account;
    return element;
  };
  const actions = make("span", { class: "actions" });
  if (key.state === "ACTIVE" && takesMoney) actions.append(action("Refill", offerRefill(key)));
  if (key.spent !== "0") actions.append(action("Receipts", showReceipts(key.account, nameOf(key))));
  if (key.state !== "REVOKED") actions.append(action("Revoke", revoke(key)));
  return [make("a", { href: `/explorer/accounts/${key.account}` }, nameOf(key)), dollars(key.balance), dollars(key.spent), describe(key), actions];
}

export function showHostedKeys(list: KeyList): void {
  const takesMoney = list.balanceMax !== undefined;
  one("#new-hosted-key").hidden = !takesMoney;
  one("#deposit-keys").hidden = takesMoney;
  one("#key-cap").textContent = dollars(list.balanceMax ?? 0n);
  showRows("#hosted-keys", list.keys.map((key) => row(key, takesMoney)));
  one("#newer-keys").hidden = shownPage === 0;
  one("#older-keys").hidden = !list.hasMore;
}

export function resetHostedKeys(): void {
  shownPage = 0;
  one("#key-detail").replaceChildren();
}

export function offerHostedKeys(): void {
  one("#new-hosted-key form").addEventListener("submit", (event) => {
    event.preventDefault();
    void run(one("#keys-say"), create);
  });
  const turn = (pages: number) => (): void => {
    shownPage = Math.max(0, shownPage + pages);
    window.dispatchEvent(new Event(CHANGED));
  };
  one("#newer-keys").addEventListener("click", turn(-1));
  one("#older-keys").addEventListener("click", turn(1));
}
