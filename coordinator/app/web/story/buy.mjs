// A stranger buys in a real browser: `node story/buy.mjs short|full URL RPC KEY_FILE CHROMIUM FOLDER CONTAINERS BOOK ASSAY…`. Screenshots
// and files go to FOLDER; CONTAINERS is true where nodes run them; BOOK is the contracts' address book, ASSAY the command.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { promisify } from "node:util";
import { chromium } from "playwright-core";
import { decodeAbiParameters, encodeFunctionData, erc20Abi, parseAbi } from "viem";
import { checkPage } from "./look.mjs";
import { newSafe } from "./safe.mjs";
import { putCredit, putWallet, withoutAuthorisations } from "./wallet.mjs";

const [length, url, rpc, keyFile, executablePath, folder, containers, book, ...assay] = process.argv.slice(2);
const CHAIN = 31337;
const PATIENCE_MS = 120_000; // a busy machine is no failure
const SCRIPT_BYTES_MAX = 250_000; // compressed, on any page
const key = readFileSync(keyFile, "utf8").trim();
mkdirSync(folder, { recursive: true });

/** How long pages took to their first byte and to their largest contentful paint: reported, and no reason to fail. */
const times = [];

/** A new browser profile: nothing is known, nothing is kept. */
async function stranger(browser, options = {}) {
  const context = await browser.newContext({ viewport: { width: 1280, height: 900 }, ...options });
  context.setDefaultTimeout(PATIENCE_MS);
  const wallet = await putWallet(context, { key, chainId: CHAIN, rpc });
  await context.addInitScript(() => {
    new PerformanceObserver((list) => (window.paintMs = list.getEntries().at(-1).startTime)).observe({ type: "largest-contentful-paint", buffered: true });
  });
  const page = await context.newPage();
  const strangers = [];
  page.on("request", (request) => !/^(data|blob):/.test(request.url()) && !request.url().startsWith(url) && strangers.push(request.url()));
  page.on("console", (message) => /Content.Security.Policy/i.test(message.text()) && strangers.push(message.text()));
  let clicks = 0;
  const click = async (selector) => {
    clicks++;
    await page.click(selector);
  };
  return { context, page, wallet, click, clicks: () => clicks, strangers };
}

const look = (page, name) => checkPage(page, folder, name);

/** Opens a page as a link does. */
async function open(page, path) {
  await page.goto(url + path, { waitUntil: "load" });
  await page.waitForFunction(() => window.paintMs);
  const { scriptBytes, ...ms } = await page.evaluate(() => ({
    answerMs: Math.round(performance.getEntriesByType("navigation")[0].responseStart),
    paintMs: Math.round(window.paintMs),
    scriptBytes: performance.getEntriesByType("resource").reduce((sum, each) => sum + (each.name.endsWith(".js") ? each.encodedBodySize : 0), 0),
  }));
  assert.ok(scriptBytes > 0 && scriptBytes <= SCRIPT_BYTES_MAX, `${scriptBytes} bytes of scripts on ${path}`);
  times.push({ path, ...ms, scriptBytes });
}

const accountOf = async (address) => (await fetch(`${url}/v1/accounts/${address}`)).json();

const said = (page, text) => page.waitForFunction((wanted) => document.querySelector("main")?.textContent.includes(wanted), text);

async function fileOf(page, selector, name) {
  const [download] = await Promise.all([page.waitForEvent("download"), page.click(selector)]);
  const path = join(folder, name ?? download.suggestedFilename());
  await download.saveAs(path);
  return readFileSync(path, "utf8");
}

/** First visit to decrypted result. */
async function firstVisit(browser) {
  const { context, page, wallet, click, clicks, strangers } = await stranger(browser);
  await open(page, "/");
  await page.waitForSelector("#pay");
  assert.deepEqual(wallet.asked, [], "a price needs no wallet");
  await look(page, "1-price");
  await click("#pay");
  await look(page, "2-wallets");
  await click(".wallet");
  await page.waitForURL("**/jobs/0x*");
  await page.waitForSelector("#result a[download='embeddings.json']");
  await look(page, "3-result");
  assert.ok(clicks() <= 6, `${clicks()} clicks`);
  assert.equal(wallet.asked.filter((method) => method.includes("sign")).length, 1, "signatures");
  const embeddings = JSON.parse(await fileOf(page, "a[download='embeddings.json']"));
  assert.deepEqual(embeddings.map((each) => each.length), [384, 384, 384]);
  const receipt = await fileOf(page, "a[download='receipt.json']");
  await page.click("text=See each check");
  await said(page, "Good: OK, 0.8 paid.");
  await look(page, "4-verified");
  assert.deepEqual(strangers, [], "nothing from elsewhere, nothing that the policy refuses");
  await checkElsewhere(page, receipt);
  const order = (await page.evaluate(() => Object.keys(localStorage).find((key) => key.startsWith("assay:order:")))).split(":")[2];
  const kept = await context.storageState();
  await context.close();
  return { clicks: clicks(), order, kept };
}

/** What came back of orders is credit in the vault; the page of one that is over brings it to the wallet, with gas only if the coordinator refuses. */
async function takeCredit(browser, order, storageState) {
  const { context, page, wallet } = await stranger(browser, { storageState });
  const account = async () => (await fetch(`${url}/v1/accounts/${wallet.account}`)).json();
  const { token, vault } = await (await fetch(`${url}/v1/network`)).json();
  const before = await account();
  for (const isRelayed of [true, false]) {
    await putCredit({ key, rpc, token: token.address, vault, money: 250_000n });
    assert.equal((await account()).credit, "250000");
    await page.goto(`${url}/jobs/${order}`);
    await said(page, "You have credit in the network's vault. Withdraw the $0.25 to your wallet");
    await look(page, "credit-jobs");
    if (isRelayed) {
      await page.click("#credit .wallet");
    } else {
      await page.route("**/v1/withdrawals", (route) => route.fulfill({ status: 409, json: { error: { code: "NO_MODULE" } } }));
      const { execute } = wallet;
      wallet.execute = ({ to }) => execute({ to, data: encodeFunctionData({ abi: VAULT, functionName: "withdraw", args: [wallet.account, 250_001n] }), gas: 200_000n });
      await page.click("#credit .wallet");
      await page.click("text=Withdraw with your own ETH");
      await said(page, "The chain undid your transaction.");
      wallet.execute = execute;
      await page.click("text=Withdraw with your own ETH");
    }
    await said(page, "The funds are in your wallet.");
    assert.equal(wallet.asked.includes("eth_sendTransaction"), !isRelayed);
    assert.deepEqual(await account(), before);
  }
  await context.close();
}

/** The verify page with a chain of the reader's choice, and with a receipt that somebody touched. */
async function checkElsewhere(page, receipt) {
  await page.fill("#rpc", rpc);
  await page.click("text=Use this endpoint");
  await page.waitForFunction(() => /On chain it is (REPORTED|FINAL)/.test(document.querySelector("#verdict")?.textContent));
  const touched = JSON.parse(receipt);
  touched.authenticated.order.amount = "800001";
  await page.fill("#paste", JSON.stringify(touched));
  await page.click("#check");
  await said(page, "The check “order” failed");
  await look(page, "5-rejected");
}

const SMALL = { viewport: { width: 375, height: 740 }, colorScheme: "dark", isMobile: true, hasTouch: true };

/** Everything that goes wrong on the way says what to do, and loses nothing. */
async function troubles(browser) {
  const { context, page, wallet } = await stranger(browser, SMALL);
  const pay = async () => {
    await page.click("#pay:enabled");
    await page.click(".wallet");
  };
  await page.goto(url);
  await page.waitForSelector("#pay");
  await page.fill("#text", "Only this one passage.");
  await page.fill("#price", "1,000");
  await page.getByText("The amount 1,000 is ambiguous. Write 1000,").waitFor();
  assert.equal(await page.locator("#pay").count(), 0);
  await page.fill("#price", "0,10");
  await said(page, "The cheapest device charges $0.80, and your limit is $0.10.");
  await look(page, "6-too-cheap");
  await page.fill("#price", "0.90");
  wallet.declines = true;
  await pay();
  await said(page, "You declined in the wallet.");
  await look(page, "7-declined");
  Object.assign(wallet, { declines: false, chainId: 1, switches: false });
  await pay();
  await said(page, "Your wallet is on another chain.");
  await page.reload();
  assert.equal(await page.inputValue("#text"), "Only this one passage.");
  wallet.switches = true;
  await context.route("**/v1/jobs", (route) => route.abort());
  await page.waitForSelector("#pay");
  await pay();
  await said(page, "The server does not answer.");
  await look(page, "8-not-sent-yet");
  await context.unroute("**/v1/jobs");
  await page.reload();
  await page.waitForSelector("#result a[download='embeddings.json']");
  await page.reload();
  await page.waitForSelector("#result a[download='embeddings.json']");
  await look(page, "9-result-small");
  await context.close();
}

/** A token that knows permits alone: two signatures and no transaction of the buyer's; who declines the second has ordered nothing. */
async function permitPays(browser) {
  const { context, page, wallet } = await stranger(browser);
  const before = await accountOf(wallet.account);
  assert.equal(before.paysBySignature, false);
  await page.goto(url);
  wallet.declines = "Permit";
  await page.click("#pay");
  await page.click(".wallet");
  await said(page, "Nothing is ordered and nothing is paid.");
  assert.deepEqual(await page.evaluate(() => Object.keys(localStorage).filter((name) => name.startsWith("assay:order:"))), []);
  Object.assign(wallet, { declines: false, asked: [] });
  await page.click("#pay:enabled");
  await page.click(".wallet");
  await page.waitForURL("**/jobs/0x*");
  await page.waitForSelector("#result a[download='embeddings.json']");
  assert.deepEqual(wallet.asked.filter((method) => /sign|send/.test(method)), ["eth_signTypedData_v4", "eth_signTypedData_v4"]);
  const { order } = JSON.parse(await fileOf(page, "a[download='receipt.json']", "receipt-of-permit.json")).authenticated;
  assert.equal(BigInt(before.balance) - BigInt((await accountOf(wallet.account)).balance), BigInt(order.amount));
  await page.click("text=See each check");
  await said(page, "Good: OK");
  await context.close();
}

/** A contract signs no payment: it transfers, and the rest is as for anybody. */
async function safePays(browser, safe) {
  const { context, page, wallet } = await stranger(browser);
  Object.assign(wallet, safe);
  await page.goto(url);
  await page.click("#pay");
  await page.click(".wallet");
  await page.waitForURL("**/jobs/0x*");
  await page.waitForSelector("#result a[download='embeddings.json']");
  assert.equal(wallet.asked.filter((method) => method.includes("sign")).length, 0, "signatures");
  await fileOf(page, "a[download='receipt.json']", "receipt-of-transfer.json");
  await context.close();
}

const MARKET = JSON.parse(readFileSync(new URL("../../../../contracts/out/JobMarket.sol/JobMarket.json", import.meta.url), "utf8")).abi;
const VAULT = parseAbi(["function deposit(uint256)", "function withdraw(address, uint256)"]);

/** The steps of docs/buy/callbacks.md: a Safe's owners sign the Order, whoever likes funds it from the Safe's credit, and the rest comes back. */
async function safeOrders({ account, execute, sign, mined, call }) {
  const options = ["--coordinator", url, "--deployment", book, "--key", keyFile, "--orders", join(folder, "orders"), "--json"];
  // A blocked event loop would miss that the server closed an idle connection, and the next fetch would fail on it.
  const job = async (...words) => JSON.parse((await promisify(execFile)(assay[0], [...assay.slice(1), "job", ...words, ...options])).stdout);
  const does = async (to, abi, functionName, args) => mined(await execute({ to, data: encodeFunctionData({ abi, functionName, args }) }));
  const { token, vault, market } = JSON.parse(readFileSync(book, "utf8"));
  const [before, credit] = [await accountOf(account), 2_000_000n];
  await does(token, erc20Abi, "approve", [vault, credit]);
  await does(vault, VAULT, "deposit", [credit]);

  const text = join(folder, "safe.txt");
  writeFileSync(text, "What the owners of a Safe want to know.");
  const { orderHash, abi } = await job("prepare", "--for", account, "--callback-gas", "0", "--text", text, "--max-price", "1");
  const [order] = decodeAbiParameters([MARKET.find((each) => each.name === "fund").inputs[0]], abi);
  const fund = (signature) => call(market, MARKET, "fund", [order, { validAfter: 0, validBefore: 0, signature }]);
  const signatures = await sign(orderHash);
  await assert.rejects(fund(signatures.slice(0, 2 + 2 * 65)), "one owner of two");
  await mined(await fund(signatures));
  await job("hand-in", orderHash);
  for (const part of ["receipt", "result"]) {
    for (const end = Date.now() + PATIENCE_MS; !(await fetch(`${url}/v1/jobs/${orderHash}/${part}`)).ok; await setTimeout(200)) assert.ok(Date.now() < end, part);
  }
  assert.equal((await job("result", orderHash, "--out", join(folder, "embeddings-of-safe.json"))).embeddings, 1);
  await job("receipt", orderHash, "--out", join(folder, "receipt-of-credit.json"));

  await does(vault, VAULT, "withdraw", [account, credit - order.amount]);
  assert.equal(BigInt(before.balance) - BigInt((await accountOf(account)).balance), order.amount);
}

/** A wallet that cannot sign a payment, and an order that nobody takes: the money comes back, also to whoever lost all that his browser kept. */
async function moneyBack(browser, payer) {
  const { context, page, wallet } = await stranger(browser);
  Object.assign(wallet, payer);
  const balance = async () => (await accountOf(wallet.account)).balance;
  const before = await balance();
  await context.route("**/v1/jobs", (route) => route.fulfill({ status: 409, contentType: "application/problem+json", body: '{"detail":"no node has room"}' }));
  const refused = async () => {
    await page.goto(url);
    await page.click("#pay");
    await page.click(".wallet");
    await said(page, "The order was refused.");
    const gone = BigInt(before) - BigInt(await balance());
    assert.ok([800_000n, 900_000n].includes(gone), `the price of whichever node has room, got ${gone}`);
  };
  await refused();
  await look(page, "10-refused");
  await page.click(".wallet");
  await said(page, "The deposit was refunded");
  assert.equal(await balance(), before);
  await refused();
  await page.evaluate(() => localStorage.clear());
  await page.reload();
  await page.click("main a[href='/reclaim']");
  await reclaim(page, wallet.sent);
  await said(page, "The deposit was refunded");
  assert.equal(await balance(), before);
  await look(page, "11-reclaimed");
  await reclaim(page, await madeUp(page, wallet));
  await said(page, "This transaction did not pay for an order.");
  await context.close();
}

async function reclaim(page, transaction) {
  await page.fill("#transaction", transaction);
  await page.click("text=Reclaim the funds");
  await page.click(".wallet");
}

/** A transfer that names an order, to an address that is not that order's. */
async function madeUp(page, wallet) {
  const { token } = await (await fetch(`${url}/v1/network`)).json();
  const words = [wallet.account, 1, 7, 8].map((each) => BigInt(each).toString(16).padStart(64, "0"));
  const call = { from: wallet.account, to: token.address, data: `0xa9059cbb${words.join("")}` };
  await page.evaluate((params) => window.storyWallet("eth_sendTransaction", params), [call]);
  return wallet.sent;
}

/** A command of the buyer's own, as the page proposes it: he sees what it prints, opens what it left, and has it paid. */
async function ownCommand(browser) {
  const { context, page, wallet, strangers } = await stranger(browser, SMALL);
  await page.goto(url);
  await page.check("[name=work][value=container]");
  await page.setInputFiles("#files", { name: "more words.txt", mimeType: "text/plain", buffer: Buffer.from("not counted") });
  await said(page, "/assay/in/more_words.txt");
  await page.waitForSelector("#pay:enabled");
  await page.selectOption("#gpus", "1");
  await said(page, "These devices have fewer GPUs.");
  await look(page, "12-no-gpu");
  await page.selectOption("#gpus", "0");
  await page.selectOption("#memory", "4096");
  await said(page, "the most memory on offer is 1 GiB");
  await page.selectOption("#memory", "256");
  await page.waitForSelector("#pay:enabled");
  await look(page, "12-command");
  const text = await page.inputValue("#text");
  wallet.signs = false;
  await page.click("#pay");
  await page.click(".wallet");
  await said(page, "This account cannot buy a container.");
  wallet.signs = true;
  wallet.asked.length = 0;
  await page.click("#pay:enabled");
  await page.click(".wallet");
  await page.waitForURL("**/jobs/0x*");
  await said(page, "Is it what you ordered?");
  await said(page, "Counting lines, words and bytes.");
  await printedIsSealed(page);
  assert.match(await page.textContent("#command pre"), /^\/bin\/sh -c 'echo "Counting/);
  assert.match(await page.textContent("#result .wallet"), /^Accept the result with /);
  await look(page, "13-delivered");
  const counts = (await fileOf(page, "a[download='counts.txt']")).trim().split(/\s+/).map(Number);
  assert.deepEqual(counts, [text.split("\n").length - 1, text.split(/\s+/).length, Buffer.byteLength(text)]);
  await page.click("#result .wallet");
  await page.waitForSelector("#result a[download='receipt.json']");
  await look(page, "14-taken");
  assert.equal(wallet.asked.filter((method) => method.includes("sign")).length, 2, "a payment, and that the result is taken");
  await failsOnDelivery(page, wallet);
  assert.deepEqual(strangers, []);
  await context.close();
}

/** A command that is paid on delivery needs one signature, and its failure has a receipt too. */
async function failsOnDelivery(page, wallet) {
  wallet.asked.length = 0;
  await page.goto(url);
  await page.check("[name=work][value=container]");
  await page.fill("#command", "exit 7");
  await page.check("#on-delivery");
  await page.waitForFunction(() => document.querySelector("#quote").innerHTML.includes("paid-on-delivery"));
  await page.click("#pay:enabled");
  await page.click(".wallet");
  await said(page, "Its exit code is 7.");
  await page.waitForSelector("#result a[download='receipt.json']");
  assert.equal(wallet.asked.filter((method) => method.includes("sign")).length, 1);
}

/** A filter leaves the dearer of two providers, and its button buys from it, not from the cheaper one. */
async function fromMarket(browser) {
  const { context, page } = await stranger(browser, SMALL);
  await page.goto(`${url}/market?work=embeddings`);
  assert.equal(await page.locator("[aria-label=Offers] tbody tr").count(), 2);
  await page.fill("#memory", "1");
  await page.click("text=Apply filters");
  await said(page, "1 of 2 devices");
  const price = await page.textContent("[data-label='Per job']");
  await page.click("text=Buy a job");
  await said(page, `Pay ${price} from a wallet`);
  await page.screenshot({ path: join(folder, "15-from-market.png") });
  await page.click("#price-bar");
  await page.click("#pay:enabled");
  await page.click(".wallet");
  await page.waitForSelector("#result a[download='embeddings.json']");
  await said(page, `${price} paid into escrow`);
  await context.close();
}

/** The page opens what the container printed; the server, which shows its log to anybody, has it sealed. */
async function printedIsSealed(page) {
  const log = await (await fetch(`${page.url().replace("/jobs/", "/v1/jobs/")}/log`)).text();
  assert.match(log, /\tstdout\tsealed:/);
  assert.doesNotMatch(log, /Counting/);
}

/** Presses Tab until the element has the focus, as somebody does who has no mouse. */
async function tabTo(page, selector) {
  for (let pressed = 0; pressed < 80; pressed++) {
    if (await page.evaluate((wanted) => document.activeElement.matches(wanted), selector)) return;
    await page.keyboard.press("Tab");
  }
  assert.fail(`${selector} is out of the keyboard's reach`);
}

/** From the first page to the opened result by keys alone. */
async function byKeyboard(browser) {
  const { context, page } = await stranger(browser);
  await page.goto(url);
  await page.waitForSelector("#pay");
  await page.keyboard.press("Tab");
  assert.ok(await page.evaluate(() => document.activeElement.matches(".skip")), "the first key leads to the content");
  await tabTo(page, "#text");
  await page.keyboard.press("Control+A");
  await page.keyboard.insertText("Typed, not clicked.");
  await page.waitForSelector("#pay:enabled");
  await tabTo(page, "#pay");
  await page.keyboard.press("Enter");
  await page.waitForSelector("#wallets[open]");
  await tabTo(page, ".wallet");
  await page.keyboard.press("Enter");
  await page.waitForURL("**/jobs/0x*");
  await page.waitForSelector("#result a[download='embeddings.json']");
  await tabTo(page, "a[download='embeddings.json']");
  await context.close();
}

/** Every page on a small dark screen; `look` judges them. */
async function smallPages(browser, order, storageState) {
  const { context, page } = await stranger(browser, { ...SMALL, storageState });
  const paths = { buy: "/", market: "/market", job: `/jobs/${order}`, "job-unknown": `/jobs/0x${"7".repeat(64)}`, verify: "/verify", reclaim: "/reclaim", account: "/account", network: "/network", nodes: "/nodes", explorer: "/explorer", audits: "/explorer/audits", committee: "/explorer/committee", "empty-account": `/explorer/accounts/0x${"7".repeat(40)}`, "not-found": "/explorer/search?q=nothing", faucet: "/faucet", problem: "/jobs/nonsense" };
  for (const [name, path] of Object.entries(paths)) {
    await page.goto(url + path, { waitUntil: "load" });
    if (name === "buy") await page.waitForSelector("#pay");
    if (name === "job") await page.waitForSelector("#result a[download='receipt.json']");
    await look(page, `small-${name}`);
  }
  await context.close();
}

/** A reload keeps all that was filled in; a browser that keeps nothing still shows a price, and refuses before the wallet is asked to sign. */
async function formIsKept(browser) {
  const { context, page, wallet } = await stranger(browser);
  await page.goto(url);
  await page.check("[name=work][value=container]");
  const typed = { "#command": "wc /assay/in/text >/assay/out/n", "#output": "n", "#price": "0.95", "#text": "kept" };
  for (const [field, value] of Object.entries(typed)) await page.fill(field, value);
  await page.waitForFunction(() => localStorage.getItem("assay:draft")?.includes("kept"));
  await page.goto(`${url}/verify`);
  await page.goto(url);
  for (const [field, value] of Object.entries(typed)) assert.equal(await page.inputValue(field), value, field);
  assert.ok(await page.isChecked("[name=work][value=container]"));
  await page.check("[name=work][value=embeddings]");
  await context.addInitScript(() => {
    const refuse = { get: () => { throw new DOMException("no storage here", "SecurityError"); } };
    Object.defineProperties(window, { localStorage: refuse, sessionStorage: refuse });
  });
  await page.goto(url);
  await page.click("#pay:enabled");
  await page.click(".wallet");
  await said(page, "This browser keeps nothing for this site");
  assert.ok(!wallet.asked.some((method) => method.includes("sign")), "nothing to sign");
  await context.close();
}

/** What the browser showed when the story broke off. */
async function lookAtFailure(browser) {
  const pages = browser.contexts().flatMap((context) => context.pages());
  await Promise.allSettled(pages.map((page, at) => page.screenshot({ path: join(folder, `failed-${at + 1}.png`), fullPage: true, timeout: 10_000 })));
}

/** What the network sold, by now some jobs, and its test money, with which the next ones pay their chain's fees. */
async function otherPages(browser) {
  const { context, page, wallet } = await stranger(browser);
  await open(page, "/"); // once more: by now the server is warm, and this browser has never been here
  for (const name of ["market", "network", "nodes", "faucet"]) {
    await open(page, `/${name}`);
    await look(page, name);
  }
  await page.fill("#address", wallet.account);
  await page.click("text=Get test money");
  await said(page, "has 100 test dollars");
  await look(page, "faucet-gave");
  await context.close();
}

/** Other screens, payment methods and workloads, and what can go wrong. */
async function variants(browser, done, kept) {
  await smallPages(browser, done.order, kept);
  await formIsKept(browser);
  await byKeyboard(browser);
  await troubles(browser);
  await otherPages(browser);
  await takeCredit(browser, done.order, kept);
  await moneyBack(browser, { signs: false });
  const { token } = await (await fetch(`${url}/v1/network`)).json();
  if (process.env.ASSAY_TEST_CHAIN === "besu") process.stdout.write("SKIPPED: payment by permit, because only Anvil can replace the token's code.\n");
  else await withoutAuthorisations({ rpc, token: token.address }, () => permitPays(browser));
  const safe = await newSafe({ key, rpc, token: token.address, money: 4_000_000n });
  await safePays(browser, safe);
  await moneyBack(browser, safe);
  await safeOrders(safe);
  if (containers === "true") await ownCommand(browser);
  if (containers === "true") await fromMarket(browser);
}

// Containers have little shared memory, which the browser would fill.
const args = ["--no-sandbox", "--disable-dev-shm-usage", "--disable-quic", "--disable-background-networking"];
const browser = await chromium.launch({ executablePath, args, timeout: PATIENCE_MS });
try {
  const { kept, ...done } = await firstVisit(browser);
  if (length === "full") await variants(browser, done, kept);
  else await otherPages(browser);
  writeFileSync(join(folder, "story.json"), JSON.stringify({ ...done, times }));
  const words = times.map((each) => `${each.path} ${each.paintMs} ms (first byte ${each.answerMs})`);
  process.stdout.write(`largest contentful paint, goal 1000 ms: ${words.join(", ")}\n`);
} catch (e) {
  await lookAtFailure(browser);
  throw e;
} finally {
  await browser.close();
}
