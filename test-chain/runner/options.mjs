// The command line of `./assay test`.
import { parseArgs } from "node:util";
import { SHARDS } from "./shards.mjs";

const CHAINS = ["anvil", "besu"];
const MODES = /** @type {const} */ (["quick", "changed", "deep", "lint"]);
const SHARD_LINES = Object.entries(SHARDS).map(([name, { about }]) => `  ${name.padEnd(18)}${about}`);

export const USAGE = `Usage: ./assay test [--changed [BASE] | --quick [MODULE] | --deep [SHARD] [--scale X] | --lint] [--chain NAME]

  (no option)       build, lint, and run the Solidity, unit, integration and acceptance tests
  --changed [BASE]  check the format, lint and test what differs from the commit BASE (default: HEAD)
  --quick [MODULE]  run the Java unit tests of all modules, or of those under a folder such as oracle/verify
  --deep [SHARD]    run the deep tests of a shard, or of several joined by commas; without one, run everything
  --scale X         multiply the deep tests' counts and durations, for example by 0.01 (default: 1)
  --lint            lint and type-check JavaScript, TypeScript, Python and shell files
  --chain NAME      run only the acceptance tests, on anvil or besu; they are skipped if Besu is not installed

Shards:
${SHARD_LINES.join("\n")}

ASSAY_TEST_JOBS sets how many test processes run at once. Logs are in target/test-run.`;

/**
 * @typedef {object} Options
 * @property {typeof MODES[number] | "default" | "help"} mode
 * @property {string} [argument] The base, the module or the shards.
 * @property {string} [chain]
 * @property {number} scale
 */

/**
 * Throws an error that names the cause if the arguments are wrong.
 *
 * @param {string[]} args
 * @returns {Options}
 */
export function parseOptions(args) {
  const [flag, text] = /** @type {const} */ ([{ type: "boolean" }, { type: "string" }]);
  const help = { ...flag, short: "h" };
  const options = { quick: flag, changed: flag, deep: flag, lint: flag, chain: text, scale: text, help };
  const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
  if (values.help) return { mode: "help", scale: 1 };
  const chosen = MODES.filter((name) => values[name]);
  if (chosen.length > 1) throw new Error(`--${chosen[0]} cannot be combined with --${chosen[1]}.`);
  const mode = chosen.at(0) ?? "default";
  const [{ chain }, [argument]] = [values, positionals];
  if (positionals.length > (mode === "default" || mode === "lint" ? 0 : 1)) {
    throw new Error(`The argument "${positionals.at(-1)}" is not expected.`);
  }
  if (chain !== undefined && !CHAINS.includes(chain)) throw new Error(`--chain needs one of: ${CHAINS.join(", ")}.`);
  if (chain && mode !== "default" && mode !== "deep") throw new Error(`--chain cannot be combined with --${mode}.`);
  if (values.scale !== undefined && mode !== "deep") throw new Error("--scale needs --deep.");
  const scale = Number(values.scale ?? 1);
  if (!(scale > 0 && scale <= 100)) throw new Error("--scale needs a number above 0 and at most 100, such as 0.01.");
  const unknown = mode === "deep" ? argument?.split(",").find((name) => !Object.hasOwn(SHARDS, name)) : undefined;
  if (unknown !== undefined) throw new Error(`"${unknown}" is not a shard.`);
  return { mode, argument, chain, scale };
}
