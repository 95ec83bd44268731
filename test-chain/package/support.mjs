// What the packaging steps share: the version, the command table and external programs.
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, realpathSync } from "node:fs";
import { machine } from "node:os";
import { dirname, join } from "node:path";
import { ROOT } from "../runner/paths.mjs";

export const HERE = join(ROOT, "test-chain", "package");
const POM = readFileSync(join(ROOT, "pom.xml"), "utf8");
export const VERSION = /<version>(.+?)</.exec(POM)?.[1] ?? "";
/** The time of every packaged file. The JVM's class caches are valid only while the jars keep it. */
export const TIMESTAMP = new Date(/<project\.build\.outputTimestamp>(.+?)</.exec(POM)?.[1] ?? 0);
export const PLATFORM = `${process.platform === "darwin" ? "macos" : process.platform}-${machine()}`;
export const FAST_JVM = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"];

/** The rows of the command table that a package has. Benchmarks need the source code. */
export const COMMANDS = [
  ...readFileSync(join(HERE, "commands.sh"), "utf8").matchAll(/^ +([a-z |]+)\) module=(\S+) main=(\S+) archive=(\S+)/gm),
]
  .map(([, words, module, main, archive]) => ({ words: words.split(" | "), module, main, archive }))
  .filter(({ archive }) => archive !== "bench");

/** @param {string} text */
export function say(text) {
  console.error(`assay: ${text}`);
}

/**
 * Runs a program and returns its standard output. Throws if it fails.
 *
 * @param {string} program
 * @param {string[]} args
 * @param {import("node:child_process").SpawnSyncOptions} options
 */
export function exec(program, args, options = {}) {
  const done = spawnSync(program, args, { cwd: ROOT, maxBuffer: 1 << 28, ...options, encoding: "utf8" });
  if (done.status === 0) return done.stdout ?? "";
  throw new Error(`${program} failed: ${done.error?.message ?? (done.stdout ?? "") + (done.stderr ?? "")}`.trim());
}

/** @param {string} name */
export function jdkTool(name) {
  return join(process.env.JAVA_HOME ?? "", "bin", name);
}

/**
 * The path of a program on the PATH, if there is one.
 *
 * @param {string} name
 */
export function which(name) {
  return spawnSync("sh", ["-c", 'command -v "$0"', name], { encoding: "utf8" }).stdout.trim() || undefined;
}

/**
 * Options for GNU and BSD tar that keep the builder's account out of an archive.
 *
 * @param {number} owner
 */
export function tarOptions(owner) {
  return exec("tar", ["--version"]).includes("GNU")
    ? ["--sort=name", "--numeric-owner", `--owner=${owner}`, `--group=${owner}`]
    : ["--numeric-owner", "--no-xattrs", "--uid", `${owner}`, "--gid", `${owner}`];
}

/**
 * @param {string} from
 * @param {string} to
 * @param {(path: string) => boolean} [filter]
 */
export function copy(from, to, filter) {
  mkdirSync(dirname(to), { recursive: true });
  cpSync(realpathSync(from), to, { recursive: true, verbatimSymlinks: true, filter });
}
