// Everything that judges the Solidity: `node script/check.mjs [changed|always|deep [PART...]]`.
// The test runner calls it.
//
//   changed   unless the same files have passed on this machine; the default
//   always    even then
//   deep      with long fuzzing from a new random seed, which is printed. ASSAY_TEST_SCALE multiplies its sizes.
//             The parts are fuzz, invariants and mutants; the default is all of them.
import { spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { hasPassed, rememberPass } from "../../test-chain/runner/passes.mjs";
import { checkKeptArtifacts, provideArtifacts } from "./artifacts.mjs";
import { BUILD, hashOf, installPackages, run, sources } from "./steps.mjs";

const DEEP = { fuzz, invariants, mutants };
const [mode = "changed", ...parts] = process.argv.slice(2);
if (!["changed", "always", "deep"].includes(mode) || parts.some((part) => mode !== "deep" || !Object.hasOwn(DEEP, part))) {
  process.stderr.write(`check.mjs: got "${process.argv.slice(2).join(" ")}", want changed, always or deep [PART...]\n`);
  process.exit(2);
}

const scaled = (full, least) => String(Math.max(least, Math.round(full * Number(process.env.ASSAY_TEST_SCALE ?? 1))));

function checkBuild() {
  run("forge", ["fmt", "--check"]);
  checkKeptArtifacts();
  run("forge", [...BUILD, "--sizes"]); // Red above the 24,576 bytes that a chain accepts.
  run("solhint", ["--disc", "--max-warnings", "0", "src/**/*.sol"]);
  run("layout.mjs", ["script/layout.mjs", "check"], { command: process.execPath });
}

function check() {
  const files = [...sources("src", "test", "vectors", "smt", "script"), ".solhint.json", "storage-layout.json", "artifacts.generated.json.br"];
  const hash = hashOf(files);
  if (mode === "changed" && hasPassed("solidity", hash)) {
    process.stdout.write("NOTE: forge's tests were not repeated, because the same files have passed on this machine.\n");
    return;
  }
  checkBuild();
  // The invariants take most of the time. The deep run gives each of them hundreds of call sequences.
  run("forge", ["test", "--summary"], { show: true, env: { FOUNDRY_INVARIANT_RUNS: process.env.FOUNDRY_INVARIANT_RUNS ?? "8" } });
  // Such a variable can select or shorten tests.
  if (!Object.keys(process.env).some((name) => name.startsWith("FOUNDRY_"))) rememberPass("solidity", hash);
}

function fuzz() {
  checkBuild();
  deepTests("--no-match-path");
  searchForProfit();
  prove();
}

function invariants() {
  run("forge", BUILD);
  deepTests("--match-path");
}

function deepTests(pathFilter) {
  const seed = "0x" + randomBytes(32).toString("hex");
  process.stdout.write(`NOTE: fuzzing with --fuzz-seed ${seed}\n`);
  const full = JSON.parse(run("forge", ["config", "--json"], { env: { FOUNDRY_PROFILE: "deep" } }));
  const env = { FOUNDRY_PROFILE: "deep", ASSAY_PROFIT_GAMES: scaled(1_000, 64), FOUNDRY_FUZZ_RUNS: scaled(full.fuzz.runs, 256), FOUNDRY_INVARIANT_RUNS: scaled(full.invariant.runs, 8) };
  run("forge", ["test", "--summary", pathFilter, "test/invariant/*", "--fuzz-seed", seed], { show: true, env });
}

/** Forge slows down as games accumulate, so the million calls are made in short runs. */
function searchForProfit() {
  for (let first = 0; first < Number(scaled(12_000, 150)); first += 150) {
    const env = { ASSAY_PROFIT_SEED: String(first), ASSAY_PROFIT_GAMES: "150" };
    run("forge", ["test", "--match-contract", "^InferenceProfitTest", "-vv"], { show: true, env });
  }
}

/**
 * The seed is fixed, so that the result depends only on the sources. The time limit is generous, so that a slow machine
 * judges the whole sample too. A smaller sample is the start of the full one, so it may contain all 6 allowed survivors;
 * it must still kill a mutant.
 */
function mutants() {
  const count = scaled(40, 3);
  const least = String(Math.max(1, Math.min(85, Math.floor((100 * (count - 6)) / count))));
  run("mutate.mjs", ["script/mutate.mjs", "--count", count, "--seed", "829802195", "--minutes", scaled(90, 90), "--least", least], { command: process.execPath, show: true });
}

/** Two seconds with z3. The deep run demands it, elsewhere its absence is said aloud. */
function prove() {
  if (mode === "deep" || spawnSync("z3", ["--version"]).status === 0) run("smt.mjs", ["script/smt.mjs"], { command: process.execPath, show: true });
  else process.stdout.write("SKIPPED: the proofs of contracts/smt; there is no z3 (Debian: apt-get install z3)\n");
}

/** Pages that say what the sources say; they may change without the sources, so always. Half a second. */
function documents() {
  run("errors.mjs", ["script/errors.mjs", "--check"], { command: process.execPath });
  run("invariants.mjs", ["script/invariants.mjs"], { command: process.execPath });
}

installPackages();
provideArtifacts();
if (mode === "deep") {
  for (const part of parts.length > 0 ? parts : Object.keys(DEEP)) DEEP[part]();
} else {
  check();
  prove();
}
documents();
