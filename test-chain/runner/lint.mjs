// Lints every JavaScript, TypeScript, Python and shell file that lint-exempt.txt does not list, and type-checks those
// that are not tests: `node test-chain/runner/lint.mjs`.
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { filesUnder, ROOT, RUNNER } from "./paths.mjs";
import { install, installPython, run } from "./tools.mjs";

const GENERATED = /(^|\/)(node_modules|target|dist|venv|__pycache__|\.(?!ci$)[^/]+)$|^contracts\/(out|cache\w*)$/;
// Hardhat's configuration is the set-up of an example's tests, and imports that example's packages.
const TEST = /(^|\/)(tests?|story|acceptance)\/|\.test\.\w+$|(^|\/)test_\w+\.py$|\/hardhat\.config\.js$/;
const TSC_OPTIONS = "--strict --allowJs --checkJs --skipLibCheck --target es2023 --module nodenext --types node";

/** @param {string} file */
function languageOf(file) {
  const hasExtension = basename(file).includes(".");
  const interpreter = hasExtension ? "" : (/^#!.*/.exec(readFileSync(join(ROOT, file), "latin1"))?.[0] ?? "");
  if (/\.([cm]?[jt]s|[jt]sx)$/.test(file) || /\bnode\b/.test(interpreter)) return "script";
  if (file.endsWith(".py") || /\bpython/.test(interpreter)) return "python";
  if (/\.(ba)?sh$/.test(file) || /\b(ba)?sh\b/.test(interpreter)) return "shell";
  return undefined;
}

/**
 * @param {string} tool
 * @param {string[]} files
 * @param {{ok: boolean, output: string}} result
 */
function report(tool, files, { ok, output }) {
  console.log(ok ? `${tool}: ${files.length} files are clean` : `${tool} failed:\n${output}`);
  if (!ok) process.exitCode = 1;
}

/**
 * The folder of the tsconfig.json that covers a file, or "." if there is none.
 *
 * @param {string} path
 * @returns {string}
 */
function projectOf(path) {
  return path === "." || existsSync(join(ROOT, path, "tsconfig.json")) ? path : projectOf(dirname(path));
}

/**
 * @param {string[]} files
 * @param {Set<string>} exempt
 */
function lintScripts(files, exempt) {
  const npm = "npm ci --ignore-scripts --include=optional --include=dev --no-audit --no-fund".split(" ");
  const packages = join(install(["package.json", "package-lock.json"], [npm]), "node_modules");
  const options = ["lint", "--error-on-warnings", "--colors=off", `--config-path=${join(RUNNER, "biome-rules.json")}`];
  report("Biome", files, run(join(packages, ".bin", "biome"), [...options, ...files]));

  // The build type-checks TypeScript that has a project of its own, with that project's dependencies.
  const sources = files.filter((file) => !TEST.test(file) && !(/\.tsx?$/.test(file) && projectOf(file) !== "."));
  const tsc = [...TSC_OPTIONS.split(" "), "--noEmit", "--typeRoots", join(packages, "@types"), ...sources];
  const { ok, output } = run(join(packages, ".bin", "tsc"), tsc);
  // tsc also reports on the exempt files that new files import.
  const errors = output.split(/\n(?=\S)/).filter((error) => !exempt.has(error.split("(")[0]));
  report("tsc", sources, { ok: ok || errors.length === 0, output: errors.join("\n") });
}

/** @param {string[]} files */
function lintPython(files) {
  const bin = installPython("requirements.txt");
  const ruff = ["check", "--no-cache", "--config", join(RUNNER, "ruff.toml"), ...files];
  report("ruff", files, run(join(bin, "ruff"), ruff));

  const mypy = ["--strict", "--ignore-missing-imports", "--follow-imports=silent", `--cache-dir=${bin}/../cache`];
  const sources = files.filter((file) => !TEST.test(file));
  // One folder at a time, because mypy rejects two scripts of the same name.
  for (const parent of new Set(sources.map(dirname))) {
    const siblings = sources.filter((file) => dirname(file) === parent);
    report(`mypy in ${parent}`, siblings, run(join(bin, "mypy"), [...mypy, ...siblings]));
  }
}

/** @param {string[]} files */
function lintShell(files) {
  if (run("shellcheck", ["--version"]).ok) report("shellcheck", files, run("shellcheck", files));
  else console.log("SKIPPED: shell scripts are not linted, because shellcheck is not installed.");
}

const exempt = new Set(readFileSync(join(RUNNER, "lint-exempt.txt"), "utf8").split("\n"));
const files = filesUnder(ROOT, (path) => GENERATED.test(path) || exempt.has(path));
for (const [language, lint] of Object.entries({ script: lintScripts, python: lintPython, shell: lintShell })) {
  const selected = files.filter((file) => languageOf(file) === language);
  if (selected.length > 0) lint(selected, exempt);
}
