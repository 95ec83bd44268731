// The session and the conversation, which this browser keeps across reloads.
import { recall, store } from "../storage";
import type { Receipt } from "./api";
import type { Session } from "./session";
import { checkReceipt, costOf, type Turn } from "./turn";

// Separate entries, so that a conversation too long for the storage cannot cost the session its key.
const SESSION = "assay:chat:session";
const ENDED = "assay:chat:ended";
const TURNS = "assay:chat:turns";
const SYSTEM = "assay:chat:system";

/** `ended` holds the sessions whose refund has not arrived yet. */
export const state: { session: Session | null; ended: Session[]; turns: Turn[]; system: string } = {
  session: JSON.parse(recall("localStorage", SESSION) ?? "null"),
  ended: JSON.parse(recall("localStorage", ENDED) ?? "[]"),
  turns: JSON.parse(recall("localStorage", TURNS) ?? "[]"),
  system: recall("localStorage", SYSTEM) ?? "",
};

for (const turn of state.turns) if (turn.state === "streaming") turn.state = "interrupted";

/** Whether the session was stored. */
export function save(): boolean {
  const stored = store("localStorage", SESSION, JSON.stringify(state.session));
  store("localStorage", ENDED, JSON.stringify(state.ended));
  store("localStorage", TURNS, JSON.stringify(state.turns));
  return stored;
}

export function saveSystemPrompt(text: string): void {
  state.system = text;
  store("localStorage", SYSTEM, text);
}

/** Checks a receipt and keeps it. The first one of a turn adds its cost to the session. */
export async function acceptReceipt(turn: Turn, receipt: Receipt): Promise<void> {
  await checkReceipt(turn, receipt);
  if (turn.receipt && turn.receipt.response !== receipt.response) throw new Error("The provider signed two different answers.");
  const { session } = state;
  if (!turn.receipt && session?.id === turn.sessionId) session.spent = String(BigInt(session.spent) + costOf(receipt));
  turn.receipt = receipt;
}

/** Calls back when another tab has opened, changed or closed the session. */
export function followOtherTabs(changed: () => void): void {
  window.addEventListener("storage", (event) => {
    if (event.key !== SESSION) return;
    state.session = JSON.parse(event.newValue ?? "null");
    changed();
  });
}
