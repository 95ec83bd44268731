// The pages that list purchases: `node story/purchases.mjs URL CHROMIUM FOLDER ACCOUNT RUNNING STOPPED ENDED`.
// The last three are the orders of rentals. Screenshots go to FOLDER.
import assert from "node:assert/strict";
import { chromium } from "playwright-core";
import { generatePrivateKey } from "viem/accounts";
import { checkPage } from "./look.mjs";
import { putWallet } from "./wallet.mjs";

const [url, executablePath, folder, account, running, stopped, ended] = process.argv.slice(2);
const MODEL = "<b>SmolLM2</b>-135M-Instruct";
const nameOf = (order) => `assay-${order.slice(2, 10)}`;

const browser = await chromium.launch({ executablePath, args: ["--no-sandbox", "--disable-dev-shm-usage", "--disable-quic", "--disable-background-networking"] });
const context = await browser.newContext();
const wallet = await putWallet(context, { key: generatePrivateKey(), chainId: 31337, rpc: url });
wallet.account = account;
const page = await context.newPage();

async function look(name) {
  for (const width of [1200, 360]) {
    await page.setViewportSize({ width, height: 740 });
    await checkPage(page, folder, `${name}-${width}`);
  }
}

async function theAccountPageSeparatesWhatIsStopped() {
  const holdings = [{ kind: "SESSION", id: `0x${"55".repeat(32)}`, amount: "1000000", model: MODEL }];
  const balance = { wallet: "0", gasWei: "0", withdrawable: "0", pending: "0", staked: "0", total: "1000000", holdings, notSearched: [], chainTimeS: 0 };
  await page.route("**/balance", (route) => route.fulfill({ json: balance }));
  await page.route("**/spending", (route) => route.fulfill({ json: { days: [] } }));
  await page.goto(`${url}/account`);
  await page.click("#wallets .wallet");
  await page.locator("#balances").waitFor();
  const [rental, session, ...others] = await page.locator("#running tbody tr").allTextContents();
  assert.deepEqual(others, []);
  assert.match(rental, new RegExp(`^Rental ${nameOf(running)}.*example.org/<i>tools</i>.*Running.*\\$0\\.0108 an hour.*Stop$`));
  assert.ok(session.includes(MODEL), session);
  assert.match(await page.textContent("#stopped tbody"), new RegExp(`^Rental ${nameOf(stopped)}.*Closing. It cost \\$0.00.$`));
  await look("account");
}

try {
  await theAccountPageSeparatesWhatIsStopped();
  for (const [name, path] of Object.entries({ rental: `jobs/${running}`, "rental-ended": `jobs/${ended}`, orders: `explorer/accounts/${account}` })) {
    await page.goto(`${url}/${path}`);
    await look(name);
  }
} finally {
  await browser.close();
}
