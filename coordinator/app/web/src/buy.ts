// The Buy page: a price for a text or for a command in a container, then one signature.
import htmx from "htmx.org";
import { depositOf, transfer } from "./deposit";
import { all, forget, keep, type Kept } from "./kept";
import { make, one, say } from "./dom";
import { amountProblem, baseUnits, money } from "./money";
import { readNetwork } from "./network";
import { LANE, authorisation, compose, permit, requireAsAsked, submission, validBefore, type Quote, type ToSign, type Wish } from "./order";
import { contentRoot, utf8, type Hex } from "./protocol/bytes";
import { packFiles, plainName, type Files } from "./protocol/files";
import { containerText, specText, type Command } from "./protocol/spec";
import { signerOf, type Text } from "./protocol/structs";
import { recall, store } from "./storage";
import { NO_SIGNATURE, WalletProblem, accountOf, isDeclined, isUnsupported, look, requireChain, send, signTyped, walletAppLinks, walletButtons, type Wallet } from "./wallets";

const form = one<HTMLFormElement>("#wish");
const text = one<HTMLTextAreaElement>("#text");
const box = one("#quote");
const told = one("#say");
const dialog = one<HTMLDialogElement>("#wallets");
const data = one("#buy").dataset;
const network = readNetwork();
const DRAFT = "assay:draft";
const PAUSE_MS = 350;
const EMBEDDINGS_BYTES_MAX = 2 * 1024 * 1024;

/** What was chosen beside the text; a container finds it by these names. */
let files: Files = new Map();

let paying = false;
let validUntilMs = 0;
let pause = 0;
let unfolded = false;

function field(name: string): string {
  return String(new FormData(form).get(name) ?? "");
}

type Part = HTMLInputElement | HTMLTextAreaElement | HTMLSelectElement;

/** What a person fills in, by names; chosen files no page can restore. */
function parts(): [string, Part][] {
  const all = [...form.querySelectorAll<Part>("textarea, select, input:not([type=hidden], [type=file])")];
  return all.map((part) => [part.type === "radio" && part.id !== "on-delivery" ? `${part.name}=${part.value}` : part.id, part]);
}

/** Keeps what differs from the page as it comes, so that a new proposal of the server's is not hidden by an old one. */
function keepDraft(charsMax: number): void {
  const filled = parts().filter(([, part]) => (part.type === "radio" ? (part as HTMLInputElement).checked : !("defaultValue" in part) || part.value !== part.defaultValue));
  store("localStorage", DRAFT, JSON.stringify(Object.fromEntries(filled.map(([name, part]) => [name, part.value.slice(0, charsMax)]))));
}

function restoreDraft(): void {
  let draft: Record<string, unknown>;
  try {
    draft = Object(JSON.parse(recall("localStorage", DRAFT) ?? "{}")) as Record<string, unknown>;
  } catch {
    return; // of an earlier version of this page
  }
  for (const [name, part] of parts()) {
    const value = draft[name];
    if (typeof value !== "string") continue;
    if (part.type === "radio") (part as HTMLInputElement).checked = true;
    else if (!(part instanceof HTMLSelectElement) || [...part.options].some((option) => option.value === value)) part.value = value;
  }
}

/** The market page links here with the offer that was chosen. */
function fillFromMarket(): void {
  const query = new URLSearchParams(location.search);
  const owner = query.get("owner") ?? "";
  if (!/^0x[0-9a-f]{40}$/.test(owner)) return;
  one<HTMLInputElement>("[name=owner]").value = owner;
  one("#chosen").hidden = false;
  one<HTMLInputElement>(`[name=work][value=${query.get("work") === "container" ? "container" : "embeddings"}]`).checked = true;
  one<HTMLSelectElement>("#class").value = query.get("class") ?? "";
  one<HTMLInputElement>("#price").value = query.get("price") ?? "";
  one<HTMLSelectElement>("#gpus").value = query.get("gpus") === "1" ? "1" : "0";
  if (query.get("payment") === "usage") one<HTMLInputElement>("#on-delivery").checked = true;
}

const isContainer = (): boolean => field("work") === "container";
const typed = (id: string): string => one<HTMLInputElement>(id).value.trim();
const chosen = (id: string): number => Number(one<HTMLSelectElement>(id).value);

function ordered(): Command {
  const limits = { gpus: chosen("#gpus"), memoryBytes: chosen("#memory") * 2 ** 20, timeMs: chosen("#minutes") * 60_000 };
  return { image: typed("#image"), command: typed("#command"), output: typed("#output"), onDelivery: one<HTMLInputElement>("#on-delivery").checked, ...limits };
}

function chosenWork(): Pick<Wish, "input" | "spec"> {
  const input = isContainer() ? packFiles(new Map([["text", utf8(text.value)], ...files])) : utf8(text.value);
  const [root, bytes] = [contentRoot(input), input.length];
  const spec = isContainer()
    ? containerText(ordered(), root, bytes)
    : specText(typed("#model") as Hex, root, bytes, EMBEDDINGS_BYTES_MAX);
  return { input, spec };
}

function wish(): Wish {
  return { ...chosenWork(), deviceClass: field("deviceClass"), owner: field("owner"), grade: field("grade"), priceMax: baseUnits(field("price")) };
}

/** Shows what belongs to the chosen work, and chooses a grade that it can have. */
function show(): void {
  const parts = [...form.querySelectorAll<HTMLElement>("[data-work]")];
  for (const part of parts) part.hidden = part.dataset["work"] !== field("work");
  const grades = [...form.querySelectorAll<HTMLInputElement>("[name=grade]")].filter((each) => !each.closest("label")!.hidden);
  if (!grades.some((each) => each.checked)) grades[0]!.checked = true;
}

async function chooseFiles(): Promise<void> {
  const picked = [...(one<HTMLInputElement>("#files").files ?? [])];
  if (picked.reduce((sum, file) => sum + file.size, 0) > Number(data["inputBytesMax"])) {
    one<HTMLInputElement>("#files").value = "";
    one("#found").textContent = "These are too long for one job.";
    return;
  }
  const read = picked.map(async (file): Promise<[string, Uint8Array]> => [plainName(file.name), new Uint8Array(await file.arrayBuffer())]);
  files = new Map(await Promise.all(read));
  one("#found").textContent = [...files.keys()].map((name) => `/assay/in/${name}`).join(", ");
  changed();
}

/** Why there is nothing to ask a price for yet; empty where there is. */
function lacking(bytes: number, max: number): string {
  if (bytes > max) return isContainer() ? "Text and files are too long for one job." : "The text is too long for one job.";
  if (!isContainer()) return text.value.trim() ? "" : "Enter a text to see its price.";
  const wrong = ["#image", "#command", "#output"].map((id) => one<HTMLInputElement>(id)).find((each) => !each.checkValidity());
  return wrong ? `${wrong.labels![0]!.textContent}: ${wrong.title}.` : "";
}

/** Asks the server for a price; of text and files only root and length go there. */
function askPrice(): void {
  const { input, spec } = chosenWork();
  const max = Number(data["inputBytesMax"]);
  one("#size").textContent = `${input.length.toLocaleString("en")} of ${max.toLocaleString("en")} bytes.`;
  keepDraft(max);
  const why = lacking(input.length, max) || amountProblem(field("price"));
  if (why) one("#price-bar").hidden = true;
  if (why) return box.replaceChildren(make("p", { class: "quiet" }, why));
  form.querySelector<HTMLInputElement>("[name=spec]")!.value = spec;
  htmx.trigger(form, "ask", {});
}

function changed(): void {
  if (paying) return;
  document.querySelector("#pay")?.setAttribute("disabled", ""); // its price is for what stood here before
  clearTimeout(pause);
  pause = window.setTimeout(askPrice, PAUSE_MS);
}

/** A price holds for a minute; while somebody looks, it is renewed. */
function tick(): void {
  const left = Math.ceil((validUntilMs - Date.now()) / 1000);
  const shown = document.querySelector("#left");
  if (!shown || paying) return;
  if (left > 3) shown.textContent = `${left} s`;
  else if (!document.hidden) {
    validUntilMs = Date.now() + 60_000;
    askPrice();
  }
}

function choose(): void {
  told.replaceChildren();
  const buttons = walletButtons("Pay", (wallet) => {
    dialog.close();
    void pay(wallet);
  });
  if (buttons.length === 0) {
    return say(told, "wait", "No wallet in this browser.", "Install one that you trust, such as Rabby or MetaMask, and load this page again: your text is kept. Or pay from the command line: ./assay job submit.", walletAppLinks());
  }
  dialog.querySelector(".choices")!.replaceChildren(...buttons);
  dialog.showModal();
}

async function pay(wallet: Wallet): Promise<void> {
  const button = document.querySelector<HTMLButtonElement>("#pay");
  const quote = JSON.parse(box.querySelector<HTMLElement>(".quote")!.dataset["quote"]!) as Quote;
  paying = true;
  button!.disabled = true;
  try {
    say(told, "wait", "Look at your wallet.", "It asks which account pays.");
    location.assign(`/jobs/${await purchase(wallet, quote, wish())}`);
  } catch (e) {
    const title = e instanceof WalletProblem ? e.title : "Nothing is paid.";
    say(told, "bad", title, (e as Error).message);
    paying = false;
    button!.disabled = false;
    changed();
  }
}

/** The order, and the key to its result, are kept before the wallet is asked; signed, it is on its way. */
async function purchase(wallet: Wallet, quote: Quote, wanted: Wish): Promise<Hex> {
  await requireAsAsked(quote, wanted, network);
  const account = await accountOf(wallet);
  await requireChain(wallet, Number(network.chainId));
  const price = BigInt(quote.order["amount"]!);
  const { balance, paysBySignature, permitNonce } = await look(account);
  if (balance < price) {
    throw new WalletProblem("This account has insufficient funds.", `It holds ${money(balance)} ${network.token.name}, the job costs ${money(price)}. Choose another account in the wallet, or fund this one.`);
  }
  const signed = async (lane: string, toSign: (kept: Kept) => ToSign[]) => bySignature(wallet, quote, wanted, await prepare(quote, account, lane), toSign);
  const order = paysBySignature
    ? await signed(LANE.signature, (kept) => authorisation(kept, network))
    : permitNonce !== undefined && (await signed(LANE.permit, (kept) => permit(kept, network, permitNonce)));
  if (!order && wanted.grade === "ACCEPTED") {
    throw new WalletProblem("This account cannot buy a container.", "It cannot sign messages, and a container's result must be accepted by signature. Choose an ordinary account. Nothing is paid.");
  }
  return order || byTransfer(wallet, quote, wanted, account);
}

async function prepare(quote: Quote, account: Hex, lane: string): Promise<Kept & { state: "unsigned" }> {
  const title = (isContainer() ? typed("#command") : text.value.trim()).split(/\s+/).slice(0, 8).join(" ").slice(0, 60);
  const price = money(BigInt(quote.order["amount"]!));
  return { ...(await compose(quote, network, account, lane)), title, price, atMs: Date.now(), state: "unsigned", body: null };
}

/** Null where wallet or account cannot sign such a payment. No signature is kept or sent before all are there. */
async function bySignature(wallet: Wallet, quote: Quote, wanted: Wish, kept: Kept, toSign: (kept: Kept) => ToSign[]): Promise<Hex | null> {
  keep(kept);
  try {
    const signatures = await signAll(wallet, kept.order["consumer"] as Hex, toSign(kept));
    if (signatures) {
      keep({ ...kept, state: "signed", body: submission(quote, kept, wanted, { validBefore: validBefore(kept.order), ...signatures }) });
      return kept.orderHash;
    }
  } catch (e) {
    forget(kept.orderHash);
    if (!isUnsupported(e)) throw e;
  }
  forget(kept.orderHash);
  return null;
}

/** Null where the wallet answers with what is not the account's own signature. */
async function signAll(wallet: Wallet, account: Hex, wanted: ToSign[]): Promise<Text | null> {
  const signatures: Text = {};
  for (const { member, struct, message, domain, words } of wanted) {
    say(told, "wait", "Look at your wallet.", words);
    const signature = await signTyped(wallet, account, struct.typedData(message, domain), "Nothing is ordered and nothing is paid. Your text is still here.");
    if ((await signerOf(struct.digest(message, domain), signature)) !== account) return null;
    signatures[member] = signature;
  }
  return signatures;
}

/** A wallet may send without our hearing of it: so the order is kept unless its owner declines. */
async function byTransfer(wallet: Wallet, quote: Quote, wanted: Wish, account: Hex): Promise<Hex> {
  if (!network.deposits) {
    throw new WalletProblem("This account cannot pay here.", "It cannot sign payments, and this network does not accept transfers. Choose an ordinary account. Nothing is paid.");
  }
  const kept = await prepare(quote, account, LANE.transfer);
  const { order, orderHash } = kept;
  const deposit = depositOf(network, { orderHash, payer: account, refundableAt: order["orderDeadline"]!, amount: order["amount"]! });
  keep({ ...kept, deposit, state: "signed", body: submission(quote, kept, wanted, { validBefore: order["orderDeadline"]!, signature: NO_SIGNATURE }) });
  say(told, "wait", "Look at your wallet.", `This account pays by a transfer to ${deposit.address}, this order's deposit address. The funds can only go into its escrow or back to you. You pay the gas.`);
  try {
    await send(wallet, account, transfer(network.token.verifyingContract, deposit), "Nothing is sent and nothing is paid. Your text is still here.");
  } catch (e) {
    if (isDeclined(e)) forget(orderHash);
    throw e;
  }
  return orderHash;
}

function showMine(): void {
  const mine = all();
  one("#mine").hidden = mine.length === 0;
  const items = mine.map((kept) => {
    const when = new Date(kept.atMs).toLocaleString();
    return make("li", {}, make("a", { href: `/jobs/${kept.orderHash}` }, kept.title || "Order"), make("span", { class: "quiet small" }, `${when} · ${kept.price}`));
  });
  one("#mine .orders").replaceChildren(...items);
}

restoreDraft();
fillFromMarket();
showMine();
show();
form.addEventListener("input", () => {
  show();
  changed();
});
one("#files").addEventListener("change", () => void chooseFiles());
form.addEventListener("submit", (event) => event.preventDefault());
box.addEventListener("htmx:beforeSwap", () => (unfolded = box.querySelector<HTMLDetailsElement>("#matching")?.open ?? false));
box.addEventListener("htmx:afterSwap", () => {
  const quoted = box.querySelector<HTMLElement>(".quote");
  validUntilMs = Date.now() + Number(quoted?.dataset["valid"] ?? 60) * 1000;
  box.querySelector("#matching")?.toggleAttribute("open", unfolded);
  // Renewed every minute: it is read aloud only when it says something new.
  const heard = quoted ? `The price is ${box.querySelector(".price")!.textContent}` : (box.textContent ?? "");
  one("#price-bar").hidden = false;
  one("#price-bar").textContent = quoted ? `Review and pay ${box.querySelector(".price span")?.textContent}` : "No price · See why";
  if (one("#heard").textContent !== heard) one("#heard").textContent = heard;
});
box.addEventListener("click", (event) => {
  if ((event.target as Element).id === "pay") choose();
});
form.addEventListener("htmx:sendError", () => say(told, "bad", "The server does not answer.", "Your text is kept; try again in a moment."));
window.addEventListener("load", askPrice);
setInterval(tick, 1000);
