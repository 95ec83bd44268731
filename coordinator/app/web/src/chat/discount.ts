// What a request signs to get the cached price; see docs/design/protocol/conversations.md.
import { randomHex } from "../protocol/bytes";
import { INFERENCE_RESPONSE } from "../protocol/inference";
import { parseOutput } from "./answer";
import type { Session } from "./session";
import type { Discount, Turn } from "./turn";

const RUN_TURNS_MAX = 32;
const PREFIX_ID_DIGITS = 64;

/** Continues the session's last checked answer. The device says if it no longer has that one. */
export function nextDiscount({ id, cachedPrice }: Session, earlier: Turn[]): Discount | undefined {
  if (cachedPrice === undefined) return undefined;
  const first = { cachedPrice, predecessor: `0x${"0".repeat(PREFIX_ID_DIGITS)}`, run: String(BigInt(randomHex(7))), runSpent: "0" };
  const last = earlier.filter((turn) => turn.sessionId === id && turn.state === "verified").at(-1);
  const prefix = last?.output && parseOutput(last.output).prefix;
  if (!prefix || !last?.discount || !last.receipt) return first;
  const predecessor = `0x${prefix.slice(0, PREFIX_ID_DIGITS)}`;
  const { run, runSpent } = last.discount;
  const isFull = earlier.filter((turn) => turn.discount?.run === run).length >= RUN_TURNS_MAX;
  if (isFull || last.replaced || last !== earlier.at(-1)) return { ...first, predecessor };
  const { amount } = INFERENCE_RESPONSE.parse(last.receipt.response);
  return { cachedPrice, predecessor, run, runSpent: String(BigInt(runSpent) + BigInt(amount)) };
}
