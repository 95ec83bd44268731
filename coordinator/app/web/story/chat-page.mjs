// The chat page against a scripted device: `node story/chat-page.mjs URL CHROMIUM FOLDER`. Screenshots go to FOLDER.
import assert from "node:assert/strict";
import { chromium } from "playwright-core";
import { generatePrivateKey } from "viem/accounts";
import { PREFIX_ID, putDevice } from "./chat-device.mjs";
import { checkPage } from "./look.mjs";
import { putWallet } from "./wallet.mjs";

const [url, executablePath, folder] = process.argv.slice(2);
const TRACKER = `${url}/tracker`;
const MARKUP = '<img src="/tracker" onerror="window.ran=1">';
const CODE = 'print(sorted(["pear", "apple", "fig"], key=len, reverse=True))  # the longest comes first\n';
const MARKDOWN = `## Sorting\n\nUse **sorted** with a \`key\`:\n\n\`\`\`python\n${CODE}\`\`\`\n\n- It is stable.\n\n| Fruit | Length |\n|---|--:|\n| apple | 5 |`;
const HOSTILE = [
  MARKUP,
  "<script>window.ran=1</script><svg onload=window.ran=1></svg>",
  `<iframe src="${TRACKER}"></iframe><style>@import "${TRACKER}";</style>`,
  `![a](${TRACKER}) ![b][ref]\n\n[ref]: ${TRACKER}`,
  "[a](javascript:window.ran=1) [b](JaVa&#115;cript:window.ran=1) <javascript:window.ran=1> [c](data:text/html,x) [d](/faucet)",
  `[e](${TRACKER} '" onclick="window.ran=1')`,
  `\`\`\`">${MARKUP}\n${MARKUP}\n\`\`\``,
].join("\n\n");

const browser = await chromium.launch({ executablePath, args: ["--no-sandbox", "--disable-dev-shm-usage", "--disable-quic", "--disable-background-networking"] });
// The content security policy would hide a fault of the renderer.
const context = await browser.newContext({ bypassCSP: true, permissions: ["clipboard-read", "clipboard-write"] });
await putWallet(context, { key: generatePrivateKey(), chainId: 31337, rpc: url });
const device = await putDevice(context, MARKUP);
const page = await context.newPage();
const loaded = [];
page.on("request", (request) => loaded.push(request.url()));
const turn = page.locator("#turns > li").last();
const sentTexts = () => device.requests.at(-1).messages.map(({ content }) => content);

async function answerTo(button) {
  await page.click(button);
  await page.locator("#retry").waitFor();
  return turn.locator(".facts").textContent();
}

async function ask(question) {
  await page.fill("#question", question);
  return answerTo("#send");
}

async function rendersAndCopiesMarkdown() {
  Object.assign(device, { reasoning: "Python has this built in.", content: MARKDOWN });
  assert.match(await ask("How do I sort?"), /Signature checked/);
  assert.deepEqual(await turn.locator("h2, strong, pre, td").allTextContents(), ["Sorting", "sorted", CODE, "apple", "5"]);
  assert.equal(await turn.locator(".reasoning p").textContent(), device.reasoning);
  for (const width of [1200, 360]) {
    await page.setViewportSize({ width, height: 740 });
    await checkPage(page, folder, `chat-${width}`);
  }
  for (const [name, text] of Object.entries({ Copy: MARKDOWN, "Copy the code": CODE })) {
    await turn.getByRole("button", { name, exact: true }).click();
    assert.equal(await page.evaluate(() => navigator.clipboard.readText()), text);
  }
}

async function continuesAndRetriesAtTheCachedPrice() {
  await page.reload();
  assert.match(await ask("Why?"), /Signature checked.*\$0\.000034 for 40 input \(32 cached\)/);
  assert.match(await answerTo("#retry"), /Signature checked.*32 cached/);
  assert.deepEqual(sentTexts(), ["Be brief.", "How do I sort?", MARKDOWN, "Why?"]);
  const [first, second, retry] = device.requests;
  assert.deepEqual([second.flags, second.predecessor, second.run, second.runSpent], [0x44, PREFIX_ID, first.run, 50n]);
  assert.notEqual(retry.run, first.run);
}

async function checksTheDiscount() {
  device.overcharges = true;
  assert.match(await ask("More."), /not the agreed price/);
  device.forgets = true;
  assert.match(await answerTo("#retry"), /Signature checked.*for 40 input and/);
  assert.equal(await page.locator("#turns > li").count(), 5, "the attempt that missed the cache is not shown");
}

async function runsNoScriptAndLoadsNoImage() {
  Object.assign(device, { reasoning: HOSTILE, content: HOSTILE });
  assert.match(await ask(HOSTILE), /Signature checked/);
  assert.equal(await page.locator("main :is(img, script, svg, iframe, style, [onclick])").count(), 0);
  assert.deepEqual(await turn.locator(".answer a").evaluateAll((links) => links.map(({ href }) => href)), [TRACKER, TRACKER, TRACKER]);
  assert.equal(await page.locator("#session-model").textContent(), MARKUP);
  assert.equal(await page.evaluate(() => window.ran), undefined);
  assert.ok(!loaded.includes(TRACKER));
}

async function twoTabsKeepBothAnswers() {
  Object.assign(device, { reasoning: "", content: "Yes.", overcharges: false, forgets: false });
  const other = await context.newPage();
  await other.goto(`${url}/chat`);
  await ask("From the first tab.");
  await other.getByText("From the first tab.").waitFor();
  await other.fill("#question", "From the second tab.");
  await other.click("#send");
  await page.getByText("From the second tab.").waitFor();
  await page.reload();
  assert.deepEqual((await page.locator(".question").allTextContents()).slice(-2), ["From the first tab.", "From the second tab."]);
  await other.click("#clear");
  await page.locator("#turns > li").first().waitFor({ state: "detached" });
}

/** Each request repeats the conversation, so these would fill the browser's storage. */
async function aLongChatKeepsEveryAnswer() {
  const TURNS = 12;
  device.content = "word ".repeat(15_000);
  for (let i = 0; i < TURNS; i++) assert.match(await ask(`Long ${i}.`), /Signature checked/);
  await page.reload();
  assert.equal(await page.getByText("Signature checked").count(), TURNS);
}

/** A script's own write raises no storage event, so it stands for another tab's that this one missed. */
async function aReceiptKeepsANewerSession() {
  device.content = "Yes.";
  const newer = `0x${"cd".repeat(32)}`;
  const storedId = () => JSON.parse(localStorage["assay:chat:session"]).id;
  await page.evaluate((id) => localStorage.setItem("assay:chat:session", JSON.stringify({ ...JSON.parse(localStorage["assay:chat:session"]), id })), newer);
  await ask("Again.");
  assert.equal(await page.evaluate(storedId), newer);
}

try {
  const late = await context.newPage();
  await late.goto(`${url}/chat`);
  await late.click("#start button");
  await page.goto(`${url}/chat`);
  await page.click("#start button");
  assert.equal(await page.locator("main").getByText("test money").count(), 0, "this network has no faucet");
  await page.click(".wallet");
  await late.getByText("The session is open.").waitFor();
  assert.equal(await late.locator(".wallet").count(), 0, "a second tab cannot pay for another session");
  await late.close();
  await page.click("#instructions summary");
  await page.fill("#system", "Be brief.");
  await rendersAndCopiesMarkdown();
  await continuesAndRetriesAtTheCachedPrice();
  await checksTheDiscount();
  await runsNoScriptAndLoadsNoImage();
  await twoTabsKeepBothAnswers();
  await aLongChatKeepsEveryAnswer();
  await aReceiptKeepsANewerSession();
} finally {
  await browser.close();
}
