// Answers the chat page's API calls inside the browser, as a coordinator with one checkpoint on offer would.
import { concat, decodeAbiParameters, domainSeparator, encodeAbiParameters, keccak256, parseAbiParameters, toHex, zeroHash } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";

const FIELDS = {
  InferenceOffer: "address device,bytes32 model,uint64 inputPrice,uint64 outputPrice,uint16 slots,bytes32 attestation,uint40 expiry",
  InferenceTurn:
    "bytes32 session,bytes32 payloadHash,uint96 amountMax,uint8 flags,uint40 issuedAt,uint64 cachedPrice,bytes32 predecessor,uint64 run,uint96 runSpent",
  InferenceResponse:
    "bytes32 request,bytes32 session,bytes32 outputHash,bytes32 transcriptHash,uint32 inputTokens,uint32 outputTokens,uint96 amount,uint96 auditFee",
};
const market = `0x${"11".repeat(20)}`;
const domain = { name: "Assay", version: "1", chainId: 31337, verifyingContract: market };
const account = privateKeyToAccount(generatePrivateKey());
const [INPUT_TOKENS, OUTPUT_TOKENS, CACHED_TOKENS] = [40, 10, 32];
export const PREFIX_ID = `0x${"ab".repeat(32)}`;

function digest(type, words) {
  const typeHash = keccak256(toHex(`${type}(${FIELDS[type]})`));
  return keccak256(concat(["0x1901", domainSeparator({ domain }), keccak256(concat([typeHash, words]))]));
}

async function sign(type, values) {
  const words = encodeAbiParameters(parseAbiParameters(FIELDS[type]), values);
  return [words, await account.sign({ hash: digest(type, words) })];
}

const event = (name, data) => `event: ${name}\ndata: ${JSON.stringify(data)}\n\n`;

async function answer(device, { request, payload }) {
  const bytes = Buffer.from(payload, "base64");
  const [turn] = decodeAbiParameters(parseAbiParameters(`(${FIELDS.InferenceTurn})`), request);
  device.requests.push({ ...turn, ...JSON.parse(bytes.subarray(32)) });
  const cached = turn.predecessor === zeroHash ? 0 : CACHED_TOKENS;
  if (cached && device.forgets) return { status: 409, json: { error: { code: "NOT_CACHED" } } };
  const { reasoning, content } = device;
  const output = Buffer.from(JSON.stringify({ text: reasoning + content, finish: "stop", cached, message: { reasoning, content }, prefix: PREFIX_ID.slice(2).repeat(3) }));
  const amount = INPUT_TOKENS + OUTPUT_TOKENS - (device.overcharges ? 0 : cached / 2);
  const outputHash = keccak256(Buffer.concat([bytes.subarray(0, 32), output]));
  const values = [digest("InferenceTurn", request), turn.session, outputHash, zeroHash, INPUT_TOKENS, OUTPUT_TOKENS, amount, 0];
  const [response, responseSignature] = await sign("InferenceResponse", values);
  const result = { receipt: { response, responseSignature, audit: { state: "not_sampled" } }, output: output.toString("base64") };
  return { contentType: "text/event-stream", body: event("delta", { text: `\uFDD0${reasoning}\uFDD1${content}` }) + event("result", result) };
}

/** A token costs one base unit, and half of that if cached. The result's fields steer the next answer. */
export async function putDevice(context, name) {
  const device = { requests: [], reasoning: "", content: "", forgets: false, overcharges: false };
  const [offer, signature] = await sign("InferenceOffer", [account.address, zeroHash, 1e6, 1e6, 1, zeroHash, 2e9]);
  const offers = [{ offer, signature, name, kind: "checkpoint", precision: "bf16", contextTokens: 8192, rules: 4, tier: "full", cachedPrice: "500000" }];
  const replies = {
    "inference/offers": { market, timeS: 1e9, auditFactor: 2, sessionMaxS: 3600, noticeS: 60, depositMin: "0", offers },
    "inference/sessions": { state: "open", spent: "0" },
    accounts: { balance: "1000000", credit: "0", paysBySignature: true },
  };
  for (const [path, json] of Object.entries(replies)) await context.route(new RegExp(`/v1/${path}`), (route) => route.fulfill({ json }));
  await context.route("**/v1/inference/requests", async (route) => route.fulfill(await answer(device, route.request().postDataJSON())));
  return device;
}
