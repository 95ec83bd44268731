// Bytes as the protocol writes them: lower-case 0x hex, keccak-256, RFC 9162 trees. docs/PROTOCOL.md §1.
import { keccak256 } from "viem/utils";

export type Hex = `0x${string}`;

/** Something that is not as the protocol wants it; the message says what was wanted and what came. */
export class Refused extends Error {}

export function fail(want: string, got: unknown): never {
  const text = String(got);
  throw new Refused(`expected ${want}, got ${text.length > 90 ? text.slice(0, 90) + "…" : text}`);
}

/** Refuses other than lower-case hex, so that no two texts mean the same bytes. */
export function hex(text: string, bytesMax: number, exactly = false): Hex {
  const bytes = (text.length - 2) / 2;
  if (!/^0x([0-9a-f]{2})*$/.test(text)) fail("0x and lower-case hex digits", text);
  if (bytes > bytesMax || (exactly && bytes !== bytesMax)) fail(`${bytesMax} bytes`, bytes);
  return text as Hex;
}

export const ZERO_ADDRESS: Hex = `0x${"0".repeat(40)}`;
export const ZERO_32: Hex = `0x${"0".repeat(64)}`;

export function toHex(bytes: Uint8Array): Hex {
  let out = "0x";
  for (const byte of bytes) out += byte.toString(16).padStart(2, "0");
  return out as Hex;
}

export const randomHex = (bytes: number): Hex => toHex(crypto.getRandomValues(new Uint8Array(bytes)));

export function toBytes(text: Hex): Uint8Array {
  const out = new Uint8Array((text.length - 2) / 2);
  for (let i = 0; i < out.length; i++) out[i] = parseInt(text.slice(2 + 2 * i, 4 + 2 * i), 16);
  return out;
}

export const fromBase64 = (text: string): Uint8Array => Uint8Array.from(atob(text), (char) => char.charCodeAt(0));

export const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);

export function uint(value: bigint | number, bytes: number): Hex {
  return `0x${BigInt(value).toString(16).padStart(2 * bytes, "0")}`;
}

/** Part of a hex string, by bytes. */
export function part(text: Hex, from: number, to: number): Hex {
  return `0x${text.slice(2 + 2 * from, 2 + 2 * to)}`;
}

export function join(...parts: Hex[]): Hex {
  return `0x${parts.map((each) => each.slice(2)).join("")}`;
}

export function hash(...parts: Hex[]): Hex {
  return keccak256(join(...parts));
}

export const hashText = (text: string): Hex => keccak256(utf8(text));

/** Arguments of a contract's function as its call wants them: 32 bytes each, none of them dynamic. */
export const calldata = (signature: string, ...words: (string | bigint)[]): Hex =>
  join(part(hashText(signature), 0, 4), ...words.map((word) => uint(BigInt(word), 32)));

export function leafHash(data: Uint8Array): Hex {
  const prefixed = new Uint8Array(data.length + 1);
  prefixed.set(data, 1);
  return keccak256(prefixed);
}

const node = (left: Hex, right: Hex): Hex => hash("0x01", left, right);

/** Root of at least one leaf hash; a node without a sibling rises alone. */
export function merkleRoot(leaves: Hex[]): Hex {
  let level = leaves;
  while (level.length > 1) {
    const next: Hex[] = [];
    for (let i = 0; i < level.length; i += 2) {
      const right = level[i + 1];
      next.push(right === undefined ? level[i]! : node(level[i]!, right));
    }
    level = next;
  }
  return level[0] ?? fail("at least one leaf", 0);
}

/** Whether the path leads from a leaf hash to the root; RFC 9162, 2.1.3.2. */
export function leadsTo(root: Hex, leaf: Hex, index: number, size: number, path: Hex[]): boolean {
  if (index < 0 || index >= size) return false;
  let [fn, sn, at] = [index, size - 1, leaf];
  for (const sibling of path) {
    if (sn === 0) return false;
    if (fn % 2 === 1 || fn === sn) {
      at = node(sibling, at);
      while (fn % 2 === 0 && fn !== 0) [fn, sn] = [fn >> 1, sn >> 1];
    } else {
      at = node(at, sibling);
    }
    [fn, sn] = [fn >> 1, sn >> 1];
  }
  return sn === 0 && at === root;
}

const CHUNK_BYTES = 16 * 1024;

/** The root that names a byte string: of its 16 KiB chunks, and its length. */
export function contentRoot(content: Uint8Array): Hex {
  const leaves: Hex[] = [];
  for (let at = 0; at === 0 || at < content.length; at += CHUNK_BYTES) {
    leaves.push(leafHash(content.subarray(at, at + CHUNK_BYTES)));
  }
  return hash("0x02", uint(content.length, 8), merkleRoot(leaves));
}
