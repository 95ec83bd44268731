// Opens a result with the order's one-time key, and checks that it is what the receipt speaks of.
import { Aes256Gcm, CipherSuite, DhkemX25519HkdfSha256, HkdfSha256 } from "@hpke/core";
import { contentRoot, fail, hash, join, leafHash, merkleRoot, toBytes, toHex, uint, utf8, type Hex } from "./protocol/bytes";
import { readOutcome, type Outcome } from "./protocol/files";
import type { Receipt } from "./protocol/receipt-file";
import type { Kept } from "./kept";

const ENCAPSULATED_BYTES = 32;
const UNITS_MAX = 4096;
const DIMENSIONS_MAX = 8192;

/** HPKE base mode with X25519, HKDF-SHA256 and AES-256-GCM; the info says what it is and of which job. docs/PROTOCOL.md §4. */
async function unseal(secret: JsonWebKey, infoHex: Hex, blob: Uint8Array): Promise<Uint8Array> {
  const suite = new CipherSuite({ kem: new DhkemX25519HkdfSha256(), kdf: new HkdfSha256(), aead: new Aes256Gcm() });
  const { kty, crv, x } = secret;
  const recipientKey = {
    privateKey: await suite.kem.importKey("jwk", secret, false),
    publicKey: await suite.kem.importKey("jwk", { kty, crv, x } as JsonWebKey, true),
  };
  const context = await suite.createRecipientContext({ recipientKey, enc: blob.slice(0, ENCAPSULATED_BYTES), info: toBytes(infoHex) });
  return new Uint8Array(await context.open(blob.slice(ENCAPSULATED_BYTES)));
}

const resultInfo = (jobId: string, specHash: Hex): Hex => join(toHex(utf8("assay/result/v1")), uint(BigInt(jobId), 8), specHash);

const SEALED_LINE = "sealed:";

/** A line of a container's log; null where this browser has no key that opens it. */
export async function openLine(kept: Kept | null, line: string): Promise<string | null> {
  if (!line.startsWith(SEALED_LINE)) return line;
  if (!kept) return null;
  try {
    const blob = Uint8Array.from(atob(line.slice(SEALED_LINE.length)), (char) => char.charCodeAt(0));
    const info = join(toHex(utf8("assay/log/v1")), kept.order["specHash"] as Hex);
    return new TextDecoder().decode(await unseal(kept.secret, info, blob));
  } catch {
    return null;
  }
}

/** One vector a passage, in the order of the text. */
function readEmbeddings(plaintext: Uint8Array): number[][] {
  const view = new DataView(plaintext.buffer, plaintext.byteOffset, plaintext.byteLength);
  const [units, dimensions] = [view.getUint32(0), view.getUint32(4)];
  const fits = units >= 1 && units <= UNITS_MAX && dimensions >= 1 && dimensions <= DIMENSIONS_MAX;
  if (!fits || plaintext.length !== 8 + 4 * units * dimensions) fail("as many numbers as the result says", `${units} of ${dimensions}`);
  return Array.from({ length: units }, (_, unit) =>
    Array.from({ length: dimensions }, (_, d) => view.getFloat32(8 + 4 * (unit * dimensions + d))),
  );
}

function embeddingsRoot(plaintext: Uint8Array, units: number): Hex {
  const bytes = (plaintext.length - 8) / units;
  const leaves = Array.from({ length: units }, (_, unit) => {
    const leaf = new Uint8Array(4 + bytes);
    leaf.set(toBytes(uint(unit, 4)));
    leaf.set(plaintext.subarray(8 + unit * bytes, 8 + (unit + 1) * bytes), 4);
    return leafHash(leaf);
  });
  return merkleRoot(leaves);
}

/** Opens the blob of a receipt that passed its own checks. */
export async function openEmbeddings(receipt: Receipt, jobId: string, secret: JsonWebKey, blob: Uint8Array): Promise<number[][]> {
  const { workCommit, order } = receipt.authenticated;
  const want = workCommit.message;
  if (contentRoot(blob) !== want["ciphertextRoot"]) fail("the sealed result that the provider committed to", "another");
  const plaintext = await unseal(secret, resultInfo(jobId, order["specHash"] as Hex), blob);
  const embeddings = readEmbeddings(plaintext);
  if (embeddingsRoot(plaintext, embeddings.length) !== want["plaintextRoot"]) fail("the result that the provider committed to", "another");
  return embeddings;
}

/** Opens what a container left; the hash names it in its buyer's word and in the verdict. */
export async function openOutcome(kept: Kept, jobId: string, blob: Uint8Array): Promise<{ outcome: Outcome; resultHash: Hex }> {
  const plaintext = await unseal(kept.secret, resultInfo(jobId, kept.order["specHash"] as Hex), blob);
  return { outcome: readOutcome(plaintext, kept.spec), resultHash: hash(contentRoot(blob), contentRoot(plaintext)) };
}

/** The same of a receipt that passed its own checks. */
export async function openReported(receipt: Receipt, kept: Kept, jobId: string, blob: Uint8Array): Promise<Outcome> {
  const { ciphertextRoot, plaintextRoot } = receipt.authenticated.workCommit.message;
  const { outcome, resultHash } = await openOutcome(kept, jobId, blob);
  if (resultHash !== hash(ciphertextRoot as Hex, plaintextRoot as Hex)) fail("the result that the provider committed to", "another");
  return outcome;
}

/** The shortest decimal that is the same number in single precision: as ./assay writes it. */
export function short(value: number): string {
  for (let digits = 1; digits < 9; digits++) {
    const text = value.toPrecision(digits);
    if (Math.fround(Number(text)) === value) return String(Number(text));
  }
  return String(Number(value.toPrecision(9)));
}
