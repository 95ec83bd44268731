// A transaction that a wallet sent: what it is for is seen on chain, or it failed there.
import type { Hex } from "./protocol/bytes";
import { say } from "./dom";
import { WalletProblem, ask, type Wallet } from "./wallets";

export const AGAIN_MS = 2_000;
const LONG_MS = 60_000;

/** Whether the chain undid it. A wallet of several owners answers with a hash of its own, of which no chain knows. */
async function isUndone(wallet: Wallet, transaction: Hex): Promise<boolean> {
  const receipt = (await ask(wallet, "eth_getTransactionReceipt", [transaction], "").catch(() => null)) as { status?: string } | null;
  return receipt?.status !== undefined && Number(receipt.status) === 0;
}

/** Says `title` until `isSeen`, and what to do where that takes long. */
export async function awaitSent(where: HTMLElement, title: string, wallet: Wallet, transaction: Hex, isSeen: () => Promise<boolean>): Promise<void> {
  say(where, "wait", title);
  for (let ms = 0; !(await isSeen()); ms += AGAIN_MS) {
    if (await isUndone(wallet, transaction)) {
      throw new WalletProblem("The chain undid your transaction.", `Only its gas was spent. Try again; your wallet shows why it failed, at ${transaction}.`);
    }
    if (ms === LONG_MS) say(where, "wait", title, "This is taking longer than usual. Check the transaction in your wallet, and reload this page if you cancelled it.");
    await new Promise((done) => setTimeout(done, AGAIN_MS));
  }
}
