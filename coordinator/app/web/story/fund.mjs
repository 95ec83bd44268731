// A wallet funds the command line in a real browser: `node story/fund.mjs LINK CODE RPC KEY_FILE CHROMIUM FOLDER`.
// Screenshots go to FOLDER. Prints the command that sends the money back as JSON.
import assert from "node:assert/strict";
import { mkdirSync, readFileSync } from "node:fs";
import { chromium } from "playwright-core";
import { checkPage } from "./look.mjs";
import { putWallet } from "./wallet.mjs";

const [link, code, rpc, keyFile, executablePath, folder] = process.argv.slice(2);
mkdirSync(folder, { recursive: true });

const browser = await chromium.launch({ executablePath, args: ["--no-sandbox", "--disable-dev-shm-usage", "--disable-quic", "--disable-background-networking"] });
const context = await browser.newContext({ viewport: { width: 1040, height: 700 } });
context.setDefaultTimeout(60_000);
const wallet = await putWallet(context, { key: readFileSync(keyFile, "utf8").trim(), chainId: 31337, rpc });
const page = await context.newPage();

async function enter(address, typed) {
  await page.goto("about:blank");
  await page.goto(address);
  await page.fill("#code", typed);
  await page.click("#fund button");
}

async function refusesAChangedLink() {
  await enter(link.replace(/to=0x\w+/, `to=0x${"7".repeat(40)}`), code);
  await page.getByText("That is not the code of this link.").waitFor();
  assert.equal(await page.locator(".wallet").count(), 0);
  assert.ok(!(await page.content()).replaceAll("-", "").includes(code.replaceAll("-", "")));
}

async function paysOnce() {
  await enter(link, code.toUpperCase());
  await checkPage(page, folder, "fund");
  await page.click(".wallet");
  await page.getByText("You sent $5.00.").waitFor();
  assert.deepEqual(wallet.asked.filter((method) => /sign|send/.test(method)), ["eth_signTypedData_v4"]);
  await page.setViewportSize({ width: 360, height: 740 });
  await checkPage(page, folder, "funded-phone");
  const command = await page.locator("#say pre").textContent();
  await enter(link, code);
  await checkPage(page, folder, "fund-phone");
  await page.click(".wallet");
  await page.getByText("A link pays only once").waitFor();
  return command;
}

try {
  await refusesAChangedLink();
  process.stdout.write(JSON.stringify({ command: await paysOnce() }));
} finally {
  await browser.close();
}
