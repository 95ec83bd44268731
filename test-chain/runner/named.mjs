// Finds the tests that `./assay test CLASS[#METHOD]` names, in the sources, so that a wrong name needs no build.
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { modulePaths } from "./modules.mjs";
import { filesUnder } from "./paths.mjs";
import { sourceFolders } from "./source-sets.mjs";

/** @import { Module, TestClass } from "./modules.mjs" */

/** Stands for a class that is named without a method. See TestWorker. */
export const WHOLE_CLASS = "*";
const MAX_CANDIDATES = 8;
const TEST_METHOD =
  /^\s*@(?:Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate)\b[\s\S]*?\b(?:void|Dynamic\w+>?)\s+(\w+)\(/gm;

/**
 * The modules with only the named classes, each with its named methods. Throws if a name is unknown or ambiguous.
 *
 * @param {string[]} names
 * @param {Module[]} modules
 * @param {(module: string) => string[]} foldersOf
 * @returns {Module[]}
 */
export function findNamed(names, modules, foldersOf = testFolders) {
  /** @type {Map<TestClass, string[]>} */
  const methods = new Map();
  for (const name of names) {
    const [, className, method] = /^([^#]*)(?:#(.*))?$/s.exec(name) ?? [];
    const { path, testClass } = findClass(className, modules);
    if (method !== undefined) checkMethod(method, testClass, foldersOf(path));
    methods.set(testClass, [...(methods.get(testClass) ?? []), method ?? WHOLE_CLASS]);
  }
  /** @param {TestClass} each */
  const ifNamed = (each) => (methods.has(each) ? [{ ...each, methods: methods.get(each) }] : []);
  const narrowed = modules.map(({ path, classes }) => ({ path, classes: classes.flatMap(ifNamed) }));
  return narrowed.filter(({ classes }) => classes.length > 0);
}

/**
 * A test class may inherit its methods from another module's fixtures.
 *
 * @param {string} module
 */
function testFolders(module) {
  const fixtures = modulePaths().flatMap((other) => sourceFolders(other, "fixture-classes"));
  return [...sourceFolders(module, "test-classes"), ...fixtures];
}

/**
 * @param {string} name A simple name, with as much of its package as it takes.
 * @param {Module[]} modules
 */
function findClass(name, modules) {
  const all = modules.flatMap(({ path, classes }) => classes.map((testClass) => ({ path, testClass })));
  const matches = all.filter(({ testClass }) => `.${testClass.name}`.endsWith(`.${name}`));
  if (matches.length === 1) return matches[0];
  const namesOf = (/** @type {typeof all} */ found) => found.map(({ testClass }) => testClass.name);
  if (matches.length > 1) throw new Error(`"${name}" is ambiguous. Name one of these:${listOf(namesOf(matches))}`);
  if (modules.some(({ path }) => `${path}/`.startsWith(join(name, "/")))) {
    throw new Error(`"${name}" is a folder, not a test class. For its unit tests, run ./assay test --quick ${name}`);
  }
  throw new Error(`No test class is named "${name}". The closest names are:${listOf(closest(name, namesOf(all)))}`);
}

/**
 * @param {string} method
 * @param {TestClass} testClass
 * @param {string[]} folders
 */
function checkMethod(method, { name }, folders) {
  const files = folders.flatMap((folder) => filesUnder(folder).map((file) => join(folder, file)));
  const own = files.filter((file) => file.endsWith(`/${name.replaceAll(".", "/")}.java`));
  const known = testMethodsIn(own, files);
  if (known.includes(method)) return;
  throw new Error(`${name} has no test method "${method}". The closest names are:${listOf(closest(method, known))}`);
}

/**
 * The test methods in source files, with those of their nested classes and supertypes.
 *
 * @param {string[]} start
 * @param {string[]} files Where the supertypes are.
 */
function testMethodsIn(start, files) {
  const methods = [];
  const pending = new Set(start);
  // Iteration also visits the entries that it adds.
  for (const file of pending) {
    const source = readFileSync(file, "utf8");
    methods.push(...[...source.matchAll(TEST_METHOD)].map(([, method]) => method));
    const supertypes = source.match(/\b(extends|implements)\s[^{;]*\{/g)?.join().split(/\W+/) ?? [];
    for (const other of files) if (supertypes.includes(basename(other, ".java"))) pending.add(other);
  }
  return [...new Set(methods)];
}

/**
 * Ranks by the share of letter pairs that the simple names have in common.
 *
 * @param {string} wanted
 * @param {string[]} candidates
 */
function closest(wanted, candidates) {
  /** @param {string} name */
  const pairsOf = (name) => {
    const simple = name.replace(/\.java$/, "").replace(/.*[./]/, "").replace(/Test$/, "").toLowerCase();
    return new Set([...simple].map((_, index) => simple.slice(index, index + 2)));
  };
  const pairs = [...pairsOf(wanted)];
  const scored = candidates.map((name) => {
    const own = pairsOf(name);
    return { name, score: pairs.filter((pair) => own.has(pair)).length / (pairs.length + own.size) };
  });
  return scored.sort((a, b) => b.score - a.score).slice(0, MAX_CANDIDATES).map(({ name }) => name);
}

/** @param {string[]} names */
function listOf(names) {
  return names.map((name) => `\n  ${name}`).join("");
}

/**
 * Which tools the launcher must provide: "unit" for none, "all" for those of the default tier, or "deep".
 *
 * @param {TestClass[]} classes
 */
export function toolsFor(classes) {
  const tagged = classes.filter(({ tags }) => tags.includes("integration") || tags.includes("deep"));
  /** @param {TestClass} each */
  const mayRunDeep = ({ tags, hasDeepTests, methods = [] }) =>
    tags.includes("deep") || (hasDeepTests && methods.some((method) => method !== WHOLE_CLASS));
  return tagged.some(mayRunDeep) ? "deep" : tagged.length > 0 ? "all" : "unit";
}
