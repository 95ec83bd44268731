// The inference market's messages; see docs/design/protocol/inference.md.
import { Struct } from "./structs";

export const INFERENCE_OFFER = new Struct<"device" | "model" | "inputPrice" | "outputPrice">(
  "InferenceOffer(address device,bytes32 model,uint64 inputPrice,uint64 outputPrice,uint16 slots,bytes32 attestation,uint40 expiry)",
);
export const INFERENCE_SESSION = new Struct<"consumer" | "device" | "inputPrice" | "outputPrice" | "budget">(
  "InferenceSession(address consumer,address signer,address device,bytes32 model,uint64 inputPrice,uint64 outputPrice," +
    "uint96 budget,uint8 lane,uint40 expiry,uint64 salt)",
);
export const INFERENCE_REQUEST = new Struct<"amountMax" | "flags">(
  "InferenceRequest(bytes32 session,bytes32 payloadHash,uint96 amountMax,uint8 flags,uint40 issuedAt)",
);
export const INFERENCE_RESPONSE = new Struct<"request" | "outputHash" | "inputTokens" | "outputTokens" | "amount" | "auditFee">(
  "InferenceResponse(bytes32 request,bytes32 session,bytes32 outputHash,bytes32 transcriptHash,uint32 inputTokens," +
    "uint32 outputTokens,uint96 amount,uint96 auditFee)",
);
export const INFERENCE_TURN = new Struct(
  "InferenceTurn(bytes32 session,bytes32 payloadHash,uint96 amountMax,uint8 flags,uint40 issuedAt,uint64 cachedPrice," +
    "bytes32 predecessor,uint64 run,uint96 runSpent)",
);
export const AUDIT_RESULT = new Struct("AuditResult(bytes32 request,bytes32 transcriptHash,uint8 outcome)");
export const AUDIT_RATIO = new Struct("AuditRatio(bytes32 request,bytes32 transcriptHash,uint32 thousandths,uint32 tokens)");
export const ENCLAVE = new Struct("Enclave(address device,bytes32 model,address signer,bytes32 sealKey)");
export const SESSION_CLOSE = new Struct("SessionClose(bytes32 session)");

export const AUDIT_FLAG = 1;
export const SEALED_FLAG = 2;
/** Rules version 1 and the tier `full`. */
export const FULL_TIER_FLAGS = 0x14;

const SURCHARGE_RULES_VERSION = 5;

/** A receipt does not hold its model's manifest, so any surcharge of up to 100 % is allowed. */
export function isFeePossible(flags: number, amount: bigint, auditFee: bigint): boolean {
  const paysSurcharge = flags >> 4 >= SURCHARGE_RULES_VERSION && (flags & SEALED_FLAG) === 0;
  return (flags & AUDIT_FLAG) !== 0 || auditFee <= (paysSurcharge ? amount : 0n);
}

/** What a model's manifest adds to an amount, for the oracles. */
export const surchargeOn = (amount: bigint, percent = 0): bigint => (amount * BigInt(percent)) / 100n;

/** In token base units per million tokens. */
export interface Prices {
  inputPrice: string;
  outputPrice: string;
}

/** The price of a response, rounded up to a whole base unit. */
export function amountOf(prices: Prices, inputTokens: bigint, outputTokens: bigint, cachedTokens = 0n, cachedPrice = prices.inputPrice): bigint {
  const saving = BigInt(prices.inputPrice) - BigInt(cachedPrice);
  const discount = saving > 0n ? saving * cachedTokens : 0n;
  return (BigInt(prices.inputPrice) * inputTokens - discount + BigInt(prices.outputPrice) * outputTokens + 999_999n) / 1_000_000n;
}
