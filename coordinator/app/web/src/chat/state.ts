// The session and the conversation, which this browser keeps across reloads and shares between its tabs.
import { recall, store } from "../storage";
import type { Receipt } from "./api";
import { storedTurns, TURNS } from "./receipt";
import type { Session } from "./session";
import { checkReceipt, costOf, type Turn } from "./turn";

// Separate entries, so that a conversation too long for the storage cannot cost the session its key.
const SESSION = "assay:chat:session";
const ENDED = "assay:chat:ended";
const SYSTEM = "assay:chat:system";

/** Browsers allow about five million characters, and sessions and API keys need some of them. */
const TURNS_CHARACTERS_MAX = 2_000_000;

const storedSession = (): Session | null => JSON.parse(recall("localStorage", SESSION) ?? "null");
const storedEnded = (): Session[] => JSON.parse(recall("localStorage", ENDED) ?? "[]");

/** `ended` holds the sessions whose refund has not arrived yet. */
export const state: { session: Session | null; ended: Session[]; turns: Turn[]; system: string } = {
  session: storedSession(),
  ended: storedEnded(),
  turns: storedTurns(),
  system: recall("localStorage", SYSTEM) ?? "",
};

for (const turn of state.turns) if (turn.state === "streaming") turn.state = "interrupted";

/** Edits the stored sessions, because this tab's copy can lack another tab's key. Returns whether the session was stored. */
export function changeSessions(edit: () => void): boolean {
  state.session = storedSession();
  state.ended = storedEnded();
  edit();
  const stored = store("localStorage", SESSION, JSON.stringify(state.session));
  store("localStorage", ENDED, JSON.stringify(state.ended));
  return stored;
}

/** Each request repeats the conversation, so the oldest requests go first. Their answers and receipts stay. */
function dropOldPayloads(turns: Turn[]): void {
  let excess = JSON.stringify(turns).length - TURNS_CHARACTERS_MAX;
  for (const turn of turns) {
    if (excess <= 0) return;
    excess -= turn.payload.length;
    turn.payload = "";
  }
}

/** Changes only this turn in the storage, where other tabs keep theirs. Returns whether it is stored. */
export function saveTurn(turn: Turn): boolean {
  const turns = storedTurns();
  const index = turns.findIndex((each) => each.id === turn.id);
  // Another tab may have taken this turn for an interrupted one, and fetched its receipt.
  if (turns[index]?.state === "verified" && turn.state !== "verified") return true;
  turns[index < 0 ? turns.length : index] = { ...turn };
  dropOldPayloads(turns);
  return store("localStorage", TURNS, JSON.stringify(turns));
}

export function deleteTurns(isDeleted: (turn: Turn) => boolean): void {
  state.turns = state.turns.filter((turn) => !isDeleted(turn));
  store("localStorage", TURNS, JSON.stringify(storedTurns().filter((turn) => !isDeleted(turn))));
}

/** Takes over what another tab changed, and keeps what is only here. Its answers appear once they are complete. */
function adoptTurns({ oldValue, newValue }: StorageEvent): void {
  const texts = (stored: string | null): Map<string, string> => new Map((JSON.parse(stored ?? "[]") as Turn[]).map((turn) => [turn.id, JSON.stringify(turn)]));
  const [before, after] = [texts(oldValue), texts(newValue)];
  const turns = new Map(state.turns.map((turn) => [turn.id as string, turn]));
  for (const id of new Set([...before.keys(), ...after.keys()])) {
    if (before.get(id) === after.get(id) || turns.get(id)?.state === "streaming") continue;
    const turn: Turn | null = JSON.parse(after.get(id) ?? "null");
    if (turn === null) turns.delete(id);
    else if (turn.state !== "streaming") turns.set(id, turn);
  }
  state.turns = [...turns.values()].sort((a, b) => a.askedAtMs - b.askedAtMs);
}

export function saveSystemPrompt(text: string): void {
  state.system = text;
  store("localStorage", SYSTEM, text);
}

/** Checks a receipt and keeps it. The first one of a turn adds its cost to the session. */
export async function acceptReceipt(turn: Turn, receipt: Receipt): Promise<void> {
  await checkReceipt(turn, receipt);
  if (turn.receipt && turn.receipt.response !== receipt.response) throw new Error("The provider signed two different answers.");
  changeSessions(() => {
    const { session } = state;
    if (!turn.receipt && session?.id === turn.sessionId) session.spent = String(BigInt(session.spent) + costOf(receipt));
  });
  turn.receipt = receipt;
}

/** Calls back when another tab has changed the session or the conversation. */
export function followOtherTabs(changed: (before: Session | null) => void): void {
  window.addEventListener("storage", (event) => {
    const before = state.session;
    if (event.key === SESSION) state.session = storedSession();
    else if (event.key === ENDED) state.ended = storedEnded();
    else if (event.key === TURNS) adoptTurns(event);
    else return;
    changed(before);
  });
}
