// Checks the format of the Java modules that have not passed on this machine: `node format.mjs MAVEN_COMMAND...`.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { findModules } from "./modules.mjs";
import { hasPassed, rememberPass } from "./passes.mjs";
import { filesUnder, ROOT } from "./paths.mjs";

const POM = readFileSync(join(ROOT, "pom.xml"));

/** @param {string} module */
function hashOf(module) {
  const hash = createHash("sha256").update(POM).update(readFileSync(join(ROOT, module, "pom.xml")));
  const sources = filesUnder(join(ROOT, module, "src")).filter((file) => file.endsWith(".java"));
  for (const file of sources.sort()) hash.update(`\0${file}\0`).update(readFileSync(join(ROOT, module, "src", file)));
  return hash.digest("hex");
}

const all = findModules().map(({ path }) => ({ path, hash: hashOf(path) }));
const due = all.filter(({ hash }) => !hasPassed("format", hash));
console.log(`Checking ${due.length} of ${all.length} modules. The others have passed before.`);
if (due.length > 0) {
  const [maven, ...options] = process.argv.slice(2);
  const goal = ["-pl", due.map(({ path }) => path).join(","), "com.diffplug.spotless:spotless-maven-plugin:check"];
  process.exitCode = spawnSync(maven, [...options, ...goal], { cwd: ROOT, stdio: "inherit" }).status ?? 1;
  if (process.exitCode === 0) for (const { hash } of due) rememberPass("format", hash);
}
