// The package assay-verify: the Verify page's checks, and then the chain's; see docs/buy/receipts.md.
import { type CheckedText, checkedText } from "../protocol/buyers-text";
import { type InferenceVerdict, verifyInferenceReceipt } from "../protocol/inference-receipt";
import { Unsigned } from "../protocol/paid-response";
import { decide, rejected, type Verdict } from "./decide";
import { loadNetwork, type Network } from "./network";

export { type CheckedText, loadNetwork, type Network, type Verdict };

export interface Options {
  /** The network that you trust. Without it, no receipt is accepted. */
  network?: Network;
  /** The request that you sent, to compare with the signed prompt and model id. */
  request?: object | string;
}

const asText = (value: object | string) => (typeof value === "string" ? value : JSON.stringify(value));

/** Verifies a paid response, a list of its chunks, its server-sent events, or a receipt alone. */
export async function verify(response: object | string, { network, request }: Options = {}): Promise<Verdict> {
  let receipt: InferenceVerdict;
  try {
    receipt = await verifyInferenceReceipt(asText(response), request === undefined ? undefined : asText(request));
  } catch (error) {
    if (error instanceof Unsigned) return { outcome: "undecided", reason: error.message, textChecked: checkedText([]) };
    return rejected(`The input is malformed: ${(error as Error).message}`);
  }
  return decide(receipt, network);
}
