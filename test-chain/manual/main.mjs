// `./assay manual`: builds the pages of docs/ into a static site, with VitePress.
import { spawnSync } from "node:child_process";
import { cpSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { isSource, ROOT } from "../runner/paths.mjs";

const USAGE = `Usage: ./assay manual [--base PATH] [--source-url URL] [--json]

Builds the manual as a site with search and navigation, in target/manual.

  --base PATH        where the site is served, such as /assay/. Default: /
  --source-url URL   the repository's files on the web, for links that leave docs/. Without it they are plain text.
  --json             print the folder as JSON`;

const HERE = join(ROOT, "test-chain", "manual");
const DOCS = join(ROOT, "docs");
/** A copy of the pages, because VitePress looks for its packages above them. */
const PAGES = join(HERE, "target", "pages");
const SITE = join(ROOT, "target", "manual");

function readOptions() {
  try {
    const { values } = parseArgs({
      options: {
        base: { type: "string", default: "/" },
        "source-url": { type: "string", default: "" },
        json: { type: "boolean" },
        help: { type: "boolean", short: "h" },
      },
    });
    if (!/^\/(.*\/)?$/.test(values.base)) throw new Error("--base must start and end with a slash.");
    return values;
  } catch (error) {
    console.error(`assay: ${error instanceof Error ? error.message : error}\n\n${USAGE}`);
    return process.exit(2);
  }
}

/**
 * Runs a tool with its output on stderr, and exits if it fails.
 *
 * @param {string} program
 * @param {string[]} args
 */
function runOrExit(program, args) {
  const { status, error } = spawnSync(program, args, { cwd: HERE, stdio: ["ignore", 2, 2] });
  if (status === 0) return;
  console.error(`assay: the manual was not built. ${error?.message ?? "The cause is above."}`);
  process.exit(1);
}

/** @param {import("./config.mjs").Options} options */
function stage(options) {
  rmSync(PAGES, { recursive: true, force: true });
  cpSync(DOCS, PAGES, { recursive: true, filter: isSource });
  // Pages link to examples and schemas, which the site serves as they are.
  const assets = join(PAGES, "public");
  cpSync(DOCS, assets, { recursive: true, filter: (path) => isSource(path) && !path.endsWith(".md") });
  cpSync(join(HERE, "node_modules", "mermaid", "dist", "mermaid.min.js"), join(assets, "mermaid.js"));
  cpSync(join(HERE, "diagrams.mjs"), join(assets, "diagrams.js"));
  cpSync(join(HERE, "config.mjs"), join(PAGES, ".vitepress", "site.mjs"));
  const config = `import { siteConfig } from "./site.mjs";\nexport default siteConfig(${JSON.stringify(options)});\n`;
  writeFileSync(join(PAGES, ".vitepress", "config.mjs"), config);
}

const options = readOptions();
if (options.help) {
  console.log(USAGE);
} else {
  runOrExit("npm", ["ci", "--ignore-scripts", "--include=optional", "--include=dev", "--no-audit", "--no-fund"]);
  stage({ docs: DOCS, base: options.base, sourceUrl: options["source-url"] });
  runOrExit(join(HERE, "node_modules", ".bin", "vitepress"), ["build", PAGES, "--outDir", SITE]);
  const hint = `Built the manual. To read it, run: python3 -m http.server --bind 127.0.0.1 --directory ${SITE}`;
  console.log(options.json ? JSON.stringify({ folder: SITE }) : hint);
}
