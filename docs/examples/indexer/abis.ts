// The events that are indexed, by contract, and the names of their codes. A test compares them with the contracts.
import { parseAbi } from "viem";

export const JobMarket = parseAbi([
  "event JobFunded(uint64 indexed jobId, bytes32 indexed orderHash, address indexed consumer, uint96 amount, uint8 attempt, uint40 deadline)",
  "event JobAssigned(uint64 indexed jobId, bytes32 indexed offerHash, address indexed device, address provider, uint40 deviceIndex, uint96 price, uint40 acceptUntil)",
  "event JobOpened(uint64 indexed jobId, bytes32 indexed orderHash, address indexed consumer, bytes32 offerHash, address device, address provider, uint40 deviceIndex, uint96 price, uint64 epoch, uint40 runUntil, bytes32 inputRoot)",
  "event JobReported(uint64 indexed jobId, uint8 code, uint96 paid, uint40 challengeUntil, bytes32 resultHash)",
  "event JobRefunded(uint64 indexed jobId, address indexed consumer, uint96 amount)",
  "event JobExpired(uint64 indexed jobId, uint8 from)",
  "event JobFailed(uint64 indexed jobId, bytes32 reasonHash)",
  "event JobCancelled(uint64 indexed jobId)",
]);

export const RateMarket = parseAbi([
  "event RateJobOpened(uint64 indexed jobId, bytes32 indexed orderHash, address indexed consumer, bytes32 offerHash, address device, address provider, uint40 deviceIndex, uint8 unit, uint96 price, uint96 funded, uint96 lock, uint64 epoch, uint40 runUntil, bytes32 inputRoot)",
  "event RateVerdict(uint64 indexed jobId, uint8 code, uint96 paid, uint96 refunded, uint40 challengeUntil, bytes32 resultHash, uint96 cumulative)",
  "event VoucherPaid(uint64 indexed jobId, address indexed acceptor, uint96 amount, uint96 fee, uint96 paid)",
  "event RateJobClosed(uint64 indexed jobId, uint96 paid)",
  "event JobRefunded(uint64 indexed jobId, address indexed consumer, uint96 amount)",
]);

export const Settlement = parseAbi([
  "event DisputeResolved(uint64 indexed jobId, uint8 code, uint96 paid, bool upheld)",
  "event JobSlashed(uint64 indexed jobId, address indexed provider, uint96 taken, uint96 compensation, uint96 burned, uint96 insurance)",
]);

export const InferenceMarket = parseAbi([
  "event WindowCommitted(bytes32 indexed id, address indexed device, bytes32 indexed model, uint32 count, uint96 pay, uint40 holdUntil, bytes32[] seedHashes)",
  "event ResponseFailed(bytes32 indexed window, bytes32 indexed request, address indexed provider, uint8 kind, uint96 forfeit, uint96 refund, uint96 burned)",
  "event WindowReleased(bytes32 indexed id, address indexed provider, uint96 fee, uint96 burned, uint96 retained, uint96 paid)",
]);

export const InferenceClearing = parseAbi([
  "event WindowCleared(bytes32 indexed id, address indexed device, uint96 pay, uint64 inputTokens, uint64 outputTokens, uint32 busyS)",
  "event ChargeRefunded(bytes32 indexed window, bytes32 indexed session, uint96 amount)",
  "event WindowRefunded(bytes32 indexed id, address indexed provider)",
]);

export const AnswerRouterV2 = parseAbi([
  "event Asked(bytes32 indexed id, address indexed asker, uint40 deadline, uint256 fee, uint256 providerFee, (bytes32 model, string prompt, uint8 kind, string[] choices, int256 min, int256 max, address receiver, uint32 callbackGas) question)",
  "event LeadDemanded(bytes32 indexed id, uint16 minLead)",
  "event Answered(bytes32 indexed id, uint8 status, int256 number, string text, address provider)",
  "event QuestionRefunded(bytes32 indexed id, address indexed asker, uint256 fee)",
  "event CallbackFailed(bytes32 indexed id, address indexed receiver)",
  "event CallbackRepeated(bytes32 indexed id, address indexed receiver)",
]);

export const RewardDistributor = parseAbi([
  "event RootPublished(uint64 indexed epoch, bytes32 root, uint256 total, uint40 claimableFrom)",
  "event RootVetoed(uint64 indexed epoch, bytes32 root)",
  "event RewardClaimed(address indexed account, uint256 amount, uint256 cumulative)",
]);

export const VERDICTS = ["NONE", "OK", "PARTIAL", "FAILED", "FRAUD", "NO_EVIDENCE", "CHECKPOINT", "INCONCLUSIVE"];
export const FAILURE_KINDS = ["NONE", "SAMPLED", "REQUESTED", "CONTRADICTION", "UNJUDGED", "INVALID", "ROUNDED_UP"];
export const ANSWER_KINDS = ["CHOICE", "INTEGER", "TEXT"];
export const ANSWER_STATUSES = ["NONE", "OPEN", "DECIDED", "UNDECIDED", "STEERABLE", "REFUNDED", "CUT"];

/** A code that a newer contract adds is shown as its number. */
export function nameOf(names: string[], code: number): string {
  return names[code] ?? String(code);
}
