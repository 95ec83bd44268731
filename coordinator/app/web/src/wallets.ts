// Wallets of this browser: found by EIP-6963 or as `window.ethereum`, spoken to by EIP-1193.
import { make } from "./dom";
import type { WalletCall } from "./deposit";
import { request } from "./http";
import { readNetwork } from "./network";
import { type Hex, toHex, utf8 } from "./protocol/bytes";
import { recall, store } from "./storage";

export interface Provider {
  request(call: { method: string; params?: object }): Promise<unknown>;
  on?(event: "accountsChanged", listener: () => void): void;
}

export interface Wallet {
  info: { uuid: string; name: string; icon: string };
  provider: Provider;
}

export const TEST_WALLET = "The test wallet";

/** The storage entry with the name of the wallet that was last used, and the event for its change. */
export const CHOSEN = "assay:wallet";

const found = new Map<string, Wallet>();

// Wallets announce themselves when asked, and when they load later.
window.addEventListener("eip6963:announceProvider", (event) => {
  const wallet = (event as CustomEvent<Wallet>).detail;
  found.set(wallet.info.uuid, wallet);
  if (wallet.info.name === recall("localStorage", CHOSEN)) window.dispatchEvent(new Event(CHOSEN));
});
window.dispatchEvent(new Event("eip6963:requestProvider"));

export function rememberWallet(name: string): void {
  store("localStorage", CHOSEN, name);
  window.dispatchEvent(new Event(CHOSEN));
}

/** Older wallets do not announce themselves, and only set `window.ethereum`. */
export function wallets(): Wallet[] {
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

/** A phone's browser has no extensions, so these links open the page in a wallet's own browser. */
export function walletAppLinks(): HTMLElement | null {
  if (!matchMedia("(pointer: coarse)").matches) return null;
  const page = encodeURIComponent(location.href);
  const links = {
    MetaMask: `https://link.metamask.io/dapp/${location.href.replace(/^https?:\/\//, "")}`,
    "Coinbase Wallet": `https://go.cb-w.com/dapp?cb_url=${page}`,
    "Trust Wallet": `https://link.trustwallet.com/open_url?coin_id=60&url=${page}`,
  };
  return make("div", { class: "choices" }, ...Object.entries(links).map(([name, href]) => make("a", { class: "button", href }, `Open in ${name}`)));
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

/** EIP-1193's and JSON-RPC's word for a method that the wallet does not have. */
const UNSUPPORTED = [4200, -32601];

export const isDeclined = (problem: unknown): boolean => codeOf(problem) === DECLINED;
export const isUnsupported = (problem: unknown): boolean => UNSUPPORTED.includes(codeOf(problem));

const codeOf = (problem: unknown): number => (problem as { code?: number }).code ?? 0;

/** One call; declining is no error of ours and loses nothing. */
export async function ask(wallet: Wallet, method: string, params: object, declined: string): Promise<unknown> {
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
  const accounts = (await ask(wallet, "eth_requestAccounts", [], "Allow this page to see one account, then try again. This moves no funds.")) as Hex[];
  if (!accounts[0]) throw new WalletProblem("The wallet shows no account.", "Unlock it and choose one, then try again.");
  // A chat with test money must not disconnect the user's own wallet.
  if (wallet.info.name !== TEST_WALLET || !recall("localStorage", CHOSEN)) rememberWallet(wallet.info.name);
  return accounts[0].toLowerCase() as Hex;
}

/** Asks the wallet to switch to the network's chain, and to add it if necessary. */
export async function requireChain(wallet: Wallet, chainId: number): Promise<void> {
  const now = async () => Number(await ask(wallet, "eth_chainId", [], ""));
  const got = await now();
  if (got === chainId) return;
  const advice = `It is on chain ${got}, and this network is on chain ${chainId}. Switch the wallet to it, then try again. Nothing is signed.`;
  const switchChain = () => ask(wallet, "wallet_switchEthereumChain", [{ chainId: `0x${chainId.toString(16)}` }], advice);
  try {
    await switchChain();
  } catch (e) {
    if (isDeclined(e)) throw new WalletProblem("Your wallet is on another chain.", advice);
    // Wallets report an unknown chain with different codes.
    await addChain(wallet, chainId);
    if ((await now()) !== chainId) await switchChain();
  }
  if ((await now()) !== chainId) throw new WalletProblem("Your wallet is on another chain.", advice);
}

async function addChain(wallet: Wallet, chainId: number): Promise<void> {
  const { rpc } = await request<{ rpc: string[] }>("/network.json").catch(() => ({ rpc: [] }));
  const rpcUrls = rpc.filter((url) => url.startsWith("http"));
  const chain = { chainId: `0x${chainId.toString(16)}`, chainName: `Chain ${chainId}`, rpcUrls, nativeCurrency: { name: "Ether", symbol: "ETH", decimals: 18 } };
  const endpoint = rpcUrls[0] ? `the RPC endpoint ${rpcUrls[0]}` : "an RPC endpoint of your choice, because this network publishes none";
  const problem = new WalletProblem("Your wallet does not know this chain.", `Add chain ${chainId} in the wallet's settings, with ${endpoint}. Then try again.`);
  if (rpcUrls.length === 0) throw problem;
  await ask(wallet, "wallet_addEthereumChain", [chain], "The chain was not added.").catch((e: unknown) => {
    throw isDeclined(e) ? e : problem;
  });
}

/** The account's signature of a text (EIP-191). */
export async function signText(wallet: Wallet, account: Hex, text: string, declined: string): Promise<string> {
  return normalised((await ask(wallet, "personal_sign", [toHex(utf8(text)), account], declined)) as string);
}

/** Some wallets end a key's signature with 0 or 1 instead of 27 or 28. */
function normalised(signature: string): string {
  const v = signature.length === 132 ? { "00": "1b", "01": "1c" }[signature.slice(-2)] : undefined;
  return (v ? signature.slice(0, -2) + v : signature).toLowerCase();
}

/** The account's signature of EIP-712 data. */
export async function signTyped(wallet: Wallet, account: Hex, typedData: unknown, declined: string): Promise<string> {
  const signature = (await ask(wallet, "eth_signTypedData_v4", [account, JSON.stringify(typedData)], declined)) as string;
  return signature.length === 132 ? normalised(signature) : NO_SIGNATURE;
}

/** Has the account make a call of its own; the hash is no proof that it was made, and may come hours before it is. */
export async function send(wallet: Wallet, from: Hex, call: WalletCall, declined: string): Promise<Hex> {
  // The user can switch chains between two transactions. With the id, the wallet refuses a later switch.
  const chainId = Number(readNetwork().chainId);
  await requireChain(wallet, chainId);
  return (await ask(wallet, "eth_sendTransaction", [{ from, ...call, value: "0x0", chainId: `0x${chainId.toString(16)}` }], declined)) as Hex;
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
