// `./assay test`: builds once, then runs the linters, the Solidity checks and each module's tests side by side.
import { mkdirSync, rmSync } from "node:fs";
import { buildStep, CORES, incrementalBuildStep } from "./checks.mjs";
import { classpathFile, findModules } from "./modules.mjs";
import { parseOptions, USAGE } from "./options.mjs";
import { OUTPUT } from "./paths.mjs";
import { planFor } from "./plans.mjs";
import { summary } from "./results.mjs";
import { defaultSlots, runAll } from "./scheduler.mjs";
import { progress } from "./step.mjs";

/**
 * @param {import("./plans.mjs").Plan} plan
 * @param {number} slots
 */
async function execute({ tier, scope, isIncremental, choose }, slots) {
  process.env.ASSAY_TEST_BUILD = isIncremental ? "incremental" : "strict";
  rmSync(OUTPUT, { recursive: true, force: true });
  mkdirSync(OUTPUT, { recursive: true });
  const build = isIncremental ? incrementalBuildStep(scope) : buildStep(scope, tier.isDeep, Math.round(slots / 2));
  if (isIncremental) await build.start();
  else for (const { path } of findModules()) rmSync(classpathFile(path), { force: true });
  const hasFailed = isIncremental && !build.succeeded;
  const { steps, suites, notes } = hasFailed ? { steps: [], suites: [], notes: [] } : choose(build);
  await runAll(isIncremental ? [] : [build], [...steps, ...suites], slots);

  const parts = [build, ...steps, ...suites];
  const results = parts.flatMap((part) => part.results());
  const classes = suites.flatMap((suite) => suite.classResults());
  const finished = classes.flatMap(({ seconds, ...each }) => (seconds === undefined ? [] : { ...each, seconds }));
  progress(`${finished.length} of the ${classes.length} selected test classes ran\n`);
  for (const note of [...notes, ...steps.flatMap((step) => step.notes())]) console.log(`${note}\n`);
  const cpu = new Map(parts.map((part) => [part.name, part.cpuSeconds()]));
  console.log(summary(results, new Map(finished.map(({ label, seconds }) => [label, seconds])), cpu));
  process.exitCode = results.some(({ outcome }) => outcome === "failed") ? 1 : 0;
  tier.remember(Object.fromEntries(finished.map(({ name, seconds }) => [name, seconds])));
}

/**
 * Checks the environment and the names in the options, and returns what to do.
 *
 * @param {import("./options.mjs").Options} options
 * @returns {{action: () => unknown, tools?: string}}
 */
function prepare(options) {
  if (options.mode === "help") return { action: () => console.log(USAGE) };
  if (options.mode === "lint") return { action: () => import("./lint.mjs") };
  const slots = Number(process.env.ASSAY_TEST_JOBS || defaultSlots(options, CORES));
  if (!Number.isInteger(slots) || slots < 1) throw new Error("ASSAY_TEST_JOBS must be a positive integer.");
  process.env.ASSAY_TEST_CHAIN = options.chain ?? "anvil";
  process.env.ASSAY_TEST_SCALE = String(options.scale);
  const plan = planFor(options);
  if (plan) return { action: () => execute(plan, slots), tools: plan.tools };
  const hint = "No file has changed. To test commits, name a base: ./assay test --changed HEAD~1";
  return { action: () => console.log(hint) };
}

/**
 * @template T
 * @param {() => T} attempt
 * @param {string} hint
 */
function orExit(attempt, hint = "") {
  try {
    return attempt();
  } catch (error) {
    console.error(`assay: ${error instanceof Error ? error.message : error}${hint}`);
    process.exit(2);
  }
}

// The launcher passes --check first, so that it installs nothing for a wrong command line, and only what a test needs.
const onlyChecks = process.argv[2] === "--check";
const options = orExit(() => parseOptions(process.argv.slice(onlyChecks ? 3 : 2)), `\n\n${USAGE}`);
const { action, tools } = orExit(() => prepare(options));
if (onlyChecks) console.log(tools ?? "");
else await action();
