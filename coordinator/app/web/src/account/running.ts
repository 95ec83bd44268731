// An account's open sessions and orders. The wallet's signature ends each of them, without gas.
import { call, listOffers, type SessionState } from "../chat/api";
import type { Connection } from "../connection";
import { make, one, say } from "../dom";
import { request } from "../http";
import { readNetwork } from "../network";
import { SESSION_CLOSE } from "../protocol/inference";
import { assayDomain } from "../protocol/structs";
import { signText, signTyped } from "../wallets";
import { type Action, brief, button, dollars, onChain, utc } from "./actions";
import type { Balance, Holding, Order } from "./api";
import { closeKey, depositOf } from "./keys";
import { showRows } from "./table";

const ORDER_NAMES = { JOB: "Job", RENTAL: "Rental", SERVICE: "Service", CLUSTER: "Cluster node" };
const JOB_KINDS = ["JOB", "METERED_JOB"];
const NOT_STARTED = ["SUBMITTED", "NONE", "FUNDED", "ASSIGNED"];
const STARTED = ["RUNNING", "CHECKPOINTED", "COMMITTED"];
const HOUR_S = 3600n;

/** The sessions and orders that this page has asked to end. */
const closing = new Set<string>();
const stopped = new Set<string>();

export const isRunning = (holding: Holding): boolean => holding.kind === "SESSION" || JOB_KINDS.includes(holding.kind);

async function closeBySignature({ wallet, account }: Connection, session: Holding): Promise<void> {
  // After an upgrade, an old session belongs to the old market.
  const market = session.release?.to ?? (await listOffers()).market;
  const domain = assayDomain(readNetwork().chainId, market);
  const signature = await signTyped(wallet, account, SESSION_CLOSE.typedData({ session: session.id }, domain), "The session stays open.");
  await call<SessionState>(`sessions/${session.id}/close`, { signature });
}

async function closeSession(connection: Connection, session: Holding): Promise<void> {
  const deposit = depositOf(session.id);
  await (deposit ? closeKey(deposit) : closeBySignature(connection, session));
  closing.add(session.id);
}

const closeSessions = (sessions: Holding[]): Action =>
  onChain(async (where, connection) => {
    for (const [index, session] of sessions.entries()) {
      say(where, "wait", "Look at your wallet.", `It asks for signature ${index + 1} of ${sessions.length}, and you pay no gas.`);
      await closeSession(connection, session);
    }
    say(where, "good", sessions.length === 1 ? "The session has ended." : "The sessions have ended.", "A row disappears when the rest is back in your wallet.");
  });

/** By the coordinator's word for what becomes of the money. */
const STOPPED: Record<string, [kind: "good" | "wait", title: string, text: string]> = {
  NOTHING_PAID: ["good", "It is stopped.", "Nothing was paid."],
  IN_FLIGHT: ["wait", "The order's transaction is pending.", "If it starts, stop it again."],
  REFUND_AT_DEADLINE: ["good", "It is stopped.", "Its escrow is refunded at its deadline."],
  REFUND_UNLESS_ACCEPTED: ["wait", "No other provider will be tried.", "Its escrow is refunded at its deadline, unless the chosen provider accepts first."],
  RUNS_ON: ["wait", "A provider has started the job.", "It is paid if it delivers, and the job is not retried."],
  STOP_ON_CHAIN: ["good", "It is stopped, and billing has ended.", "The rest of its escrow is refunded when it closes on chain."],
  OVER: ["good", "It had already ended.", ""],
};

const stop = (order: Order): Action =>
  onChain(async (where, { wallet, account }) => {
    if (order.kind === "SERVICE" || order.kind === "CLUSTER") {
      say(where, "wait", "Look at your wallet.", `After this, its ${order.kind.toLowerCase()} gets no new machine. Its other machines run until you stop each.`);
    }
    const signature = await signText(wallet, account, `Assay: stop the order ${order.orderHash} and end its billing`, "It keeps running.");
    const { billing, money } = await request<{ billing: boolean; money: string }>(`/v1/jobs/${order.orderHash}/stop`, { signature, endBilling: true });
    if (billing) return say(where, "bad", "It is still billed.", `Stop it on chain with: ./assay job stop ${order.orderHash} --rpc URL`);
    stopped.add(order.orderHash);
    say(where, ...(STOPPED[money] ?? ["wait", "The coordinator has the request.", ""]));
  });

const returnsBy = (holding?: Holding): string => (holding?.returnsAtS ? ` The rest returns by ${utc(holding.returnsAtS)}.` : "");

function sessionRow(session: Holding, where: HTMLElement): (Node | string)[] {
  const name = `${depositOf(session.id) ? "API key" : "Session"} ${brief(session.id)}`;
  if (closing.has(session.id)) return [name, dollars(session.amount), `Ended.${returnsBy(session)}`, ""];
  return [name, dollars(session.amount), `Includes spending that the provider has yet to claim.${returnsBy(session)}`, button("Close", where, closeSessions([session]))];
}

function orderRow(order: Order, holding: Holding | undefined, where: HTMLElement): (Node | string)[] {
  const link = make("a", { href: `/jobs/${order.orderHash}` }, `${ORDER_NAMES[order.kind]} ${order.service || brief(order.orderHash)}`);
  const row = (state: string, action: Node | string = ""): (Node | string)[] => [link, holding ? dollars(holding.amount) : "–", state, action];
  const { metered } = order;
  if (NOT_STARTED.includes(order.state) && stopped.has(order.orderHash)) return row(`Stopped before it started.${returnsBy(holding)}`);
  if (NOT_STARTED.includes(order.state)) return row("Waiting for a provider.", button("Stop", where, stop(order)));
  if (!metered) return row("Running. It is refunded only if it fails.");
  if (!metered.billing) return row(`Stopped, at a cost of ${dollars(metered.spent)}.${returnsBy(holding)}`);
  return row(`${dollars(BigInt(metered.paidPerSecond) * HOUR_S)} an hour, and ${dollars(metered.spent)} so far.`, button("Stop", where, stop(order)));
}

/** An order can be stopped even if the chain cannot be read. */
export function showRunning(balance: Balance | null, orders: Order[]): void {
  const holdings = balance?.holdings ?? [];
  const where = one("#running-say");
  const sessions = holdings.filter((each) => each.kind === "SESSION");
  const jobs = new Map(holdings.filter((each) => JOB_KINDS.includes(each.kind)).map((each) => [each.id, each]));
  const shown = orders.filter((order) => [...NOT_STARTED, ...STARTED].includes(order.state));
  const elsewhere = [...jobs.values()].filter((job) => !shown.some((order) => order.jobId === job.id));
  showRows("#running", [
    ...shown.map((order) => orderRow(order, jobs.get(order.jobId), where)),
    ...elsewhere.map((job) => [`Job ${job.id}`, dollars(job.amount), `This coordinator does not list it as running.${returnsBy(job)}`, ""]),
    ...sessions.map((session) => sessionRow(session, where)),
  ]);
  one("#running .empty").hidden ||= balance?.notSearched.length !== 0;
  const open = sessions.filter((session) => !closing.has(session.id));
  one("#close-all").replaceChildren(open.length > 1 ? button(`Close all ${open.length} sessions`, where, closeSessions(open)) : "");
}
