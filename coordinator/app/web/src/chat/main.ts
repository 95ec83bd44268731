// The Chat page.
import { make, one, say } from "../dom";
import { needsGas, offerGas } from "../gas";
import { ApiError } from "../http";
import { baseUnits } from "../money";
import type { Hex } from "../protocol/bytes";
import { fundedTestWallet } from "../test-wallet";
import { type Wallet, walletAppLinks, walletButtons, WalletProblem } from "../wallets";
import { call, type Listing, listOffers, type Offer, type Receipt, type SessionState, stream } from "./api";
import { nextDiscount } from "./discount";
import { offerPrices, priceWords, showModels } from "./models";
import { chatOffers, endSession, type Session, signSession, termsOf } from "./session";
import { acceptReceipt, changeSessions, deleteTurns, followOtherTabs, saveSystemPrompt, saveTurn, state } from "./state";
import { type Discount, type Prompt, signedText, signTurn, type Turn } from "./turn";
import { dollars, elementOf, showTurn, showTurnSoon } from "./view";

const POLL_MS = 2000;
const RECEIPT_WAIT_MS = 5 * 60_000;

const BUDGET_LOW = "The rest of the budget cannot cover a full answer. Close this session and start another.";
const ADVICE: Record<string, string> = {
  AMOUNT_TOO_LOW: BUDGET_LOW,
  SESSION_EXHAUSTED: BUDGET_LOW,
  DEVICE_UNAVAILABLE: "The provider is not available. Try again, or close this session and start another.",
};

const status = one("#say");
const models = one<HTMLSelectElement>("#model");
const question = one<HTMLTextAreaElement>("#question");
const system = one<HTMLTextAreaElement>("#system");
const hasTestMoney = document.querySelector("#test-money") !== null;

let offers = new Map<string, Offer>();
let answering: AbortController | null = null;

const chosenBudget = (): bigint => baseUnits(one<HTMLInputElement>("#budget").value);

function show(): void {
  const { session } = state;
  const offer = offers.get(models.value);
  one("#prices").textContent = offer ? offerPrices(offer) : "";
  one("#start").hidden = session !== null || offers.size === 0;
  one("#session").hidden = session === null;
  one("#stop").hidden = answering === null;
  one("#clear").hidden = answering !== null || state.turns.length === 0;
  one("#retry").hidden = one("#clear").hidden || session?.state !== "open";
  one<HTMLButtonElement>("#send").disabled = session?.state !== "open" || answering !== null;
  one<HTMLButtonElement>("#close").disabled = session?.state !== "open" || answering !== null;
  if (!session) return;
  one("#session-model").textContent = session.model;
  one("#session-prices").textContent = priceWords(termsOf(session), session.cachedPrice, session.surchargePercent);
  const payer = termsOf(session).consumer;
  one("#session-payer").textContent = `${payer.slice(0, 6)}…${payer.slice(-4)}`;
  one("#session-budget").textContent = dollars(termsOf(session).budget);
  one("#session-spent").textContent = dollars(session.spent);
  one("#audit-price").textContent = `(${1 + session.auditFactor} times the price)`;
}

function showAll(): void {
  one("#turns").replaceChildren();
  state.turns.forEach(showTurn);
  show();
}

/** Runs a step that the user started, and shows its error. */
function act(failure: string, step: () => Promise<void>): void {
  step()
    .catch((e: Error) => say(status, "bad", e instanceof WalletProblem ? e.title : failure, e.message))
    .finally(show);
}

async function loadOffers(): Promise<Listing> {
  const listing = await listOffers();
  offers = await chatOffers(listing);
  showModels(models, offers);
  if (offers.size === 0 && !state.session) await explainNoOffer();
  return listing;
}

async function explainNoOffer(): Promise<void> {
  const sleeping = await chatOffers(await listOffers("&sleeping=true"));
  if (sleeping.size === 0) say(status, "wait", "No provider offers a chat model now.", "Reload this page later.");
  else say(status, "wait", "Every chat model is asleep.", "This page cannot wake one. A request through ./assay proxy does.");
}

function showOffers(): void {
  act("The offers cannot be loaded.", async () => void (await loadOffers()));
}

function startWithTestMoney(): void {
  const button = one<HTMLButtonElement>("#start button");
  button.disabled = true;
  say(status, "wait", "Getting test money.", "This takes one block.");
  act("The session was not opened.", async () => {
    try {
      await start(await fundedTestWallet(chosenBudget()));
    } finally {
      button.disabled = false;
    }
  });
}

function chooseWallet(): void {
  const buttons = walletButtons("Open a session", (wallet) => {
    say(status, "wait", "Look at your wallet.", "It asks for one signature, and you pay no gas.");
    act("The session was not opened.", () => start(wallet));
  });
  const testMoney = hasTestMoney ? make("button", { class: "button wallet", type: "button" }, "Use test money instead") : null;
  testMoney?.addEventListener("click", startWithTestMoney);
  if (buttons.length > 0) say(status, "wait", "Choose a wallet.", "", ...buttons, testMoney);
  else if (hasTestMoney) startWithTestMoney();
  else say(status, "wait", "This browser has no wallet.", "Install one that you trust and reload this page, or use ./assay proxy.", walletAppLinks());
}

/** Another tab or click may have opened one while the wallet was asked. A second would replace its key. */
function requireNoSession(): void {
  if (state.session) throw new Error("Another session is already open. Nothing was paid.");
}

async function start(wallet: Wallet): Promise<void> {
  const [model, shownPrices] = [models.value, one("#prices").textContent];
  const listing = await loadOffers();
  const offer = offers.get(model);
  const budget = chosenBudget();
  if (!offer || offerPrices(offer) !== shownPrices) throw new Error("The offer has changed. Check it and start again.");
  if (budget < BigInt(listing.depositMin)) throw new Error(`The smallest budget is ${dollars(listing.depositMin)}.`);
  requireNoSession();
  const signed = await signSession(wallet, listing, offer, budget);
  const isStored = changeSessions(() => {
    requireNoSession();
    state.session = signed;
  });
  if (!isStored) {
    state.session = null;
    throw new Error("This browser does not let the page store the session's key. Nothing was paid.");
  }
  say(status, "wait", "Opening the session.", "This takes one block.");
  show();
  await updateSession(signed);
}

function applySessionState(session: Session, now: SessionState): void {
  if (state.session?.id !== session.id || now.state === state.session.state || now.state === "opening") return;
  changeSessions(() => {
    if (state.session?.id !== session.id) return;
    state.session.state = now.state;
    if (now.state === "open") return;
    state.ended.push(state.session);
    state.session = null;
  });
  if (now.state === "open") {
    say(status, "good", "The session is open.");
  } else {
    status.replaceChildren();
    say(one("#refund"), "wait", "The session has ended.", `The rest returns to your wallet once the provider confirms the total, or in ${Math.ceil(session.noticeS / 60)} min.`);
    showOffers();
  }
  show();
}

async function updateRefund(session: Session): Promise<void> {
  const now = await call<SessionState>(`sessions/${session.id}`);
  if (now.state !== "closed") return;
  const refund = BigInt(termsOf(session).budget) - BigInt(now.spent);
  say(one("#refund"), "good", `${dollars(refund)} was refunded to your wallet.`, `The session cost ${dollars(now.spent)}.`);
  changeSessions(() => {
    state.ended = state.ended.filter((each) => each.id !== session.id);
  });
}

/** Opens the session, or learns that it has ended. */
async function updateSession(session: Session): Promise<void> {
  try {
    const opening = session.state === "opening";
    applySessionState(session, await (opening ? call<SessionState>("sessions", session.payment) : call<SessionState>(`sessions/${session.id}`)));
  } catch (e) {
    const isOver = e instanceof ApiError && (session.state === "opening" ? e.status < 500 || e.code === "DEVICE_UNAVAILABLE" : e.code === "SESSION_UNKNOWN");
    if (isOver || session.state === "opening") say(status, "bad", "The session is not open.", (e as Error).message);
    if (needsGas(e)) void offerGas(status, termsOf(session).consumer as Hex, BigInt(termsOf(session).budget));
    if (isOver) {
      changeSessions(() => {
        if (state.session?.id === session.id) state.session = null;
      });
      show();
    }
  }
}

async function updateReceipt(turn: Turn): Promise<void> {
  const mayArrive = turn.state === "interrupted" && Date.now() < turn.askedAtMs + RECEIPT_WAIT_MS;
  if (turn.receipt ? turn.receipt.audit.state !== "pending" : !mayArrive) return;
  const receipt = await call<Receipt>(`receipts/${turn.id}`);
  if (receipt.audit.state === turn.receipt?.audit.state || !state.turns.includes(turn)) return;
  await acceptReceipt(turn, receipt);
  saveTurn(turn);
  showTurn(turn);
  show();
}

async function poll(): Promise<void> {
  if (!document.hidden) {
    // A failed update is repeated by the next poll.
    await Promise.allSettled([state.session && updateSession(state.session), ...state.ended.map(updateRefund), ...state.turns.map(updateReceipt)]);
  }
  setTimeout(poll, POLL_MS);
}

async function receiveAnswer(session: Session, turn: Turn, body: object, signal: AbortSignal): Promise<void> {
  showTurn(turn);
  const result = await stream(body, signal, (text) => {
    turn.answer += text;
    showTurnSoon(turn);
  }).catch((e: unknown) => {
    if (e instanceof ApiError) throw e;
    turn.state = "interrupted";
  });
  if (!result) return;
  await acceptReceipt(turn, result.receipt);
  turn.answer = signedText(session, turn, result);
  turn.output = result.output;
  turn.state = "verified";
}

/** Returns the turn, and the code of the refusal if there was one. */
async function attempt(session: Session, prompt: Prompt, discount: Discount | undefined, signal: AbortSignal): Promise<[Turn, string]> {
  const [turn, body] = await signTurn(session, prompt, discount);
  state.turns = [...state.turns, turn];
  saveTurn(turn);
  if (question.value === turn.question) question.value = "";
  let code = "";
  await receiveAnswer(session, turn, body, signal).catch((e: Error) => {
    code = (e instanceof ApiError && e.code) || "";
    Object.assign(turn, { state: "failed", problem: ADVICE[code] ?? e.message, answer: "" });
    question.value ||= turn.question;
  });
  if (!saveTurn(turn)) say(status, "bad", "This browser cannot store the answer.", "Download the receipts that you need, and clear the conversation.");
  showTurn(turn);
  return [turn, code];
}

async function ask(session: Session, text: string): Promise<void> {
  answering = new AbortController();
  const { signal } = answering;
  try {
    show();
    const prompt = { system: state.system, earlier: state.turns, question: text, audit: one<HTMLInputElement>("#audit").checked };
    const [turn, code] = await attempt(session, prompt, nextDiscount(session, state.turns), signal);
    if (code === "NOT_CACHED") {
      deleteTurns((each) => each.id === turn.id);
      elementOf(turn)?.remove();
      await attempt(session, prompt, nextDiscount(session, []), signal);
    }
  } finally {
    answering = null;
  }
}

async function retry(session: Session): Promise<void> {
  const last = state.turns.at(-1);
  if (!last) return;
  last.replaced = true;
  saveTurn(last);
  showTurn(last);
  await ask(session, last.question);
}

function on(selector: string, type: string, handler: (session: Session | null) => void): void {
  one(selector).addEventListener(type, (event) => {
    event.preventDefault();
    handler(state.session);
  });
}

on("#model", "change", show);
on("#start", "submit", chooseWallet);
on("#ask", "submit", (session) => session && act("The message was not sent.", () => ask(session, question.value)));
on("#retry", "click", (session) => session && act("The message was not sent.", () => retry(session)));
on("#system", "input", () => saveSystemPrompt(system.value));
on("#stop", "click", () => answering?.abort());
on("#close", "click", (session) => session && act("The session was not closed.", async () => applySessionState(session, await endSession(session))));
on("#clear", "click", () => {
  deleteTurns(() => true);
  showAll();
});
question.addEventListener("keydown", (event) => {
  if (event.key !== "Enter" || event.shiftKey || event.isComposing) return;
  event.preventDefault();
  one("#send").click();
});

system.value = state.system;
one<HTMLDetailsElement>("#instructions").open = state.system !== "";
followOtherTabs((before) => {
  if (state.session?.state === "open" && before?.state !== "open") say(status, "good", "The session is open.");
  else if (!state.session && before) status.replaceChildren();
  showAll();
});
showAll();
showOffers();
void poll();
