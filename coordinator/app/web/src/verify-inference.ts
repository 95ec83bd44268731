// What the Verify page says about the receipt of an inference request.
import { make, say } from "./dom";
import { money } from "./money";
import { checkedText } from "./protocol/buyers-text";
import { amountOf } from "./protocol/inference";
import { type InferenceVerdict, TEE_UNCHECKED } from "./protocol/inference-receipt";
import { describeRatio, type RatioLimits } from "./verify-ratio";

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
  ["not_sampled", "It says that no oracle sampled this response, as is usual."],
  ["pending", "It was saved before any audit of this response had finished."],
  ["unclaimed", "It says that the provider never claimed its pay."],
]);

const SEALED = "Trust rests on the TEE alone: no oracle can read or re-run a sealed request.";

const CONFIRM = "Check it on chain with: assay verify FILE --rpc URL";

const isOfNetwork = (verdict: InferenceVerdict, network: DOMStringMap): boolean =>
  verdict.chainId === network["chainId"] && (network["inferenceMarkets"] ?? "").split(",").includes(verdict.market);

function isSignedByOracles({ auditors }: InferenceVerdict, network: DOMStringMap): boolean {
  const oracles = (network["firstOracles"] ?? "").split(",");
  return auditors.length > 0 && auditors.every((key) => oracles.includes(key));
}

const isUnaudited = (verdict: InferenceVerdict): boolean => verdict.auditors.length === 0 && UNAUDITED.has(verdict.auditState);

/** Valid signatures alone do not make a passed audit. */
export function auditRow(verdict: InferenceVerdict, network: DOMStringMap): HTMLElement {
  const row = (kind: string, label: string, words: string) =>
    make("li", {}, make("span", { class: `tag ${kind}` }, label), make("span", {}, make("b", { class: "mono" }, "audit"), ` ${words}`));
  if (isUnaudited(verdict)) return row("plain", "not audited", "the receipt has no audit result");
  if (doubt(verdict, network)) return row("wait", "not confirmed", "this page cannot confirm the result that the receipt states");
  if (!verdict.passed) return row("wait", "unclear", "not every oracle signed that the response passed");
  return row("good", "passed", "every audit result is signed, and is about this response");
}

/** A ratio proves nothing unless this network's oracles signed it. */
function precision(verdict: InferenceVerdict, network: DOMStringMap): HTMLElement[] {
  if (!verdict.ratio) return [];
  if (!isOfNetwork(verdict, network) || !isSignedByOracles(verdict, network)) {
    return [make("p", {}, `The receipt states a ratio of ${verdict.ratio.value.toFixed(2)}, which this page cannot confirm.`)];
  }
  const limits = JSON.parse(network["ratioLimits"] ?? "{}") as Record<string, RatioLimits>;
  const passed = verdict.passed && verdict.auditState === "passed";
  return [make("p", {}, describeRatio(verdict.ratio, limits[verdict.session["model"] ?? ""], Number(verdict.request["flags"]), passed))];
}

/** Why this page cannot accept the receipt. Empty if this network's oracles signed it. */
function doubt(verdict: InferenceVerdict, network: DOMStringMap): string {
  if (verdict.isSealed) return `${SEALED} ${TEE_UNCHECKED}`;
  if (!isOfNetwork(verdict, network)) {
    return `It belongs to another network than this page: the market ${verdict.market} on chain ${verdict.chainId}.`;
  }
  if (verdict.auditState === "failed") return `The receipt reports a failed audit. ${CONFIRM}`;
  if (isSignedByOracles(verdict, network)) return "";
  return `Its audit result is not signed by this network's first committee. ${CONFIRM}`;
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
    ...(signed("auditFee") > 0n ? [pair("Audit fee", money(signed("auditFee")))] : []),
  ];
}

function facts(verdict: InferenceVerdict, network: DOMStringMap): HTMLElement {
  const { id, session, request } = verdict;
  const date = new Date(Number(request["issuedAt"]) * 1000).toISOString().slice(0, 19).replace("T", " ");
  return make(
    "dl",
    { class: "terms" },
    pair("Request", id),
    pair("Date", `${date} UTC`),
    pair("Model", model(verdict, network)),
    pair("Device", session["device"]),
    ...bill(verdict),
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

/** Says how much of the text was checked, and what ties the device to the network. */
function scope(verdict: InferenceVerdict, network: DOMStringMap): HTMLElement {
  const { signedBytes, answer, prompt, model } = checkedText(verdict.checks);
  const shown = answer ? "Text checked: the response shows the signed answer." : "The signed bytes are intact, but no displayed answer was confirmed.";
  const asked = prompt ? "The signed request is yours." : "The prompt needs a matching request.";
  const text = signedBytes ? `${shown} ${asked}` : "Text not checked: this copy has no prompt and no answer.";
  const trust =
    isOfNetwork(verdict, network) && isSignedByOracles(verdict, network)
      ? "The device is trusted through the first committee of the network that serves this page."
      : "Nothing here ties the device to the network that serves this page.";
  const named = model ? "Model checked." : "Model not checked: that needs a request that names it by its id.";
  return make("p", {}, `${text} ${named} ${trust}`);
}

/** Shows the verdict on a receipt that passed every check. */
export function showInference(box: HTMLElement, verdict: InferenceVerdict, network: DOMStringMap): void {
  const dollars = ((Number(verdict.response["amount"]) + Number(verdict.response["auditFee"])) / 1e6).toFixed(6);
  const said = `an inference receipt with valid signatures, for $${dollars}.`;
  if (!verdict.textDoubt && !verdict.isSealed && isUnaudited(verdict) && isOfNetwork(verdict, network)) {
    const text = `${UNAUDITED.get(verdict.auditState)} Only the chain shows that its device and its payment are real. ${CONFIRM}`;
    say(box, "plain", `Signed, not audited: ${said}`, text, scope(verdict, network), facts(verdict, network));
    return;
  }
  const open = verdict.textDoubt || doubt(verdict, network);
  const audit = verdict.passed ? `It passed the re-run by ${verdict.auditors.length} of the oracles.` : "The re-run gave no clear result.";
  say(box, open ? "wait" : "good", `${open ? "Undecided" : "Good"}: ${said}`, open || audit, ...precision(verdict, network), scope(verdict, network), facts(verdict, network), ...tee(verdict));
}
