// A complaint about a result that does not match its commitment. The server checks it before any bond is posted.
import type { WalletCall } from "./deposit";
import { make, say } from "./dom";
import type { Kept } from "./kept";
import { money } from "./money";
import { readNetwork } from "./network";
import { toHex, type Hex } from "./protocol/bytes";
import { awaitSent } from "./sent";
import { WalletProblem, accountOf, requireChain, send, walletButtons, type Wallet } from "./wallets";

interface Complaint {
  state: "WAITING" | "OPEN" | "REFUNDED" | "FAILED";
  sponsored: boolean;
  obstacle: string;
  detail: string;
}

interface Submitted {
  complaint: Complaint;
  bond?: string;
  /** The wallet's next transaction, until the complaint is on chain. */
  transaction?: WalletCall;
}

const POLL_MS = 2_000;

/** An approval, a deposit and the complaint itself. */
const TRANSACTIONS_MAX = 3;

const route = (kept: Kept): string => `/v1/jobs/${kept.orderHash}/complaint`;

/** Shows the complaint that is under way, or offers to file one. */
export async function offerComplaint(where: HTMLElement, kept: Kept): Promise<void> {
  const known = await read(kept);
  if (known && (known.sponsored || known.state !== "WAITING")) await follow(where, kept);
  else offer(where, kept);
}

function offer(where: HTMLElement, kept: Kept): void {
  const sponsored = make("button", { class: "button main", type: "button", id: "complain" }, "Complain through this server");
  sponsored.addEventListener("click", () => void attempt(where, kept, () => submit(kept, "coordinator")));
  const wallets = walletButtons("File the complaint", (wallet) => void attempt(where, kept, () => fileFromWallet(where, wallet, kept)));
  const text =
    "A panel of oracles checks the result. If it agrees, you are refunded and the provider loses stake. " +
    "The complaint publishes this result's key, so anyone can read the result. " +
    "Through this server it costs you nothing. From your wallet it needs gas and a bond, which returns if the panel agrees.";
  say(where, "wait", "You can complain.", text, make("div", { class: "choices" }, sponsored, ...wallets));
}

async function attempt(where: HTMLElement, kept: Kept, file: () => Promise<unknown>): Promise<void> {
  say(where, "wait", "Checking your complaint.");
  try {
    await file();
  } catch (e) {
    return offerAgain(where, kept, e instanceof WalletProblem ? e.title : "The complaint is not filed.", (e as Error).message);
  }
  await follow(where, kept);
}

function offerAgain(where: HTMLElement, kept: Kept, title: string, text: string): void {
  offer(where, kept);
  where.prepend(make("p", { class: "note bad" }, make("b", {}, title), ` ${text}`));
}

async function fileFromWallet(where: HTMLElement, wallet: Wallet, kept: Kept): Promise<void> {
  const { consumer: buyer } = kept.order as { consumer: Hex };
  if ((await accountOf(wallet)) !== buyer) throw new WalletProblem("Another account paid.", `Choose ${buyer} in the wallet.`);
  await requireChain(wallet, Number(readNetwork().chainId));
  for (let sent = 0; sent < TRANSACTIONS_MAX; sent++) {
    const { transaction, bond = "0" } = await submit(kept, "wallet");
    if (!transaction) return;
    const title = `Filing your complaint with a bond of ${money(BigInt(bond))}.`;
    say(where, "wait", title, "Confirm up to three transactions in your wallet.");
    const hash = await send(wallet, buyer, transaction, "Choose the wallet again to continue.");
    await awaitSent(where, title, wallet, hash, async () => (await submit(kept, "wallet")).transaction?.data !== transaction.data);
  }
}

async function submit(kept: Kept, sender: "coordinator" | "wallet"): Promise<Submitted> {
  const base64 = (kept.secret.d ?? "").replaceAll("-", "+").replaceAll("_", "/");
  const secret = toHex(Uint8Array.from(atob(base64), (char) => char.charCodeAt(0)));
  const answer = await fetch(route(kept), { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify({ secret, sender }) });
  const body = (await answer.json()) as Submitted & { detail?: string };
  if (!answer.ok) throw new Error(body.detail ?? `The server answered ${answer.status}.`);
  return body;
}

async function read(kept: Kept): Promise<Complaint | null> {
  const answer = await fetch(route(kept)).catch(() => null);
  return answer?.ok ? ((await answer.json()) as Complaint) : null;
}

async function follow(where: HTMLElement, kept: Kept): Promise<void> {
  for (let shown = ""; ; await new Promise((done) => setTimeout(done, POLL_MS))) {
    const complaint = await read(kept);
    if (!complaint) continue;
    const { state, detail, obstacle } = complaint;
    if (state === "REFUNDED") return say(where, "good", "Your complaint succeeded.", detail);
    if (state === "FAILED") return say(where, "bad", "Your complaint failed.", `${obstacle} ${detail}`);
    if (obstacle) return offerAgain(where, kept, "This server cannot file the complaint now.", `${obstacle} It keeps trying, or you can use your wallet.`);
    if (state !== shown) say(where, "wait", state === "OPEN" ? "Your complaint is filed." : "Your complaint is being filed.", `${detail} You can close this page.`);
    shown = state;
  }
}
