// An answer's receipt as a file, for the download and for the Verify page.
import { recall } from "../storage";
import type { Turn } from "./turn";

export const TURNS = "assay:chat:turns";

export const storedTurns = (): Turn[] => JSON.parse(recall("localStorage", TURNS) ?? "[]");

export function receiptFile(turn: Turn): string {
  const content = turn.output === undefined || turn.payload === "" ? {} : { payload: turn.payload, output: turn.output };
  return JSON.stringify({ ...turn.receipt, ...content }, null, 2);
}

/** Undefined unless this browser has that answer, with its receipt. */
export function storedReceipt(id: string): string | undefined {
  const turn = storedTurns().find((each) => each.id === id && each.receipt);
  return turn && receiptFile(turn);
}
