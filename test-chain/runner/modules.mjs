// Finds the Maven modules and their test classes in the sources, so that a class that did not run is noticed.
import { existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { filesUnder, ROOT } from "./paths.mjs";

/**
 * @typedef {{name: string, tags: string[], hasDeepTests: boolean, methods?: string[]}} TestClass
 *   `methods` is set if the command line names the class.
 * @typedef {{path: string, classes: TestClass[]}} Module
 */

export const BINDINGS = "contracts/bindings";
export const JAVA_HOME = process.env.JAVA_HOME ?? "";
/** Page faults are slow in virtual machines. Only Linux has the option. */
export const LARGE_PAGES = process.platform === "linux" ? ["-XX:+UseTransparentHugePages"] : [];
const TEST_ANNOTATION = /^\s*@(Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate|ArchTest)\b/m;

/**
 * The modules under a folder that have no modules of their own.
 *
 * @returns {string[]}
 */
export function modulePaths(path = "", root = ROOT) {
  const pom = readFileSync(join(root, path, "pom.xml"), "utf8");
  const children = [...pom.matchAll(/<module>(.+?)<\/module>/g)].map(([, child]) => join(path, child));
  return children.length === 0 ? [path] : children.flatMap((child) => modulePaths(child, root));
}

/**
 * The modules under a folder that have Java sources.
 *
 * @returns {Module[]}
 */
export function findModules(folder = "", root = ROOT) {
  return modulePaths(folder, root)
    .map((path) => ({ path, classes: testClassesIn(join(root, path, "src", "test", "java")) }))
    .filter(({ path, classes }) => classes.length > 0 || existsSync(join(root, path, "src", "main", "java")));
}

/**
 * @param {string} folder
 * @returns {TestClass[]}
 */
function testClassesIn(folder) {
  return filesUnder(folder).flatMap((file) => {
    const source = readFileSync(join(folder, file), "utf8");
    const hasTests = file.endsWith("Test.java") || (file.endsWith(".java") && TEST_ANNOTATION.test(source));
    if (!hasTests || /^(public )?(abstract class|interface) /m.test(source)) return [];
    const tags = [...source.matchAll(/^@Tag\("(\w+)"\)/gm)].map(([, tag]) => tag);
    const name = file.slice(0, -".java".length).replaceAll("/", ".");
    const parent = join(folder, file, "..", `${/^(?:public )?class \w+ extends (\w+)/m.exec(source)?.[1]}.java`);
    const withInherited = source + (existsSync(parent) ? readFileSync(parent, "utf8") : "");
    return [{ name, tags, hasDeepTests: withInherited.includes('@Tag("deep")') }];
  });
}

/** Whether this run uses the build of incremental.mjs. The runner sets the variable for itself and its steps. */
export function isIncremental() {
  return process.env.ASSAY_TEST_BUILD === "incremental";
}

/**
 * Where this run's build puts a module's output.
 *
 * @param {string} module
 */
export function buildFolder(module) {
  return join(ROOT, module, "target", isIncremental() ? "incremental" : "strict");
}

/**
 * The file that Maven writes as the last step of building a module.
 *
 * @param {string} module
 */
export function classpathFile(module) {
  return join(buildFolder(module), "test.classpath");
}

/** @param {string} module */
export function isBuilt(module) {
  return (statSync(classpathFile(module), { throwIfNoEntry: false })?.size ?? 0) > 0;
}

/**
 * Writes arguments for `java` or `javac` into a file, and returns its path.
 *
 * @param {string} file
 * @param {string[]} args
 */
export function argumentFile(file, args) {
  writeFileSync(file, args.map((arg) => `"${arg.replace(/[\\"]/g, "\\$&")}"`).join("\n"));
  return file;
}

/**
 * The highest JIT compilation level that a module's pom.xml allows its tests.
 *
 * @param {string} module
 */
export function jitLevel(module) {
  return /<test\.jitLevel>(\d)</.exec(readFileSync(join(ROOT, module, "pom.xml"), "utf8"))?.[1] ?? "4";
}

/**
 * The environment variables that a module's pom.xml gives Surefire, so that tests see the same under `mvn test`.
 *
 * @param {string} module
 * @param {string} javaHome
 * @returns {Record<string, string>}
 */
export function testEnvironment(module, javaHome) {
  const pom = readFileSync(join(ROOT, module, "pom.xml"), "utf8");
  const section = /<environmentVariables>(.*?)<\/environmentVariables>/s.exec(pom)?.[1] ?? "";
  const properties = new Map([
    ["java.home", javaHome],
    ["project.basedir", join(ROOT, module)],
    ["project.build.directory", buildFolder(module)],
  ]);
  /** @type {(whole: string, name: string) => string} */
  const expand = (whole, name) => {
    const value = properties.get(name);
    if (value === undefined) throw new Error(`${module}/pom.xml uses ${whole}, which the test runner cannot expand.`);
    return value;
  };
  const variables = [...section.matchAll(/<(\w+)>(.*?)<\/\1>/g)];
  return Object.fromEntries(variables.map(([, name, value]) => [name, value.replace(/\$\{(.+?)\}/g, expand)]));
}
