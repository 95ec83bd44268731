// Measures which Java lines the tests run, with JaCoCo. JVMs that a test starts are not measured.
import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { MAVEN } from "./checks.mjs";
import { BINDINGS, buildFolder, JAVA_HOME, modulePaths } from "./modules.mjs";
import { OUTPUT, ROOT } from "./paths.mjs";
import { pomProperty, sourceFolders } from "./source-sets.mjs";
import { Step } from "./step.mjs";

const VERSION = pomProperty("jacoco.version");
const TOOLS = join(ROOT, "target", "test-runner");
const COUNTS = join(OUTPUT, "jacoco.exec");
const REPORT = join(OUTPUT, "coverage");
const GENERATED = [BINDINGS, "contracts/wire"];
const CLASSIFIERS = { agent: "runtime", cli: "nodeps" };

/** @param {keyof typeof CLASSIFIERS} tool */
const jarOf = (tool) => join(TOOLS, `org.jacoco.${tool}-${VERSION}-${CLASSIFIERS[tool]}.jar`);

export const AGENT_OPTION = `-javaagent:${jarOf("agent")}=destfile=${COUNTS},includes=network.assay.*`;
export const NOTE = `The coverage report is ${relative(ROOT, REPORT)}/index.html.`;

/** Returns whether JaCoCo is ready. A failed download prints its log. */
export async function install() {
  for (const tool of /** @type {const} */ (["agent", "cli"])) {
    if (existsSync(jarOf(tool))) continue;
    const artifact = `-Dartifact=org.jacoco:org.jacoco.${tool}:${VERSION}:jar:${CLASSIFIERS[tool]}`;
    const command = [...MAVEN, "--non-recursive", "dependency:copy", artifact, `-DoutputDirectory=${TOOLS}`];
    const download = new Step(`JaCoCo ${tool} download`, command);
    await download.start();
    if (!download.succeeded) return false;
  }
  return true;
}

/** Reports on the product's modules that are built, without generated code. */
export async function report() {
  const inputs = modulePaths()
    .filter((module) => !module.startsWith("test-chain/") && !GENERATED.includes(module))
    .filter((module) => existsSync(join(buildFolder(module), "classes")))
    .flatMap((module) => [
      ...["--classfiles", join(buildFolder(module), "classes")],
      ...sourceFolders(module, "classes").flatMap((folder) => ["--sourcefiles", folder]),
    ]);
  const outputs = ["--name", "Assay", "--html", REPORT, "--xml", `${REPORT}.xml`];
  const command = [join(JAVA_HOME, "bin", "java"), "-jar", jarOf("cli"), "report", COUNTS, ...inputs, ...outputs];
  const step = new Step("coverage report", command);
  await step.start();
  return step;
}
