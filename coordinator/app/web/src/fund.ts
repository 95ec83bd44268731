// The Fund page: the wallet signs the transfer of a link from `assay wallet fund`. FundingLink.java writes that link.
import { make, one, say } from "./dom";
import { needsGas, offerGas } from "./gas";
import { ApiError, request } from "./http";
import { money } from "./money";
import { readNetwork } from "./network";
import { hashText, type Hex } from "./protocol/bytes";
import { TRANSFER } from "./protocol/structs";
import { awaitRelayed, VALID_S } from "./relayed";
import { accountOf, look, requireChain, signTyped, type Wallet, walletAppLinks, walletButtons, WalletProblem } from "./wallets";

const LINK = /^to=(0x[0-9a-f]{40})&amount=([1-9]\d{0,29})&nonce=(0x[0-9a-f]{64})$/;
const CODE_DIGITS = 12;

interface Link {
  to: string;
  amount: bigint;
  nonce: string;
  code: string;
}

const where = one("#say");
const form = one("#fund");

function readLink(fragment: string): Link | undefined {
  const [, to, amount, nonce] = LINK.exec(fragment) ?? [];
  return to && amount && nonce ? { to, amount: BigInt(amount), nonce, code: hashText(fragment).slice(2, 2 + CODE_DIGITS) } : undefined;
}

function choices(link: Link): HTMLElement[] {
  return walletButtons(`Send ${money(link.amount)}`, (wallet) => {
    // This removes the buttons, so that a second click asks for no second signature.
    say(where, "wait", "Look at your wallet.");
    pay(link, wallet).catch((e: Error) => {
      say(where, "bad", e instanceof WalletProblem ? e.title : "That did not work.", e.message, make("div", { class: "choices" }, ...choices(link)));
    });
  });
}

function offer(link: Link): void {
  const buttons = choices(link);
  if (buttons.length === 0) say(where, "bad", "This browser has no wallet.", "Open the link in one that has.", walletAppLinks());
  else say(where, "plain", "The code is right.", "", make("div", { class: "choices" }, ...buttons));
}

async function requirePayable(account: Hex, { to, amount }: Link): Promise<void> {
  const { balance, paysBySignature } = await look(account);
  if (balance < amount) throw new WalletProblem("The wallet has too little.", `It has ${money(balance)}. Run the command again with less.`);
  if (!paysBySignature) throw new WalletProblem("This account cannot sign a transfer.", `Send the dollars to ${to} in the wallet itself.`);
}

async function pay(link: Link, wallet: Wallet): Promise<void> {
  const from = await accountOf(wallet);
  const { chainId, token } = readNetwork();
  await requireChain(wallet, Number(chainId));
  await requirePayable(from, link);
  const { chainTimeS } = await request<{ chainTimeS: number }>(`/v1/gas/${from}`);
  const authorization = { from, to: link.to, value: String(link.amount), validAfter: "0", validBefore: String(chainTimeS + VALID_S), nonce: link.nonce };
  const signature = await signTyped(wallet, from, TRANSFER.typedData(authorization, token), "Nothing was sent.");
  say(where, "wait", "The transfer is pending.");
  try {
    const refusal = await awaitRelayed("/v1/transfers", { authorization, signature });
    if (refusal !== null) throw new Error(refusal);
  } catch (e) {
    if (e instanceof ApiError && e.code === "TRANSFER_WOULD_REVERT") {
      const wasUsed = e.message.includes("AuthorizationAlreadyUsed");
      throw new WalletProblem("Nothing was sent.", `A link pays only once, so check your terminal.${wasUsed ? "" : ` ${e.message}`}`);
    }
    if (!needsGas(e)) throw e;
    say(where, "bad", "The coordinator does not pay for this transfer.", (e as Error).message);
    return offerGas(where, from, link.amount, () => offer(link));
  }
  form.hidden = true;
  const command = make("pre", { class: "file request", tabindex: "0" }, `./assay wallet return ${from}${where.dataset["networkOption"] ?? ""}`);
  say(where, "good", `You sent ${money(link.amount)}.`, "Go back to your terminal. This command sends back all that is left:", command);
}

function show(link: Link): void {
  one("#no-link").hidden = true;
  form.hidden = false;
  one("#amount").textContent = money(link.amount);
  one("#to").textContent = link.to;
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    const typed = one<HTMLInputElement>("#code").value.toLowerCase().replace(/[\s-]/g, "");
    if (typed === link.code) offer(link);
    else say(where, "bad", "That is not the code of this link.", "Each run of the command prints a new link and a new code. Nothing was sent.");
  });
}

const fragment = location.hash.slice(1);
const link = readLink(fragment);
if (link) show(link);
else if (fragment) say(where, "bad", "This link is incomplete.", "Copy all of it from the terminal.");
// A second link that is pasted into this tab changes only the fragment.
window.addEventListener("hashchange", () => location.hash !== "#content" && location.reload());
