// Runs the indexer example on scripted events: those that the demo lacks, and address books of other releases.
// IndexerTest starts it, with INDEXER (an installed copy of the example), ASSAY_RPC (an Anvil) and PORT.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";

const { INDEXER, ASSAY_RPC, PORT } = process.env;
const viem = createRequire(join(INDEXER, "start.mjs"))("viem");
const signatures = readFileSync(join(INDEXER, "abis.ts"), "utf8").match(/(?<=")event [^"]*/g);
const events = viem.parseAbi(signatures);
const chain = viem.createClient({ transport: viem.http(ASSAY_RPC) });
const rpc = (method, ...params) => chain.request({ method, params });
const [sender] = await rpc("eth_accounts");

const NAMES = ["JobMarket", "Settlement", "InferenceMarket"]
  .flatMap((name) => [name, `Previous${name}`])
  .concat("RateMarket", "AnswerRouter", "AnswerRouterV2", "RewardDistributor", "SponsorDistributor", "Stranger");
const addressOf = (name) => viem.toHex(0xa55a00 + NAMES.indexOf(name), { size: 20 });
const hash = (number) => viem.toHex(number, { size: 32 });
const BOOK = {
  format: "assay-deployment/1",
  chainId: String(Number(await rpc("eth_chainId"))),
  deployBlock: "0",
  market: addressOf("JobMarket"),
  settlement: addressOf("Settlement"),
};
const UPGRADED = {
  ...BOOK,
  contracts: Object.fromEntries(NAMES.map((name) => [name, { address: addressOf(name) }])),
};

const ODD_TEXTS = ["a\0b", "\0", "", "NULL", "\\N", "\\.\n\\.\n", "\t\r\n", `"'{},\\`, "\\u0000", "é😀"];
const PROMPT = Buffer.concat([Buffer.from(ODD_TEXTS.join("")), Buffer.from([0xff, 0xed, 0xa0, 0x80])]);
const shown = (text) => text.toString().replaceAll("\0", "\uFFFD");

/** A value as the encoder takes it, or the type's zero. Texts are encoded as bytes, so that they can be invalid. */
function encodable({ type, components }, value) {
  if (components) return components.map((part) => encodable(part, value[part.name]));
  if (type.endsWith("[]")) return (value ?? []).map((each) => encodable({ type: type.slice(0, -2) }, each));
  if (type === "bytes") return viem.toHex(Buffer.from(value ?? ""));
  return value ?? { address: viem.zeroAddress, bytes32: hash(0), bool: false }[type] ?? 0;
}

/** Gives the contract code that logs its calldata under the event's topics, and calls it. */
async function emit(contract, name, args) {
  const event = events.find((each) => each.name === name);
  const inputs = JSON.parse(JSON.stringify(event.inputs).replaceAll('"type":"string', '"type":"bytes'));
  const encode = (parts) =>
    viem.encodeAbiParameters(
      parts,
      parts.map((part) => encodable(part, args[part.name])),
    );
  const topics = [viem.toEventSelector(event), ...inputs.filter((it) => it.indexed).map((it) => encode([it]))];
  const pushes = topics.map((topic) => `7f${topic.slice(2)}`).reverse();
  await rpc("anvil_setCode", addressOf(contract), `0x365f5f37${pushes.join("")}365fa${topics.length}`);
  const data = encode(inputs.filter((it) => !it.indexed));
  const sent = await rpc("eth_sendTransaction", { from: sender, to: addressOf(contract), data, gas: "0xf4240" });
  while (!(await rpc("eth_getTransactionReceipt", sent))) await pause(10);
}

async function askOddQuestions(router) {
  await emit(router, "Asked", { id: hash(1), fee: 5, question: { prompt: PROMPT, choices: ODD_TEXTS } });
  await emit(router, "Answered", { id: hash(1), status: 2, number: 3 });
  await emit(router, "CallbackFailed", { id: hash(1) });
  await emit(router, "Asked", { id: hash(2), fee: 6, question: { prompt: "\0", kind: 2, max: 256 } });
  await emit(router, "Answered", { id: hash(2), status: 4, text: PROMPT });
}

async function writeHistory() {
  for (const prefix of ["Previous", ""]) {
    await emit(`${prefix}JobMarket`, "JobOpened", { jobId: 1, price: 100 });
    await emit(`${prefix}JobMarket`, "JobReported", { jobId: 1, code: 1, paid: 100 });
  }
  await emit("PreviousSettlement", "DisputeResolved", { jobId: 1, code: 4, paid: 0, upheld: false });
  await emit("PreviousSettlement", "JobSlashed", { jobId: 1, taken: 300 });
  const jobId = 2n ** 63n;
  await emit("RateMarket", "RateJobOpened", { jobId, unit: 1, price: 2 });
  await emit("RateMarket", "RateVerdict", { jobId, code: 6, paid: 20, cumulative: 20 });
  await emit("RateMarket", "RateVerdict", { jobId, code: 2, paid: 6, refunded: 4, cumulative: 26 });
  await emit("RateMarket", "JobRefunded", { jobId, amount: 50 });

  await emit("PreviousInferenceMarket", "WindowCommitted", { id: hash(1), count: 2, pay: 30 });
  await emit("PreviousInferenceMarket", "ResponseFailed", { window: hash(1), kind: 2, refund: 10 });
  await emit("PreviousInferenceMarket", "ResponseFailed", { window: hash(1), kind: 6 });
  await emit("PreviousInferenceMarket", "WindowReleased", { id: hash(1), paid: 19 });
  await emit("InferenceMarket", "WindowCommitted", { id: hash(2), count: 1, pay: 40 });
  await emit("InferenceMarket", "WindowRefunded", { id: hash(2) });
  await emit("InferenceMarket", "ChargeRefunded", { window: hash(2), amount: 40 });

  await askOddQuestions("AnswerRouter");
  for (const name of ["RootPublished", "RootVetoed", "RootPublished"]) {
    await emit("RewardDistributor", name, { epoch: 1, total: 9 });
  }
  for (const name of ["RewardDistributor", "SponsorDistributor", "Stranger"]) {
    await emit(name, "RewardClaimed", { amount: 7 });
  }
  // Ponder writes final blocks in bulk, and newer ones row by row.
  await rpc("anvil_mine", 40);
}

function command(book) {
  const file = join(INDEXER, "scripted-book.json");
  writeFileSync(file, JSON.stringify(book));
  const env = { ...process.env, ASSAY_DEPLOYMENT: file };
  return [process.execPath, [join(INDEXER, "start.mjs"), "--port", PORT], { env }];
}

async function query(text) {
  const response = await fetch(`http://127.0.0.1:${PORT}/graphql`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ query: `{ ${text} }` }),
  });
  const { data, errors } = await response.json();
  assert.equal(errors, undefined);
  return Object.values(data)[0].items;
}

/** Runs the indexer during a check, which gets a function that waits until the head is indexed. */
async function withIndexer(book, check) {
  const indexer = spawn(...command(book));
  const exit = once(indexer, "exit");
  let log = "";
  for (const stream of [indexer.stdout, indexer.stderr]) {
    stream.on("data", (text) => {
      log += text;
    });
  }
  const get = (path) => fetch(`http://127.0.0.1:${PORT}${path}`).catch(() => undefined);
  async function caughtUp() {
    const head = Number(await rpc("eth_blockNumber"));
    const deadline = Date.now() + 300_000;
    while (!(await get("/ready"))?.ok || (await (await get("/status")).json()).assay.block.number < head) {
      assert.ok(indexer.exitCode === null && Date.now() < deadline, log);
      await pause(200);
    }
  }
  try {
    await caughtUp();
    await check(caughtUp);
  } finally {
    indexer.kill();
    await exit;
  }
}

const rows = async (text) => (await query(text)).map((row) => Object.values(row).join(" ")).sort();

await writeHistory();

test("an upgraded book covers replaced contracts, both routers and any text", () =>
  withIndexer(UPGRADED, async (caughtUp) => {
    await askOddQuestions("AnswerRouterV2");
    await emit("AnswerRouterV2", "CallbackRepeated", { id: hash(1) });
    await emit("AnswerRouterV2", "Asked", { id: hash(3), fee: 8, question: { prompt: "?", kind: 1, min: -9 } });
    await emit("AnswerRouterV2", "LeadDemanded", { id: hash(3), minLead: 500 });
    await emit("AnswerRouterV2", "QuestionRefunded", { id: hash(3) });
    await caughtUp();

    assert.deepEqual(await rows("jobs { items { id replaced verdict paid refunded slashed } }"), [
      "1 false OK 100 0 0",
      "1 true FRAUD 0 100 300",
      "9223372036854775808 false PARTIAL 26 54 0",
    ]);
    assert.deepEqual(await rows("inferenceWindows { items { status refunded released } }"), [
      "REFUNDED 40 0",
      "RELEASED 10 19",
    ]);
    assert.deepEqual(await rows("failures { items { kind refund } }"), ["REQUESTED 10", "ROUNDED_UP 0"]);
    assert.deepEqual(await rows("rewardRoots { items { week vetoed } }"), ["1 false"]);
    const asked = (id, fields) =>
      query(`questions(where: { id: "${hash(id)}" }, orderBy: "router") { items { ${fields} } }`);
    const choice = { prompt: shown(PROMPT), choices: ODD_TEXTS.map(shown), number: "3" };
    assert.deepEqual(await asked(1, "prompt choices number callbackFailed"), [
      { ...choice, callbackFailed: true },
      { ...choice, callbackFailed: false },
    ]);
    const text = { prompt: "\uFFFD", text: shown(PROMPT), number: null };
    assert.deepEqual(await asked(2, "prompt text number"), [text, text]);
    assert.deepEqual(await asked(3, "status min minLead"), [{ status: "REFUNDED", min: "-9", minLead: 500 }]);
    assert.deepEqual(
      await query("totals { items { jobsPaid inferenceRefunded failedResponses questionFees rewardsClaimed } }"),
      [{ jobsPaid: "126", inferenceRefunded: "50", failedResponses: "1", questionFees: "22", rewardsClaimed: "14" }],
    );
  }));

test("a book without a list of contracts gives its jobs and nothing else, also after a restart", async () => {
  for (let run = 0; run < 2; run++) {
    await withIndexer(BOOK, async () => {
      const totals = await rows("totals { items { jobs jobsPaid failedResponses questions rewardsClaimed } }");
      assert.deepEqual(totals, ["1 100 0 0 0"]);
    });
  }
});

test("a wrong book is refused with its cause", () => {
  for (const [change, cause] of [
    [{ format: "other" }, /its format is not assay-deployment\/1/],
    [{ chainId: "1" }, /but the address book is for 1\./],
    [{ market: sender }, /does not exist on the chain/],
  ]) {
    const { status, stderr } = spawnSync(...command({ ...BOOK, ...change }));
    assert.equal(status, 2);
    assert.match(stderr.toString(), cause);
  }
});
