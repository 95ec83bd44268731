// Changes to stake and delegations. The wallet sends each transaction, so its key never leaves it.
import type { Connection } from "../connection";
import { one, say } from "../dom";
import { baseUnits } from "../money";
import { readNetwork } from "../network";
import { calldata, type Hex } from "../protocol/bytes";
import { look } from "../wallets";
import { type Action, dollars, page, type Review, review, run, transact, upTo, utc } from "./actions";
import { type Delegation, readStake, type Stake } from "./api";

const FROM_WALLET = "It takes up to three transactions: an approval, a deposit and the stake.";

/** What the user entered, with the account's stake at that time. */
interface Change {
  account: Hex;
  stake: Stake;
  provider: string;
  /** Null for "all". */
  amount: bigint | null;
}

const delay = ({ unbondingMaxS }: Stake): string => upTo(unbondingMaxS);

function atMost(max: bigint, amount: bigint | null, problem: string): bigint {
  if (amount === 0n) throw new Error("The amount must be more than 0.");
  if (max === 0n || (amount ?? max) > max) throw new Error(problem);
  return amount ?? max;
}

async function affordable({ account, amount }: Change): Promise<bigint> {
  const { balance, credit } = await look(account);
  return atMost(balance + credit, amount, `This account has only ${dollars(balance + credit)} in its wallet and as credit.`);
}

/** Stake comes from vault credit. After an interruption, the deposit is still the account's credit. */
async function ensureCredit(where: HTMLElement, connection: Connection, amount: bigint): Promise<void> {
  const { account } = connection;
  const { vault, token } = readNetwork();
  const missing = amount - (await look(account)).credit;
  if (missing <= 0n) return;
  const isAllowed = async (): Promise<boolean> => BigInt((await readStake(account)).allowance) >= missing;
  if (!(await isAllowed())) {
    const approval = { to: token.verifyingContract, data: calldata("approve(address,uint256)", vault, missing) };
    await transact(where, connection, `Let the vault take ${dollars(missing)}.`, approval, isAllowed);
  }
  const deposit = { to: vault, data: calldata("deposit(uint256)", missing) };
  await transact(where, connection, `Deposit ${dollars(missing)}.`, deposit, async () => (await look(account)).credit >= amount);
}

/** Sends one call to the stake manager, which first needs `credit` in the vault. */
function sending({ account, provider, stake }: Change, title: string, data: Hex, credit = 0n): Action {
  const position = async (): Promise<string> => {
    const { staked, delegation } = await readStake(account, provider);
    return delegation ? `${delegation.shares} ${delegation.unbonding}` : staked;
  };
  return async (where, connection) => {
    if (connection.account !== account) throw new Error("The wallet's account has changed. Review it again.");
    await ensureCredit(where, connection, credit);
    const before = await position();
    await transact(where, connection, title, { to: stake.manager, data }, async () => (await position()) !== before);
    say(where, "good", "Done.", `The chain has confirmed “${title}”`);
  };
}

async function add(change: Change): Promise<Review> {
  const amount = await affordable(change);
  const title = `Stake ${dollars(amount)}.`;
  return {
    title,
    waiting: `Getting it back takes ${delay(change.stake)} after you unbond it. Running jobs and bonds lock a part until they end.`,
    steps: FROM_WALLET,
    risk: "You can lose all of it if a device of this account cheats or fails its jobs.",
    action: sending(change, title, calldata("stake(uint96)", amount), amount),
  };
}

async function unbond(change: Change): Promise<Review> {
  const { staked, unbondable } = change.stake;
  const amount = atMost(BigInt(unbondable), change.amount, `You can unbond ${dollars(unbondable)}. Your stake is ${dollars(staked)}, with what jobs and bonds lock.`);
  const title = `Unbond ${dollars(amount)}.`;
  return {
    title,
    waiting: `You can collect it here after ${delay(change.stake)}.`,
    risk: "It can be slashed until you collect it. It no longer backs new jobs, so your devices may sell less.",
    action: sending(change, title, calldata("requestUnbonding(uint96)", amount)),
  };
}

async function rebond(change: Change): Promise<Review> {
  const amount = atMost(BigInt(change.stake.unbonding), null, "None of your own stake is unbonding.");
  const title = `Stake the unbonding ${dollars(amount)} again.`;
  return {
    title,
    waiting: `A new unbonding takes ${delay(change.stake)} again.`,
    risk: "It backs new jobs, and can be slashed for them.",
    action: sending(change, title, calldata("cancelUnbonding()")),
  };
}

function delegationIn({ delegation }: Stake): Delegation {
  if (!delegation) throw new Error("The coordinator did not describe this provider's stake.");
  return delegation;
}

async function delegate(change: Change): Promise<Review> {
  const { provider, account, stake } = change;
  const { room, providerStake, commissionBps, nextCommissionBps } = delegationIn(stake);
  if (provider === account) throw new Error("An account cannot delegate to itself. Stake instead.");
  const amount = atMost(BigInt(room), await affordable(change), `This provider can take only ${dollars(room)} more, because its own stake is ${dollars(providerStake)}.`);
  const announced = nextCommissionBps === commissionBps ? "" : ` It has announced a change to ${nextCommissionBps / 100} %.`;
  const title = `Delegate ${dollars(amount)} to ${provider}.`;
  return {
    title,
    waiting: `Getting it back takes ${delay(stake)} after you undelegate it.`,
    steps: FROM_WALLET,
    risk: `You can lose all of it if this provider is slashed by more than its own stake, now ${dollars(providerStake)}, which it can withdraw. It decides whether to pay its delegators, and keeps ${commissionBps / 100} % of that.${announced}`,
    action: sending(change, title, calldata("delegate(address,uint96)", provider, amount), amount),
  };
}

async function undelegate(change: Change): Promise<Review> {
  const held = delegationIn(change.stake);
  const amount = atMost(BigInt(held.amount), change.amount, `You have delegated ${dollars(held.amount)} to this provider.`);
  const shares = (BigInt(held.shares) * amount) / BigInt(held.amount);
  const title = `Undelegate ${dollars(amount)} from ${change.provider}.`;
  return {
    title,
    waiting: `You can collect it here after ${delay(change.stake)}.`,
    risk: "It can be slashed until you collect it, and earns nothing meanwhile.",
    action: sending(change, title, calldata("undelegate(address,uint128)", change.provider, shares)),
  };
}

/** The balance finds delegations in logs, which a narrow RPC plan cannot search. This needs no search. */
async function collect(change: Change): Promise<Review> {
  const { unbonding, availableAtS } = delegationIn(change.stake);
  const amount = atMost(BigInt(unbonding), null, "Nothing that you delegated to this provider is unbonding.");
  if (page.balance && page.balance.chainTimeS < availableAtS) throw new Error(`It is due at ${utc(availableAtS)}.`);
  const title = `Collect up to ${dollars(amount)} from ${change.provider}.`;
  return {
    title,
    waiting: "None for the part that is due. What you undelegated later stays until its own time.",
    risk: "None. It can go only to this account's credit.",
    action: sending(change, title, calldata("withdrawUndelegated(address)", change.provider)),
  };
}

const CHANGES = { add, unbond, rebond, delegate, undelegate, collect };

const chosen = (): keyof typeof CHANGES => one<HTMLSelectElement>("#stake-action").value as keyof typeof CHANGES;
const needsProvider = (): boolean => ["delegate", "undelegate", "collect"].includes(chosen());
const needsAmount = (): boolean => !["rebond", "collect"].includes(chosen());

const prepare: Action = async (where, { account }) => {
  // The last review must not stay confirmable while this one loads.
  where.replaceChildren();
  const provider = needsProvider() ? one<HTMLInputElement>("#provider").value.trim().toLowerCase() : "";
  if (needsProvider() && !/^0x[0-9a-f]{40}$/.test(provider)) throw new Error("Enter the provider's address: 0x and 40 hexadecimal digits.");
  const typed = needsAmount() ? one<HTMLInputElement>("#stake-amount").value.trim().toLowerCase() : "all";
  const amount = typed === "all" ? null : baseUnits(typed);
  review(where, await CHANGES[chosen()]({ account, provider, amount, stake: await readStake(account, provider) }));
};

export function offerStaking(): void {
  const showFields = (): void => {
    one("#provider-field").hidden = !needsProvider();
    one("#amount-field").hidden = !needsAmount();
  };
  one("#stake-action").addEventListener("change", showFields);
  one("#stake-form").addEventListener("submit", (event) => {
    event.preventDefault();
    void run(one("#stake-say"), prepare);
  });
  showFields();
}
