// Money that came back of orders and lies as credit in the network's vault: its owner takes it out by a call of his own.
import { make, say } from "./dom";
import { money } from "./money";
import { readNetwork } from "./network";
import { calldata, type Hex } from "./protocol/bytes";
import { awaitSent } from "./sent";
import { WalletProblem, accountOf, look, requireChain, send, walletButtons, type Wallet } from "./wallets";

const creditOf = async (owner: Hex): Promise<bigint> => (await look(owner)).credit;

/** Whether there is any; then it is offered. */
export async function offerCredit(where: HTMLElement, owner: Hex): Promise<boolean> {
  const credit = await creditOf(owner);
  if (credit > 0n) offer(where, owner, credit);
  return credit > 0n;
}

function offer(where: HTMLElement, owner: Hex, credit: bigint): void {
  const buttons = walletButtons("Withdraw the credit", (wallet) => void takeOut(where, wallet, owner, credit));
  const text = `Withdraw the ${money(credit)} to your wallet. This transaction needs some native token for gas.`;
  say(where, "wait", "You have credit in the network's vault.", text, make("div", { class: "choices" }, ...buttons));
}

async function takeOut(where: HTMLElement, wallet: Wallet, owner: Hex, credit: bigint): Promise<void> {
  const { chainId, vault } = readNetwork();
  try {
    if ((await accountOf(wallet)) !== owner) throw new WalletProblem("It belongs to another account.", `Choose ${owner} in the wallet.`);
    await requireChain(wallet, Number(chainId));
    const data = calldata("withdraw(address,uint256)", owner, String(credit));
    const sent = await send(wallet, owner, { to: vault, data }, "Your funds stay in the vault.");
    await awaitSent(where, "The withdrawal is pending.", wallet, sent, async () => (await creditOf(owner).catch(() => credit)) < credit);
    say(where, "good", "The funds are in your wallet.");
  } catch (e) {
    offer(where, owner, credit);
    where.prepend(make("p", { class: "note bad" }, make("b", {}, e instanceof WalletProblem ? e.title : "That did not work."), ` ${(e as Error).message}`));
  }
}
