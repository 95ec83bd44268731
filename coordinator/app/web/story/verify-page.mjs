// The Verify page with and without a chain: `node story/verify-page.mjs URL CHROMIUM FOLDER`. Screenshots go to FOLDER.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { chromium } from "playwright-core";
import { checkPage } from "./look.mjs";

const [url, executablePath, folder] = process.argv.slice(2);
const ENDPOINT = `${url}/endpoint`;
const vectors = readFileSync("../../../contracts/vectors/chat-receipts.jsonl", "utf8").trim().split("\n").map(JSON.parse);
const vector = (name) => vectors.find((each) => each.name === name).document;
const PASSED = vector("a passed audit");

const browser = await chromium.launch({ executablePath, args: ["--no-sandbox", "--disable-dev-shm-usage", "--disable-quic", "--disable-background-networking"] });
const page = await browser.newPage();

async function verdictOn(text) {
  await page.fill("#paste", text);
  await page.click("#check");
  await page.locator("#checks li").first().waitFor();
  return page.locator("#verdict").innerText();
}

function stating(state, text) {
  const receipt = JSON.parse(text);
  return JSON.stringify({ ...receipt, audit: { ...receipt.audit, state } });
}

async function acceptsTheFirstCommitteeWithoutAnEndpoint() {
  await page.goto(`${url}/verify`);
  assert.match(await verdictOn(PASSED), /^Good.*first committee.*Not checked on chain.*no HTTP endpoint.*passed the re-run by 1/s);
  assert.equal(await page.locator("#checks .tag:not(.good)").count(), 0);
  for (const width of [1200, 360]) {
    await page.setViewportSize({ width, height: 740 });
    await checkPage(page, folder, `verify-${width}`);
  }
}

async function acceptsNothingElseWithoutAnEndpoint() {
  const failed = vector("a failed audit");
  const doubtful = {
    "another signer": vector("an unknown auditor"),
    "a signed failure": failed,
    "a hidden failure": stating("pending", failed),
    "a stated failure": stating("failed", PASSED),
    "no audit": vector("text, streamed"),
  };
  for (const [name, text] of Object.entries(doubtful)) assert.match(await verdictOn(text), /^Undecided.*Nothing ties this device/s, name);
}

async function anEndpointDecidesUnlessItFails() {
  let answer = { status: 503 };
  await page.route(ENDPOINT, (route) => route.fulfill(answer));
  await page.fill("#rpc", ENDPOINT);
  await page.click("text=Use this endpoint");
  await page.waitForURL(/rpc=/);
  assert.match(await verdictOn(PASSED), /^Good.*Not checked on chain.*could not be read/s);
  answer = { json: { result: `0x${"0".repeat(128)}` } };
  assert.match(await verdictOn(PASSED), /^Rejected.*never opened/s);
}

try {
  await acceptsTheFirstCommitteeWithoutAnEndpoint();
  await acceptsNothingElseWithoutAnEndpoint();
  await anEndpointDecidesUnlessItFails();
} finally {
  await browser.close();
}
