import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { junitXml } from "./junit-xml.mjs";
import { findModules, testEnvironment } from "./modules.mjs";
import { parseClassResult, parseForgeLog, parseTimes, summary } from "./results.mjs";
import { defaultSlots, next } from "./scheduler.mjs";
import { checkSkip } from "./skips.mjs";
import { triage } from "./triage.mjs";

const outcomes = (results) => results.map(({ outcome, name }) => `${outcome} ${name}`);
const task = (cpuBound, demand, slots = 1) => ({ cpuBound, demand: () => demand, slots });

test("a class that did not start or did not finish is a failure", () => {
  assert.deepEqual(outcomes(parseClassResult("A", undefined).results), ["failed A"]);
  assert.deepEqual(outcomes(parseClassResult("A", "passed\tone()\t\n").results), ["passed A.one()", "failed A"]);
});

test("the summary gives reasons, the ten most expensive classes and the totals", () => {
  const file = "passed\ta\t\nskipped\t\tno GPU\nfailed\tc\tboom\nfinished\t1500\t30000\n";
  const { results, seconds, cpuSeconds } = parseClassResult("A", file);
  const others = Array.from({ length: 10 }, (_, index) => [`Other${index}`, index / 10]);
  const cpu = new Map(Object.entries({ one: cpuSeconds, build: parseTimes("0m0.00s 0m0,50s\n1m20.000s 0m9.5s\n") }));
  const text = summary(results, new Map([...others, ["A", seconds]]), cpu, ["Left out: B"]);
  assert.match(text, /\(2\.0 minutes\):\n +90\.0 s {2}build\n +30\.0 s {2}one\n/);
  assert.match(text, /Skipped:\n {2}A: no GPU\n\nFailed:\n {2}A\.c: boom\n\nLeft out: B\n/);
  assert.match(text, /most CPU time:\n +1\.5 s {2}A\n/);
  assert.doesNotMatch(text, /Other0/);
  assert.match(text, /\n1 passed, 1 failed, 1 skipped$/);
});

test("skips with the same reason share a line, and all are counted", () => {
  const { results } = parseClassResult("A", "skipped\ta\tno GPU\nskipped\tb\tno GPU\nfinished\t1\t1\n");
  assert.match(summary(results, new Map(), new Map()), /A\.a and 1 more: no GPU\n\n0 passed, 0 failed, 2 skipped$/);
});

test("only CI fails on a skip, and only if its reason is not listed", () => {
  const outcomeOf = (reason, ci) => checkSkip({ outcome: "skipped", name: "A", reason }, ci).outcome;
  assert.equal(outcomeOf("Install the package caddy.", "true"), "failed");
  assert.equal(outcomeOf("", "true"), "failed");
  assert.equal(outcomeOf("Assumption failed: It runs with --chain besu.", "true"), "skipped");
  assert.equal(outcomeOf("Install the package caddy.", ""), "skipped");
  assert.equal(outcomeOf("Install the package caddy.", "false"), "skipped");
});

test("JUnit XML has each outcome, the times, and reasons as text", () => {
  const file = 'passed\ta()\t\t250\nskipped\tb()\tno GPU\t0\nfailed\tc()\t<"&\x1b>\t1\nfinished\t1500\t3000\n';
  const xml = junitXml({ name: "x.A", ...parseClassResult("A", file) });
  assert.match(xml, /<testsuite name="x.A" tests="3" failures="1" errors="0" skipped="1" time="1.5">/);
  assert.match(xml, /<property name="cpuSeconds" value="3"\/>/);
  assert.match(xml, /<testcase classname="x.A" name="a\(\)" time="0.25"><\/testcase>/);
  assert.match(xml, /<skipped message="no GPU"\/>/);
  assert.match(xml, /<failure message="&#60;&#34;&#38; &#62;"\/>/);
});

test("each forge test counts once", () => {
  const failure = "[FAIL: assertion failed: [1] != [2]] test_b() (gas: 2)\n";
  const log = `[PASS] test_a() (gas: 1)\n${failure}[SKIP] test_c() (gas: 0)\nFailing tests:\n${failure}`;
  const expected = ["passed forge test_a", "failed forge test_b", "skipped forge test_c"];
  assert.deepEqual(outcomes(parseForgeLog(log)), expected);
});

test("test classes are found by name and by annotation, without helpers and abstract classes", (context) => {
  const root = mkdtempSync(join(tmpdir(), "assay-runner-"));
  context.after(() => rmSync(root, { recursive: true }));
  for (const [path, text] of Object.entries({
    "pom.xml": "<module>one</module>",
    "one/pom.xml": "",
    "one/src/test/java/a/ChainTest.java": '@Tag("integration")\nclass ChainTest extends Contract {}',
    "one/src/test/java/a/Contract.java": "abstract class Contract {\n  @Test\n}",
    "one/src/test/java/a/Misnamed.java": 'class Misnamed {\n  @Test\n  @Tag("deep")\n}',
    "one/src/test/java/a/TestChain.java": "class TestChain {}",
  })) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  const classes = [
    { name: "a.ChainTest", tags: ["integration"], hasDeepTests: false },
    { name: "a.Misnamed", tags: [], hasDeepTests: true },
  ];
  assert.deepEqual(findModules("", root), [{ path: "one", classes }]);
});

test("tests get the environment that their pom.xml declares", () => {
  assert.deepEqual(testEnvironment("node-agent/gpu", "/jdk"), { LD_PRELOAD: "/jdk/lib/libjsig.so" });
});

test("one slot in four goes to CPU-bound work and the others to the longest integration tests", () => {
  const [unit, short, long, unready] = [task(true, 5), task(false, 10), task(false, 100), task(false, 0)];
  assert.equal(next([short, long, unit], [], 4), unit);
  assert.equal(next([short, long, unit], [unit], 4), long);
  assert.equal(next([unready, unit], [unit], 4), unit);
  assert.equal(next([unready], [], 4), undefined);
  assert.equal(next([short], [unit, long, task(false, 1, 2)], 4), undefined);
});

async function until(what, condition) {
  for (let tries = 0; !condition(); tries++) {
    assert.ok(tries < 1_200, `Timed out waiting for ${what}.`);
    await sleep(100);
  }
}

for (const signal of ["SIGKILL", "SIGTERM"]) {
  test(`${signal} to the runner ends a stubborn worker and its child in another process group`, async (context) => {
    const folder = mkdtempSync(join(tmpdir(), "assay-runner-"));
    context.after(() => rmSync(folder, { recursive: true }));
    const log = join(folder, "log");
    const worker = `process.on("SIGTERM", () => {});
      const child = require("node:child_process").spawn("sleep", ["300"], { detached: true });
      console.log(process.pid + "," + child.pid);
      setTimeout(() => {}, 300_000);`;
    const script = `import { runLogged } from ${JSON.stringify(new URL("processes.mjs", import.meta.url).href)};
      await runLogged(${JSON.stringify([process.execPath, "-e", worker])}, ${JSON.stringify({ log })});`;
    const runner = spawn(process.execPath, ["--input-type=module", "-e", script]);
    await until("the worker to start", () => existsSync(log) && readFileSync(log, "utf8").endsWith("\n"));
    const ps = ["-o", "stat=", "-p", readFileSync(log, "utf8").trim()];
    const alive = () => spawnSync("ps", ps, { encoding: "utf8" }).stdout.match(/^[^Z\s]/gm)?.length ?? 0;
    assert.equal(alive(), 2);
    runner.kill(signal);
    await once(runner, "exit");
    await until("the worker and its child to end", () => alive() === 0);
  });
}

test("a Slither finding is new unless the triage explains it, once for each finding", () => {
  const child = (type, name, parent) => ({ type, name, type_specific_fields: { parent } });
  const vote = child("function", "vote", { type: "contract", name: "Court" });
  const finding = (check) => ({ check, impact: "Low", description: "", elements: [child("node", "x = 1", vote)] });
  const explanations = [
    { check: "timestamp", reason: "A deadline.", places: ["Court.vote", "Court.gone"] },
    { check: "reentrancy", reason: " ", places: ["Court.vote"] },
  ];
  assert.deepEqual(triage([finding("timestamp"), finding("timestamp"), finding("reentrancy")], explanations), {
    unexplained: ["timestamp in Court.vote (Low)\n", "reentrancy in Court.vote (Low)\n"],
    unused: ["timestamp in Court.gone"],
  });
});

test("the vllm shard runs one process at a time", () => {
  assert.equal(defaultSlots({ mode: "deep", argument: "renderer,vllm" }, 2), 1);
  assert.equal(defaultSlots({ mode: "deep", argument: "renderer" }, 2), 3);
  assert.equal(defaultSlots({ mode: "quick" }, 2), 2);
});
