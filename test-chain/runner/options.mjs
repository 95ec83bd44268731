// The command line of `./assay test`.
import { parseArgs } from "node:util";
import { PARTS } from "./parts.mjs";
import { SHARDS } from "./shards.mjs";

const CHAINS = ["anvil", "besu"];
const MODES = /** @type {const} */ (["core", "rest", "quick", "changed", "deep", "part", "lint"]);

/** @param {Record<string, {about: string}>} table */
const linesOf = (table) => Object.entries(table).map(([name, { about }]) => `  ${name.padEnd(18)}${about}`).join("\n");

export const USAGE = `Usage: ./assay test [CLASS[#METHOD]... | --deep [SHARD]] [--scale X] [--chain NAME]
       ./assay test --core | --rest | --changed [BASE] [--indirect] | --quick [MODULE] | --part NAME | --lint

  (no option)       build, lint, and run the Solidity, unit, integration and acceptance tests
  --core            build, and run the Java unit tests and one network with a paid job, a paid chat and a cheat
  --rest            run the default tests and checks that --core leaves out
  CLASS[#METHOD]    build and run a test class, such as ChainsTest, or one method; a deep test runs if it is named
  --changed [BASE]  check what differs from the commit BASE (default: HEAD), and run its unit and direct tests
  --indirect        with --changed, also run the nearest integration tests that reach the change indirectly
  --quick [MODULE]  run the Java unit tests of all modules, or of those under a folder such as oracle/verify
  --deep [SHARD]    run the deep tests of a shard, or of several joined by commas; without one, run everything
  --scale X         multiply the deep tests' counts and durations, for example by 0.01 (default: 1)
  --part NAME       run one part of the default tests, as a CI job does
  --lint            lint and type-check JavaScript, TypeScript, Python and shell files
  --chain NAME      run only the acceptance tests, or the named tests, on anvil or besu (skipped without Besu)
  --coverage        also report which Java lines the tests ran

Shards:
${linesOf(SHARDS)}

Parts:
${linesOf(PARTS)}

ASSAY_TEST_JOBS sets how many test processes run at once.
ASSAY_PUBLIC_DATA names the folder of public data; see TESTING.md.
Logs are in target/test-run, and JUnit XML in target/test-reports.`;

/**
 * @typedef {object} Options
 * @property {typeof MODES[number] | "default" | "named" | "help"} mode
 * @property {string} [argument] The base, the module, the shards or the part.
 * @property {string[]} [names] The named tests.
 * @property {boolean} [indirect]
 * @property {boolean} [coverage]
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
  const modes = { core: flag, rest: flag, quick: flag, changed: flag, deep: flag, part: flag, lint: flag };
  const options = { ...modes, indirect: flag, coverage: flag, chain: text, scale: text, help };
  const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
  if (values.help) return { mode: "help", scale: 1 };
  const chosen = MODES.filter((name) => values[name]);
  if (chosen.length > 1) throw new Error(`--${chosen[0]} cannot be combined with --${chosen[1]}.`);
  const mode = chosen.at(0) ?? (positionals.length > 0 ? "named" : "default");
  const { chain, indirect, coverage } = values;
  if (chain !== undefined && !CHAINS.includes(chain)) throw new Error(`--chain needs one of: ${CHAINS.join(", ")}.`);
  if (chain && chosen.length > 0 && mode !== "deep") throw new Error(`--chain cannot be combined with --${mode}.`);
  if (coverage && mode === "lint") throw new Error("--coverage cannot be combined with --lint.");
  if (indirect && mode !== "changed") throw new Error("--indirect needs --changed.");
  if (values.scale !== undefined && mode !== "deep" && mode !== "named") {
    throw new Error("--scale needs --deep or a test's name.");
  }
  const scale = Number(values.scale ?? 1);
  if (!(scale > 0 && scale <= 100)) throw new Error("--scale needs a number above 0 and at most 100, such as 0.01.");
  /** @type {Options} */
  const common = { mode, chain, scale, ...(coverage && { coverage }) };
  if (mode === "named") return { ...common, names: positionals };
  return { ...common, argument: argumentOf(mode, positionals), ...(indirect && { indirect }) };
}

/**
 * @param {Options["mode"]} mode
 * @param {string[]} positionals
 */
function argumentOf(mode, positionals) {
  if (positionals.length > (["core", "rest", "lint"].includes(mode) ? 0 : 1)) {
    throw new Error(`The argument "${positionals.at(-1)}" is not expected.`);
  }
  const argument = positionals.at(0);
  const unknown = mode === "deep" ? argument?.split(",").find((name) => !Object.hasOwn(SHARDS, name)) : undefined;
  if (unknown !== undefined) throw new Error(`"${unknown}" is not a shard.`);
  if (mode === "part" && !Object.hasOwn(PARTS, argument ?? "")) {
    throw new Error(`--part needs one of: ${Object.keys(PARTS).join(", ")}.`);
  }
  return argument;
}
