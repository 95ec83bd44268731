// The Reclaim page: what a transfer paid and no order took, found again by what the chain remembers of it.
import { depositIn, type Deposit, type Log } from "./deposit";
import { make, one, say } from "./dom";
import { readNetwork } from "./network";
import { giveBack, waits } from "./refund";
import { WalletProblem, ask, requireChain, walletAppLinks, walletButtons, type Wallet } from "./wallets";

const told = one("#say");
const network = readNetwork();
const AGAIN_MS = 1_000;

/** Asks the wallet's own chain; whatever it answers, the deposit's address proves it. */
async function find(wallet: Wallet, transaction: string): Promise<Deposit> {
  await requireChain(wallet, Number(network.chainId));
  const sent = (await ask(wallet, "eth_getTransactionByHash", [transaction], "")) as { input: string } | null;
  if (!sent) throw new WalletProblem("The chain has no such transaction.", "Check the hash.");
  const receipt = async () => (await ask(wallet, "eth_getTransactionReceipt", [transaction], "")) as { logs: Log[] } | null;
  let mined = await receipt();
  for (; !mined; mined = await receipt()) await new Promise((done) => setTimeout(done, AGAIN_MS));
  const deposit = depositIn(network, sent.input, mined.logs);
  if (!deposit) throw new WalletProblem("This transaction did not pay for an order.", "Use the hash of the transfer that your wallet made when you bought here.");
  return deposit;
}

async function reclaim(wallet: Wallet, transaction: string): Promise<void> {
  try {
    say(told, "wait", "Looking for your deposit.");
    const deposit = await find(wallet, transaction);
    if (await waits(deposit)) return await giveBack(told, wallet, deposit);
    const order = make("a", { href: `/jobs/${deposit.orderHash}` }, "See what became of it");
    say(told, "wait", "The deposit address is empty.", "The order used the funds, or they were already refunded.", make("p", {}, order));
  } catch (e) {
    say(told, "bad", e instanceof WalletProblem ? e.title : "That did not work.", (e as Error).message);
  }
}

/** The wallets of this browser, to choose from. */
function choose(where: HTMLElement, action: string, chosen: (wallet: Wallet) => void): void {
  const buttons = walletButtons(action, chosen);
  if (buttons.length === 0) return say(where, "wait", "No wallet in this browser.", "Open this page in the browser that has the paying wallet.", walletAppLinks());
  say(where, "wait", "Choose the wallet that paid.", "", make("div", { class: "choices" }, ...buttons));
}

one("#reclaim").addEventListener("submit", (event) => {
  event.preventDefault();
  const transaction = one<HTMLInputElement>("#transaction").value.trim();
  choose(told, "Reclaim the funds", (wallet) => void reclaim(wallet, transaction));
});
