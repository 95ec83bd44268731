// A browser wallet joins, buys and leaves: `node story/account.mjs PART URL RPC KEY_FILE CHROMIUM FOLDER`.
// Each PART (join, leave, stake) starts with a new profile. Screenshots go to FOLDER.
import assert from "node:assert/strict";
import { mkdirSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { chromium } from "playwright-core";
import { createPublicClient, erc20Abi, formatUnits, http, parseAbi, parseUnits, recoverTypedDataAddress } from "viem";
import { generatePrivateKey, privateKeyToAddress } from "viem/accounts";
import { checkPage } from "./look.mjs";
import { putWallet } from "./wallet.mjs";

const [part, url, rpc, keyFile, executablePath, folder] = process.argv.slice(2);
const TIMEOUT_MS = 300_000;
const FAUCET = 100_000_000n;
const DESKTOP = { width: 1200, height: 800 };
const PHONE = { width: 360, height: 740 };
const ABI = parseAbi([
  "function stakeOf(address) view returns (uint96 staked, uint96 locked, uint96 unbonding, uint40 availableAt)",
  "function delegationOf(address, address) view returns (uint128 shares, uint96 amount, uint96 leaving, uint40 availableAt)",
]);

mkdirSync(folder, { recursive: true });
const chain = createPublicClient({ transport: http(rpc) });
const get = async (path) => (await fetch(url + path)).json();
const network = await get("/v1/network");
const browser = await chromium.launch({ executablePath, args: ["--no-sandbox", "--disable-dev-shm-usage", "--disable-quic", "--disable-background-networking"] });
const context = await browser.newContext({ viewport: DESKTOP });
context.setDefaultTimeout(TIMEOUT_MS);
const wallet = await putWallet(context, { key: readFileSync(keyFile, "utf8").trim(), chainId: 1, rpc });
const page = await context.newPage();

const units = (text) => parseUnits(text.replace("$", ""), 6);
const shown = async (name) => units(await page.textContent(`#amount-${name}`));
const tokens = () => chain.readContract({ address: network.token.address, abi: erc20Abi, functionName: "balanceOf", args: [wallet.account] });
const press = (name, within = page) => within.getByRole("button", { name, exact: true }).first().click();

/** Waits for a section's note, and fails at once on an unexpected error. */
async function said(section, words) {
  const note = page.locator(`#${section}-say`);
  await note.locator(".bad").or(note.getByText(words)).first().waitFor();
  assert.ok((await note.textContent()).includes(words), await note.textContent());
}

async function eventually(check) {
  for (const end = Date.now() + TIMEOUT_MS; ; await sleep(1000)) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > end) throw error;
    }
  }
}

async function look(name) {
  for (const [suffix, size] of [["-phone", PHONE], ["", DESKTOP]]) {
    await page.setViewportSize(size);
    await checkPage(page, folder, name + suffix);
  }
}

async function connect() {
  await page.goto(`${url}/market`);
  await page.click("nav a[href='/account']");
  await page.click("#wallets .wallet");
  await page.locator("#balances").waitFor();
}

/** The token's own logs say what has left the wallet and has not come back. */
async function netPaid() {
  const transfers = (args) => chain.getContractEvents({ address: network.token.address, abi: erc20Abi, eventName: "Transfer", args, fromBlock: 0n });
  const sum = (logs) => logs.reduce((total, { args }) => total + args.value, 0n);
  return sum(await transfers({ from: wallet.account })) - sum(await transfers({ to: wallet.account })) + FAUCET;
}

async function aPhoneGetsLinksToWallets() {
  const phone = await browser.newPage({ viewport: PHONE, hasTouch: true, isMobile: true });
  await phone.goto(`${url}/account`);
  assert.equal(await phone.getByText("Open in MetaMask").getAttribute("href"), `https://link.metamask.io/dapp/${new URL(url).host}/account`);
  await checkPage(phone, folder, "no-wallet-phone");
  await phone.close();
}

async function joins() {
  wallet.knowsChain = false;
  await connect();
  await press("Add the chain");
  await said("join", "on this network's chain");
  assert.deepEqual([wallet.chainId, wallet.added.chain.rpcUrls], [31337, (await get("/network.json")).rpc]);
  await press("Add the token");
  await said("join", "shows the token");
  const symbol = await chain.readContract({ address: network.token.address, abi: erc20Abi, functionName: "symbol" });
  assert.deepEqual(wallet.added.token, { address: network.token.address, symbol, decimals: 6 });
  await press("Get 100 test dollars");
  await said("join", "$100.00");
  await eventually(async () => assert.deepEqual([await shown("wallet"), await tokens()], [FAUCET, FAUCET]));
  await look("joined");
}

/** This network has free dollars, so the story takes the place of the invitations' route. */
async function signsAnInvitation() {
  const code = generatePrivateKey();
  let sent;
  await page.route("**/v1/invitations", (route) => {
    sent = route.request().postDataJSON();
    return route.fulfill({ json: { amount: "50000000" } });
  });
  await page.locator("#redeem").evaluate((form) => form.removeAttribute("hidden"));
  await page.fill("#invitation", ` invite-${code.slice(2)} `);
  await press("Redeem");
  await said("join", "gave you $50.00");
  await look("invitation");
  const domain = { name: network.token.name, version: network.token.version, chainId: 31337, verifyingContract: network.token.address };
  const types = { Redemption: [{ name: "recipient", type: "address" }] };
  const message = { recipient: wallet.account };
  assert.equal(await recoverTypedDataAddress({ domain, types, primaryType: "Redemption", message, signature: sent.signature }), privateKeyToAddress(code));
  assert.deepEqual(Object.keys(sent), ["recipient", "signature"]);
}

async function chatsFromAListing() {
  await page.goto(`${url}/market`);
  await page.getByText(`…${wallet.account.slice(-4).toLowerCase()}`).waitFor();
  assert.match(await page.textContent("#rentals code"), /--network 'http\S+#[0-9a-f]{32}'$/);
  await look("market");
  await page.locator("#models tr", { hasText: "SmolLM2" }).getByText("Code").first().click();
  await look("model");
  await page.click("text=Chat in this browser");
  await page.click("#start button");
  await page.click(".wallet");
  await page.getByText("The session is open.").waitFor();
  await page.fill("#question", "What is the capital of France? Answer in one sentence.");
  await page.click("#send");
  await page.getByText("Signature checked").waitFor();
}

/** Creates a key while the connection fails, either before or after the payment arrives. */
async function createsAKeyInATunnel(dollars, { paymentArrives }) {
  await page.route("**/v1/chat/completions", async (route) => {
    if (!route.request().headers()["payment-signature"]) return route.continue();
    if (paymentArrives) await route.fetch({ timeout: TIMEOUT_MS });
    return route.abort();
  });
  await page.fill("#deposit", dollars);
  await press("Create a key");
  await page.locator("#keys-say .bad").waitFor();
  await page.unroute("**/v1/chat/completions");
  await page.reload();
}

/** The key must arrive for one payment, and the amount that the user gave up must stay unpaid. */
async function makesAnApiKey() {
  // The page offers a deposit's key only where the operator has not turned hosted keys on.
  await page.route("**/v1/accounts/*/keys*", async (route) => route.fulfill({ json: { ...(await (await route.fetch()).json()), balanceMax: undefined } }));
  await page.click("nav a[href='/account']");
  await createsAKeyInATunnel("5.00", { paymentArrives: false });
  await createsAKeyInATunnel("1.00", { paymentArrives: true });
  await press("Fetch the key");
  await said("keys", "Your API key is ready.");
  await page.click("text=Use it with curl");
  const code = await page.textContent("#key-list pre");
  await eventually(async () => assert.equal(await shown("wallet"), await tokens()));
  assert.equal(await netPaid(), 1_100_000n);
  await look("api-key");
  return { key: /Bearer (\S+)'/.exec(code)[1], body: JSON.parse(/--json '(.*)'/.exec(code)[1]) };
}

async function anotherSiteUsesTheKey({ key, body }) {
  const site = createServer((_, response) => response.end("Another origin"));
  await new Promise((done) => site.listen(0, "127.0.0.1", done));
  await page.goto(`http://127.0.0.1:${site.address().port}`);
  const answers = await page.evaluate(
    async ([route, secret, request]) => {
      const ask = (headers) => fetch(route, { method: "POST", headers: { "Content-Type": "application/json", ...headers }, body: JSON.stringify(request) });
      const [unpaid, paid] = [await ask({}), await ask({ Authorization: `Bearer ${secret}` })];
      return [unpaid.status, unpaid.headers.has("PAYMENT-REQUIRED"), paid.status];
    },
    [`${url}/v1/chat/completions`, key, { ...body, max_tokens: 8 }],
  );
  site.close();
  assert.deepEqual(answers, [402, true, 200]);
}

async function seesItsRental() {
  const { orderHash, metered } = (await get(`/v1/jobs?consumer=${wallet.account}&open=true`)).jobs[0];
  await page.goto(`${url}/jobs/${orderHash}`);
  const [escrow, paid] = (await page.locator("#now .figures dd").allTextContents()).map(units);
  assert.equal(escrow + paid, BigInt(metered.funded));
  assert.equal(units(/(\$[\d.]+) paid into escrow/.exec(await page.textContent("#happened"))[1]), BigInt(metered.funded));
  assert.deepEqual(await page.locator(".stages li").allTextContents(), ["Sent", "Placed", "Running", "Ended"]);
  await look("rental");
  await page.goto(`${url}/explorer/accounts/${wallet.account}`);
  await page.locator(`a[href='/jobs/${orderHash}']`).waitFor();
  await look("explorer");
  return orderHash;
}

async function leaves() {
  const order = await seesItsRental();
  await page.route("**/balance", (route) => route.abort());
  await connect();
  await page.getByRole("button", { name: "Stop" }).waitFor();
  assert.equal(await page.textContent("#amount-escrow"), "not known");
  await page.unroute("**/balance");
  await page.getByRole("button", { name: /^Close all/ }).waitFor();
  const escrows = (await page.locator("#running td.num").allTextContents()).map(units);
  assert.equal(escrows.reduce((a, b) => a + b), await shown("escrow"));
  assert.equal(await shown("total"), (await tokens()) + (await shown("escrow")));
  await page.locator("#running tbody tr", { hasText: /^Session.*SmolLM2/ }).first().waitFor();
  await look("running");
  await press("Stop");
  await said("running", "billing has ended");
  await page.getByRole("button", { name: /^Close all/ }).click();
  await said("running", "The sessions have ended.");
  await page.locator("#running .empty").waitFor();
  await page.locator("#stopped").waitFor({ state: "hidden" });
  // The change of a rental that `rent` started may be on its way already.
  await eventually(async () => {
    if (await page.getByRole("button", { name: "Withdraw" }).isVisible()) {
      await look("credit");
      await press("Withdraw");
      await page.locator("#held-say :is(.good, .bad)").waitFor();
    }
    assert.equal(await shown("total"), await shown("wallet"));
  });
  await eventually(async () => {
    const days = (await page.locator("#spending td:last-child").allTextContents()).map(units);
    assert.deepEqual([await shown("wallet"), days.reduce((a, b) => a + b)], [await tokens(), await netPaid()]);
  });
  assert.equal(await chain.getBalance({ address: wallet.account }), 0n);
  assert.ok(!wallet.asked.includes("eth_sendTransaction"));
  await look("left");
  await page.goto(`${url}/jobs/${order}`);
  await look("rental-ended");
}

async function changeStake(action, fields, title) {
  await page.selectOption("#stake-action", action);
  for (const [id, value] of Object.entries(fields)) await page.fill(id, value);
  wallet.asked.length = 0;
  await press("Review");
  await said("stake", title);
  assert.match(await page.textContent("#stake-say"), /Waiting time: .*up to \d+ .*Risk: /);
  assert.ok(!wallet.asked.some((method) => /sign|send/.test(method)), "the terms come before the signature");
  if (action === "delegate") await look("delegate");
  await press("Confirm in the wallet");
  await said("stake", "Done.");
}

async function collectsFromTheForm() {
  await page.selectOption("#stake-action", "collect");
  await press("Review");
  await said("stake", "Collect up to $2.50");
  await press("Confirm in the wallet");
  await said("stake", "Done.");
}

/** The transaction runs out of gas, and an incomplete read omits the holding, as if it were collected. */
async function aRevertedCollectIsAnError() {
  const { execute } = wallet;
  wallet.execute = (call) => execute({ ...call, gas: 23_000n });
  await press("Collect");
  const incomplete = { ...(await get(`/v1/accounts/${wallet.account}/balance`)), holdings: [], notSearched: ["unbondings"] };
  await page.route("**/balance", (route) => route.fulfill({ json: incomplete }));
  await press("Confirm in the wallet");
  await page.locator("#held-say :is(.good, .bad)").waitFor();
  assert.match(await page.textContent("#held-say"), /The chain undid your transaction/);
  await page.unroute("**/balance");
  wallet.execute = execute;
}

async function stakes() {
  await chain.request({ method: "anvil_setBalance", params: [wallet.account, "0xde0b6b3a7640000"] });
  const { manager, unbondingMaxS } = await get(`/v1/accounts/${wallet.account}/stake`);
  const read = (functionName, ...args) => chain.readContract({ address: manager, abi: ABI, functionName, args });
  const provider = network.offers[0].owner;
  const before = await tokens();
  await connect();
  await page.fill("#stake-amount", "1000");
  await press("Review");
  await said("stake", `only $${formatUnits(before, 6)}`);
  const { execute } = wallet;
  // The user switches chains after each transaction.
  wallet.execute = (call) => execute(call).finally(() => Object.assign(wallet, { chainId: 1 }));
  await changeStake("add", { "#stake-amount": "10" }, "Stake $10.00.");
  wallet.execute = execute;
  await changeStake("unbond", { "#stake-amount": "4" }, "Unbond $4.00.");
  assert.deepEqual((await read("stakeOf", wallet.account)).slice(0, 3), [10_000_000n, 0n, 4_000_000n]);
  await changeStake("rebond", {}, "Stake the unbonding $4.00 again.");
  await changeStake("unbond", { "#stake-amount": "all" }, "Unbond $10.00.");
  await changeStake("delegate", { "#provider": provider, "#stake-amount": "2.50" }, "Delegate $2.50");
  assert.equal((await read("delegationOf", provider, wallet.account))[1], 2_500_000n);
  await eventually(async () => assert.equal(await shown("other"), 2_500_000n));
  await changeStake("undelegate", { "#stake-amount": "all" }, "Undelegate $2.50");
  await chain.request({ method: "evm_increaseTime", params: [unbondingMaxS] });
  await chain.request({ method: "evm_mine" });
  await eventually(async () => assert.equal(await page.getByRole("button", { name: "Collect" }).count(), 2));
  await collectsFromTheForm();
  await eventually(async () => assert.equal(await page.getByRole("button", { name: "Collect" }).count(), 1));
  await aRevertedCollectIsAnError();
  await press("Collect");
  await press("Confirm in the wallet");
  await said("held", "It is collected.");
  await chain.request({ method: "anvil_setBalance", params: [wallet.account, "0x0"] });
  await look("credit");
  await press("Withdraw");
  await said("held", "You withdrew $12.50.");
  assert.equal(await tokens(), before);
}

const PARTS = {
  async join() {
    await aPhoneGetsLinksToWallets();
    await joins();
    await signsAnInvitation();
    await chatsFromAListing();
    await anotherSiteUsesTheKey(await makesAnApiKey());
  },
  leave: leaves,
  stake: stakes,
};

try {
  await PARTS[part]();
} catch (error) {
  await page.screenshot({ path: `${folder}/failure.png`, fullPage: true });
  throw error;
} finally {
  await browser.close();
}
