// Checks the receipt of an inference request without the chain, as `assay verify` does; see docs/buy/receipts.md.
import { compareText } from "./buyers-text";
import { fail, fromBase64, type Hex, hash, hex, toHex } from "./bytes";
import {
  AUDIT_RATIO,
  AUDIT_RESULT,
  amountOf,
  ENCLAVE,
  INFERENCE_REQUEST,
  INFERENCE_RESPONSE,
  INFERENCE_SESSION,
  INFERENCE_TURN,
  isFeePossible,
  SEALED_FLAG,
} from "./inference";
import { isPaidResponse, readSaved } from "./paid-response";
import type { Check } from "./receipt";
import { assayDomain, type Domain, signerOf, type Struct, type Text } from "./structs";

const FORMAT = "assay-inference-receipt/1";
const AUDIT_RESULTS_MAX = 64;
const PASSED = "1";
const FAILED = "2";

/** Anyone can name an ordinary key as the enclave, so a sealed receipt is never accepted here. */
export const TEE_UNCHECKED =
  "Not checked: the TEE's evidence, and with it the hardware, the application and the weights. " +
  "Use assay verify with --attestation-policy or --on-chain.";

interface ReceiptFile {
  format: string;
  chainId: number;
  market: string;
  id: string;
  session: string;
  request: string;
  requestSignature: string;
  response: string;
  responseSignature: string;
  inputTokens: number;
  outputTokens: number;
  cost: string;
  audit: {
    state: string;
    results: { result: string; signature: string }[];
    ratios?: { ratio: string; signature: string }[];
    ratio?: string;
    comparedTokens?: number;
  };
  enclave?: string;
  enclaveSignature?: string;
  tee?: StatedTee;
  payload?: string;
  output?: string;
}

/** What the buyer's client noted from a TEE's evidence. It is unsigned, and no check covers it. */
export interface StatedTee {
  hardware: string;
  application: string;
  weights: string;
}

/** A struct with its members and its digest. */
interface Message {
  values: Text;
  digest: Hex;
}

/** An oracle's measurement of the answer's rounding error. */
export interface Ratio {
  value: number;
  tokens: number;
}

export interface InferenceVerdict {
  checks: Check[];
  /** Why the text is neither confirmed nor rejected; empty otherwise. */
  textDoubt: string;
  chainId: string;
  market: Hex;
  id: Hex;
  session: Text;
  request: Text;
  response: Text;
  /** What the file says. Only `auditors` and `passed` are backed by signatures. */
  auditState: string;
  auditors: Hex[];
  passed: boolean;
  /** How many of the auditors signed each outcome. */
  votes: { passed: number; failed: number };
  /** The highest that one of the auditors signed. */
  ratio: Ratio | undefined;
  /** Undefined if only the answer could tell, and this copy has none. */
  cachedTokens: bigint | undefined;
  isSealed: boolean;
  statedTee: StatedTee | undefined;
}

export const isInferenceReceipt = (json: string): boolean => json.includes(`"${FORMAT}"`) || isPaidResponse(json);

function read(type: Struct, words: string, domain: Domain): Message {
  const values = type.parse(words);
  return { values, digest: type.digest(values, domain) };
}

const check = (name: string, passed: boolean, detail: string): Check => ({ name, passed, detail });

const isSealed = (request: Message): boolean => (Number(request.values["flags"]) & SEALED_FLAG) !== 0;

/** Throws if the text is neither such a receipt nor a paid response with one. */
export async function verifyInferenceReceipt(json: string, ownRequest?: string): Promise<InferenceVerdict> {
  const saved = readSaved(json);
  const file = saved.receipt as unknown as ReceiptFile;
  if (file.format !== FORMAT) fail(`the format ${FORMAT}`, file.format);
  if (!Array.isArray(file.audit?.results) || file.audit.results.length > AUDIT_RESULTS_MAX) fail("a list of audit results", "none");
  const domain = assayDomain(String(file.chainId), hex(file.market, 20, true));
  const isTurn = file.request.length === 2 + 64 * INFERENCE_TURN.fields.length;
  const session = read(INFERENCE_SESSION, file.session, domain);
  const request = read(isTurn ? INFERENCE_TURN : INFERENCE_REQUEST, file.request, domain);
  const response = read(INFERENCE_RESPONSE, file.response, domain);
  const results = file.audit.results.map((each) => ({ ...read(AUDIT_RESULT, each.result, domain), signature: each.signature }));
  const auditors = await Promise.all(results.map((each) => signerOf(each.digest, each.signature)));
  const ratios = await readRatios(file, domain);
  const ratio = highest(ratios);
  const isAboutResponse = ({ values }: Message) =>
    values["request"] === request.digest && values["transcriptHash"] === response.values["transcriptHash"];
  const votes = (outcome: string) => new Set(auditors.filter((_, i) => results[i]?.values["outcome"] === outcome)).size;
  const text = compareText(saved, Number(request.values["flags"]) >> 4, session.values["model"] ?? "", ownRequest);
  const checks = [
    ...(await signatures(file, session, request, response)),
    ...(await enclave(file, domain, session, request, response)),
    check("price", isPriced(file, session.values, request.values, response.values), "the charge does not follow from the signed prices"),
    ...content(file, request.values, response.values),
    ...text.filter((each) => typeof each !== "string"),
    check("summary", isSummarised(file, request, response.values), "a readable field differs from the signed messages"),
    check("audit", results.every(isAboutResponse) && !auditors.includes(null), "an audit result is not about this response"),
  ];
  if (ratio || file.audit.ratio !== undefined) {
    const isSigned = ratios.every((each) => isAboutResponse(each) && auditors.includes(each.signer));
    const isRepeated = file.audit.ratio === ratio?.value.toFixed(3) && file.audit.comparedTokens === ratio?.tokens;
    checks.push(check("ratio", isSigned && isRepeated, "a ratio is not one that an auditor signed about this response"));
  }
  return {
    checks,
    textDoubt: text.filter((each) => typeof each === "string").join(" "),
    chainId: domain.chainId,
    market: domain.verifyingContract,
    id: request.digest,
    session: session.values,
    request: request.values,
    response: response.values,
    isSealed: isSealed(request),
    statedTee: isSealed(request) ? file.tee : undefined,
    auditState: String(file.audit.state),
    auditors: [...new Set(auditors.filter((key) => key !== null))],
    passed: results.length > 0 && results.every(({ values }) => values["outcome"] === PASSED),
    votes: { passed: votes(PASSED), failed: votes(FAILED) },
    ratio,
    cachedTokens: isTurn ? statedCachedTokens(file) : 0n,
  };
}

async function readRatios({ audit }: ReceiptFile, domain: Domain): Promise<(Message & { signer: Hex | null })[]> {
  const signed = audit.ratios ?? [];
  if (!Array.isArray(signed) || signed.length > AUDIT_RESULTS_MAX) fail("a list of ratios", "something else");
  return Promise.all(
    signed.map(async (each) => {
      const message = read(AUDIT_RATIO, each.ratio, domain);
      return { ...message, signer: await signerOf(message.digest, each.signature) };
    }),
  );
}

function highest(ratios: Message[]): Ratio | undefined {
  const measured = ratios.map(({ values }) => ({ value: Number(values["thousandths"]) / 1000, tokens: Number(values["tokens"]) }));
  return measured.sort((a, b) => b.value - a.value || a.tokens - b.tokens)[0];
}

async function signatures(file: ReceiptFile, session: Message, request: Message, response: Message): Promise<Check[]> {
  const asked = (await signerOf(request.digest, file.requestSignature)) === session.values["signer"];
  const answered = (await signerOf(response.digest, file.responseSignature)) === session.values["device"];
  const answers = response.values["request"] === request.digest && response.values["session"] === session.digest;
  return [
    check("request", asked && request.values["session"] === session.digest, "the session's signer did not sign this request"),
    check("response", answered && answers, "the session's device did not sign this response to the request"),
  ];
}

async function enclave(file: ReceiptFile, domain: Domain, session: Message, request: Message, response: Message): Promise<Check[]> {
  if (file.enclave === undefined) {
    return isSealed(request) ? [check("enclave", false, "a sealed response has no enclave signature")] : [];
  }
  const { values } = read(ENCLAVE, file.enclave, domain);
  const fits = values["device"] === session.values["device"] && values["model"] === session.values["model"];
  const signed = (await signerOf(response.digest, file.enclaveSignature ?? "")) === values["signer"];
  return [check("enclave", fits && signed, "the device's enclave did not countersign the response")];
}

/** Without the output, the number of cached tokens is not known, and any possible one is allowed. */
function isPriced(file: ReceiptFile, session: Text, request: Text, response: Text): boolean {
  const number = (values: Text, name: string) => BigInt(values[name] ?? 0);
  const prices = { inputPrice: session["inputPrice"] ?? "", outputPrice: session["outputPrice"] ?? "" };
  const [input, amount, fee] = [number(response, "inputTokens"), number(response, "amount"), number(response, "auditFee")];
  const price = (cached: bigint) => amountOf(prices, input, number(response, "outputTokens"), cached, request["cachedPrice"]);
  const exact = file.output === undefined || request["cachedPrice"] === undefined || amount === price(cachedTokens(file.output));
  const feeIsAsked = isFeePossible(Number(request["flags"]), amount, fee);
  const allowed = amount + fee <= number(request, "amountMax") && amount + fee <= number(session, "budget");
  return exact && price(input) <= amount && amount <= price(0n) && feeIsAsked && allowed;
}

const statedCachedTokens = ({ output }: ReceiptFile) => (output === undefined ? undefined : cachedTokens(output));

function cachedTokens(output: string): bigint {
  try {
    return BigInt(JSON.parse(new TextDecoder().decode(fromBase64(output))).cached ?? 0);
  } catch {
    return 0n;
  }
}

function content(file: ReceiptFile, request: Text, response: Text): Check[] {
  if (file.payload === undefined && file.output === undefined) return [];
  const payload = fromBase64(file.payload ?? "");
  const outputHash = hash(toHex(payload.subarray(0, 32)), toHex(fromBase64(file.output ?? "")));
  const signed = hash(toHex(payload)) === request["payloadHash"] && outputHash === response["outputHash"];
  return [check("content", signed, "the question or the answer is not the signed one")];
}

function isSummarised(file: ReceiptFile, request: Message, response: Text): boolean {
  const cost = BigInt(response["amount"] ?? 0) + BigInt(response["auditFee"] ?? 0);
  return (
    file.id === request.digest &&
    String(file.inputTokens) === response["inputTokens"] &&
    String(file.outputTokens) === response["outputTokens"] &&
    file.cost === String(cost)
  );
}
