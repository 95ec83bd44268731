// Wallets of this browser: found by EIP-6963 or as `window.ethereum`, spoken to by EIP-1193.
import { make } from "./dom";
import type { WalletCall } from "./deposit";
import type { Hex } from "./protocol/bytes";

export interface Provider {
  request(call: { method: string; params?: unknown[] }): Promise<unknown>;
}

export interface Wallet {
  info: { uuid: string; name: string; icon: string };
  provider: Provider;
}

const found = new Map<string, Wallet>();

/** Wallets announce themselves when asked, and when they come later. */
export function findWallets(): void {
  window.addEventListener("eip6963:announceProvider", (event) => {
    const wallet = (event as CustomEvent<Wallet>).detail;
    found.set(wallet.info.uuid, wallet);
  });
  window.dispatchEvent(new Event("eip6963:requestProvider"));
}

/** Older wallets do not announce themselves, and only set `window.ethereum`. */
function wallets(): Wallet[] {
  const injected = (window as { ethereum?: Provider }).ethereum;
  if (found.size > 0 || !injected) return [...found.values()];
  return [{ info: { uuid: "injected", name: "this browser's wallet", icon: "" }, provider: injected }];
}

/** A button for each wallet, labelled with the action: "Pay with Rabby". */
export function walletButtons(action: string, chosen: (wallet: Wallet) => void): HTMLElement[] {
  return wallets().map((wallet) => {
    const icon = wallet.info.icon.startsWith("data:image/") ? make("img", { src: wallet.info.icon, alt: "", width: "28", height: "28" }) : null;
    const button = make("button", { class: "button wallet", type: "button" }, icon, `${action} with ${wallet.info.name}`);
    button.addEventListener("click", () => chosen(wallet));
    return button;
  });
}

/** A refusal with words that say what to do. */
export class WalletProblem extends Error {
  constructor(
    readonly title: string,
    advice: string,
  ) {
    super(advice);
  }
}

/** Stands where a payment needs none, and for what a wallet answers instead of one. */
export const NO_SIGNATURE = `0x${"0".repeat(128)}1b`;

const DECLINED = 4001;
const UNKNOWN_CHAIN = 4902;

/** EIP-1193's and JSON-RPC's word for a method that the wallet does not have. */
const UNSUPPORTED = [4200, -32601];

export const isDeclined = (problem: unknown): boolean => codeOf(problem) === DECLINED;
export const isUnsupported = (problem: unknown): boolean => UNSUPPORTED.includes(codeOf(problem));

const codeOf = (problem: unknown): number => (problem as { code?: number }).code ?? 0;

/** One call; declining is no error of ours and loses nothing. */
export async function ask(wallet: Wallet, method: string, params: unknown[], declined: string): Promise<unknown> {
  try {
    return await wallet.provider.request({ method, params });
  } catch (e) {
    if (isDeclined(e)) throw Object.assign(new WalletProblem("You declined in the wallet.", declined), { code: DECLINED });
    if (e instanceof WalletProblem) throw e;
    const text = (e as Error).message || String(e);
    throw Object.assign(new WalletProblem(`${wallet.info.name} answered with an error.`, text), { code: codeOf(e) });
  }
}

export async function accountOf(wallet: Wallet): Promise<Hex> {
  const accounts = (await ask(wallet, "eth_requestAccounts", [], "Allow this page to see one account, then pay again. This moves no funds.")) as Hex[];
  if (!accounts[0]) throw new WalletProblem("The wallet shows no account.", "Unlock it and choose one, then pay again.");
  return accounts[0].toLowerCase() as Hex;
}

/** Asks the wallet to change to the chain where the money is; the token's signature counts nowhere else. */
export async function requireChain(wallet: Wallet, chainId: number): Promise<void> {
  const now = async () => Number(await ask(wallet, "eth_chainId", [], ""));
  const got = await now();
  if (got === chainId) return;
  const advice = `It is on chain ${got}, and you pay on chain ${chainId}. Switch the wallet to chain ${chainId}, then pay again. Nothing is signed.`;
  try {
    await ask(wallet, "wallet_switchEthereumChain", [{ chainId: `0x${chainId.toString(16)}` }], advice);
  } catch (e) {
    if (codeOf(e) === UNKNOWN_CHAIN) {
      throw new WalletProblem(
        "Your wallet does not know this chain.",
        `Add chain ${chainId} in the wallet's settings, with an RPC address from whoever runs this network, then pay again. Nothing is signed.`,
      );
    }
    throw new WalletProblem("Your wallet is on another chain.", advice);
  }
  if ((await now()) !== chainId) throw new WalletProblem("Your wallet is on another chain.", advice);
}

/** The account's signature of EIP-712 data; some wallets end it with 0 or 1 instead of 27 or 28. */
export async function signTyped(wallet: Wallet, account: Hex, typedData: unknown, declined: string): Promise<string> {
  const signature = (await ask(wallet, "eth_signTypedData_v4", [account, JSON.stringify(typedData)], declined)) as string;
  const end = signature.slice(-2);
  const fixed = end === "00" ? "1b" : end === "01" ? "1c" : end;
  return signature.length === 132 ? (signature.slice(0, -2) + fixed).toLowerCase() : NO_SIGNATURE;
}

/** Has the account make a call of its own; the hash is no proof that it was made, and may come hours before it is. */
export async function send(wallet: Wallet, from: Hex, call: WalletCall, declined: string): Promise<Hex> {
  return (await ask(wallet, "eth_sendTransaction", [{ from, ...call, value: "0x0" }], declined)) as Hex;
}

/** What this server reads of an account on chain. */
export interface Account {
  balance: bigint;
  /** In the network's vault. */
  credit: bigint;
  paysBySignature: boolean;
  /** Of its next permit (EIP-2612), where the token takes one of it. */
  permitNonce?: string;
}

export async function look(account: Hex): Promise<Account> {
  const answer = await fetch(`/v1/accounts/${account}`).catch(() => null);
  if (!answer?.ok) throw new WalletProblem("The server does not see your account.", "Try again in a moment.");
  const { balance, credit, ...ways } = (await answer.json()) as { balance: string; credit: string; paysBySignature: boolean; permitNonce?: string };
  return { balance: BigInt(balance), credit: BigInt(credit), ...ways };
}
