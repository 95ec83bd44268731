// A command that runs once: the build, a linter, the Solidity checks.
import { existsSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { OUTPUT, ROOT } from "./paths.mjs";
import { runLogged } from "./processes.mjs";
import { parseForgeLog, parseTimes, skipsInLog } from "./results.mjs";

/**
 * @import { Result } from "./results.mjs"
 * @typedef {object} Options
 * @property {number} [estimateS]
 * @property {() => boolean} [isReady]
 * @property {number} [slots]
 * @property {boolean} [cpuBound] Whether it runs at a lower priority, in the slots kept for CPU-bound work.
 * @property {Record<string, string>} [env]
 */

const MAX_LOG_LINES = 120;

/** @param {string} message */
export function progress(message) {
  const seconds = Math.round(process.uptime());
  console.log(`[${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}] ${message}`);
}

export class Step {
  started = false;
  finished = false;
  succeeded = false;

  /**
   * @param {string} name
   * @param {string[]} command
   * @param {Options} options
   */
  constructor(name, command, { estimateS = 1, isReady = () => true, slots = 1, cpuBound = true, env = {} } = {}) {
    this.name = name;
    this.command = command;
    this.estimateS = estimateS;
    this.isReady = isReady;
    this.slots = slots;
    this.cpuBound = cpuBound;
    this.env = env;
    this.log = join(OUTPUT, `${name.replaceAll(" ", "-")}.log`);
  }

  demand() {
    return !this.started && this.isReady() ? this.estimateS : 0;
  }

  async start() {
    this.started = true;
    progress(`${this.name} started`);
    const timed = ["sh", "-c", '"$@"; status=$?; times >"$0"; exit $status', `${this.log}.times`, ...this.command];
    // Integration tests have deadlines to meet, and these steps have none.
    this.succeeded = await runLogged(timed, { log: this.log, env: this.env, lowPriority: this.cpuBound });
    this.finished = true;
    progress(`${this.name} ${this.succeeded ? "passed" : "FAILED"}`);
    if (this.succeeded) return;
    const lines = this.output().split("\n");
    // Without Maven's progress, and without forge's passed tests and tables.
    const relevant = lines.filter((line) => !/^(\[INFO\]|\[PASS\]|Suite result: ok|Ran \d|[|+╭╰]|$)/.test(line));
    console.log(relevant.slice(-MAX_LOG_LINES).join("\n"));
  }

  cpuSeconds() {
    return existsSync(`${this.log}.times`) ? parseTimes(readFileSync(`${this.log}.times`, "utf8")) : 0;
  }

  output() {
    return existsSync(this.log) ? readFileSync(this.log, "utf8") : "";
  }

  /** What it printed for the summary, after "NOTE: ". */
  notes() {
    return [...this.output().matchAll(/^NOTE: (.*)/gm)].map(([, note]) => `${this.name}: ${note}`);
  }

  reports() {
    return [{ name: this.name, results: this.results(), seconds: undefined, cpuSeconds: this.cpuSeconds() }];
  }

  /**
   * Its failure, the parts that it skipped, and the forge tests that it ran.
   *
   * @returns {Result[]}
   */
  results() {
    const { name } = this;
    const reason = this.started ? `See ${relative(ROOT, this.log)}.` : "It was not run, because the build failed.";
    const failure = this.succeeded ? [] : [{ outcome: "failed", name, reason }];
    return [...skipsInLog(name, this.output()), ...parseForgeLog(this.output()), ...failure];
  }
}
