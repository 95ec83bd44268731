// What the Verify page says about the receipt of an inference request.
import { make, say } from "./dom";
import type { InferenceVerdict } from "./protocol/inference-receipt";
import { describeRatio, type RatioLimits } from "./verify-ratio";

export const INFERENCE_MEANING: Record<string, string> = {
  request: "the session's signer signed this request",
  response: "the session's device signed this response",
  enclave: "the device's enclave countersigned it",
  price: "the charge follows from the signed prices and token counts",
  content: "the question and the answer are the signed ones",
  summary: "the readable fields repeat the signed messages",
  audit: "every audit result is signed, and is about this response",
  ratio: "each ratio is signed by an oracle that signed a result",
};

const CONFIRM = "Check it on chain with: assay verify FILE --rpc URL";

const isOfNetwork = (verdict: InferenceVerdict, network: DOMStringMap): boolean =>
  verdict.chainId === network["chainId"] && verdict.market === network["inferenceMarket"];

function isSignedByOracles({ auditors }: InferenceVerdict, network: DOMStringMap): boolean {
  const oracles = (network["firstOracles"] ?? "").split(",");
  return auditors.length > 0 && auditors.every((key) => oracles.includes(key));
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

/** Why the receipt could be of anybody's network. Empty if this network's oracles signed it. */
function doubt(verdict: InferenceVerdict, network: DOMStringMap): string {
  if (!isOfNetwork(verdict, network)) {
    return `It belongs to another network than this page: the market ${verdict.market} on chain ${verdict.chainId}.`;
  }
  if (verdict.auditState === "failed") return `The receipt reports a failed audit. ${CONFIRM}`;
  if (isSignedByOracles(verdict, network)) return "";
  return `No oracle of this network's first committee signed it, as is usual for a response that was not audited. ${CONFIRM}`;
}

function facts({ id, session, request, response }: InferenceVerdict): HTMLElement {
  const pair = (name: string, value = "") => make("div", {}, make("dt", {}, name), make("dd", { class: "mono" }, value));
  const date = new Date(Number(request["issuedAt"]) * 1000).toISOString().slice(0, 19).replace("T", " ");
  return make(
    "dl",
    { class: "terms" },
    pair("Request", id),
    pair("Date", `${date} UTC`),
    pair("Model", session["model"]),
    pair("Device", session["device"]),
    pair("Tokens", `${response["inputTokens"]} input, ${response["outputTokens"]} output`),
  );
}

/** Shows the verdict on a receipt that passed every check. */
export function showInference(box: HTMLElement, verdict: InferenceVerdict, network: DOMStringMap): void {
  const dollars = ((Number(verdict.response["amount"]) + Number(verdict.response["auditFee"])) / 1e6).toFixed(6);
  const said = `an inference receipt with valid signatures, for $${dollars}.`;
  const open = doubt(verdict, network);
  const audit = verdict.passed ? `It passed the re-run by ${verdict.auditors.length} of the oracles.` : "The re-run gave no clear result.";
  say(box, open ? "wait" : "good", `${open ? "Undecided" : "Good"}: ${said}`, open || audit, ...precision(verdict, network), facts(verdict));
}
