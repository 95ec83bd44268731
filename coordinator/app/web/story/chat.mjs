// A consumer chats in a real browser: `node story/chat.mjs URL RPC KEY_FILE CHROMIUM FOLDER [FOREIGN_RECEIPT]`.
// Screenshots and the downloaded receipt go to FOLDER. Prints the session's id and the refund as JSON.
import assert from "node:assert/strict";
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { chromium } from "playwright-core";
import { checkPage } from "./look.mjs";
import { putWallet } from "./wallet.mjs";

const [url, rpc, keyFile, executablePath, folder, foreignReceipt] = process.argv.slice(2);
const MARKUP = "<img src=x><b>bold</b>";
mkdirSync(folder, { recursive: true });

const browser = await chromium.launch({ executablePath, args: ["--no-sandbox", "--disable-dev-shm-usage", "--disable-quic", "--disable-background-networking"] });
const context = await browser.newContext({ viewport: { width: 1040, height: 700 } });
context.setDefaultTimeout(300_000);
const wallet = await putWallet(context, { key: readFileSync(keyFile, "utf8").trim(), chainId: 31337, rpc });
const page = await context.newPage();
const turn = page.locator("#turns > li").last();

async function ask(question) {
  const count = await page.locator("#turns > li").count();
  await page.fill("#question", question);
  await page.click("#send");
  await page.locator("#turns > li").nth(count).waitFor();
}

async function expectNote(words) {
  await turn.locator(".tag.bad").or(turn.getByText(words)).first().waitFor();
  assert.ok((await turn.textContent()).includes(words), await turn.textContent());
}

const screenshot = (name) => checkPage(page, folder, name);

async function openSession() {
  await page.goto(`${url}/verify`);
  await page.click("nav a[href='/chat']");
  await page.getByText(/\$[\d.]+ per million input tokens/).waitFor();
  await screenshot("start");
  await page.click("#start button");
  await page.click(".wallet");
  await page.getByText("The session is open.").waitFor();
  return page.evaluate(() => JSON.parse(localStorage.getItem("assay:chat:session")).id);
}

async function auditedAnswerSurvivesAReload() {
  await page.check("#audit");
  await ask("What is the capital of France? Answer in one sentence.");
  await expectNote("Signature checked");
  assert.match(await turn.locator(".cost").textContent(), /^\$0\.\d+ for \d+ input and \d+ output tokens$/);
  const answer = await turn.locator(".answer").textContent();
  assert.notEqual(answer, "");
  await page.reload();
  await expectNote("it passed");
  assert.equal(await turn.locator(".answer").textContent(), answer);
  const [download] = await Promise.all([page.waitForEvent("download"), turn.getByText("Download the receipt").click()]);
  await download.saveAs(join(folder, "receipt.json"));
  await screenshot("chat");
  await linkLeadsToTheVerdict(answer);
}

async function linkLeadsToTheVerdict(answer) {
  const [verify] = await Promise.all([context.waitForEvent("page"), turn.getByRole("link", { name: "Verify" }).click()]);
  await verify.locator("#checks li").first().waitFor();
  assert.match(await verify.locator("#verdict").innerText(), /^Good.*Model.*SmolLM2/s);
  const [question, signed] = await verify.locator("#verdict .signed").allTextContents();
  assert.deepEqual([question, signed], ["What is the capital of France? Answer in one sentence.", answer.trim()]);
  await checkPage(verify, folder, "verify");
  await verify.setViewportSize({ width: 360, height: 740 });
  await checkPage(verify, folder, "verify-phone");
  await verify.close();
}

async function stopsAnAnswer() {
  await page.uncheck("#audit");
  await ask("Write a very long story about a lighthouse keeper, in twenty chapters.");
  await turn.locator(".answer:not(:empty)").waitFor();
  await page.click("#stop");
  await expectNote("Stopped early");
  await turn.locator(".cost").waitFor();
}

/** Replays the server's last answer with changes, as a dishonest server could. */
async function rejectsAForgedAnswer() {
  const { receipt, output } = await page.evaluate(() => JSON.parse(localStorage.getItem("assay:chat:turns"))[0]);
  const delta = `event: delta\ndata: ${JSON.stringify({ text: MARKUP })}\n\n`;
  let body = delta;
  await page.route("**/v1/inference/requests", (route) => route.fulfill({ contentType: "text/event-stream", body }));
  await ask(MARKUP);
  await expectNote("Stopped early");
  assert.equal(await turn.locator(".answer").textContent(), MARKUP);
  assert.equal(await page.locator("#turns img, #turns b").count(), 0);
  body = `${delta}event: result\ndata: ${JSON.stringify({ receipt, output })}\n\n`;
  await ask("And of Spain?");
  await expectNote("The provider did not sign this answer.");
  assert.equal(await turn.locator(".answer").textContent(), "");
}

async function testMoneyBuysAtTheCachedPrice() {
  const guest = await browser.newPage();
  guest.setDefaultTimeout(120_000);
  const answered = async (index) => {
    const facts = guest.locator("#turns > li[aria-busy=false] .facts").nth(index);
    assert.match(await facts.textContent(), /Signature checked/);
    return facts.locator(".cost").textContent();
  };
  await guest.goto(`${url}/chat`);
  await guest.click("#start button");
  assert.equal(await guest.locator("#say :is(.good, .bad)").textContent(), "The session is open.");
  await guest.fill("#question", "What is the capital of France? Answer in one sentence.");
  await guest.click("#send");
  assert.doesNotMatch(await answered(0), /cached/);
  await guest.fill("#question", "What is the capital of Italy? Answer in one sentence.");
  await guest.click("#send");
  assert.match(await answered(1), /\(\d+ cached\)/);
  await checkPage(guest, folder, "test-money");
  await guest.click("#close");
  await guest.locator("#refund .note").waitFor();
  await guest.close();
}

async function withEndpoint(answer, action) {
  const isEndpoint = (asked) => asked.port === new URL(rpc).port;
  await page.route(isEndpoint, answer);
  await action();
  await page.unroute(isEndpoint);
}

async function verifyPageChecksTheReceipt() {
  const verdictOn = async (text) => {
    await page.evaluate(() => sessionStorage.clear());
    await page.goto(`${url}/verify`);
    await page.setInputFiles("#file", { name: "receipt.json", mimeType: "application/json", buffer: Buffer.from(text) });
    await page.locator("#checks li").first().waitFor();
    return page.locator("#verdict").innerText();
  };
  const saved = readFileSync(join(folder, "receipt.json"), "utf8");
  assert.match(await verdictOn(saved), /^Good.*127\.0\.0\.1 shows this device's session.*passed the re-run/s);
  const receipt = JSON.parse(saved);
  const withoutResults = (state) => verdictOn(JSON.stringify({ ...receipt, audit: { state, results: [] } }));
  assert.match(await withoutResults("not_sampled"), /^Signed, not audited.*shows this device's session.*no oracle sampled.*cached.*per million/s);
  assert.equal(await page.locator("#checks .tag:not(.good)").innerText(), "not audited");
  assert.match(await withoutResults("passed"), /^Rejected.*No oracle signed/s);
  assert.match(await withoutResults("failed"), /^Rejected.*the chain does not have/s);
  await withEndpoint((route) => route.abort(), async () => {
    assert.match(await verdictOn(saved), /^Good.*first committee.*Not checked on chain.*could not be read/s);
    assert.match(await withoutResults("not_sampled"), /^Undecided.*could not be read/s);
  });
  const noSession = (route) => route.fulfill({ headers: { "access-control-allow-origin": "*" }, json: { result: `0x${"0".repeat(128)}` } });
  await withEndpoint(noSession, async () => assert.match(await verdictOn(saved), /^Rejected.*never opened/s));
  await page.goto(`${url}/verify?rpc=http://localhost:${new URL(rpc).port}`);
  await page.fill("#paste", saved);
  await page.click("#check");
  await page.getByText("127.0.0.1 shows this device's session").waitFor();
  await page.click("text=Use this endpoint");
  await page.getByText("localhost shows this device's session").waitFor();
  const forgeries = {
    content: { output: btoa('{"text":"Lyon","finish":"stop"}') },
    summary: { cost: "1" },
    response: { responseSignature: receipt.requestSignature },
  };
  for (const [name, change] of Object.entries(forgeries)) {
    assert.match(await verdictOn(JSON.stringify({ ...receipt, ...change })), new RegExp(`^Rejected.*“${name}”`, "s"));
  }
  const vectors = readFileSync("../../../contracts/vectors/chat-receipts.jsonl", "utf8").trim().split("\n").map(JSON.parse);
  const vector = (name) => vectors.find((each) => each.name === name).document;
  assert.match(await verdictOn(vector("text, streamed")), /^Undecided.*another network.*response shows the signed answer/s);
  assert.match(await verdictOn(vector("the public copy")), /Text not checked/);
  assert.match(await verdictOn(vector("an ordinary key as the enclave")), /^Undecided.*Not checked: the TEE/s);
  assert.match(await verdictOn(vector("other content")), /^Rejected.*“answer”/s);
  if (foreignReceipt) assert.match(await verdictOn(readFileSync(foreignReceipt)), /^Undecided: an inference receipt with valid signatures/);
}

async function pagesLeadWithTheModels() {
  for (const [name, width] of [["", 1040], ["", 360], ["market", 1040], ["market", 360]]) {
    await page.setViewportSize({ width, height: 740 });
    await page.goto(`${url}/${name}`);
    assert.match(await page.locator(":is(h1, h1 + .lead) + #models tbody tr").first().innerText(), /SmolLM2.*\$0\.10.*\$0\.40.*8,192.*full.*[1-9]\d* passed/s);
    assert.match(await page.locator("#models details[open] pre").textContent(), /^curl .*chat\/completions/);
    await screenshot(`${name || "home"}-${width}`);
    if (name === "market") {
      await page.locator("#models tbody a").first().click();
      assert.match(await page.locator("[aria-label=Offers] tbody tr").first().innerText(), /\d of 4.*\d ms.*\d %/s);
    }
  }
}

try {
  const session = await openSession();
  await auditedAnswerSurvivesAReload();
  await page.setViewportSize({ width: 360, height: 740 });
  await stopsAnAnswer();
  await screenshot("phone");
  await rejectsAForgedAnswer();
  await page.click("#close");
  const refund = await page.getByText("was refunded to your wallet").textContent();
  assert.equal(wallet.asked.filter((method) => /sign|send/.test(method)).length, 1, "the wallet signs once");
  await testMoneyBuysAtTheCachedPrice();
  await verifyPageChecksTheReceipt();
  await pagesLeadWithTheModels();
  process.stdout.write(JSON.stringify({ session, refund: /\$([\d.]+)/.exec(refund)[1] }));
} catch (error) {
  await page.screenshot({ path: join(folder, "failure.png"), fullPage: true });
  throw error;
} finally {
  await browser.close();
}
