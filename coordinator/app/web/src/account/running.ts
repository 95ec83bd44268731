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
import type { Balance, Holding, Order, Purchase } from "./api";
import { closeKey, depositOf } from "./keys";
import { showRows } from "./table";

type Row = (Node | string)[];

const JOB_KINDS = ["JOB", "METERED_JOB"];
const ACTIVE = ["STARTING", "RUNNING", "CHECKING"];
const CLOSING = "CLOSING";

/** The sessions that this page has asked to end, or that the coordinator knows as ended. */
const closing = new Set<string>();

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
    const { kind } = order.purchase;
    if (kind === "SERVICE" || kind === "CLUSTER") {
      say(where, "wait", "Look at your wallet.", `After this, its ${kind.toLowerCase()} gets no new machine. Its other machines run until you stop each.`);
    }
    const signature = await signText(wallet, account, `Assay: stop the order ${order.orderHash} and end its billing`, "It keeps running.");
    const { billing, money } = await request<{ billing: boolean; money: string }>(`/v1/jobs/${order.orderHash}/stop`, { signature, endBilling: true });
    if (billing) return say(where, "bad", "It is still billed.", `Stop it on chain with: ./assay job stop ${order.orderHash} --rpc URL`);
    say(where, ...(STOPPED[money] ?? ["wait", "The coordinator has the request.", ""]));
  });

const returnsBy = (holding?: Holding): string => (holding?.returnsAtS ? ` The rest returns by ${utc(holding.returnsAtS)}.` : "");

const capitalised = (word: string): string => word.charAt(0) + word.slice(1).toLowerCase();
const mono = (text = ""): Node | string => (text ? make("span", { class: "mono" }, text) : "–");

function sessionRow(session: Holding, state: string): Row {
  const name = `${depositOf(session.id) ? "API key" : "Session"} ${brief(session.id)}`;
  return [name, mono(session.model), dollars(session.amount), state + returnsBy(session)];
}

function cost({ price, hourly, spent }: Purchase): string {
  if (price === "0") return "";
  return hourly ? ` ${dollars(price)} an hour, and ${dollars(spent)} spent.` : ` It costs ${dollars(price)}, and is refunded only if it fails.`;
}

function orderRow({ orderHash, purchase }: Order, holding: Holding | undefined): Row {
  const link = make("a", { href: `/jobs/${orderHash}` }, `${capitalised(purchase.kind)} ${purchase.name}`);
  const money = purchase.state === CLOSING ? ` It cost ${dollars(purchase.spent)}.${returnsBy(holding)}` : cost(purchase);
  return [link, mono(purchase.runs), holding ? dollars(holding.amount) : "–", `${capitalised(purchase.state)}.${money}`];
}

/** A job at a fixed price cannot be stopped once a provider has accepted it. */
const canStop = ({ state, hourly }: Purchase): boolean => state === "STARTING" || (state === "RUNNING" && hourly);

/** An order can be stopped even if the chain cannot be read. */
export function showRunning(balance: Balance | null, orders: Order[]): void {
  const holdings = balance?.holdings ?? [];
  const where = one("#running-say");
  const sessions = holdings.filter((each) => each.kind === "SESSION");
  for (const id of balance?.closingSessions ?? []) closing.add(id);
  const open = sessions.filter((session) => !closing.has(session.id));
  const jobs = new Map(holdings.filter((each) => JOB_KINDS.includes(each.kind)).map((each) => [each.id, each]));
  const active = orders.filter((order) => ACTIVE.includes(order.purchase.state));
  const stopped = orders.filter((order) => order.purchase.state === CLOSING);
  const elsewhere = [...jobs.values()].filter((job) => ![...active, ...stopped].some((order) => order.jobId === job.id));
  showRows("#running", [
    ...active.map((order) => [...orderRow(order, jobs.get(order.jobId)), canStop(order.purchase) ? button("Stop", where, stop(order)) : ""]),
    ...elsewhere.map((job) => [`Job ${job.id}`, mono(), dollars(job.amount), `This coordinator does not list it as running.${returnsBy(job)}`, ""]),
    ...open.map((session) => [...sessionRow(session, "Includes spending that the provider has yet to claim."), button("Close", where, closeSessions([session]))]),
  ]);
  showRows("#stopped", [
    ...stopped.map((order) => orderRow(order, jobs.get(order.jobId))),
    ...sessions.filter((session) => closing.has(session.id)).map((session) => sessionRow(session, "Closing.")),
  ]);
  one("#running .empty").hidden ||= balance?.notSearched.length !== 0;
  one("#close-all").replaceChildren(open.length > 1 ? button(`Close all ${open.length} sessions`, where, closeSessions(open)) : "");
}
