// Money that waits at an order's deposit address and that no order takes: its payer gets it back by a call of his own.
import type { Deposit } from "./deposit";
import { make, say } from "./dom";
import { forget } from "./kept";
import { money } from "./money";
import { awaitSent } from "./sent";
import { WalletProblem, accountOf, look, requireChain, send, walletButtons, type Wallet } from "./wallets";

/** Whether the order's whole amount lies there; null where the server does not say. */
export async function waits(deposit: Deposit): Promise<boolean | null> {
  const seen = await look(deposit.address).catch(() => null);
  return seen && seen.balance >= BigInt(deposit.amount);
}

export function offerBack(where: HTMLElement, deposit: Deposit, title: string, text: string): void {
  const buttons = walletButtons("Get the refund", (wallet) => void giveBack(where, wallet, deposit));
  const lies = `Your ${money(BigInt(deposit.amount))} are at this order's deposit address. Reclaim them with the wallet that paid:`;
  say(where, "bad", title, text, make("p", {}, lies), make("div", { class: "choices" }, ...buttons));
}

export async function giveBack(where: HTMLElement, wallet: Wallet, deposit: Deposit): Promise<void> {
  const { payer, refundableAt, chainId, refund } = deposit;
  try {
    const account = await accountOf(wallet);
    if (account !== payer && Date.now() < Number(refundableAt) * 1000) throw new WalletProblem("Another account paid.", `Choose ${payer} in the wallet.`);
    await requireChain(wallet, Number(chainId));
    const sent = await send(wallet, account, refund, "Your deposit stays where it is.");
    await awaitSent(where, "The refund is pending.", wallet, sent, async () => (await waits(deposit)) === false);
    forget(deposit.orderHash);
    say(where, "good", "The deposit was refunded to the account that paid.");
  } catch (e) {
    offerBack(where, deposit, e instanceof WalletProblem ? e.title : "That did not work.", (e as Error).message);
  }
}
