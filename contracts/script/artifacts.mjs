// The ABI and bytecode that the Java build reads from out/. The repository keeps a generated copy, so that a checkout
// with unchanged contracts needs no compilation.
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { brotliCompressSync, brotliDecompressSync } from "node:zlib";
import { filesUnder } from "../../test-chain/runner/paths.mjs";
import { BUILD, hashOf, root, run, unlessUnchanged } from "./steps.mjs";

/** @typedef {Record<string, unknown>} Artifacts By their path in out/. */

const KEPT = join(root, "artifacts.generated.json.br");
const OUT = join(root, "out");
const UPDATE = "Run `npm run artifacts` in contracts/, and commit the result.";
const PACKAGES = ["solc", "@openzeppelin/contracts", "@foundry-rs/forge"];

/** The sources, the settings, and the files that name the versions of the compiler and the libraries. */
function inputs() {
  const solidity = filesUnder(root, () => false, "src").filter((file) => file.endsWith(".sol"));
  return [...solidity.sort(), "foundry.toml", ...PACKAGES.map((name) => `node_modules/${name}/package.json`)];
}

/** @returns {{key?: string, artifacts: Artifacts}} */
function readKept() {
  try {
    return JSON.parse(brotliDecompressSync(fs.readFileSync(KEPT)).toString());
  } catch {
    return { artifacts: {} };
  }
}

/**
 * Compiles what changed since the last compilation in a folder, and returns the parts that Assay uses.
 *
 * @param {string} folder
 * @returns {Artifacts}
 */
function compile(folder) {
  const output = join(folder, "artifacts");
  run("forge", [...BUILD, "--cache-path", folder, "--out", output]);
  // forge adds the profile's name if tests compile a file with other settings too. The newest file of a name counts.
  const files = filesUnder(output).filter((file) => /\w\.sol\/\w+(\.default)?\.json$/.test(file));
  files.sort((a, b) => fs.statSync(join(output, a)).mtimeMs - fs.statSync(join(output, b)).mtimeMs);
  const entries = files.flatMap((file) => {
    const whole = JSON.parse(fs.readFileSync(join(output, file), "utf8"));
    const { abi, bytecode, deployedBytecode, metadata } = whole;
    const [source] = Object.keys(metadata?.settings.compilationTarget ?? {});
    if (source === undefined || source.startsWith("test/") || !fs.existsSync(join(root, source))) return [];
    const { compiler, language, settings } = metadata;
    const hashes = Object.entries(metadata.sources).map(([path, { keccak256 }]) => [path, { keccak256 }]);
    const code = { bytecode: { object: bytecode.object }, deployedBytecode: { object: deployedBytecode.object } };
    const { userdoc, devdoc } = JSON.parse(whole.rawMetadata).output;
    const docs = { userdoc: { errors: userdoc.errors ?? {} }, devdoc: { errors: devdoc.errors ?? {} } };
    const input = { compiler, language, settings, sources: Object.fromEntries(hashes) };
    return [[file.replace(".default.json", ".json"), { abi, ...code, ...docs, metadata: input }]];
  });
  return Object.fromEntries(entries.sort(([a], [b]) => String(a).localeCompare(String(b), "en")));
}

/** The result does not depend on what this checkout compiled earlier. */
function compileFromScratch() {
  const folder = fs.mkdtempSync(join(tmpdir(), "assay-forge-"));
  process.on("exit", () => fs.rmSync(folder, { recursive: true, force: true }));
  return compile(folder);
}

/** Fills out/ from the kept copy if it matches the sources, and otherwise from the compiler. */
export function provideArtifacts() {
  unlessUnchanged("build", [...inputs(), basename(KEPT)], writeArtifacts);
}

function writeArtifacts() {
  const kept = readKept();
  const matches = kept.key === hashOf(inputs());
  if (!matches) console.log("compiling the changed contracts, which can take several minutes");
  const artifacts = matches ? kept.artifacts : compile(join(root, "cache"));
  fs.rmSync(OUT, { recursive: true, force: true });
  for (const [file, artifact] of Object.entries(artifacts)) {
    fs.mkdirSync(dirname(join(OUT, file)), { recursive: true });
    fs.writeFileSync(join(OUT, file), JSON.stringify(artifact));
  }
}

export function updateKeptArtifacts() {
  const kept = { generated: `Do not edit. ${UPDATE}`, key: hashOf(inputs()), artifacts: compileFromScratch() };
  fs.writeFileSync(KEPT, brotliCompressSync(JSON.stringify(kept)));
}

/** Throws unless the kept copy is exactly what the compiler makes of the current sources. */
export function checkKeptArtifacts() {
  const { key, artifacts } = readKept();
  if (key !== hashOf(inputs())) throw new Error(`The kept artifacts belong to other sources or settings. ${UPDATE}`);
  const compiled = compileFromScratch();
  const files = Object.keys({ ...artifacts, ...compiled });
  const wrong = files.filter((file) => !isDeepStrictEqual(artifacts[file], compiled[file]));
  if (wrong.length > 0) throw new Error(`Kept artifacts differ from the compiler's: ${wrong.join(", ")}. ${UPDATE}`);
}
