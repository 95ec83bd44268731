import assert from "node:assert/strict";
import { test } from "node:test";
import { network } from "hardhat";

const { ethers } = await network.create();
const FEE = 60_000n;
const DECIDED = 2n;
const REFUNDED = 5n;

async function ask() {
  const token = await ethers.deployContract("TestToken");
  const mock = await ethers.deployContract("MockAnswerRouterV2", [token, FEE]);
  const weather = await ethers.deployContract("Weather", [mock]);
  await token.mint(weather, FEE);
  await weather.check(ethers.ZeroHash, "The streets are wet.");
  return { token, mock, weather, id: await mock.lastId() };
}

test("yes means rain", async () => {
  const { mock, weather, id } = await ask();
  await mock.answer(id, DECIDED, 1, "");
  assert.equal(await weather.rained(), true);
});

test("a refund reaches the receiver", async () => {
  const { token, mock, weather, id } = await ask();
  await ethers.provider.send("evm_increaseTime", [601]);
  await mock.refund(id);
  assert.equal(await weather.lastStatus(), REFUNDED);
  assert.equal(await token.balanceOf(weather), FEE);
});

test("a failed callback is repeated once", async () => {
  const { mock, weather, id } = await ask();
  await weather.setPaused(true);
  await mock.answer(id, DECIDED, 1, "");
  assert.equal(await mock.isCallbackDue(id), true);
  await weather.setPaused(false);
  await mock.repeatCallback(id);
  assert.equal(await weather.rained(), true);
  await assert.rejects(mock.repeatCallback(id), /NoCallbackDue/);
});
