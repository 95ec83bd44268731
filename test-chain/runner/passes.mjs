// Remembers which deterministic checks have passed, by the hash of all their inputs. Checkouts share the records.
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CACHE } from "./paths.mjs";

/**
 * @param {string} check
 * @param {string} hash
 */
export function hasPassed(check, hash) {
  return existsSync(join(CACHE, check, hash));
}

/**
 * @param {string} check
 * @param {string} hash
 */
export function rememberPass(check, hash) {
  try {
    mkdirSync(join(CACHE, check), { recursive: true });
    writeFileSync(join(CACHE, check, hash), "");
  } catch {
    // With a read-only cache the next run checks it again.
  }
}
