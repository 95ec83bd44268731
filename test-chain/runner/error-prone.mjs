// Runs Error Prone and NullAway over built modules: `node error-prone.mjs [--only=CLASS,CLASS] MODULE...`.
//
// They run here rather than in Maven so that no test waits for them, and so that they are loaded once instead of once
// for each compilation. A compilation that has passed with the same sources, dependencies and options is not repeated.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, relative } from "node:path";
import { parseArgs } from "node:util";
import { classOf } from "./changed.mjs";
import { recordsOf } from "./compiler.mjs";
import { textOf } from "./hashes.mjs";
import { argumentFile, buildFolder, classpathFile, isIncremental, JAVA_HOME, LARGE_PAGES } from "./modules.mjs";
import { hasPassed, rememberPass } from "./passes.mjs";
import { ROOT, RUNNER } from "./paths.mjs";
import { pomProperty, sourceSet } from "./source-sets.mjs";

const SOURCE_SETS = /** @type {const} */ ([
  { goal: "compile", output: "classes", checks: pomProperty("errorprone.main") },
  { goal: "testCompile", output: "test-classes", checks: pomProperty("errorprone.tests") },
]);
const JAVAC_OPTIONS = [
  ...["-Werror", "-proc:none", "-implicit:none", "-encoding", "UTF-8", "-XDcompilePolicy=simple"],
  ...["-XDaddTypeAnnotationsToSymbol=true", "--should-stop=ifError=FLOW", "--should-stop=ifNoError=FLOW"],
];
const JVM_OPTIONS = [`@${join(ROOT, ".mvn", "jvm.config")}`, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xms1g"];

const { values, positionals } = parseArgs({ options: { only: { type: "string" } }, allowPositionals: true });
const only = values.only?.split(",");

/** @param {string} file */
const readPath = (file) => readFileSync(file, "utf8").trim().split(":");
const tools = readPath(join(buildFolder(""), "error-prone.classpath"));

/**
 * The sources that the build compiled, without generated code.
 *
 * @param {string} module
 * @param {typeof SOURCE_SETS[number]} set
 */
function sourcesOf(module, { goal, output }) {
  const list = join(buildFolder(module), "maven-status/maven-compiler-plugin", goal, `default-${goal}/inputFiles.lst`);
  const files = isIncremental() ? sourceSet(module, output).sources : textOf(list).split("\n");
  const written = files.filter((file) => existsSync(file) && !relative(ROOT, file).includes("/target/"));
  return written.filter((file) => only?.includes(classOf(file) ?? "") ?? true).sort();
}

/**
 * Adds files to a hash: the project's own by content, and released libraries by name.
 *
 * @param {import("node:crypto").Hash} hash
 * @param {string[]} files
 */
function addFiles(hash, files) {
  for (const file of files) {
    const isOwn = !relative(ROOT, file).startsWith("..");
    hash.update(`\0${isOwn ? relative(ROOT, file) : basename(file)}\0`);
    if (isOwn) hash.update(file.endsWith("classes") ? recordsOf(file) : readFileSync(file));
  }
}

/** @param {string} module */
function compilationsOf(module) {
  const classpath = readPath(classpathFile(module));
  const hash = createHash("sha256").update(readFileSync(join(JAVA_HOME, "release")));
  addFiles(hash, [...tools, ...classpath]);
  // The hash carries over, because the tests also depend on the main sources.
  return SOURCE_SETS.flatMap((set) => {
    const { output, checks } = set;
    const sources = sourcesOf(module, set);
    const options = [...JAVAC_OPTIONS, `-Xplugin:ErrorProne ${checks}`];
    addFiles(hash.update(options.join(" ")), sources);
    classpath.unshift(join(buildFolder(module), output));
    // The module's other classes are inputs too.
    if (only) addFiles(hash, [classpath[0]]);
    const args = [...options, "-cp", classpath.join(":"), ...sources];
    return sources.length > 0 ? [{ name: `${module} ${output}`, key: hash.copy().digest("hex"), args }] : [];
  });
}

const all = positionals.flatMap(compilationsOf);
const due = all.filter(({ key }) => !hasPassed("error-prone", key));
console.log(`Checking ${due.length} of ${all.length} compilations. The others have passed before.`);
if (all.length === 0 && !only) throw new Error("No compiled sources were found. Build the modules first.");
if (due.length > 0) {
  const scratch = mkdtempSync(join(tmpdir(), "assay-error-prone-"));
  // With an empty processor path javac takes the plug-in from the JVM's class path, where it stays loaded.
  const common = ["-processorpath", scratch, "-d", scratch];
  const files = due.map(({ key, args }) => argumentFile(join(scratch, key), [...common, ...args]));
  const driver = join(RUNNER, "src", "worker", "java", "Compilations.java");
  const args = [...JVM_OPTIONS, ...LARGE_PAGES, "-cp", tools.join(":"), driver, ...files];
  spawnSync(join(JAVA_HOME, "bin", "java"), args, { stdio: "inherit" });
  for (const { name, key } of due) {
    if (existsSync(join(scratch, key))) {
      console.log(`Error Prone failed for ${name}.`);
      process.exitCode = 1;
    } else rememberPass("error-prone", key);
  }
  rmSync(scratch, { recursive: true, force: true });
}
