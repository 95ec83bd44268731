// What javac compiles for a module, as the POMs declare it.
import { existsSync, readFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { buildFolder, classpathFile } from "./modules.mjs";
import { filesUnder, ROOT } from "./paths.mjs";

/**
 * @typedef {"classes" | "fixture-classes" | "test-classes"} SetName
 * @typedef {object} SourceSet
 * @property {string} output The class folder.
 * @property {string[]} options
 * @property {string[]} classpath
 * @property {string[]} sources
 */

const SETS = {
  classes: { folder: "src/main/java", goal: "add-source" },
  "fixture-classes": { folder: "src/fixtures/java", goal: undefined },
  "test-classes": { folder: "src/test/java", goal: "add-test-source" },
};

/** @param {string} module */
const pomOf = (module) => readFileSync(join(ROOT, module, "pom.xml"), "utf8");

/**
 * The usual folder of a source set, and those that build-helper-maven-plugin adds.
 *
 * @param {string} module
 * @param {SetName} name
 */
export function sourceFolders(module, name) {
  const { folder, goal } = SETS[name];
  if (goal === undefined) return [resolve(ROOT, module, folder)];
  // The root POM adds only the fixtures, in a profile that is active where their folder exists.
  const inherited = existsSync(resolve(ROOT, module, SETS["fixture-classes"].folder)) ? pomOf("") : "";
  const executions = (inherited + pomOf(module)).split("<execution>").filter((it) => it.includes(`<goal>${goal}<`));
  const added = executions.flatMap((it) => [...it.matchAll(/<source>(.+?)<\/source>/g)].map(([, path]) => path));
  return [folder, ...added].map((path) => resolve(ROOT, module, expand(path, module)));
}

/**
 * @param {string} text
 * @param {string} module
 * @returns {string}
 */
function expand(text, module) {
  const builtIn = new Map([
    ["maven.multiModuleProjectDirectory", ROOT],
    ["project.basedir", join(ROOT, module)],
    ["project.build.directory", buildFolder(module)],
  ]);
  return text.replace(/\$\{(.+?)\}/g, (whole, name) => {
    const value = builtIn.get(name) ?? new RegExp(`<${name}>(.*?)</`).exec(pomOf(module) + pomOf(""))?.[1];
    if (value === undefined) throw new Error(`${module}/pom.xml uses ${whole}, which the test runner cannot expand.`);
    return expand(value, module);
  });
}

/** @param {string} name A property of the root POM. */
export function pomProperty(name) {
  return expand(`\${${name}}`, "");
}

/** @param {string} module */
function javacOptions(module) {
  const isGenerated = pomOf(module).includes("<showWarnings>false<");
  const warnings = isGenerated ? ["-nowarn"] : [expand(`\${lint}`, module), "-Werror"];
  return ["-g", "-proc:none", "--release", expand(`\${maven.compiler.release}`, module), ...warnings];
}

/** @param {string} module */
export function dependenciesOf(module) {
  return readFileSync(classpathFile(module), "utf8").trim().split(":");
}

/**
 * Needs the class path and the generated sources that Maven has written.
 *
 * @param {string} module
 * @param {SetName} name
 * @returns {SourceSet}
 */
export function sourceSet(module, name) {
  const isMain = name === "classes";
  const folders = [...sourceFolders(module, name), ...(isMain ? [join(buildFolder(module), "generated-sources")] : [])];
  const files = folders.flatMap((folder) => filesUnder(folder).map((file) => join(folder, file)));
  return {
    output: join(buildFolder(module), name),
    options: javacOptions(module),
    classpath: [...(isMain ? [] : [join(buildFolder(module), "classes")]), ...dependenciesOf(module)],
    sources: [...new Set(files.filter((file) => file.endsWith(".java")))].sort(),
  };
}

/**
 * The modules that have this source set on a module's class path.
 *
 * @param {string} module
 * @param {SetName} name
 */
export function modulesUsedBy(module, name) {
  const own = dependenciesOf(module).filter((entry) => entry.startsWith(`${ROOT}/`) && entry.endsWith(`/${name}`));
  return own.map((entry) => relative(ROOT, entry).split("/target/")[0]);
}

/**
 * The modules and all that they depend on, each after its dependencies.
 *
 * @param {string[]} modules
 * @param {Set<string>} ordered
 */
export function inBuildOrder(modules, ordered = new Set()) {
  for (const module of modules) {
    if (ordered.has(module)) continue;
    inBuildOrder([...modulesUsedBy(module, "classes"), ...modulesUsedBy(module, "fixture-classes")], ordered);
    ordered.add(module);
  }
  return [...ordered];
}
