import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { changedFiles, classesToLint, INDIRECT_SECONDS, selectTests } from "./changed.mjs";
import { findModules } from "./modules.mjs";
import { findNamed, toolsFor } from "./named.mjs";
import { parseOptions } from "./options.mjs";
import { PARTS } from "./parts.mjs";
import { ROOT } from "./paths.mjs";
import { planFor } from "./plans.mjs";
import { shardsReachedBy } from "./reached-shards.mjs";
import { distancesTo, readReferrers } from "./references.mjs";
import { SHARDS, shardOf } from "./shards.mjs";
import { sourceFolders } from "./source-sets.mjs";

function folderWith(context, files) {
  const root = mkdtempSync(join(tmpdir(), "assay-runner-"));
  context.after(() => rmSync(root, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return root;
}

test("every deep test is in a shard, and no shard is empty", () => {
  const deep = findModules().flatMap(({ classes }) => classes.filter((it) => it.hasDeepTests).map((it) => it.name));
  assert.deepEqual(deep.filter((name) => !shardOf(name)), []);
  assert.deepEqual(new Set(deep.map(shardOf)), new Set(Object.keys(SHARDS).filter((name) => SHARDS[name].classes)));
});

test("a wrong command line is refused with its cause", () => {
  const parsed = parseOptions(["--scale=0.1", "--deep", "kills,soak", "--chain", "besu"]);
  assert.deepEqual(parsed, { mode: "deep", argument: "kills,soak", chain: "besu", scale: 0.1 });
  for (const [line, cause] of [
    ["--deep kils", /"kils" is not a shard/],
    ["--deep --scale 0,1", /--scale needs a number/],
    ["--deep --scale 0", /--scale needs a number/],
    ["--scale 1", /needs --deep/],
    ["--quick --deep", /cannot be combined/],
    ["--changed --chain besu", /cannot be combined/],
    ["--lint oracle", /"oracle" is not expected/],
    ["--quick oracle contracts", /"contracts" is not expected/],
    ["--indirect", /needs --changed/],
    ["--part orakel", /--part needs one of: checks, /],
    ["--part", /--part needs one of/],
    ["--core oracle", /"oracle" is not expected/],
    ["--lint --coverage", /cannot be combined/],
    ["--fast", /--fast/],
  ]) {
    assert.throws(() => parseOptions(line.split(" ")), cause);
  }
});

test("changes include commits since the base, both names of a moved file, and untracked files", (context) => {
  const root = folderWith(context, { old: "moved", same: "", ".gitignore": "ignored", ignored: "" });
  const author = ["-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false"];
  for (const line of ["init", "add .", "commit -m one", "mv old new", "commit -m two"]) {
    execFileSync("git", [...author, ...line.split(" ")], { cwd: root, stdio: "ignore" });
  }
  writeFileSync(join(root, "naïve name"), "");
  assert.deepEqual(changedFiles("HEAD", root), ["naïve name"]);
  assert.deepEqual(changedFiles("HEAD~1", root), ["new", "old", "naïve name"]);
  assert.throws(() => changedFiles("nowhere", root), /cannot compare this checkout with "nowhere"/);
});

test("references lead through nested classes, strings and service files", (context) => {
  const root = folderWith(context, {
    "META-INF/services/network.assay.Port": "network.assay.a.Plugin\n",
    "network/assay/Main$1.class": "\x01(Lnetwork/assay/Port$Part;)V",
    "network/assay/MainTest.class": "\x01network.assay.Main\x01",
    "network/assay/OtherTest.class": "\x01network/assay/Other\x01",
  });
  const distances = distancesTo(["network.assay.a.Plugin"], readReferrers([root]));
  assert.equal(distances.get("network.assay.MainTest"), 3);
  assert.equal(distances.has("network.assay.OtherTest"), false);
});

function select(file, indirectSeconds = INDIRECT_SECONDS) {
  const seconds = { DirectTest: 150, NearTest: 40, SlowTest: 100, StoryTest: 40 };
  const short = ({ name }) => name.split(".").at(-1);
  const named = (names, tags = []) => names.map((name) => ({ name: `network.assay.${name}`, tags }));
  const integration = named(["SlowTest", "NearTest", "DirectTest"], ["integration"]);
  const modules = [
    { path: "a/app", classes: [...named(["OtherTest"]), ...integration, ...named(["DeepTest"], ["deep"])] },
    { path: "b", classes: [...named(["UnitTest", "DocumentationTest"]), ...named(["StoryTest"], ["integration"])] },
  ];
  const edges = { Store: ["Node", "DirectTest", "DeepTest"], Node: ["UnitTest", "NearTest", "SlowTest", "StoryTest"] };
  const referrers = new Map(
    Object.entries(edges).map(([to, from]) => [`network.assay.${to}`, new Set(named(from).map((it) => it.name))]),
  );
  const secondsOf = (each) => seconds[short(each)] ?? 1;
  const { selected, leftOut } = selectTests([file], modules, referrers, secondsOf, indirectSeconds);
  return [selected, leftOut].map((classes) => classes.map(short).sort().join(" "));
}

test("a change selects the unit tests that reach it and the integration tests that use it directly", () => {
  const expected = ["DirectTest UnitTest", "DeepTest NearTest SlowTest StoryTest"];
  assert.deepEqual(select("a/app/src/main/java/network/assay/Store.java", 0), expected);
  assert.deepEqual(select("b/src/test/java/network/assay/StoryTest.java", 0), ["StoryTest", ""]);
  assert.equal(parseOptions(["--changed", "--indirect"]).indirect, true);
});

test("--indirect adds the nearest integration tests, and names the rest", () => {
  const expected = ["DirectTest NearTest UnitTest", "DeepTest SlowTest StoryTest"];
  assert.deepEqual(select("a/app/src/main/java/network/assay/Store.java"), expected);
  assert.deepEqual(select("b/src/test/java/network/assay/StoryTest.java"), ["StoryTest", ""]);
  assert.deepEqual(select("docs/X.md"), ["DocumentationTest", ""]);
});

test("a resource, a parent's POM and a class that nothing refers to select their module", () => {
  for (const file of ["a/app/src/main/resources/x.html", "a/pom.xml", "a/app/src/main/java/network/assay/Bean.java"]) {
    assert.deepEqual(select(file), ["NearTest OtherTest SlowTest", "DeepTest DirectTest"]);
  }
});

test("a change names the deep shards that reach it through classes, resources and other files", () => {
  const renderer = "network.assay.oracle.models.vllm.Renderer";
  const story = "network.assay.testchain.acceptance.consumers.RealRendererTest";
  const modules = [
    { path: "oracle/models", classes: [] },
    { path: "test-chain/acceptance", classes: [{ name: story, tags: ["deep"], hasDeepTests: true }] },
  ];
  const shards = (file) => shardsReachedBy([file], modules, new Map([[renderer, new Set([story])]]));
  assert.deepEqual(shards(`oracle/models/src/main/java/${renderer.replaceAll(".", "/")}.java`), ["renderer"]);
  assert.deepEqual(shards("oracle/models/src/main/resources/assay_routes.py"), ["renderer"]);
  assert.deepEqual(shards("oracle/models/src/test/resources/sample.json"), []);
  assert.deepEqual(shards("contracts/src/TokenVault.sol"), ["contracts-fuzz", "invariants", "mutants"]);
  assert.deepEqual(shards("contracts/slither-triage.json"), ["contracts-fuzz"]);
  assert.deepEqual(shards("docs/examples/clusters/train.py"), ["guides", "clients", "clusters"]);
  assert.deepEqual(shards("node-agent/confidential/Dockerfile"), ["confidential", "vllm"]);
  assert.deepEqual(shards("test-chain/package/folder.mjs"), ["guides", "install"]);
  assert.deepEqual(shards("node-agent/programs/lora/train.py"), ["programs"]);
  assert.deepEqual(shards("CHANGELOG.md"), []);
});

test("a test that starts a program as a process refers to its main class", (context) => {
  const folder = join(ROOT, "oracle/node/target", `references-${process.pid}`);
  context.after(() => rmSync(folder, { recursive: true }));
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "KillTest.class"), "\x01network/assay/testchain/fixtures/TestJvm\x01");
  const referrers = readReferrers([folder]);
  assert.deepEqual(referrers.get("network.assay.oracle.node.OracleCommand"), new Set(["KillTest"]));
  assert.equal(referrers.has("network.assay.agent.app.AgentCommand"), false);
});

test("the weekly workflow gives each shard what TESTING.md says it needs, or leaves it out by name", () => {
  const workflow = readFileSync(join(ROOT, ".github/workflows/deep.yml"), "utf8");
  const runnerGb = { "ubuntu-24.04": 16 }[/needs: shards\s+runs-on: (\S+)/.exec(workflow)[1]];
  const limitMinutes = Number(/timeout-minutes: (\d+)/.exec(workflow)[1]);
  const table = /^\| `([a-z-]+)` \| (\d+) GB \| (?:(\d+) minutes(?:, with (\d+) GB of disk)?|hours.*) \|$/gm;
  const rows = [...readFileSync(join(ROOT, "TESTING.md"), "utf8").matchAll(table)];
  assert.ok(rows.length > 0 && rows.every(([, shard]) => shard in SHARDS));
  const runnerDiskGb = 14;
  const tooLarge = rows.filter(
    ([, , gb, minutes, diskGb = "0"]) =>
      !(Number(gb) <= runnerGb && Number(minutes) <= limitMinutes && Number(diskGb) <= runnerDiskGb),
  );
  assert.deepEqual(/LEFT_OUT: (.*)/.exec(workflow)[1].split(" "), tooLarge.map(([, shard]) => shard));
});

test("Error Prone checks the changed classes and their users, or whole modules after any other change", () => {
  const modules = [{ path: "a", classes: [] }];
  const referrers = new Map([["network.A", new Set(["network.B"])], ["network.x.C", new Set(["network.A"])]]);
  const toLint = (...files) => classesToLint(["a/src/main/java/network/x/C.java", ...files], modules, referrers);
  assert.deepEqual(toLint("docs/x.md"), ["network.x.C", "network.A"]);
  assert.equal(toLint("a/pom.xml"), undefined);
  assert.equal(toLint("a/src/main/java/network/x/package-info.java"), undefined);
});

function finder(context) {
  const root = folderWith(context, {
    "pom.xml": "<module>one</module><module>two</module>",
    "one/pom.xml": "",
    "one/src/test/java/a/Contract.java": "abstract class Contract {\n  @Test\n  void inherited() {}\n}",
    "one/src/test/java/a/StoreTest.java": `class StoreTest extends Contract {
      @ParameterizedTest
      @ValueSource(ints = {1})
      void
          saves(int count) {}
      void helper() {}
    }`,
    "one/src/test/java/a/ApiTest.java": '@Tag("integration")\nclass ApiTest {}',
    "two/pom.xml": "",
    "two/src/test/java/b/ApiTest.java": '@Tag("deep")\nclass ApiTest {}',
  });
  return (...names) => findNamed(names, findModules("", root), (module) => [join(root, module, "src/test/java")]);
}

test("a test is named by its simple or qualified name, with its own or inherited methods", (context) => {
  const found = finder(context)("StoreTest#saves", "a.StoreTest#inherited", "b.ApiTest");
  const described = found.flatMap(({ path, classes }) => classes.map((it) => `${path} ${it.name} ${it.methods}`));
  assert.deepEqual(described, ["one a.StoreTest saves,inherited", "two b.ApiTest *"]);
});

test("an unknown or ambiguous name is refused with candidates", (context) => {
  const find = finder(context);
  assert.throws(() => find("StorTest"), /No test class is named "StorTest".*\n {2}a\.StoreTest\n/);
  assert.throws(() => find("oreTest"), /No test class is named/);
  assert.throws(() => find("ApiTest"), /ambiguous.*\n {2}a\.ApiTest\n {2}b\.ApiTest$/);
  assert.throws(() => find("StoreTest#save"), /no test method "save".*\n {2}saves\n {2}inherited$/);
  assert.throws(() => find("StoreTest#helper"), /no test method "helper"/);
  assert.throws(() => find("StoreTest#"), /no test method ""/);
  assert.throws(() => find("one"), /--quick one$/);
});

test("only a named integration or deep test makes the launcher install tools", (context) => {
  const find = finder(context);
  const tools = (name) => toolsFor(find("StoreTest", name).flatMap(({ classes }) => classes));
  assert.deepEqual(["StoreTest#saves", "a.ApiTest", "b.ApiTest"].map(tools), ["unit", "all", "deep"]);
});

/** Each check, each module that Error Prone reads, and each test class of a command line. */
function workOf(...args) {
  const { steps, suites } = planFor(parseOptions(args)).choose({});
  const commands = steps.flatMap(({ name, command }) =>
    name === "Error Prone" ? command.slice(2).map((module) => `${name} ${module}`) : command.join(" "),
  );
  return [...commands, ...suites.flatMap(({ path, classes }) => classes.map(({ name }) => `${path} ${name}`))];
}

test("the parts together run every check and test class of the default tier once, and none is empty", () => {
  const parts = Object.keys(PARTS).map((name) => workOf("--part", name));
  assert.deepEqual(parts.flat().sort(), workOf().sort());
  assert.ok(parts.every((work) => work.length > 0));
});

test("--core and --rest together run every check and test class of the default tier once", () => {
  assert.deepEqual([...workOf("--core"), ...workOf("--rest")].sort(), workOf().sort());
});

test("--core runs every unit test and the demo's network, and nothing else", () => {
  const unit = workOf("--quick").filter((work) => !work.startsWith("Error Prone"));
  const network = "test-chain/acceptance network.assay.testchain.acceptance.DemoTest";
  assert.deepEqual(workOf("--core").sort(), [...unit, network].sort());
});

test("no source folder belongs to two modules", () => {
  for (const { path } of findModules()) {
    const folders = [...sourceFolders(path, "classes"), ...sourceFolders(path, "test-classes")];
    assert.deepEqual(folders.filter((folder) => !folder.startsWith(join(ROOT, path, "/"))), []);
  }
});

test("the workflow's matrix has every part, and passes it to the runner", () => {
  const read = (path) => readFileSync(join(ROOT, ".github", path), "utf8");
  const workflow = read("workflows/test.yml");
  assert.deepEqual(/^ +part: \[(.*)\]$/m.exec(workflow)[1].split(", "), Object.keys(PARTS));
  assert.match(workflow, /actions\/test\n +with:\n +part: \$\{\{ matrix\.part \}\}/);
  assert.doesNotMatch(workflow, /exclude:|continue-on-error/);
  assert.match(read("actions/test/action.yml"), /PART: \$\{\{ inputs\.part \}\}.*\.ci\/run .*--part "\$PART"/s);
});
