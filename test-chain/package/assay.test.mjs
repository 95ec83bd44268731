// Runs a package's launcher, with a stand-in for Java that prints which PostgreSQL it would find.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";

test("a restored database is made by the PostgreSQL that the package's image has", (context) => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), "assay-launcher-")));
  context.after(() => rmSync(root, { recursive: true }));
  const files = {
    "package/bin/assay": readFileSync(new URL("assay.sh", import.meta.url)),
    "package/libexec/commands.sh": readFileSync(new URL("commands.sh", import.meta.url)),
    "package/runtime/bin/java": "#!/bin/sh\ncommand -v postgres\n",
    "package/postgres/bin/postgres": "",
    "machine/postgres": "",
  };
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), content, { mode: 0o755 });
  }
  const env = { PATH: `${join(root, "machine")}:${process.env.PATH}` };
  const found = (word) => execFileSync(join(root, "package/bin/assay"), ["coordinator", word], { env, encoding: "utf8" }).trim();

  assert.equal(found("restore"), join(root, "package/postgres/bin/postgres"));
  assert.equal(found("up"), join(root, "machine/postgres"));
});
