// What only a chain can say of a receipt that is good by itself. The endpoint is believed about the chain, and about nothing else.
import { calldata, hash, hashText, part, uint, type Hex } from "./protocol/bytes";
import type { Receipt } from "./protocol/receipt-file";
import type { Check } from "./protocol/receipt";
import { REPORT, assayDomain } from "./protocol/structs";

const STATES = ["NONE", "FUNDED", "ASSIGNED", "RUNNING", "CHECKPOINTED", "COMMITTED", "REPORTED", "DISPUTED", "FINAL", "REFUNDED", "CANCELLED", "EXPIRED"];
const CARD = "(bytes32,address,address,uint40,uint96)";
const OUTCOME = "(uint8,uint96,bytes32,uint40)";
/** The verdict codes OK and PARTIAL. */
const PAYING = [1n, 2n];
const CHECKPOINT = 6n;
const OTHER_JOB = "the chain has other terms or another verdict for this job, for example after an appeal";

/** The first range of a log query. It is halved while the endpoint refuses it. */
const BLOCKS_EACH = 500;
/** A report is good for an hour; whoever writes a receipt could name an age. */
const BLOCKS_MAX = 200 * BLOCKS_EACH;
const RETRIES_MAX = 5;

type Ask = <T>(method: string, ...params: unknown[]) => Promise<T>;
type Log = { data: Hex };

const word = (answer: Hex, index: number): Hex => part(answer, 32 * index, 32 * index + 32);
const quantity = (value: number): string => `0x${value.toString(16)}`;

/** Asks one endpoint whether committee, job and report are as the receipt says. */
export async function askChain(url: string, receipt: Receipt["authenticated"]): Promise<{ checks: Check[]; state: string }> {
  const { deployment: d, committee } = receipt;
  const ask: Ask = (method, ...params) => rpc(url, method, params);
  const read = (to: string, data: Hex) => ask<Hex>("eth_call", { to, data }, "latest");
  const checks: Check[] = [];
  const same = (name: string, got: unknown, want: unknown) => {
    checks.push({ name, passed: got === want, detail: got === want ? "" : `expected ${want}, got ${got}` });
    return got === want;
  };
  const metered = d["meteredMarket"] !== "";
  const market = metered ? d["meteredMarket"]! : d["market"]!;

  if (!same("chain", String(BigInt(await ask<Hex>("eth_chainId"))), d["chainId"])) return { checks, state: "UNKNOWN" };
  const codes = [await ask<Hex>("eth_getCode", market, "latest"), await ask<Hex>("eth_getCode", d["settlement"], "latest")];
  if (!same("chain.code", codes.every((code) => code.length > 2), true)) return { checks, state: "UNKNOWN" };
  same("chain.committee", await read(d["committee"]!, calldata("epochDigest(uint64)", committee.epoch)), committee.digest);

  const id = part(receipt.leaf.data as Hex, 0, 8);
  const job = await read(market, calldata("job(uint64)", id));
  const state = STATES[Number(word(job, 0))] ?? "UNKNOWN";
  const { card, outcome } = await terms(read, market, receipt);
  const isThisJob = metered
    ? await isMeteredVerdict(ask, receipt, card, outcome)
    : BigInt(await read(market, calldata(`isReportedAs(uint64,${CARD},${OUTCOME})`, id, ...card, ...outcome, word(job, 1)))) === 1n;
  checks.push({ name: "chain.job", passed: isThisJob, detail: isThisJob ? "" : OTHER_JOB });
  same("chain.epoch", String(BigInt(word(job, metered ? 6 : 2))), committee.epoch);
  same("chain.settled", ["REPORTED", "FINAL"].includes(state), true);
  same("chain.report", await isReported(ask, receipt), true);
  const slashed = !metered && BigInt(word(job, 7)) === 1n;
  return { checks, state: slashed ? `${state}, slashed` : state };
}

/** What a market keeps the hash of: all of it is in the receipt but the device's owner and number, which never change. */
async function terms(read: (to: string, data: Hex) => Promise<Hex>, market: string, receipt: Receipt["authenticated"]): Promise<{ card: Hex[]; outcome: Hex[] }> {
  const { leaf, order, offer, report } = receipt;
  const data = leaf.data as Hex;
  const registry = part(await read(market, calldata("devices()")), 12, 32);
  const device = await read(registry, calldata("deviceOf(address)", part(data, 72, 92)));
  const verdict = part(report.verdicts as Hex, 53 * leaf.index, 53 * leaf.index + 53);
  return {
    card: [hash(part(data, 8, 72)), order["consumer"] as Hex, word(device, 0), word(device, 1), uint(BigInt(offer.message["price"]!), 32)],
    outcome: [part(verdict, 8, 9), part(verdict, 9, 21), part(verdict, 21, 53)],
  };
}

/** A metered job's outcome also holds what the verdict moved and when its challenge window ends. Only the verdict's event states those. */
async function isMeteredVerdict(ask: Ask, receipt: Receipt["authenticated"], card: Hex[], outcome: Hex[]): Promise<boolean> {
  const market = receipt.deployment["meteredMarket"]!;
  const read = (data: Hex) => ask<Hex>("eth_call", { to: market, data }, "latest");
  const id = part(receipt.leaf.data as Hex, 0, 8);
  const [code, cumulativePaid, resultHash] = outcome as [Hex, Hex, Hex];
  const topics = [hashText("RateVerdict(uint64,uint8,uint96,uint96,uint40,bytes32,uint96)"), uint(BigInt(id), 32)];
  const event = await findLog(ask, receipt.report, market, topics, (log) => BigInt(word(log.data, 0)) !== CHECKPOINT);
  if (!event) return false;
  // After a verdict that pays nothing, the event's total still includes vouchers.
  if (PAYING.includes(BigInt(code)) && BigInt(word(event.data, 5)) !== BigInt(cumulativePaid)) return false;
  const paid = BigInt(word(event.data, 1));
  const moved = paid + BigInt(word(event.data, 2));
  const shown = [id, ...card, code, paid, moved, resultHash, word(event.data, 3), 1n];
  try {
    // The ABI puts an offset and a length before the bytes.
    await read(calldata("disputedJob(bytes)", 32n, BigInt(32 * shown.length), ...shown));
    return true;
  } catch (error) {
    // The view reverts if the market has the hash of another verdict.
    if (/revert/i.test(String(error))) return false;
    throw error;
  }
}

async function isReported(ask: Ask, { deployment: d, report }: Receipt["authenticated"]): Promise<boolean> {
  const { epoch, seq } = report.message;
  const topics = [hashText("ReportAccepted(uint64,uint64,bytes32,bytes32,uint16)"), uint(BigInt(epoch!), 32), uint(BigInt(seq!), 32)];
  const digest = REPORT.digest(report.message, assayDomain(d["chainId"]!, d["settlement"] as Hex));
  return (await findLog(ask, report, d["settlement"]!, topics, (log) => word(log.data, 0) === digest)) !== undefined;
}

/** Returns the first matching log between the two times that a report names. Only then can the report have been accepted. */
async function findLog(ask: Ask, report: Receipt["authenticated"]["report"], address: string, topics: Hex[], matches: (log: Log) => boolean): Promise<Log | undefined> {
  const { observedAt, validUntil } = report.message;
  const timeOf = async (block: number) => Number((await ask<{ timestamp: Hex }>("eth_getBlockByNumber", quantity(block), false)).timestamp);
  const head = Number(await ask<Hex>("eth_blockNumber"));
  let [from, after] = [0, head];
  while (from < after) {
    const middle = Math.floor((from + after) / 2);
    if ((await timeOf(middle)) < Number(observedAt)) from = middle + 1;
    else after = middle;
  }
  const end = Math.min(head, from + BLOCKS_MAX - 1);
  let blocks = BLOCKS_EACH;
  while (from <= end && (await timeOf(from)) <= Number(validUntil)) {
    const to = Math.min(end, from + blocks - 1);
    const filter = { address, topics, fromBlock: quantity(from), toBlock: quantity(to) };
    try {
      const found = (await ask<Log[]>("eth_getLogs", filter)).find(matches);
      if (found) return found;
      from = to + 1;
    } catch (refusal) {
      if (to === from) throw refusal;
      blocks = Math.floor((to - from + 1) / 2);
    }
  }
  return undefined;
}

/** Retry-After holds seconds or a date. A browser sees it only if the endpoint exposes it. */
function retryAfterMs(header: string): number {
  const ms = /^\d+$/.test(header) ? 1000 * Number(header) : Date.parse(header) - Date.now();
  return Math.min(60_000, Math.max(1000, ms || 0));
}

async function rpc<T>(url: string, method: string, params: unknown[], retries = RETRIES_MAX): Promise<T> {
  const answer = await fetch(url, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ jsonrpc: "2.0", id: 1, method, params }),
  });
  if (answer.status === 429 && retries > 0) {
    await new Promise((resolve) => setTimeout(resolve, retryAfterMs(answer.headers.get("retry-after") ?? "")));
    return rpc(url, method, params, retries - 1);
  }
  const { result, error } = (await answer.json()) as { result?: T; error?: { message: string } };
  if (error || result === undefined || result === null) throw new Error(`${method}: ${error?.message ?? "no answer"}`);
  return result;
}
