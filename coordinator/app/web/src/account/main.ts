// The Account page.
import { formatEther } from "viem/utils";
import { type Connection, followConnection } from "../connection";
import { make, one, say } from "../dom";
import type { Hex } from "../protocol/bytes";
import { storedTestWallet } from "../test-wallet";
import { accountOf, rememberWallet, type Wallet, walletAppLinks, walletButtons, WalletProblem } from "../wallets";
import { CHANGED, dollars, page } from "./actions";
import { type Balance, type Day, readBalance, readOpenOrders, readSpending } from "./api";
import { showHeld } from "./held";
import { offerHostedKeys, readKeys, resetHostedKeys, showHostedKeys } from "./hosted-keys";
import { offerJoining } from "./join";
import { offerKeys, showKeys } from "./keys";
import { isRunning, showRunning } from "./running";
import { offerStaking } from "./stake";
import { showRows } from "./table";

const REFRESH_MS = 10_000;
const NOT_KNOWN = "not known";

let newestRead = 0;
let reads = 0;

function connect(wallet: Wallet): void {
  accountOf(wallet).catch((e: Error) => say(one("#connect-say"), "bad", e instanceof WalletProblem ? e.title : "That did not work.", e.message));
}

function offerWallets(): void {
  const buttons = walletButtons("Connect", connect);
  const test = storedTestWallet();
  if (test) {
    buttons.push(make("button", { class: "button wallet", type: "button" }, "Use this browser's test wallet"));
    buttons.at(-1)?.addEventListener("click", () => connect(test));
  }
  if (buttons.length > 0) one("#wallets").replaceChildren(...buttons);
  else say(one("#wallets"), "wait", "This browser has no wallet.", "Install one that you trust, and reload this page.", walletAppLinks());
}

function showBalance(balance: Balance): void {
  const escrow = balance.holdings.filter(isRunning).reduce((sum, each) => sum + BigInt(each.amount), 0n);
  const { total, wallet, withdrawable, pending, staked } = balance;
  const parts = { wallet, escrow, withdrawable, pending, staked };
  const other = Object.values(parts).reduce((rest: bigint, part) => rest - BigInt(part), BigInt(total));
  for (const [name, amount] of Object.entries({ total, ...parts })) one(`#amount-${name}`).textContent = dollars(amount);
  one("#other").hidden = other <= 0n;
  if (other > 0n) one("#amount-other").textContent = dollars(other);
  if (escrow === 0n && balance.notSearched.length > 0) one("#amount-escrow").textContent = NOT_KNOWN;
  one("#gas").textContent = `${formatEther(BigInt(balance.gasWei))} ETH`;
  if (balance.notSearched.length === 0) one("#balance-say").replaceChildren();
  else say(one("#balance-say"), "wait", "The total may be incomplete.", `Not counted: ${balance.notSearched.join("; ")}. Run ./assay wallet balance with your own RPC endpoint.`);
}

function showSpending(days: Day[]): void {
  const row = ({ day, inference, jobs, questions }: Day): string[] => [day, ...[inference, jobs, questions, BigInt(inference) + BigInt(jobs) + BigInt(questions)].map(dollars)];
  showRows("#spending", days.map(row));
}

async function refresh(account: Hex): Promise<void> {
  const read = ++newestRead;
  reads++;
  const [balance, orders, spending, keys] = await Promise.allSettled([readBalance(account), readOpenOrders(account), readSpending(account), readKeys(account)]);
  reads--;
  if (read !== newestRead) return;
  if (balance.status === "fulfilled") {
    page.balance = balance.value;
    showBalance(page.balance);
    showHeld(page.balance);
  }
  one("#balances").hidden = false;
  // An earlier balance can be older than a key, and would hide it.
  showKeys(account, balance.status === "fulfilled" ? balance.value : null);
  if (keys.status === "fulfilled") showHostedKeys(keys.value);
  showRunning(page.balance, orders.status === "fulfilled" ? orders.value : []);
  if (spending.status === "fulfilled") showSpending(spending.value.days);
  const failure = [balance, orders, spending, keys].find((each) => each.status === "rejected");
  if (failure) say(one("#balance-say"), "bad", "This page is not up to date.", (failure.reason as Error).message);
}

/** Nothing of one account stays on the page when another is connected. */
function showConnection(connection: Connection | null): void {
  const hasChanged = connection?.account !== page.connection?.account;
  page.connection = connection;
  one("#connect").hidden = connection !== null;
  one("#account").hidden = connection === null;
  if (!connection) offerWallets();
  if (!hasChanged) return;
  newestRead++;
  page.balance = null;
  resetHostedKeys();
  for (const amount of document.querySelectorAll("#balances .figures span")) amount.textContent = NOT_KNOWN;
  one("#balances").hidden = true;
  for (const old of document.querySelectorAll("#account :is([role=status], tbody, #key-list, #close-all, #gas)")) old.replaceChildren();
  if (!connection) return;
  one("#address").textContent = connection.account;
  one("#wallet-name").textContent = connection.wallet.info.name;
  one<HTMLAnchorElement>("#history").href = `/explorer/accounts/${connection.account}`;
  say(one("#balance-say"), "plain", "Reading the chain.");
  void refresh(connection.account);
}

one("#disconnect").addEventListener("click", () => rememberWallet(""));
window.addEventListener(CHANGED, () => page.connection && void refresh(page.connection.account));
window.addEventListener("eip6963:announceProvider", offerWallets);
setInterval(() => page.connection && !document.hidden && reads === 0 && void refresh(page.connection.account), REFRESH_MS);
followConnection(showConnection);
offerJoining();
offerStaking();
offerHostedKeys();
void offerKeys();
