// What the Verify page says about the receipt of an inference request.
import { make, say } from "./dom";
import { decide, type Verdict } from "./library/decide";
import type { Network } from "./library/network";
import { money } from "./money";
import type { Hex } from "./protocol/bytes";
import { amountOf } from "./protocol/inference";
import type { InferenceVerdict } from "./protocol/inference-receipt";
import { describeRatio, type RatioLimits } from "./verify-ratio";
import { signedText } from "./verify-text";

export const INFERENCE_MEANING: Record<string, string> = {
  request: "the session's signer signed this request",
  response: "the session's device signed this response",
  enclave: "the key that the receipt names as its enclave countersigned it; that key's hardware is not checked",
  price: "the charge follows from the signed prices and token counts",
  content: "the receipt's payload and output are the signed bytes",
  answer: "the response shows the signed answer",
  prompt: "the signed request is yours",
  model: "the device signed for the model id in your request",
  summary: "the readable fields repeat the signed messages",
  ratio: "each ratio is signed by an oracle that signed a result",
};

/** Why a receipt has no audit result, by its `audit.state`. Nobody signs that field. */
const UNAUDITED = new Map([
  ["not_sampled", "By the receipt, no oracle sampled this answer for an audit."],
  ["pending", "The receipt was saved before any audit of this answer had finished."],
  ["unclaimed", "By the receipt, the provider never claimed its pay, so there was no audit."],
]);

const NO_AUDIT = "The receipt has no audit result.";
const OTHER_WAYS = "You can enter another endpoint below, or run: assay verify FILE --rpc URL";
const SEALED = "Trust rests on the TEE alone: no oracle can read or re-run a sealed request.";

const markets = (page: DOMStringMap): Hex[] => (page["inferenceMarkets"] ?? "").split(",") as Hex[];

const isOfNetwork = (receipt: InferenceVerdict, page: DOMStringMap): boolean =>
  receipt.chainId === page["chainId"] && markets(page).includes(receipt.market);

/**
 * The library's verdict, by the network that serves this page. The reader's endpoint replaces the network's. A receipt of
 * another network is undecided, because the reader did not choose this one.
 */
export async function decideHere(receipt: InferenceVerdict, page: DOMStringMap, readersEndpoint: string): Promise<Verdict> {
  if (!isOfNetwork(receipt, page)) {
    const verdict = await decide(receipt, undefined);
    const elsewhere = `It belongs to another network than this page: the market ${receipt.market} on chain ${receipt.chainId}.`;
    return { ...verdict, reason: `${verdict.reason} ${elsewhere}` };
  }
  const network: Network = {
    id: "of this page",
    coordinator: location.origin,
    chainId: receipt.chainId,
    token: page["token"] as Hex,
    market: receipt.market,
    committee: page["committee"] as Hex,
    rpc: readersEndpoint ? [readersEndpoint] : (page["endpoints"] ?? "").split(" "),
  };
  return decide(receipt, network, page["firstOracles"]?.split(",") as Hex[] | undefined);
}

/** Valid signatures alone do not make a passed audit: their signers must be the network's oracles. */
export function auditRow(receipt: InferenceVerdict, { outcome }: Verdict): HTMLElement {
  const row = (kind: string, label: string, words: string) =>
    make("li", {}, make("span", { class: `tag ${kind}` }, label), make("span", {}, make("b", { class: "mono" }, "audit"), ` ${words}`));
  if (receipt.auditors.length === 0) return row("plain", "not audited", "the receipt has no audit result");
  if (outcome !== "accepted") return row("wait", "not confirmed", "this page cannot confirm the result that the receipt states");
  if (!receipt.passed) return row("wait", "unclear", "not every oracle signed that the response passed");
  return row("good", "passed", "every audit result is signed, and is about this response");
}

function audit({ auditors, auditState, passed }: InferenceVerdict): string {
  if (auditors.length === 0) return UNAUDITED.get(auditState) ?? NO_AUDIT;
  return passed ? `It passed the re-run by ${auditors.length} of the oracles.` : "The oracles' re-run gave no clear result.";
}

/** A ratio proves nothing unless this network's oracles signed it. */
function precision(receipt: InferenceVerdict, { outcome }: Verdict, page: DOMStringMap): HTMLElement[] {
  if (!receipt.ratio) return [];
  if (outcome !== "accepted") {
    return [make("p", {}, `The receipt states a ratio of ${receipt.ratio.value.toFixed(2)}, which this page cannot confirm.`)];
  }
  const limits = JSON.parse(page["ratioLimits"] ?? "{}") as Record<string, RatioLimits>;
  const passed = receipt.passed && receipt.auditState === "passed";
  return [make("p", {}, describeRatio(receipt.ratio, limits[receipt.session["model"] ?? ""], Number(receipt.request["flags"]), passed))];
}

const pair = (name: string, value: Node | string = "") => make("div", {}, make("dt", {}, name), make("dd", { class: "mono" }, value));

function model(verdict: InferenceVerdict, network: DOMStringMap): Node | string {
  const id = verdict.session["model"] ?? "";
  const name = (JSON.parse(network["modelNames"] ?? "{}") as Record<string, string>)[id];
  return name && isOfNetwork(verdict, network) ? make("a", { href: `/explorer/models/${id}`, title: id }, name) : id;
}

/** The counts and unit prices from which the charge follows. */
function bill({ session, request, response, cachedTokens }: InferenceVerdict): HTMLElement[] {
  const signed = (name: string) => BigInt(response[name] ?? 0);
  const priced = (tokens: bigint | string, price: string) => `${tokens} at ${money(BigInt(price))} per million`;
  const prices = { inputPrice: session["inputPrice"] ?? "0", outputPrice: session["outputPrice"] ?? "0" };
  const saved = amountOf(prices, signed("inputTokens"), signed("outputTokens")) - signed("amount");
  const cachedPrice = request["cachedPrice"];
  return [
    pair("Input tokens", priced(signed("inputTokens"), prices.inputPrice)),
    pair("Of these, cached", cachedPrice === undefined ? "0" : priced(cachedTokens ?? "count not in this copy,", cachedPrice)),
    pair("Output tokens", priced(signed("outputTokens"), prices.outputPrice)),
    ...(saved > 0n ? [pair("Saved by caching", money(saved))] : []),
    ...(signed("auditFee") > 0n ? [pair("Surcharge and audit fee", money(signed("auditFee")))] : []),
  ];
}

function facts(verdict: InferenceVerdict): HTMLElement {
  const { id, session, request, response } = verdict;
  const date = new Date(Number(request["issuedAt"]) * 1000).toISOString().slice(0, 19).replace("T", " ");
  return make(
    "dl",
    { class: "terms" },
    pair("Request", id),
    pair("Date", `${date} UTC`),
    pair("Device", session["device"]),
    ...bill(verdict),
    pair("Cost", money(BigInt(response["amount"] ?? 0) + BigInt(response["auditFee"] ?? 0))),
  );
}

function tee({ statedTee }: InferenceVerdict): HTMLElement[] {
  if (!statedTee) return [];
  const rows = { Hardware: statedTee.hardware, Application: statedTee.application, Weights: statedTee.weights };
  return [
    make("p", {}, "The receipt states the following. It is unsigned, and this page has not checked it."),
    make("dl", { class: "terms" }, ...Object.entries(rows).map(([name, text]) => pair(name, String(text)))),
  ];
}

/** What the reader's own copies were found to match. */
function comparisons({ textChecked }: Verdict): HTMLElement[] {
  const matches = [
    textChecked.answer ? "The response shows the signed answer." : "",
    textChecked.prompt ? "The signed request is yours." : "",
    textChecked.model ? "It names the signed model by its id." : "",
  ].filter(Boolean);
  return matches.length > 0 ? [make("p", {}, matches.join(" "))] : [];
}

/** Shows the verdict on a receipt that passed its own checks. `json` is the file's text. */
export function showInference(box: HTMLElement, json: string, receipt: InferenceVerdict, verdict: Verdict, page: DOMStringMap): void {
  if (verdict.outcome === "rejected") {
    say(box, "bad", "Rejected.", verdict.reason);
    return;
  }
  const details = [
    ...(verdict.textChecked.signedBytes ? signedText(json) : [make("p", {}, "Text not checked: this copy has no prompt and no answer.")]),
    make("dl", { class: "terms" }, pair("Model", model(receipt, page))),
    ...comparisons(verdict),
    ...precision(receipt, verdict, page),
    facts(receipt),
    ...tee(receipt),
  ];
  if (verdict.outcome === "accepted" && receipt.auditors.length === 0) {
    const text = `${verdict.reason} ${audit(receipt)} Only the device vouches for the model.`;
    say(box, "plain", "Signed, not audited: a device of this network signed this answer.", text, ...details);
  } else if (verdict.outcome === "accepted") {
    say(box, "good", "Good: a device of this network signed this answer.", `${verdict.reason} ${audit(receipt)}`, ...details);
  } else {
    const reason = receipt.isSealed ? `${SEALED} ${verdict.reason}` : `${verdict.reason} ${OTHER_WAYS}`;
    say(box, "wait", "Undecided: an inference receipt with valid signatures.", reason, ...details);
  }
}
