// Runs Error Prone and NullAway over built modules: `node test-chain/runner/error-prone.mjs MODULE...`.
//
// They run here rather than in Maven so that no test waits for them, and so that they are loaded once instead of once
// for each compilation. A compilation that has passed with the same sources, dependencies and options is not repeated.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, relative } from "node:path";
import { argumentFile, buildFolder, classpathFile, JAVA_HOME, LARGE_PAGES } from "./modules.mjs";
import { hasPassed, rememberPass } from "./passes.mjs";
import { ROOT, RUNNER } from "./paths.mjs";

const NULLAWAY = "-Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true";
const SOURCE_SETS = [
  { goal: "compile", output: "classes", checks: `-Xep:ArrayRecordComponent:OFF ${NULLAWAY}` },
  // Tests pass null on purpose.
  { goal: "testCompile", output: "test-classes", checks: "-Xep:NullAway:OFF" },
];
const JAVAC_OPTIONS = [
  ...["-Werror", "-proc:none", "-implicit:none", "-encoding", "UTF-8", "-XDcompilePolicy=simple"],
  ...["-XDaddTypeAnnotationsToSymbol=true", "--should-stop=ifError=FLOW", "--should-stop=ifNoError=FLOW"],
];
const JVM_OPTIONS = [`@${join(ROOT, ".mvn", "jvm.config")}`, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xms1g"];

/** @param {string} file */
const readPath = (file) => readFileSync(file, "utf8").trim().split(":");
const tools = readPath(join(buildFolder(""), "error-prone.classpath"));

/**
 * The sources that Maven compiled, with shared fixtures and without generated code.
 *
 * @param {string} module
 * @param {string} goal
 */
function sourcesOf(module, goal) {
  const list = join(buildFolder(module), "maven-status/maven-compiler-plugin", goal, `default-${goal}/inputFiles.lst`);
  const files = existsSync(list) ? readFileSync(list, "utf8").split("\n") : [];
  return files.filter((file) => existsSync(file) && !relative(ROOT, file).includes("/target/")).sort();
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
    hash.update(`\0${isOwn ? relative(ROOT, file) : basename(file)}\0`).update(isOwn ? readFileSync(file) : "");
  }
}

/** @param {string} module */
function compilationsOf(module) {
  const classpath = readPath(classpathFile(module));
  const hash = createHash("sha256").update(readFileSync(join(JAVA_HOME, "release")));
  addFiles(hash, [...tools, ...classpath]);
  // The hash carries over, because the tests also depend on the main sources.
  return SOURCE_SETS.flatMap(({ goal, output, checks }) => {
    const sources = sourcesOf(module, goal);
    const options = [...JAVAC_OPTIONS, `-Xplugin:ErrorProne ${checks}`];
    addFiles(hash.update(options.join(" ")), sources);
    classpath.unshift(join(buildFolder(module), output));
    const args = [...options, "-cp", classpath.join(":"), ...sources];
    return sources.length > 0 ? [{ name: `${module} ${output}`, key: hash.copy().digest("hex"), args }] : [];
  });
}

const all = process.argv.slice(2).flatMap(compilationsOf);
const due = all.filter(({ key }) => !hasPassed("error-prone", key));
console.log(`Checking ${due.length} of ${all.length} compilations. The others have passed before.`);
if (all.length === 0) throw new Error("Maven's lists of compiled sources were not found. Build the modules first.");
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
