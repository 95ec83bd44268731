// What the Verify page says of receipts, a line each: `node story/receipts.mjs FILE…`. For comparing it with ./assay verify.
import { readFileSync } from "node:fs";
import { savedTextOf, textOf, verifyReceipt } from "../dist/receipt.js";

// With --saved first, files are read as the page's file picker reads them.
const saved = process.argv[2] === "--saved";
for (const file of process.argv.slice(saved ? 3 : 2)) {
  try {
    const verdict = await verifyReceipt((saved ? savedTextOf : textOf)(readFileSync(file)));
    process.stdout.write(`${verdict.accepted ? "accepted" : verdict.checks.at(-1).name}\n`);
  } catch {
    process.stdout.write("unreadable\n");
  }
}
