// Checks a receipt in the browser, asking nobody. The same checks, names and order as `./assay verify`: docs/buy/receipts.md.
import { Refused, ZERO_32, ZERO_ADDRESS, fail, hash, hashText, hex, join, leadsTo, leafHash, part, toBytes, uint, type Hex } from "./bytes";
import { parseReceipt, type Receipt, type Signed } from "./receipt-file";
import { isListedBy, personal, readSpec, type Spec } from "./spec";
import { ACCEPT, OFFER, ORDER, PAYMENT, REPORT, WORK_COMMIT, assayDomain, jobId, recover, signerOf, type Domain, type Struct, type Text } from "./structs";

export { parseReceipt, savedTextOf, textOf } from "./receipt-file";

export interface Check {
  name: string;
  passed: boolean;
  detail: string;
}

export interface Verdict {
  accepted: boolean;
  checks: Check[];
  jobId: string;
  outcome: string;
  paid: bigint;
  committee: string;
  attested: boolean;
}

const OUTCOMES = ["", "OK", "PARTIAL", "FAILED", "FRAUD", "NO_EVIDENCE", "CHECKPOINT", "INCONCLUSIVE"];
const GRADE = { ATTESTED: 1, PROVED: 2, SAMPLED: 3, REPLICATED: 4, ACCEPTED: 5 };
const POLICY = {
  sampled: hashText("assay/policy/sampled/v1;draws=4;band=fp32:1e-5,tf32:2e-3,fp16:2e-3,bf16:1.5e-2;rows=2;margin=4"),
  trained: hashText("assay/policy/trained/v1;segments=1;bits=all"),
  chat: hashText("assay/policy/chat/v1;tokens=all;band=fp32:1e-5;margin=4"),
  proved: hashText("assay/policy/proved/v1;rounds=3;rows=128/ceil(n/512);field=2^61-1"),
  accepted: hashText("assay/policy/accepted/v1;exit=0;outputs=declared;consumer=eip712"),
  delivered: hashText("assay/policy/delivered/v1;exit=any;outputs=declared"),
  replicated: hashText("assay/policy/replicated/v1;draw=block;agree=count/2+1;alike=spec"),
};
const NO_ATTESTATION = hashText("assay/attestation/none");
const NO_SIGNATURE = `0x${"0".repeat(128)}1b`;
const LEAF_BYTES = 286;
const VERDICT_BYTES = 53;

function same(what: string, got: unknown, want: unknown): void {
  if (got !== want) fail(`${what} ${want}`, got);
}

function holds(what: string, truth: boolean): void {
  if (!truth) fail(what, "otherwise");
}

/** The evidence leaf's 286 bytes. */
function readLeaf(data: Hex) {
  let at = 0;
  const next = (bytes: number): Hex => part(data, at, (at += bytes));
  const leaf = {
    job: BigInt(next(8)),
    orderHash: next(32),
    offerHash: next(32),
    device: next(20),
    grade: Number(next(1)),
    policy: next(32),
    drawn: Number(next(1)),
    attestation: next(32),
    workDigest: next(32),
    telemetry: next(32),
    resultHash: next(32),
    bundle: next(32),
  };
  holds("a grade from 1 to 5", leaf.grade >= 1 && leaf.grade <= 5);
  holds("drawn 0 or 1", leaf.drawn <= 1);
  return leaf;
}

async function signedBy(what: string, digest: Hex, signature: string, signer: string): Promise<void> {
  same(`${what} signed by`, (await signerOf(digest, signature)) ?? "nobody", signer);
}

/** One run over one receipt; each method is the check of its name. */
class Verifier {
  private readonly r: Receipt["authenticated"];
  private readonly hints: Text;
  private readonly market: Domain;
  private terms!: Domain;
  private leafOf!: ReturnType<typeof readLeaf>;
  private specOf!: Spec;
  private metered = false;
  private price = 0n;
  private resultHash = ZERO_32;
  paid = 0n;
  outcome = 0;

  constructor(receipt: Receipt) {
    this.r = receipt.authenticated;
    this.hints = receipt.unauthenticated;
    this.market = assayDomain(this.r.deployment["chainId"]!, this.r.deployment["market"] as Hex);
  }

  get job(): bigint {
    return this.leafOf.job;
  }

  get attested(): boolean {
    return this.leafOf.grade === GRADE.ATTESTED && this.leafOf.attestation !== NO_ATTESTATION;
  }

  deployment() {
    const d = this.r.deployment;
    holds("chainId in plain digits", /^(0|[1-9][0-9]{0,18})$/.test(d["chainId"]!));
    for (const name of ["market", "settlement", "committee", "vault", "token"]) hex(d[name]!, 20, true);
    if (d["meteredMarket"]) hex(d["meteredMarket"], 20, true);
  }

  leaf() {
    this.leafOf = readLeaf(hex(this.r.leaf.data, LEAF_BYTES, true));
    this.metered = this.job >> 63n === 1n;
  }

  order() {
    const other = this.r.deployment["meteredMarket"]!;
    same("a metered market is named:", other !== "", this.metered);
    this.terms = this.metered ? assayDomain(this.market.chainId, other as Hex) : this.market;
    same("order digest in the leaf", ORDER.digest(this.r.order, this.terms), this.leafOf.orderHash);
  }

  spec() {
    same("specHash", hashText(this.r.spec), this.r.order["specHash"]);
    this.specOf = readSpec(this.r.spec);
  }

  jobCheck() {
    same("job id of order and attempt", this.job, jobId(this.leafOf.orderHash, this.r.attempt, this.metered));
  }

  async payment() {
    const { order, payment, deployment: d } = this.r;
    const byWallet = order["lane"] === "1" && payment.signature === NO_SIGNATURE;
    if (byWallet || ["0", "3", "4"].includes(order["lane"]!)) {
      if (order["lane"] === "3" || payment.signature !== NO_SIGNATURE) {
        await signedBy("order", this.leafOf.orderHash, payment.signature, order["consumer"]!);
      }
      same("times of a prior balance, permit or deposit", payment.validAfter + payment.validBefore, "00");
      const bound = d["tokenName"]! + d["tokenVersion"]! + d["token"]! + d["vault"]!;
      return same("token and vault, which a prior balance, permit or deposit does not bind,", bound, ZERO_ADDRESS + ZERO_ADDRESS);
    }
    same("payment lane", order["lane"], "1");
    await signedBy("authorisation", paymentDigest(this.r), payment.signature, order["consumer"]!);
  }

  async offer() {
    const { order } = this.r;
    const offer = await this.signed(OFFER, this.r.offer, this.terms);
    same("offer digest in the leaf", OFFER.digest(offer, this.terms), this.leafOf.offerHash);
    same("device of the offer", offer["device"], this.leafOf.device);
    this.price = BigInt(offer["price"]!);
    holds("a price of at most priceMax", this.price <= BigInt(order["priceMax"]!));
    holds("a price of at most the amount paid", this.price <= BigInt(order["amount"]!));
    holds("a grade that is offered", ((Number(offer["grades"]) >> Number(order["grade"])) & 1) === 1);
    holds("the device class", [ZERO_32, offer["deviceClass"]].includes(order["deviceClass"]));
    holds("a common region", order["regions"] === "0" || (BigInt(order["regions"]!) & BigInt(offer["regions"]!)) !== 0n);
    holds("the ordered offer", [ZERO_32, this.leafOf.offerHash as string].includes(order["offerHash"]!));
  }

  async accept() {
    const accept = await this.signed(ACCEPT, this.r.accept, this.terms);
    same("jobId", accept["jobId"], String(this.job));
    same("orderHash", accept["orderHash"], this.leafOf.orderHash);
    same("offerHash", accept["offerHash"], this.leafOf.offerHash);
    same("inputRoot", accept["inputRoot"], this.specOf.inputRoot);
  }

  async workCommit() {
    const work = await this.signed(WORK_COMMIT, this.r.workCommit, this.market);
    same("workDigest in the leaf", WORK_COMMIT.digest(work, this.market), this.leafOf.workDigest);
    same("jobId", work["jobId"], String(this.job));
    same("device", work["device"], this.leafOf.device);
    same("specHash", work["specHash"], this.r.order["specHash"]);
    if (this.specOf.kind !== "matrix") same("operandRoot", work["operandRoot"], this.specOf.inputRoot);
  }

  async grade() {
    const { grade, policy, drawn, attestation } = this.leafOf;
    const { kind, replicas, attested, onDelivery } = this.specOf;
    const wants = (wanted: number, by: Hex, isDrawn: number) => {
      same("grade", grade, wanted);
      same("policy", policy, by);
      same("drawn", drawn, isDrawn);
    };
    same("grade", String(grade), this.r.order["grade"]);
    if (replicas) {
      wants(GRADE.REPLICATED, POLICY.replicated, 1);
      holds("a seat below the count", Number(BigInt(this.r.order["salt"]!) & 255n) < replicas.count);
      same("attempts", this.r.order["attemptsMax"], "1");
      holds("the list of owners signed by the matcher", await isListedBy(replicas, this.r.order["matcher"]!));
    } else if (attested) wants(GRADE.ATTESTED, policy, 0);
    else if (kind === "container") wants(GRADE.ACCEPTED, onDelivery ? POLICY.delivered : POLICY.accepted, 0);
    if (kind === "matrix") wants(GRADE.PROVED, POLICY.proved, 1);
    if (grade === GRADE.SAMPLED) wants(grade, kind === "training" ? POLICY.trained : kind === "chat" ? POLICY.chat : POLICY.sampled, 1);
    holds("hardware rules and evidence of grade ATTESTED", grade !== GRADE.ATTESTED || (policy !== POLICY.sampled && attestation !== NO_ATTESTATION));
  }

  committee() {
    const { epoch, keys, pins, digest } = this.r.committee;
    const n = keys.length;
    holds("3f+1 keys from 4 to 31, each once, and as many pins", n >= 4 && n <= 31 && n % 3 === 1 && pins.length === n && new Set(keys).size === n && !keys.includes(ZERO_ADDRESS));
    holds("an epoch in plain digits", isUint64(epoch));
    const blob = join(...keys.map((key) => hex(key, 20, true)), ...pins.map((pin) => hex(pin, 32, true)));
    const head = join(uint(BigInt(this.market.chainId), 32), this.r.deployment["committee"] as Hex, uint(BigInt(epoch), 8), uint(n, 1), uint(this.quorumOf(n), 1));
    same("epoch digest", hex(digest, 32, true), hash(textHex("assay/committee/v1"), head, blob));
  }

  report() {
    REPORT.hash(this.r.report.message);
  }

  verdict() {
    const { verdicts, message } = this.r.report;
    const packed = hex(verdicts, VERDICT_BYTES * 256);
    same("verdictsHash", hash(packed), message["verdictsHash"]);
    const count = (packed.length - 2) / 2 / VERDICT_BYTES;
    same("count", String(count), message["count"]);
    const index = this.r.leaf.index;
    holds("an index below the count", index >= 0 && index < count);
    const mine = part(packed, index * VERDICT_BYTES, (index + 1) * VERDICT_BYTES);
    same("job of the verdict", BigInt(part(mine, 0, 8)), this.job);
    this.outcome = Number(part(mine, 8, 9));
    this.paid = BigInt(part(mine, 9, 21));
    holds("a verdict from 1 to 7", this.outcome >= 1 && this.outcome <= 7);
    if (this.metered) same("unit of a metered job's offer", this.r.offer.message["unit"], "1");
    else {
      holds("paid at most the offer's price", this.paid <= this.price);
      holds("OK pays the price", OUTCOMES[this.outcome] !== "OK" || this.paid === this.price);
    }
    this.resultHash = part(mine, 21, 53);
  }

  result() {
    same("resultHash in the leaf", this.leafOf.resultHash, this.resultHash);
    const work = this.r.workCommit.message;
    const committed = hash(work["ciphertextRoot"] as Hex, work["plaintextRoot"] as Hex);
    if (["OK", "PARTIAL"].includes(OUTCOMES[this.outcome]!)) same("resultHash of the commitment", this.leafOf.resultHash, committed);
  }

  evidence() {
    const { data, index, path } = this.r.leaf;
    const { evidenceRoot, count } = this.r.report.message;
    const hashes = path.map((each) => hex(each, 32, true));
    holds("a path to evidenceRoot", leadsTo(evidenceRoot as Hex, leafHash(toBytes(data as Hex)), index, Number(count), hashes));
  }

  async quorum() {
    const { message, bitmask, signatures } = this.r.report;
    const { keys, epoch } = this.r.committee;
    same("epoch", message["epoch"], epoch);
    holds("a bitmask in plain digits", isUint64(bitmask));
    const signers = keys.filter((_, i) => (BigInt(bitmask) >> BigInt(i)) & 1n);
    holds("a quorum of the committee's bits", BigInt(bitmask) >> BigInt(keys.length) === 0n && signers.length === this.quorumOf(keys.length));
    const all = hex(signatures, 64 * signers.length, true);
    const digest = REPORT.digest(message, assayDomain(this.market.chainId, this.r.deployment["settlement"] as Hex));
    for (const [i, signer] of signers.entries()) {
      same("signature of", (await recover(digest, join(part(all, 64 * i, 64 * i + 64), "0x1b"))) ?? "nobody", signer);
    }
  }

  /** Only where the receipt says that input and results were deleted: who says so. */
  async deletion() {
    const { deletedAtS: at, deletionSignature: by } = this.hints;
    holds("a time and a signature", at !== undefined && by !== undefined && isUint64(at));
    const line = `Assay: input and results of order ${this.leafOf.orderHash} were deleted at ${at}`;
    await signedBy("deletion", personal(line), by!, this.r.order["matcher"]!);
    holds("a deletion after the report", BigInt(at!) >= BigInt(this.r.report.message["observedAt"]!));
  }

  private quorumOf(n: number): number {
    return (2 * (n - 1)) / 3 + 1;
  }

  private async signed(type: Struct, what: Signed, domain: Domain): Promise<Text> {
    await signedBy(type.name, type.digest(what.message, domain), what.signature, this.leafOf.device);
    return what.message;
  }

  checks(): [string, () => void | Promise<void>][] {
    const names = ["deployment", "leaf", "order", "spec", "job", "payment", "offer", "accept", "workCommit", "grade", "committee", "report", "verdict", "result", "evidence", "quorum"] as const;
    const all: [string, () => void | Promise<void>][] = names.map((name) => [name, () => (name === "job" ? this.jobCheck() : this[name]())]);
    if ("deletedAtS" in this.hints || "deletionSignature" in this.hints) all.push(["deletion", () => this.deletion()]);
    return all;
  }
}

const isUint64 = (text: string): boolean => /^(0|[1-9][0-9]{0,19})$/.test(text) && BigInt(text) >> 64n === 0n;
const textHex = (text: string): Hex => join(...Array.from(text, (c) => uint(c.charCodeAt(0), 1)));

function paymentDigest(r: Receipt["authenticated"]): Hex {
  const d = r.deployment;
  const { validAfter, validBefore } = r.payment;
  const nonce = ORDER.digest(r.order, assayDomain(d["chainId"]!, (d["meteredMarket"] || d["market"]) as Hex));
  const message = { from: r.order["consumer"]!, to: d["vault"]!, value: r.order["amount"]!, validAfter, validBefore, nonce };
  const token = { name: d["tokenName"]!, version: d["tokenVersion"]!, chainId: d["chainId"]!, verifyingContract: d["token"] as Hex };
  return PAYMENT.digest(message, token);
}

/** Runs every check up to the first that fails; throws `Refused` for what is no receipt. */
export async function verifyReceipt(json: string): Promise<Verdict> {
  const receipt = parseReceipt(json);
  const verifier = new Verifier(receipt);
  const checks: Check[] = [];
  let accepted = true;
  for (const [name, run] of verifier.checks()) {
    try {
      await run();
      checks.push({ name, passed: true, detail: "" });
    } catch (e) {
      if (!(e instanceof Refused) && !(e instanceof SyntaxError)) throw e;
      checks.push({ name, passed: false, detail: e.message });
      accepted = false;
      break;
    }
  }
  const none = { jobId: "", outcome: "", paid: 0n, committee: "", attested: false };
  if (!accepted) return { accepted, checks, ...none };
  const said = { jobId: String(verifier.job), outcome: OUTCOMES[verifier.outcome]!, paid: verifier.paid };
  return { accepted, checks, ...said, committee: receipt.authenticated.committee.digest, attested: verifier.attested };
}
