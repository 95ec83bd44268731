// What each form of `./assay test` runs.
import { join } from "node:path";
import { affects, changedFiles, selectTests } from "./changed.mjs";
import * as checks from "./checks.mjs";
import { buildFolder, findModules } from "./modules.mjs";
import { readReferrers } from "./references.mjs";
import { SHARDS, shardOf } from "./shards.mjs";
import { Suite } from "./suite.mjs";
import { Tier } from "./tiers.mjs";

/**
 * @import { Module, TestClass } from "./modules.mjs"
 * @import { Options } from "./options.mjs"
 * @import { Step } from "./step.mjs"
 * @typedef {object} Plan
 * @property {Tier} tier
 * @property {string[]} scope The modules to build; empty for all.
 * @property {boolean} [needsClasses] Whether the build must end before the work can be chosen.
 * @property {(build: Step) => {steps: Step[], suites: Suite[], notes: string[]}} choose
 */

/**
 * Throws if the options name something that does not exist. Returns nothing if no file has changed.
 *
 * @param {Options} options
 * @returns {Plan | undefined}
 */
export function planFor({ mode, argument, chain, scale }) {
  if (mode === "changed") return changedPlan(changedFiles(argument ?? "HEAD"));
  const folder = chain ? "test-chain/acceptance" : mode === "quick" ? argument : undefined;
  if (mode === "deep" && argument !== undefined) return shardPlan(argument.split(","), folder, scale);
  const tier = new Tier(mode === "quick" || mode === "deep" ? mode : "default");
  const modules = modulesUnder(folder);
  return {
    tier,
    scope: folder === undefined ? [] : modules.map(({ path }) => path),
    choose(build) {
      const suites = suitesOf(modules, tier, () => true);
      const steps = [checks.errorProne(build, modules)];
      if (mode !== "quick" && folder === undefined) {
        steps.push(checks.lint(), checks.javaFormat(build), ...checks.scriptTests());
        steps.push(...(tier.isDeep ? deepSolidity(Object.keys(SHARDS), suites) : [checks.solidity(["changed"])]));
      }
      return { steps, suites, notes: tier.isDeep ? [`The deep tests ran at scale ${scale}.`] : [] };
    },
  };
}

/**
 * @param {string[]} shards
 * @param {string | undefined} folder
 * @param {number} scale
 * @returns {Plan}
 */
function shardPlan(shards, folder, scale) {
  const tier = new Tier("shard");
  /** @param {TestClass} testClass */
  const isMember = ({ name, hasDeepTests }) => hasDeepTests && shards.includes(shardOf(name) ?? "");
  const modules = modulesUnder(folder).filter(({ classes }) => classes.some(isMember));
  if (folder !== undefined && modules.length === 0) throw new Error(`The shard has no tests in ${folder}.`);
  return {
    tier,
    scope: [checks.BINDINGS, ...modules.map(({ path }) => path)],
    choose() {
      const suites = suitesOf(modules, tier, isMember);
      const steps = folder === undefined ? deepSolidity(shards, suites) : [];
      return { steps, suites, notes: [`Only the deep tests of ${shards.join(", ")} ran, at scale ${scale}.`] };
    },
  };
}

/**
 * @param {string[]} shards
 * @param {Suite[]} suites
 */
function deepSolidity(shards, suites) {
  const parts = shards.flatMap((name) => SHARDS[name].solidity ?? []);
  // The protocol's deep test draws the cases that forge compares.
  const hasCases = () => suites.every((suite) => suite.path !== "contracts/protocol" || suite.hasEnded());
  const forge = parts.length > 0 ? [checks.solidity(["deep", ...parts], hasCases)] : [];
  return parts.includes("fuzz") ? [...forge, checks.slither()] : forge;
}

/**
 * @param {string[]} files
 * @returns {Plan | undefined}
 */
function changedPlan(files) {
  if (files.length === 0) return undefined;
  const [tier, modules] = [new Tier("default"), findModules()];
  const touched = modules.filter((module) => files.some((file) => affects(file, module)));
  const folders = modules.flatMap(({ path }) => ["classes", "test-classes"].map((it) => join(buildFolder(path), it)));
  return {
    tier,
    scope: [],
    needsClasses: true,
    choose(build) {
      const { selected, leftOut } = selectTests(files, modules, readReferrers(folders), (it) => tier.secondsOf(it));
      const steps = [checks.lint()];
      if (touched.length > 0) steps.push(checks.errorProne(build, touched), checks.javaFormat(build));
      const others = files.filter((file) => !file.endsWith(".java"));
      if (others.some((file) => /^(contracts|docs)\//.test(file))) steps.push(checks.solidity(["changed"]));
      if (others.some((file) => /^(assay$|test-chain\/)/.test(file))) steps.push(...checks.scriptTests());
      const suites = suitesOf(modules, tier, ({ name }) => selected.some((each) => each.name === name));
      const unreached = modules.flatMap(({ classes }) => classes).length - selected.length - leftOut.length;
      const notes = [`Left out: ${unreached} classes that do not reach the change, and Error Prone in other modules.`];
      return { steps, suites, notes: [...notes, ...describeLeftOut(leftOut, selected)] };
    },
  };
}

/**
 * @param {TestClass[]} leftOut
 * @param {TestClass[]} selected
 */
function describeLeftOut(leftOut, selected) {
  const slow = leftOut.filter(({ tags }) => !tags.includes("deep")).map(({ name }) => name.split(".").at(-1));
  const shards = new Set([...leftOut, ...selected].filter((it) => it.hasDeepTests).map(({ name }) => shardOf(name)));
  return [
    ...(slow.length > 0 ? [`Left to ./assay test, although they reach the change: ${slow.join(", ")}.`] : []),
    ...(shards.size > 0 ? [`Deep tests that reach the change: ./assay test --deep ${[...shards].join(",")}`] : []),
  ];
}

/** @param {string | undefined} folder */
function modulesUnder(folder) {
  const all = findModules();
  const selected = all.filter(({ path }) => folder === undefined || `${path}/`.startsWith(join(folder, "/")));
  if (selected.length > 0) return selected;
  throw new Error(`"${folder}" is not a module with tests. Choose from: ${all.map(({ path }) => path).join(", ")}.`);
}

/**
 * @param {Module[]} modules
 * @param {Tier} tier
 * @param {(testClass: TestClass) => boolean} isWanted
 */
function suitesOf(modules, tier, isWanted) {
  return modules
    .filter(({ classes }) => classes.some((each) => tier.includes(each) && isWanted(each)))
    .map((module) => new Suite(module, tier, isWanted));
}
