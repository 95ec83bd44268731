// The indexer example repeats event signatures and the names of codes. They must equal the contracts'.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { brotliDecompressSync } from "node:zlib";

const read = (path) => readFileSync(new URL(`../../../${path}`, import.meta.url));
const example = read("docs/examples/indexer/abis.ts").toString();
const { artifacts } = JSON.parse(brotliDecompressSync(read("contracts/artifacts.generated.json.br")));

const all = (text, pattern) => [...text.matchAll(pattern)].map((match) => match[1]);
const listed = (name) => all(new RegExp(`const ${name} = [^;]*`).exec(example)[0], /"([^"]*)"/g);

function parameter({ type, components, indexed, name }) {
  const spelled = components ? type.replace("tuple", `(${components.map(parameter).join(", ")})`) : type;
  return `${spelled}${indexed ? " indexed" : ""} ${name}`;
}

function eventsOf(contract) {
  return artifacts[`${contract}.sol/${contract}.json`].abi
    .filter(({ type }) => type === "event")
    .map(({ name, inputs }) => `event ${name}(${inputs.map(parameter).join(", ")})`);
}

const missingFrom = (contract, events) => events.filter((event) => !eventsOf(contract).includes(event));

test("every event is one of its contract", () => {
  const contracts = all(example, /const (\w+) = parseAbi/g);
  assert.equal(contracts.flatMap(listed).length, all(example, /"(event) /g).length);
  assert.notEqual(contracts.length, 0);
  for (const contract of contracts) assert.deepEqual(missingFrom(contract, listed(contract)), [], contract);
});

test("contracts that share an ABI have the same events", () => {
  assert.deepEqual(missingFrom("AnswerRouterV2", eventsOf("AnswerRouter")), []);
  assert.deepEqual(missingFrom("SponsorDistributor", listed("RewardDistributor")), []);
});

test("codes have the contracts' names", () => {
  const router = read("contracts/src/answer/kit/IAnswerRouter.sol").toString();
  const members = (name) => all(new RegExp(`enum ${name} {[^}]*`).exec(router)[0], /^ +([A-Z_]+),?$/gm);
  assert.deepEqual(listed("ANSWER_KINDS"), members("AnswerKind"));
  assert.deepEqual(listed("ANSWER_STATUSES"), members("AnswerStatus"));

  const constants = (path) => all(read(path).toString(), /uint8 \w+ constant (\w+ = \d+);/g);
  const numbered = (name) => listed(name).map((member, code) => `${member} = ${code}`);
  assert.deepEqual(numbered("FAILURE_KINDS").slice(1), constants("contracts/src/inference/InferenceMarket.sol"));
  assert.deepEqual(numbered("VERDICTS").slice(1), constants("contracts/src/libraries/PackedVerdicts.sol"));
});
