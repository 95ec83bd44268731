import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { changedFiles, selectTests } from "./changed.mjs";
import { findModules } from "./modules.mjs";
import { parseOptions } from "./options.mjs";
import { distancesTo, readReferrers } from "./references.mjs";
import { SHARDS, shardOf } from "./shards.mjs";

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
    ["oracle", /"oracle" is not expected/],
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

function select(file) {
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
  const { selected, leftOut } = selectTests([file], modules, referrers, (each) => seconds[short(each)] ?? 1);
  return [selected, leftOut].map((classes) => classes.map(short).sort().join(" "));
}

test("a change selects every unit test that reaches it and the nearest integration tests, and names the rest", () => {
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
