// `./assay test`: builds once, then runs the linters, the Solidity checks and each module's tests side by side.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { classpathFile, findModules, isBuilt } from "./modules.mjs";
import { CACHE, OUTPUT, ROOT, RUNNER } from "./paths.mjs";
import { parseForgeLog, summary } from "./results.mjs";
import { runAll } from "./scheduler.mjs";
import { progress, Step } from "./step.mjs";
import { Suite } from "./suite.mjs";

const USAGE = `Usage: ./assay test [--quick [MODULE] | --deep | --lint] [--chain NAME]

  (no option)       build, lint, and run the Solidity, unit, integration and acceptance tests
  --quick [MODULE]  run the Java unit tests of all modules, or of those under a folder such as oracle/verify
  --deep            run everything, with Slither, long fuzzing, kill tests and soak tests
  --lint            lint and type-check JavaScript, TypeScript, Python and shell files
  --chain NAME      run only the acceptance tests, on anvil or besu; they are skipped if Besu is not installed

ASSAY_TEST_JOBS sets how many test processes run at once. Logs are in target/test-run.`;

/** Rough seconds of the longest classes. They set the order until this machine has measured its own. */
const SLOW = JSON.parse(readFileSync(join(RUNNER, "slow-classes.json"), "utf8"));
const TIERS = {
  quick: { excludedTags: ["integration", "deep"], classLimitS: 600, guesses: {} },
  default: { excludedTags: ["deep"], classLimitS: 1800, guesses: SLOW.default },
  deep: { excludedTags: [], classLimitS: 5400, guesses: { ...SLOW.default, ...SLOW.deep } },
};
const CORES = Math.min(availableParallelism(), 6);
const BINDINGS = "contracts/bindings";
const ACCEPTANCE = "test-chain/acceptance";
const CHAINS = ["anvil", "besu"];
const MAVEN = [process.env.ASSAY_MVN ?? "mvn", "-B", "-Dstyle.color=never", "--fail-at-end"];
const MAVEN_ENV = { MAVEN_OPTS: process.env.MAVEN_OPTS ?? "-XX:+UseParallelGC -XX:TieredStopAtLevel=1" };

/**
 * @param {string} problem
 * @returns {never}
 */
function usageError(problem) {
  console.error(`assay: ${problem}\n\n${USAGE}`);
  process.exit(2);
}

/** @param {string | undefined} folder */
function selectModules(folder) {
  const all = findModules();
  if (folder === undefined) return all;
  const selected = all.filter(({ path }) => `${path}/`.startsWith(join(folder, "/")));
  const known = all.map(({ path }) => path).join(", ");
  return selected.length > 0 ? selected : usageError(`"${folder}" is not a module with tests. Choose from: ${known}.`);
}

/**
 * The checks besides JUnit and forge.
 *
 * @param {Step} build
 */
function checks(build) {
  const format = [...MAVEN, "com.diffplug.spotless:spotless-maven-plugin:check"];
  return [
    new Step("lint", [process.execPath, join(RUNNER, "lint.mjs")], { estimateS: 20 }),
    new Step("runner tests", [process.execPath, "--test", join(RUNNER, "runner.test.mjs")]),
    new Step("launcher tests", [process.execPath, "--test", join(ROOT, "test-chain", "package", "setup.test.mjs")]),
    // Two Maven processes must not download into the local repository at the same time.
    new Step("Java format", format, { estimateS: 40, isReady: () => build.finished, env: MAVEN_ENV }),
  ];
}

/**
 * How long each class took in earlier runs, which decides the order.
 *
 * @param {string} file
 * @returns {Record<string, number>}
 */
function readDurations(file) {
  try {
    return JSON.parse(readFileSync(file, "utf8"));
  } catch {
    return {};
  }
}

/**
 * @param {keyof typeof TIERS} tier
 * @param {string | undefined} folder
 */
async function runTier(tier, folder) {
  const modules = selectModules(folder);
  const slots = Number(process.env.ASSAY_TEST_JOBS || (tier === "quick" ? CORES : Math.ceil(1.5 * CORES)));
  if (!Number.isInteger(slots) || slots < 1) usageError("ASSAY_TEST_JOBS must be a positive integer.");
  rmSync(OUTPUT, { recursive: true, force: true });
  mkdirSync(OUTPUT, { recursive: true });
  for (const path of [BINDINGS, ...modules.map((module) => module.path)]) rmSync(classpathFile(path), { force: true });
  const durationsFile = join(CACHE, `test-durations-${tier}-${process.env.ASSAY_TEST_CHAIN}.json`);
  const durations = readDurations(durationsFile);
  const suites = modules.map((each) => new Suite(each, TIERS[tier], durations)).filter((it) => it.classes.length > 0);

  const scope = folder === undefined ? [] : ["-pl", modules.map(({ path }) => path).join(","), "-am"];
  // One thread more than there are cores, because one thread waits for the Solidity compiler.
  const goal = [`-T${CORES + 1}`, "-DskipTests", ...(tier === "deep" ? ["-Pdeep"] : []), ...scope, "package"];
  const buildOptions = { slots: Math.round(slots / 2), cpuBound: false, env: MAVEN_ENV };
  const build = new Step("build", [...MAVEN, ...goal], buildOptions);
  const check = [process.execPath, join(ROOT, "contracts", "script", "check.mjs"), tier === "deep" ? "deep" : "always"];
  // The deep check has a time limit for its mutants, so it needs a normal priority.
  const solidityOptions = { estimateS: 3600, isReady: () => isBuilt(BINDINGS), cpuBound: tier !== "deep" };
  const solidity = new Step("Solidity", check, solidityOptions);
  const whole = tier !== "quick" && folder === undefined;
  const errorProne = [process.execPath, join(RUNNER, "error-prone.mjs"), ...modules.map(({ path }) => path)];
  const steps = [new Step("Error Prone", errorProne, { estimateS: 240, isReady: () => build.succeeded })];
  if (whole) steps.push(solidity, ...checks(build));
  const slither = [process.execPath, join(RUNNER, "slither.mjs")];
  if (whole && tier === "deep") {
    steps.push(new Step("Slither", slither, { estimateS: 120, isReady: () => isBuilt(BINDINGS) }));
  }
  await runAll(build, [...steps, ...suites], slots);

  const results = [...[build, ...steps, ...suites].flatMap((it) => it.results()), ...parseForgeLog(solidity.output())];
  report(results, [build, ...steps], suites, durationsFile);
}

/**
 * @param {import("./results.mjs").Result[]} results
 * @param {Step[]} steps
 * @param {Suite[]} suites
 * @param {string} durationsFile
 */
function report(results, steps, suites, durationsFile) {
  const classes = suites.flatMap((suite) => suite.classResults());
  const finished = classes.flatMap(({ seconds, ...each }) => (seconds === undefined ? [] : { ...each, seconds }));
  progress(`${finished.length} of the ${classes.length} test classes of this tier ran\n`);
  const cpu = new Map([...steps, ...suites].map((part) => [part.name, part.cpuSeconds()]));
  console.log(summary(results, new Map(finished.map(({ label, seconds }) => [label, seconds])), cpu));
  process.exitCode = results.some(({ outcome }) => outcome === "failed") ? 1 : 0;
  const measured = Object.fromEntries(finished.map(({ name, seconds }) => [name, seconds]));
  try {
    mkdirSync(CACHE, { recursive: true });
    writeFileSync(durationsFile, JSON.stringify({ ...readDurations(durationsFile), ...measured }));
  } catch {
    // With a read-only cache the next run only uses a less exact order.
  }
}

/** @param {string[]} args */
async function main(args) {
  const at = args.indexOf("--chain");
  const chain = at < 0 ? undefined : (args.splice(at, 2)[1] ?? "");
  const [option, ...rest] = args;
  if (chain !== undefined && !CHAINS.includes(chain)) usageError(`--chain needs one of: ${CHAINS.join(", ")}.`);
  if (chain && ["--quick", "--lint"].includes(option)) usageError(`--chain cannot be combined with ${option}.`);
  if (rest.length > (option === "--quick" ? 1 : 0)) usageError(`The argument "${rest.at(-1)}" is not expected.`);
  process.env.ASSAY_TEST_CHAIN = chain ?? CHAINS[0];
  const folder = chain ? ACCEPTANCE : rest[0];
  if (option === undefined) await runTier("default", folder);
  else if (option === "--quick") await runTier("quick", folder);
  else if (option === "--deep") await runTier("deep", folder);
  else if (option === "--lint") await import("./lint.mjs");
  else if (option === "--help" || option === "-h") console.log(USAGE);
  else usageError(`The option "${option}" is not known.`);
}

await main(process.argv.slice(2).flatMap((arg) => (arg.startsWith("--chain=") ? arg.split("=") : arg)));
