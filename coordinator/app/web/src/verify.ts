// The Verify page: every check in this browser, in the words of docs/buy/receipts.md.
import { askChain } from "./chain";
import { storedReceipt } from "./chat/receipt";
import { make, one, say } from "./dom";
import { isInferenceReceipt, verifyInferenceReceipt } from "./protocol/inference-receipt";
import { RESPONSE_BYTES_MAX, Unsigned } from "./protocol/paid-response";
import { parseReceipt, savedTextOf, type Receipt } from "./protocol/receipt-file";
import { verifyReceipt, type Check, type Verdict } from "./protocol/receipt";
import { recall, store } from "./storage";
import { auditRow, decideHere, INFERENCE_MEANING, showInference } from "./verify-inference";

const KEPT = "assay:receipt";
/** An endpoint can vouch for a forged answer, so one that came only with a link is not asked about answers. */
const CHOSEN_RPC = "assay:rpc";
const paste = one<HTMLTextAreaElement>("#paste");
const trusted = one<HTMLInputElement>("#committee");
const box = one("#verdict");
const list = one("#checks");
/** The address book of the network that serves this page. */
const network = one("#network").dataset;
const rpcUrl = one<HTMLInputElement>("#rpc").defaultValue;
let checksStarted = 0;

const MEANING: Record<string, string> = {
  ...INFERENCE_MEANING,
  deployment: "names one chain and its contracts",
  leaf: "the evidence's summary is whole",
  order: "the order is the one that was reported on",
  spec: "the work is the one that was ordered",
  job: "the job follows from order and attempt",
  payment: "the consumer signed this payment for this order, or paid on chain, for which the quorum vouches",
  offer: "the provider signed its price, within the order's bounds",
  accept: "the provider accepted this job with this input",
  workCommit: "the provider signed what it computed",
  grade: "it was verified as its grade demands",
  committee: "the oracles' keys make up the committee's digest",
  report: "the report is well formed",
  verdict: "the verdict is in the report, and pays no more than the price",
  result: "the verdict is about this result",
  evidence: "the evidence is in the report's tree",
  quorum: "2f+1 oracles signed the report",
  deletion: "the server signed that it deleted input and result; nothing shows that no copy is left",
  trusted: "the committee is the one that you trust",
  network: "the committee is this network's first one",
  chain: "the endpoint is of this chain",
  "chain.code": "there are contracts where the receipt says",
  "chain.committee": "the chain has this committee",
  "chain.job": "the chain has this job, with these terms and this verdict",
  "chain.epoch": "this committee answers for the job",
  "chain.settled": "the job is settled",
  "chain.report": "the chain took this very report",
};

/** Rows that replace those of passed checks, by the check's name. */
type Remarks = Record<string, HTMLElement>;

function rows(checks: Check[], remarks: Remarks): HTMLElement {
  const items = checks.map((check) => {
    const remark = remarks[check.name];
    if (remark && check.passed) return remark;
    const mark = make("span", { class: `tag ${check.passed ? "good" : "bad"}` }, check.passed ? "passed" : "failed");
    const words = check.passed ? (MEANING[check.name] ?? "") : check.detail;
    return make("li", {}, mark, make("span", {}, make("b", { class: "mono" }, check.name), ` ${words}`));
  });
  return make("ol", { class: "checks" }, ...items);
}

/** Whether its contracts are other ones than this page's; token and vault are named only where a payment was signed for them. */
function isElsewhere({ deployment, order }: Receipt["authenticated"]): boolean {
  const names = ["chainId", "market", "settlement", "committee"];
  if (order["lane"] === "1") names.push("vault", "token", "tokenName", "tokenVersion");
  if (deployment["meteredMarket"]) names.push("meteredMarket");
  return names.some((name) => deployment[name] !== network[name]);
}

/** Why the committee could be anybody's, where the receipt passed all checks; empty where it is known. */
function doubt({ deployment, committee }: Receipt["authenticated"], isElsewhere: boolean, isOnChain: boolean): string {
  if (trusted.value.trim()) return "";
  if (isElsewhere) {
    return (
      `It is of another network than this page: the market is ${deployment["market"]} on chain ${deployment["chainId"]}. ` +
      "Anyone can deploy a network with their own committee. Enter the committee that you trust."
    );
  }
  if (isOnChain || (committee.epoch === "1" && network["firstCommittee"])) return "";
  return `This page knows the network's first committee, not number ${committee.epoch}: ask the chain, or name the committee that you trust.`;
}

/** Lists the checks, and returns whether all of them passed. */
function listChecks(checks: Check[], remarks: Remarks = {}): boolean {
  const failed = checks.find((each) => !each.passed);
  list.replaceChildren(make("h2", {}, "Each check"), rows(checks, remarks));
  if (failed) say(box, "bad", "Rejected.", `The check “${failed.name}” failed: ${failed.detail}`);
  return !failed;
}

async function checkInference(json: string): Promise<void> {
  try {
    const started = checksStarted;
    say(box, "plain", "Checking…");
    const receipt = await verifyInferenceReceipt(json, one<HTMLTextAreaElement>("#request").value.trim() || undefined);
    const verdict = await decideHere(receipt, network, recall("sessionStorage", CHOSEN_RPC) === rpcUrl ? rpcUrl : "");
    // A slow endpoint must not put this verdict beside a receipt that was entered later.
    if (started !== checksStarted) return;
    if (listChecks(receipt.checks, { audit: auditRow(receipt, verdict) })) showInference(box, json, receipt, verdict, network);
  } catch (e) {
    if (e instanceof Unsigned) return say(box, "wait", "Undecided.", e.message);
    say(box, "bad", "This inference receipt is damaged.", (e as Error).message);
  }
}

async function check(): Promise<void> {
  checksStarted++;
  const json = paste.value.replace(/^\uFEFF/, "");
  store("sessionStorage", KEPT, json);
  list.replaceChildren();
  if (isInferenceReceipt(json)) return checkInference(json);
  let verdict: Verdict;
  let receipt: Receipt["authenticated"];
  try {
    verdict = await verifyReceipt(json);
    receipt = parseReceipt(json).authenticated;
  } catch (e) {
    return say(box, "bad", "This is not a receipt.", (e as Error).message);
  }
  const checks = [...verdict.checks];
  const compare = (name: string, want: string) =>
    checks.push({ name, passed: want === verdict.committee, detail: `expected ${want}, got ${verdict.committee}` });
  const elsewhere = isElsewhere(receipt);
  let [state, unasked] = ["", ""];
  if (verdict.accepted) {
    if (trusted.value.trim()) compare("trusted", trusted.value.trim());
    if (!elsewhere && receipt.committee.epoch === "1" && network["firstCommittee"]) compare("network", network["firstCommittee"]);
    try {
      const chain = rpcUrl ? await askChain(rpcUrl, receipt) : { checks: [], state: "" };
      checks.push(...chain.checks);
      state = chain.state;
    } catch (e) {
      unasked = `The request to the endpoint failed: ${(e as Error).message}`;
    }
  }
  if (!listChecks(checks)) return;
  const said = `${verdict.outcome}, ${Number(verdict.paid) / 1e6} paid.`;
  const open = unasked || doubt(receipt, elsewhere, state !== "");
  if (open) return say(box, "wait", `Undecided: ${said}`, open, facts(verdict, receipt.deployment));
  say(box, "good", `Good: ${said}`, state ? `On chain it is ${state}.` : "The committee below reported this verdict. Only the chain shows whether it was settled.", facts(verdict, receipt.deployment));
}

function facts(verdict: Verdict, at: Receipt["authenticated"]["deployment"]): HTMLElement {
  const pair = (name: string, value: string) => make("div", {}, make("dt", {}, name), make("dd", { class: "mono" }, value));
  const hardware = verdict.attested ? "attested by its maker, as the quorum accepted it" : "not attested: the device vouches for nothing";
  const text = pair("Text", "not checked: a job's receipt has only hashes");
  const where = `chain ${at["chainId"]}, market ${at["market"]}`;
  return make("dl", { class: "terms" }, pair("Job", verdict.jobId), pair("Network", where), pair("Committee", verdict.committee), pair("Hardware", hardware), text);
}

one<HTMLInputElement>("#file").addEventListener("change", async (event) => {
  const file = (event.target as HTMLInputElement).files?.[0];
  if (!file) return;
  try {
    paste.value = savedTextOf(new Uint8Array(await file.slice(0, RESPONSE_BYTES_MAX + 1).arrayBuffer()), RESPONSE_BYTES_MAX);
  } catch (e) {
    return say(box, "bad", "This is not a receipt.", (e as Error).message);
  }
  await check();
});
one("#ask").addEventListener("submit", () => store("sessionStorage", CHOSEN_RPC, one<HTMLInputElement>("#rpc").value));
one("#check").addEventListener("click", () => void check());
// The chat links to an answer by its id, which the browser does not send.
const linked = /^#(0x[0-9a-f]{64})$/.exec(location.hash)?.[1];
paste.value = (linked ? storedReceipt(linked) : recall("sessionStorage", KEPT)) ?? "";
// On a phone, the verdict is below the form.
if (paste.value) void check().then(() => linked && box.scrollIntoView({ block: "nearest" }));
else if (linked) say(box, "wait", "This browser does not have that answer.", "Download its receipt in the chat, and choose the file here.");
