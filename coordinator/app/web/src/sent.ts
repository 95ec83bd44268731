// A transaction that a wallet sent: what it is for is seen on chain, or it failed there.
import type { Hex } from "./protocol/bytes";
import { say } from "./dom";
import { WalletProblem, ask, type Wallet } from "./wallets";

export const AGAIN_MS = 2_000;
const LONG_MS = 60_000;

/** Whether its effect is seen. `hasSucceeded` is true once the wallet has a receipt that says so. */
export type Effect = (hasSucceeded: boolean) => Promise<boolean>;

/** Null while it is pending. A wallet of several owners answers with a hash of its own, which has no receipt. */
async function succeeded(wallet: Wallet, transaction: Hex): Promise<boolean | null> {
  const receipt = (await ask(wallet, "eth_getTransactionReceipt", [transaction], "").catch(() => null)) as { status?: string } | null;
  return receipt?.status === undefined ? null : Number(receipt.status) !== 0;
}

/** Says `title` until `isSeen`, and what to do where that takes long. */
export async function awaitSent(where: HTMLElement, title: string, wallet: Wallet, transaction: Hex, isSeen: Effect): Promise<void> {
  say(where, "wait", title);
  for (let ms = 0; ; ms += AGAIN_MS) {
    const outcome = await succeeded(wallet, transaction);
    if (await isSeen(outcome === true)) return;
    if (outcome === false) {
      throw new WalletProblem("The chain undid your transaction.", `Only its gas was spent. Try again; your wallet shows why it failed, at ${transaction}.`);
    }
    if (ms === LONG_MS) say(where, "wait", title, "This is taking longer than usual. Check the transaction in your wallet, and reload this page if you cancelled it.");
    await new Promise((done) => setTimeout(done, AGAIN_MS));
  }
}
