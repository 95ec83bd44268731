// What the contracts hold besides running purchases: refunds, stake, deposits and rewards.
import type { WalletCall } from "../deposit";
import { withdraw } from "../credit";
import { one, say } from "../dom";
import type { Hex } from "../protocol/bytes";
import { type Action, brief, button, dollars, onChain, review, transact, utc } from "./actions";
import { type Balance, type Holding, readBalance } from "./api";
import { isRunning } from "./running";
import { showRows } from "./table";

const WORDS: Record<string, [name: string, note: string]> = {
  CREDIT: ["Credit", "Refunds, pay and deposits, ready to withdraw or stake."],
  CLAIMABLE: ["Finished jobs", "The network moves this to your credit."],
  PENDING: ["Pending", "It becomes credit when its jobs' challenge windows end."],
  DISPUTED_JOB: ["Disputed job", "The ruling decides how much returns."],
  QUESTION: ["Question", "It is refunded only if unanswered."],
  INSURANCE: ["Insurance", ""],
  DISPUTE_BOND: ["Dispute bond", "The dispute decides whether it returns."],
  STAKE: ["Stake", "Unbond it below."],
  DELEGATION: ["Delegated to", "What the provider pays its delegators is added to it. Undelegate it below."],
  ORACLE_STAKE: ["Stake of oracle", "Unbond it with ./assay oracle exit."],
  UNBONDING: ["Unbonding", "It can be slashed until you collect it."],
  SEAT_DEPOSIT: ["Panel deposit", "It returns with ./assay seat leave."],
  MODEL_DEPOSIT: ["Deposit for model", ""],
  RESERVE: ["Inference reserve", "It returns with ./assay agent inference leave."],
  HELD_PAY: ["Held pay", "It is paid after its audits, less fees and penalties."],
  REWARD: ["Rewards from", "They can be vetoed until they are due."],
};

/** Without a receipt, only a smaller amount is proof. A provider's holdings also grow, and an incomplete read omits some. */
async function isCollected(account: Hex, before: Holding, hasSucceeded: boolean): Promise<boolean> {
  const { holdings, notSearched } = await readBalance(account);
  const now = holdings.find(({ kind, id, release }) => kind === before.kind && id === before.id && release?.data === before.release?.data);
  if (hasSucceeded) return now?.amount !== before.amount;
  return now ? BigInt(now.amount) < BigInt(before.amount) : notSearched.length === 0;
}

function collect(holding: Holding, release: WalletCall): Action {
  const action: Action = async (where, connection) => {
    await transact(where, connection, "Collect the amount that is due.", release, (hasSucceeded) => isCollected(connection.account, holding, hasSucceeded));
    say(where, "good", "It is collected.", "Withdraw any credit that it gave you.");
  };
  const waiting = holding.kind === "UNBONDING" ? "None for the part that is due. What you unbonded later stays until its own time." : "None.";
  return async (where) => review(where, { title: `Collect up to ${dollars(holding.amount)}.`, waiting, risk: "None. It can go only to this account.", action });
}

function row(holding: Holding, nowS: number, where: HTMLElement): (Node | string)[] {
  const [name, note] = WORDS[holding.kind] ?? [holding.kind, ""];
  const { returnsAtS } = holding;
  const first = [`${name} ${holding.kind === "DELEGATION" ? holding.id : brief(holding.id)}`.trim(), dollars(holding.amount)];
  if (holding.kind === "CREDIT") return [...first, note, button("Withdraw", where, onChain(withdraw))];
  if (holding.release && returnsAtS !== undefined && returnsAtS <= nowS) {
    return [...first, holding.kind === "CLAIMABLE" ? note : "Due now.", button("Collect", where, collect(holding, holding.release))];
  }
  return [...first, returnsAtS ? `Due at ${utc(returnsAtS)}. ${note}` : note, ""];
}

export function showHeld({ holdings, chainTimeS }: Balance): void {
  const rows = holdings.filter((each) => !isRunning(each)).map((each) => row(each, chainTimeS, one("#held-say")));
  showRows("#held", rows);
}
