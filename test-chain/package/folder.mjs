// Fills the package's folder. docs/operate/install.md describes the layout.
import * as fs from "node:fs";
import { basename, dirname, join } from "node:path";
import { filesUnder, isSource, ROOT } from "../runner/paths.mjs";
import { writeSbom } from "./sbom.mjs";
import { COMMANDS, copy, exec, FAST_JVM, HERE, jdkTool, say, TIMESTAMP, VERSION, which } from "./support.mjs";

/** Java SE, the JDK modules that Assay and its libraries use, and jcmd with Flight Recorder for operators. */
const JAVA_MODULES = `java.se jdk.charsets jdk.crypto.cryptoki jdk.httpserver jdk.jcmd jdk.jfr jdk.management
  jdk.naming.dns jdk.net jdk.security.auth jdk.unsupported jdk.zipfs`.split(/\s+/);

/**
 * A module's jar and its dependencies. A test run has its own build packaged, which saves a second one.
 *
 * @param {string} module
 */
function classPathOf(module) {
  const build = join(ROOT, module, process.env.ASSAY_PACKAGE_BUILD ?? "target");
  const own = fs.readdirSync(build).filter((name) => name.endsWith(`-${VERSION}.jar`));
  const dependencies = fs.readFileSync(join(build, "runtime.classpath"), "utf8").trim().split(":");
  return [...own.map((name) => join(build, name)), ...dependencies];
}

/**
 * Copies every jar into lib/jars, and gives each command a jar whose manifest lists its class path.
 *
 * @param {string} lib
 */
function addJars(lib) {
  /** @type {Map<string, string>} */
  const names = new Map();
  for (const jar of new Set(COMMANDS.flatMap(({ module }) => classPathOf(module)))) {
    // Two groups may publish an artifact of the same name.
    const isTaken = [...names.values()].includes(`jars/${basename(jar)}`);
    const name = `jars/${isTaken ? `${names.size}-` : ""}${basename(jar)}`;
    names.set(jar, name);
    copy(jar, join(lib, name));
  }
  for (const { module, archive } of COMMANDS) {
    const jars = classPathOf(module).map((jar) => names.get(jar));
    fs.writeFileSync(join(lib, `${archive}.classpath`), jars.join(" "));
  }
  exec(jdkTool("java"), [...FAST_JVM, join(HERE, "PrepareJars.java"), lib]);
}

/** @param {string} runtime */
function addRuntime(runtime) {
  const modules = JAVA_MODULES.join(",");
  exec(jdkTool("jlink"), ["--add-modules", modules, "--no-header-files", "--no-man-pages", "--output", runtime]);
  // The default class cache serves the commands that have none of their own.
  exec(join(runtime, "bin", "java"), ["-Xshare:dump"]);
}

/** @param {string} libexec */
function addPrograms(libexec) {
  const foundry = join(ROOT, "contracts", "node_modules", "@foundry-rs");
  const anvil = fs.readdirSync(foundry).find((name) => name.startsWith("anvil-"));
  if (anvil === undefined) throw new Error("Anvil is not installed. Run npm ci in contracts/.");
  copy(join(foundry, anvil, "bin", "anvil"), join(libexec, "anvil"));
  copy(join(HERE, "commands.sh"), join(libexec, "commands.sh"));
  copy(join(ROOT, "oracle", "inference", "install-llama.sh"), join(libexec, "install-llama.sh"));
  copy(join(ROOT, "node-agent", "engines", "vllm-cpu.sh"), join(libexec, "vllm-cpu.sh"));
  const micromamba = which("micromamba");
  if (micromamba) copy(micromamba, join(libexec, "micromamba"));
  else say("micromamba is not installed, so the package needs one on its machine to install llama.cpp.");
}

/**
 * Adds the deployable contracts' artifacts and sources, which `assay deploy` sends to block explorers.
 *
 * @param {string} target
 */
function addContracts(target) {
  const contracts = join(ROOT, "contracts");
  for (const file of filesUnder(join(contracts, "out")).filter((name) => /^(\w+)\.sol\/\1\.json$/.test(name))) {
    const { metadata, bytecode } = JSON.parse(fs.readFileSync(join(contracts, "out", file), "utf8"));
    const [source] = Object.keys(metadata?.settings.compilationTarget ?? {});
    // Governance creates two of OpenZeppelin's contracts.
    if (!/^src\/|\/(AccessManager|TimelockController)\.sol$/.test(source ?? "") || bytecode.object === "0x") continue;
    for (const path of [join("out", file), ...Object.keys(metadata.sources)]) {
      copy(join(contracts, path), join(target, path));
    }
  }
}

/** @param {string} file */
function addCompletion(file) {
  const classPath = [...new Set(COMMANDS.flatMap(({ module }) => classPathOf(module)))].join(":");
  const mains = [...new Set(COMMANDS.map(({ main }) => main))];
  fs.mkdirSync(dirname(file), { recursive: true });
  fs.writeFileSync(file, exec(jdkTool("java"), [...FAST_JVM, "-cp", classPath, join(HERE, "Completion.java"), ...mains]));
}

/**
 * @param {string} folder
 * @param {string} postgres the unpacked portable PostgreSQL
 */
export function assemble(folder, postgres) {
  say("assembling the jars, the Java runtime, Anvil and PostgreSQL");
  addJars(join(folder, "lib"));
  addRuntime(join(folder, "runtime"));
  addPrograms(join(folder, "libexec"));
  copy(postgres, join(folder, "postgres"));
  addContracts(join(folder, "contracts"));
  copy(join(HERE, "assay.sh"), join(folder, "bin", "assay"));
  // With this link, the manual's `./assay ...` examples work in the unpacked folder.
  fs.symlinkSync("bin/assay", join(folder, "assay"));
  const recipes = ["node-agent/programs", "node-agent/engines/vllm-speculation", "node-agent/confidential"];
  for (const name of ["README.md", "LICENSE", "CHANGELOG.md", "docs", ...recipes]) {
    copy(join(ROOT, name), join(folder, name), isSource);
  }
  fs.writeFileSync(join(folder, "VERSION"), `${VERSION}\n`);
  copy(join(HERE, "systemd"), join(folder, "share", "systemd"));
  addCompletion(join(folder, "share", "completion", "assay.bash"));
  writeSbom(folder, join(folder, "share", "sbom.cdx.json"));
  for (const file of filesUnder(folder)) fs.utimesSync(join(folder, file), TIMESTAMP, TIMESTAMP);
}
