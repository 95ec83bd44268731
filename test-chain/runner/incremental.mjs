// The build for named tests and for --changed: `node incremental.mjs MODULE,MODULE MAVEN_COMMAND...`.
//
// Maven compiles whole modules, which takes too long after a small edit. Here it only resolves the class paths,
// generates sources and copies resources, and only if a file other than a Java source has changed. javac then compiles
// the files that are out of date. The output is in target/incremental, so Maven's own builds never reuse it.
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { compile } from "./compiler.mjs";
import { textOf } from "./hashes.mjs";
import { mavenInputHash } from "./maven-inputs.mjs";
import { BINDINGS, buildFolder, classpathFile, modulePaths } from "./modules.mjs";
import { filesUnder, ROOT } from "./paths.mjs";
import { dependenciesOf, inBuildOrder, modulesUsedBy, sourceSet } from "./source-sets.mjs";

const [scope, maven, ...mavenOptions] = process.argv.slice(2);
const modules = scope.split(",");
const inputHash = mavenInputHash();

/** @param {string} module */
const stampFile = (module) => join(buildFolder(module), "maven.stamp");

/** @param {string} module */
function isPrepared(module) {
  if (textOf(stampFile(module)) !== inputHash) return false;
  return dependenciesOf(module).every((entry) => !entry.endsWith(".jar") || existsSync(entry));
}

/**
 * Maven leaves behind the copy of a deleted resource and the code of a deleted schema.
 *
 * @param {string} module
 */
function removeMavenOutput(module) {
  const folder = buildFolder(module);
  rmSync(stampFile(module), { force: true });
  // The bindings take long to generate, and their generator deletes its own stale files.
  const entries = module === BINDINGS || !existsSync(folder) ? [] : readdirSync(folder);
  for (const entry of entries.filter((name) => !name.includes("classes"))) {
    rmSync(join(folder, entry), { recursive: true });
  }
  for (const classes of ["classes", "test-classes"].map((name) => join(folder, name))) {
    for (const file of filesUnder(classes)) if (!file.endsWith(".class")) rmSync(join(classes, file));
  }
}

/**
 * In place of a fixture jar, Maven names the other module's tests and their resources. Only its fixtures are needed.
 *
 * @param {string} file A class path.
 */
function narrowToFixtures(file) {
  writeFileSync(file, textOf(file).replaceAll("/incremental/test-classes", "/incremental/fixture-classes"));
}

function prepare() {
  // A changed POM may add a dependency on any module.
  for (const module of modulePaths()) if (!isPrepared(module)) removeMavenOutput(module);
  const args = [...mavenOptions, "--quiet", "-Pincremental", "-pl", scope, "-am", "test-compile"];
  if (spawnSync(maven, args, { cwd: ROOT, stdio: "inherit" }).status !== 0) process.exit(1);
  modulePaths().map(classpathFile).filter(existsSync).forEach(narrowToFixtures);
  for (const module of inBuildOrder(modules)) writeFileSync(stampFile(module), inputHash);
}

if (!modules.every(isPrepared) || !inBuildOrder(modules).every(isPrepared)) prepare();
const withFixtures = inBuildOrder(modules).flatMap((module) => modulesUsedBy(module, "fixture-classes"));
const mainSets = inBuildOrder(modules).flatMap((module) => [
  sourceSet(module, "classes"),
  ...(withFixtures.includes(module) ? [sourceSet(module, "fixture-classes")] : []),
]);
process.exitCode = compile([...mainSets, ...modules.map((module) => sourceSet(module, "test-classes"))]) ? 0 : 1;
