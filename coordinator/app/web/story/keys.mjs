// A wallet manages a hosted key in a real browser: `node story/keys.mjs PART URL RPC KEY_FILE FOLDER TIME_MS`.
// Each PART (create, refill, revoke) starts with a new profile whose clock reads TIME_MS. Screenshots go to FOLDER.
import assert from "node:assert/strict";
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { chromium } from "playwright-core";
import { checkPage } from "./look.mjs";
import { putWallet } from "./wallet.mjs";

const [part, url, rpc, keyFile, folder, timeMs] = process.argv.slice(2);
const NAME = "my <b>app</b>";
mkdirSync(folder, { recursive: true });

const executablePath = ["chromium", "chromium-browser", "google-chrome"].map((name) => `/usr/bin/${name}`).find(existsSync);
const browser = await chromium.launch({ executablePath, args: ["--no-sandbox", "--disable-dev-shm-usage", "--disable-quic", "--disable-background-networking"] });
const context = await browser.newContext({ viewport: { width: 1200, height: 800 } });
context.setDefaultTimeout(120_000);
await context.clock.setSystemTime(Number(timeMs));
const wallet = await putWallet(context, { key: readFileSync(keyFile, "utf8").trim(), chainId: 31337, rpc });
const page = await context.newPage();

const press = (name) => page.getByRole("button", { name }).click();
const said = (text) => page.locator("#keys-say").getByText(text).waitFor();
const signatures = () => wallet.asked.filter((method) => /sign|send/.test(method));

async function look(name) {
  await checkPage(page, folder, name);
  await page.setViewportSize({ width: 360, height: 740 });
  await checkPage(page, folder, `${name}-phone`);
  await page.setViewportSize({ width: 1200, height: 800 });
}

async function create() {
  await page.fill("#key-name", NAME);
  await page.fill("#key-amount", "101");
  await press("Create and fund a key");
  await said("A key holds at most $100.00 here.");
  await page.fill("#key-amount", "0.50");
  await page.click("#new-hosted-key summary");
  await page.fill("#key-limit", "10");
  await press("Create and fund a key");
  await said("Your API key is ready.");
  assert.deepEqual(signatures(), ["eth_signTypedData_v4"]);
  await page.locator("#hosted-keys tr", { hasText: NAME }).getByText("$0.50").waitFor();
  await look("key-created");
  return { secret: /OPENAI_API_KEY=(\S+)/.exec(await page.textContent("#key-secret pre"))[1] };
}

async function refill() {
  await press(`Refill: ${NAME}`);
  await page.fill("#refill-amount", "1");
  await look("key-refill");
  await press("Add the dollars");
  await said("You added $1.00");
  assert.deepEqual(signatures(), ["eth_signTypedData_v4"]);
  return {};
}

async function revoke() {
  await press(`Revoke: ${NAME}`);
  await said("is revoked.");
  assert.deepEqual(signatures(), ["personal_sign"]);
  await press(`Receipts: ${NAME}`);
  await page.locator("#key-receipts tbody tr").first().waitFor();
  const receipts = await page.locator("#key-receipts tbody tr").count();
  await look("key-revoked");
  assert.equal((await page.request.get(url + (await page.locator("#key-receipts a").first().getAttribute("href")))).status(), 200);
  return { receipts };
}

try {
  await page.goto(`${url}/account`);
  await page.click("#wallets .wallet");
  process.stdout.write(JSON.stringify(await { create, refill, revoke }[part]()));
} catch (e) {
  console.error(await page.textContent("#keys-say"));
  throw e;
} finally {
  await browser.close();
}
