// Prepares a wallet for this network: its chain, its token and the first dollars.
import { privateKeyToAccount } from "viem/accounts";
import { decodeAbiParameters } from "viem/utils";
import { one, say } from "../dom";
import { ApiError, request } from "../http";
import { readNetwork } from "../network";
import { calldata, type Hex } from "../protocol/bytes";
import { REDEMPTION } from "../protocol/structs";
import { ask, look, WalletProblem } from "../wallets";
import { type Action, button, dollars, onChain, run, transact } from "./actions";

const TOKEN_DECIMALS = 6;
const TEST_DOLLARS = 100_000_000n;

const addChain: Action = onChain(async (where) => say(where, "good", "Your wallet is on this network's chain."));

const addToken: Action = onChain(async (where, { wallet }) => {
  const address = readNetwork().token.verifyingContract;
  const answer = (await ask(wallet, "eth_call", [{ to: address, data: calldata("symbol()") }, "latest"], "")) as Hex;
  const [symbol] = decodeAbiParameters([{ type: "string" }], answer);
  const asset = { type: "ERC20", options: { address, symbol, decimals: TOKEN_DECIMALS } };
  if (!(await ask(wallet, "wallet_watchAsset", asset, "The token was not added."))) {
    throw new WalletProblem("The token was not added.", `You can add ${address} in the wallet's settings.`);
  }
  say(where, "good", `Your wallet shows the token ${symbol}.`);
});

const mint: Action = onChain(async (where, connection) => {
  const { account } = connection;
  const before = (await look(account)).balance;
  const call = { to: readNetwork().token.verifyingContract, data: calldata("faucet(address,uint256)", account, TEST_DOLLARS) };
  await transact(where, connection, `Mint ${dollars(TEST_DOLLARS)}.`, call, async () => (await look(account)).balance > before);
  say(where, "good", `You minted ${dollars(TEST_DOLLARS)}.`);
});

const getDollars: Action = async (where, { account }) => {
  say(where, "wait", "Getting test dollars.", "This takes one block.");
  try {
    const { money } = await request<{ money: string }>("/v1/faucet", { address: account, dollarsOnly: true });
    say(where, "good", `The faucet has sent this hour's ${dollars(money)}.`);
  } catch (e) {
    if (!(e instanceof ApiError) || e.code === "NOT_YET_INCLUDED") throw e;
    say(where, "wait", "This coordinator does not pay for the minting.", e.status === 404 ? "" : e.message, button("Mint with your own ETH", where, mint));
  }
};

/** The code is a key. It signs the recipient here, so that the coordinator cannot redirect the invitation. */
const redeem: Action = async (where, { account }) => {
  const field = one<HTMLInputElement>("#invitation");
  const key = /^invite-([0-9a-f]{64})$/.exec(field.value.trim())?.[1];
  if (!key) throw new Error("An invitation's code is invite- and 64 hexadecimal digits.");
  say(where, "wait", "Redeeming the invitation.", "This takes one block.");
  const signature = await privateKeyToAccount(`0x${key}`).sign({ hash: REDEMPTION.digest({ recipient: account }, readNetwork().token) });
  const { amount } = await request<{ amount: string }>("/v1/invitations", { recipient: account, signature });
  field.value = "";
  say(where, "good", `The invitation gave you ${dollars(amount)}.`);
};

export function offerJoining(): void {
  const where = one("#join-say");
  one("#add-chain").addEventListener("click", () => void run(where, addChain));
  one("#add-token").addEventListener("click", () => void run(where, addToken));
  one("#get-dollars").addEventListener("click", () => void run(where, getDollars));
  one("#redeem").addEventListener("submit", (event) => {
    event.preventDefault();
    void run(where, redeem);
  });
}
