// The verdict on a receipt whose own checks have run. The package and the Verify page share it.
import { type CheckedText, checkedText } from "../protocol/buyers-text";
import type { Hex } from "../protocol/bytes";
import { type InferenceVerdict, TEE_UNCHECKED } from "../protocol/inference-receipt";
import { type ChainFacts, type Network, readChain } from "./network";

export interface Verdict {
  outcome: "accepted" | "rejected" | "undecided";
  /** What failed, or what the device and the network are trusted by. */
  reason: string;
  textChecked: CheckedText;
  /** From the signed messages, unless they were rejected. The cost is in token base units. */
  signed?: { id: string; consumer: string; device: string; model: string; cost: string };
}

type Decision = Pick<Verdict, "outcome" | "reason">;

export const rejected = (reason: string): Verdict => ({ outcome: "rejected", reason, textChecked: checkedText([]) });
const undecided = (cause: string): Decision => ({ outcome: "undecided", reason: `Nothing ties this device to a network that you trust: ${cause}` });

/** `firstOracles` are the keys of the network's first committee. Their audit counts while the chain cannot be read. */
export async function decide(receipt: InferenceVerdict, network: Network | undefined, firstOracles: Hex[] = []): Promise<Verdict> {
  const failed = receipt.checks.find((check) => !check.passed);
  if (failed) return rejected(`${failed.name}: ${failed.detail}`);
  if (receipt.auditState === "passed" && receipt.votes.passed === 0) return rejected("No oracle signed the stated audit.");
  let decision = network ? await checkNetwork(receipt, network, firstOracles) : undecided("none was given.");
  if (decision.outcome === "rejected") return rejected(decision.reason);
  if (receipt.isSealed) decision = { outcome: "undecided", reason: `${TEE_UNCHECKED} ${decision.reason}` };
  if (receipt.textDoubt) decision = { outcome: "undecided", reason: `${receipt.textDoubt} ${decision.reason}` };
  const { consumer = "", device = "", model = "" } = receipt.session;
  const cost = String(BigInt(receipt.response["amount"] ?? 0) + BigInt(receipt.response["auditFee"] ?? 0));
  return { ...decision, textChecked: checkedText(receipt.checks), signed: { id: receipt.id, consumer, device, model, cost } };
}

async function checkNetwork(receipt: InferenceVerdict, network: Network, firstOracles: Hex[]): Promise<Decision> {
  const market = [network.market, ...(network.previousMarkets ?? [])].find((each) => each === receipt.market);
  if (receipt.chainId !== network.chainId || !market) return rejected("The receipt belongs to another network.");
  let cause = "the network has no HTTP endpoint in rpc.";
  for (const endpoint of network.rpc.filter((url) => /^https?:/.test(url))) {
    try {
      const problem = problemOnChain(receipt, await readChain(endpoint, network, market, receipt.request["session"] ?? "", receipt.id));
      if (problem) return rejected(problem);
      return { outcome: "accepted", reason: `${new URL(endpoint).hostname} shows this device's session in the network ${network.id}.` };
    } catch (error) {
      cause = `the chain could not be read (${(error as Error).message}).`;
    }
  }
  if (!isVouchedFor(receipt, firstOracles)) return undecided(cause);
  const unchecked = `Not checked on chain: its session, its payment and any refund, because ${cause}`;
  return { outcome: "accepted", reason: `The network's first committee signed its audit. ${unchecked}` };
}

/** Only the chain shows what came of a signed failure, so even one leaves the receipt undecided. */
const isVouchedFor = (receipt: InferenceVerdict, oracles: Hex[]): boolean =>
  receipt.auditors.length > 0 && receipt.votes.failed === 0 && !problemOnChain(receipt, { isOpened: true, isRefunded: false, oracles });

function problemOnChain(receipt: InferenceVerdict, chain: ChainFacts): string | undefined {
  if (!chain.isOpened) return "The session was never opened on chain.";
  if (!receipt.auditors.every((key) => chain.oracles.includes(key))) return "An auditor is not in the session's committee.";
  const faultyMax = Math.floor((chain.oracles.length - 1) / 3);
  if (chain.isRefunded || receipt.votes.failed > faultyMax) return "The response failed its audit.";
  return receipt.auditState === "failed" ? "The receipt states a failure that the chain does not have." : undefined;
}
