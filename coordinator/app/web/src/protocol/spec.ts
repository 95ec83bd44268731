// What of a job's specification a receipt's checks look at. docs/PROTOCOL.md §4.
import { fail, hash, hashText, hex, join, utf8, type Hex } from "./bytes";
import { refuseRepeated } from "./receipt-file";
import { signerOf } from "./structs";

export type Kind = "embeddings" | "container" | "matrix" | "training" | "chat";

export interface Replicas {
  count: number;
  offers: Record<string, string>;
  until: number;
  signature: string;
}

export interface Spec {
  kind: Kind;
  inputRoot: Hex;
  replicas: Replicas | null;
  /** A container that is paid on a TEE's quote. */
  attested: boolean;
  onDelivery: boolean;
}

const PRECISIONS: Record<Kind, string[]> = {
  embeddings: ["fp32", "tf32", "fp16", "bf16"],
  container: ["none"],
  matrix: ["int32"],
  training: ["fp64"],
  chat: ["fp32"],
};

/** Stands where embeddings and chats name their model. */
export const capability = (kind: Kind): Hex => hashText(`assay/workload/${kind}/v1`);

/** The text of a job that is built in, as every client of ours writes it. */
export function specText(model: Hex, inputRoot: Hex, inputBytes: number, resultBytesMax: number): string {
  return (
    `{"version":1,"workload":"embeddings","model":"${model}","precision":"fp32","inputRoot":"${inputRoot}",` +
    `"inputBytes":${inputBytes},"resultBytesMax":${resultBytesMax}}`
  );
}

/** A command in a container, as the page orders it. */
export interface Command {
  /** `NAME@sha256:…`, or the digest alone where nodes have the image. */
  image: string;
  /** What a shell is given. */
  command: string;
  /** The file below /assay/out that it leaves. */
  output: string;
  /** Whole cards, for this job alone. */
  gpus: number;
  memoryBytes: number;
  timeMs: number;
  /** Pays without an acceptance, also if the command fails. */
  onDelivery?: boolean;
}

/** Bounded so that the sealed result holds the file itself, and never a reference to one that is stored elsewhere. */
const OUTPUT_BYTES_MAX = 2 * 1024 * 1024;
const RESULT_BYTES_MAX = 3 * 1024 * 1024;

/** The same text of a container without network; its other limits are those of `./assay run`. */
export function containerText({ image, command, output, gpus, memoryBytes, timeMs, onDelivery }: Command, inputRoot: Hex, inputBytes: number): string {
  const name = image.lastIndexOf("@");
  return JSON.stringify({
    version: 2,
    workload: "container",
    image: image.slice(name + 1),
    imageName: image.slice(0, Math.max(0, name)),
    argv: ["/bin/sh", "-c", command],
    env: {},
    outputs: [{ path: output, filesMax: 1, bytesMax: OUTPUT_BYTES_MAX }],
    egress: [],
    limits: { cpuMillis: 1000, memoryBytes, pidsMax: 256, diskBytes: 2 ** 26, filesMax: 1000, timeMs, logBytesMax: 2 ** 20 },
    gpus,
    serve: [],
    inputRoot,
    inputBytes,
    resultBytesMax: RESULT_BYTES_MAX,
    features: onDelivery ? ["paid-on-delivery"] : undefined,
  });
}

export function readSpec(text: string): Spec {
  const spec = JSON.parse(text) as Record<string, unknown>;
  refuseRepeated(text);
  const kind = spec["workload"] as Kind;
  if (!Object.hasOwn(PRECISIONS, String(kind))) fail(`a workload of ${Object.keys(PRECISIONS)}`, kind);
  if (spec["version"] !== (kind === "container" ? 2 : 1)) fail("version 1, or 2 of a container", spec["version"]);
  if (kind !== "container") {
    if (!PRECISIONS[kind].includes(String(spec["precision"]))) fail(`a precision of ${PRECISIONS[kind]}`, spec["precision"]);
    const model = hex(String(spec["model"]), 32, true);
    if (kind !== "embeddings" && kind !== "chat" && model !== capability(kind)) fail(capability(kind), model);
  }
  const features = spec["features"];
  const has = (feature: string): boolean => kind === "container" && Array.isArray(features) && features.includes(feature);
  return { kind, inputRoot: hex(String(spec["inputRoot"]), 32, true), replicas: (spec["replicas"] as Replicas) ?? null, attested: has("attested"), onDelivery: has("paid-on-delivery") };
}

/** Whether the Order's matcher signed the list of owners from whom those of replicated work are drawn. */
export async function isListedBy(replicas: Replicas, matcher: string): Promise<boolean> {
  const owners = Object.keys(replicas.offers).sort();
  const list = hash(join(...owners.flatMap((owner) => [hex(owner, 20, true), hex(replicas.offers[owner]!, 32, true)])));
  const line = `Assay: replicas are drawn from the ${owners.length} offers of list ${list}, until ${replicas.until}`;
  return (await signerOf(personal(line), replicas.signature)) === matcher;
}

/** What a wallet signs of a line of text: EIP-191. */
export function personal(line: string): Hex {
  return hashText(`\u0019Ethereum Signed Message:\n${utf8(line).length}${line}`);
}
