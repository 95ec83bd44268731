// The steps of a run besides JUnit: the build, the linters and the Solidity checks.
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { BINDINGS, isBuilt } from "./modules.mjs";
import { ROOT, RUNNER } from "./paths.mjs";
import { Step } from "./step.mjs";

/** @import { Module } from "./modules.mjs" */

export const CORES = Math.min(availableParallelism(), 6);
export const MAVEN = [process.env.ASSAY_MVN ?? "mvn", "-B", "-Dstyle.color=never", "--fail-at-end"];
const MAVEN_ENV = { MAVEN_OPTS: process.env.MAVEN_OPTS ?? "-XX:+UseParallelGC -XX:TieredStopAtLevel=1 -Xms1g" };
const NODE = process.execPath;

/**
 * @param {string[]} paths The modules to build with their dependencies; empty for all.
 * @param {import("./tiers.mjs").Tier} tier
 * @param {number} slots
 */
export function buildStep(paths, tier, slots) {
  const scope = paths.length === 0 ? [] : ["-pl", paths.join(","), "-am"];
  const profile = tier.isDeep ? ["-Pdeep"] : [];
  // Only acceptance tests outside the core use the npm clients.
  const clients = ["core", "quick"].includes(tier.name) ? ["-Dclients.skip"] : [];
  // One thread more than there are cores, because some modules wait for downloads.
  const goal = [`-T${CORES + 1}`, "-DskipTests", ...profile, ...clients, ...scope, "package"];
  return new Step("build", [...MAVEN, ...goal], { slots, cpuBound: false, env: MAVEN_ENV });
}

/** @param {string[]} paths The modules whose tests to build, with their dependencies. */
export function incrementalBuildStep(paths) {
  const command = [NODE, join(RUNNER, "incremental.mjs"), paths.join(","), ...MAVEN, `-T${CORES + 1}`];
  return new Step("build", command, { cpuBound: false, env: MAVEN_ENV });
}

/**
 * @param {Step} build
 * @param {Module[]} modules
 * @param {string[]} [classes] Limits the check to these classes.
 */
export function errorProne(build, modules, classes) {
  const only = classes ? [`--only=${classes.join(",")}`] : [];
  const command = [NODE, join(RUNNER, "error-prone.mjs"), ...only, ...modules.map(({ path }) => path)];
  return new Step("Error Prone", command, { estimateS: 240, isReady: () => build.succeeded });
}

/** @param {Step} build */
export function javaFormat(build) {
  const command = [NODE, join(RUNNER, "format.mjs"), ...MAVEN];
  // Two Maven processes must not download into the local repository at the same time.
  return new Step("Java format", command, { estimateS: 40, isReady: () => build.finished, env: MAVEN_ENV });
}

export function lint() {
  return new Step("lint", [NODE, join(RUNNER, "lint.mjs")], { estimateS: 20 });
}

export function scriptTests() {
  const own = ["runner", "selection", "incremental"].map((name) => join(RUNNER, `${name}.test.mjs`));
  return [
    new Step("runner tests", [NODE, "--test", ...own]),
    new Step("launcher tests", [NODE, "--test", join(ROOT, "test-chain", "package", "setup.test.mjs")]),
    new Step("package launcher tests", [NODE, "--test", join(ROOT, "test-chain", "package", "assay.test.mjs")]),
    new Step("installer tests", [NODE, "--test", join(ROOT, "test-chain", "package", "install-llama.test.mjs")]),
    new Step("indexer tests", [NODE, "--test", join(ROOT, "test-chain", "acceptance", "indexer", "abis.test.mjs")]),
  ];
}

/**
 * @param {string[]} mode The arguments of check.mjs.
 * @param {() => boolean} hasInputs
 */
export function solidity(mode, hasInputs = () => true) {
  const command = [NODE, join(ROOT, "contracts", "script", "check.mjs"), ...mode];
  const isReady = () => isBuilt(BINDINGS) && hasInputs();
  // The deep check has a time limit for its mutants, so it needs a normal priority.
  return new Step("Solidity", command, { estimateS: 3600, isReady, cpuBound: mode[0] !== "deep" });
}

export function halmos() {
  return new Step("halmos", [NODE, join(RUNNER, "halmos.mjs")], { estimateS: 400, isReady: () => isBuilt(BINDINGS) });
}

export function slither() {
  return new Step("Slither", [NODE, join(RUNNER, "slither.mjs")], { estimateS: 120, isReady: () => isBuilt(BINDINGS) });
}
