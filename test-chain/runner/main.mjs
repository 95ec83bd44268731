// `./assay test`: builds once, then runs the linters, the Solidity checks and each module's tests side by side.
import { mkdirSync, rmSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { buildStep, CORES, incrementalBuildStep } from "./checks.mjs";
import * as coverage from "./coverage.mjs";
import { writeReports } from "./junit-xml.mjs";
import { classpathFile, findModules } from "./modules.mjs";
import { parseOptions, USAGE } from "./options.mjs";
import { OUTPUT, REPORTS, ROOT } from "./paths.mjs";
import { planFor } from "./plans.mjs";
import { summary } from "./results.mjs";
import { defaultSlots, runAll } from "./scheduler.mjs";
import { checkSkip } from "./skips.mjs";
import { progress } from "./step.mjs";

/**
 * @import { Step } from "./step.mjs"
 * @import { Suite } from "./suite.mjs"
 */

const PROGRESS_INTERVAL_MS = 30_000;

/**
 * @param {import("./plans.mjs").Plan} plan
 * @param {number} slots
 * @param {boolean} measuresCoverage
 */
async function execute({ tier, scope, isIncremental, choose }, slots, measuresCoverage = false) {
  process.env.ASSAY_TEST_BUILD = isIncremental ? "incremental" : "strict";
  rmSync(OUTPUT, { recursive: true, force: true });
  // --rest adds its reports to those of --core.
  if (tier.name !== "rest") rmSync(REPORTS, { recursive: true, force: true });
  mkdirSync(OUTPUT, { recursive: true });
  if (measuresCoverage && !(await coverage.install())) process.exit(1);
  const build = isIncremental ? incrementalBuildStep(scope) : buildStep(scope, tier, Math.round(slots / 2));
  if (isIncremental) await build.start();
  else for (const { path } of findModules()) rmSync(classpathFile(path), { force: true });
  const hasFailed = isIncremental && !build.succeeded;
  const { steps, suites, notes } = hasFailed ? { steps: [], suites: [], notes: [] } : choose(build);
  if (measuresCoverage) for (const suite of suites) suite.jvmOptions.push(coverage.AGENT_OPTION);

  const timer = setInterval(() => showProgress([build, ...steps], suites), PROGRESS_INTERVAL_MS);
  await runAll(isIncremental ? [] : [build], [...steps, ...suites], slots);
  clearInterval(timer);
  if (measuresCoverage && finishedClasses(suites).length > 0) {
    steps.push(await coverage.report());
    notes.push(coverage.NOTE);
  }
  report([build, ...steps], suites, notes);
  tier.remember(Object.fromEntries(finishedClasses(suites).map(({ name, seconds }) => [name, seconds])));
}

/** @param {Suite[]} suites */
function finishedClasses(suites) {
  const classes = suites.flatMap((suite) => suite.classResults());
  return classes.flatMap(({ seconds, ...each }) => (seconds === undefined ? [] : { ...each, seconds }));
}

/**
 * @param {Step[]} steps
 * @param {Suite[]} suites
 */
function showProgress(steps, suites) {
  const total = suites.flatMap((suite) => suite.classes).length;
  const active = [...steps.filter((it) => it.started && !it.finished), ...suites.filter((it) => it.running > 0)];
  const running = active.length > 0 ? `; running: ${active.map(({ name }) => name).join(", ")}` : "";
  progress(`${finishedClasses(suites).length} of the ${total} selected test classes ran${running}`);
}

/**
 * Writes the JUnit XML, prints the summary and sets the exit code.
 *
 * @param {Step[]} steps
 * @param {Suite[]} suites
 * @param {string[]} notes
 */
function report(steps, suites, notes) {
  const parts = [...steps, ...suites];
  const reports = parts
    .flatMap((part) => part.reports())
    .map((each) => ({ ...each, results: each.results.map((result) => checkSkip(result, process.env.CI ?? "")) }));
  writeReports(REPORTS, reports);
  showProgress(steps, suites);
  const results = reports.flatMap((each) => each.results);
  const cpuByClass = new Map(finishedClasses(suites).map(({ label, cpuSeconds }) => [label, cpuSeconds]));
  const cpuByPart = new Map(parts.map((part) => [part.name, part.cpuSeconds()]));
  console.log(`\n${summary(results, cpuByClass, cpuByPart, [...notes, ...steps.flatMap((step) => step.notes())])}`);
  process.exitCode = results.some(({ outcome }) => outcome === "failed") ? 1 : 0;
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
  const publicData = resolve(ROOT, process.env.ASSAY_PUBLIC_DATA ?? "");
  if (!statSync(publicData, { throwIfNoEntry: false })?.isDirectory()) {
    throw new Error(`ASSAY_PUBLIC_DATA names ${publicData}, which is not a folder.`);
  }
  process.env.ASSAY_TEST_CHAIN = options.chain ?? "anvil";
  process.env.ASSAY_TEST_SCALE = String(options.scale);
  const plan = planFor(options);
  if (plan) return { action: () => execute(plan, slots, options.coverage), tools: plan.tools };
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
