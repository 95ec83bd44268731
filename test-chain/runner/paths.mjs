// The folders that the runner reads and writes.
import { existsSync, readdirSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

export const RUNNER = dirname(fileURLToPath(import.meta.url));
export const ROOT = join(RUNNER, "..", "..");
/** Logs and results of the latest run. */
export const OUTPUT = join(ROOT, "target", "test-run");
/** JUnit XML of the latest run. */
export const REPORTS = join(ROOT, "target", "test-reports");
/** Shared by all checkouts of this user. */
export const CACHE = join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "assay");

/**
 * Lists the regular files under a folder, relative to it.
 *
 * @param {string} folder
 * @param {(path: string) => boolean} isIgnored
 * @param {string} prefix
 * @returns {string[]}
 */
export function filesUnder(folder, isIgnored = () => false, prefix = "") {
  if (!existsSync(folder)) return [];
  return readdirSync(join(folder, prefix), { withFileTypes: true }).flatMap((entry) => {
    const path = join(prefix, entry.name);
    if (isIgnored(path)) return [];
    if (entry.isDirectory()) return filesUnder(folder, isIgnored, path);
    return entry.isFile() ? [path] : [];
  });
}

/**
 * False for what the indexer example leaves in docs/ when it runs: its packages, database and settings.
 *
 * @param {string} path
 */
export function isSource(path) {
  return !/\/(node_modules|\.ponder|\.env\.local)$/.test(path);
}
