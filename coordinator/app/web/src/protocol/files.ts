// A container's files as one byte string, and what came of it. docs/PROTOCOL.md §4, "Containers".
import { contentRoot, fail, toBytes, toHex, uint, utf8, type Hex } from "./bytes";

export type Files = Map<string, Uint8Array>;

/** A name as a container's path may have it: plain letters, no hidden file, no way up. */
export const plainName = (name: string): string => name.replace(/[^A-Za-z0-9._-]/g, "_").replace(/^\./, "_").slice(-100);

/** What a container finds below /assay/in. */
export function packFiles(files: Files): Uint8Array {
  const parts = [...files.keys()].sort().flatMap((path) => {
    const content = files.get(path)!;
    return [toBytes(uint(path.length, 2)), utf8(path), toBytes(uint(content.length, 4)), content];
  });
  return new Uint8Array([toBytes(uint(files.size, 2)), ...parts].flatMap((each) => [...each]));
}

/** Reads bytes of a provider from the front; never behind their end. */
class Reader {
  private at = 0;

  constructor(private readonly bytes: Uint8Array) {}

  raw(length: number): Uint8Array {
    if (length > this.bytes.length - this.at) fail(`${length} bytes more`, this.bytes.length - this.at);
    return this.bytes.subarray(this.at, (this.at += length));
  }

  hex(length: number): Hex {
    return toHex(this.raw(length));
  }

  number(bytes: number): number {
    return Number(BigInt(this.hex(bytes)));
  }

  end(): void {
    if (this.at !== this.bytes.length) fail("nothing more", `${this.bytes.length - this.at} bytes`);
  }
}

/** Of a container that a node ran: its file, as far as a consumer can check it. */
export interface Outcome {
  name: string;
  content: Uint8Array;
  wallMs: number;
  /** Not 0 only if the job was paid on delivery. */
  exitCode: number;
}

const EVIDENCE_BYTES_MAX = 64 * 1024;

/** Refuses another image, a failure, and other files than the one that was ordered. */
export function readOutcome(plaintext: Uint8Array, spec: string): Outcome {
  const { image, outputs, gpus, features } = JSON.parse(spec) as { image: string; outputs: { path: string }[]; gpus: number; features?: string[] };
  const whole = new Reader(plaintext);
  const length = whole.number(4);
  if (length > EVIDENCE_BYTES_MAX) fail(`at most ${EVIDENCE_BYTES_MAX} bytes of evidence`, length);
  const evidence = new Reader(whole.raw(length));
  const same = (what: string, got: unknown, want: unknown) => got === want || fail(`${what} ${want}`, got);
  same("evidence of version", evidence.number(1), 2);
  same("image", `sha256:${evidence.hex(32).slice(2)}`, image);
  const exitCode = evidence.number(4);
  if (!features?.includes("paid-on-delivery")) same("exit code", exitCode, 0);
  const wallMs = evidence.number(8);
  evidence.raw(4 * 8 + 1 + 32); // counters and the log's root: the kernel's and the node's word
  const files = evidence.number(2);
  if (exitCode !== 0 && files === 0) return { name: "", content: new Uint8Array(), wallMs, exitCode };
  same("number of files", files, outputs.length);
  const name = new TextDecoder().decode(evidence.raw(evidence.number(2)));
  same("file", name, outputs[0]!.path);
  const bytes = evidence.number(8);
  const root = evidence.hex(32);
  same("number of GPUs", evidence.number(1), gpus);
  for (let gpu = 0; gpu < gpus; gpu++) evidence.raw(evidence.number(1));
  evidence.end();
  const content = whole.raw(bytes);
  whole.end();
  same("file with root", contentRoot(content), root);
  return { name, content, wallMs, exitCode };
}
