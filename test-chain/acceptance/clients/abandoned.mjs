// Buys one answer alone, one with a deposit and one by voucher, and abandons both sessions.
// Prints the cost of the first two in base units.
import { readFileSync } from "node:fs";
import { ExactEvmScheme } from "@x402/evm/exact/client";
import { wrapFetchWithPayment, x402Client } from "@x402/fetch";
import OpenAI from "openai";
import { privateKeyToAccount } from "viem/accounts";
import { sessionFetch } from "./node_modules/assay-session.mjs";

const { ASSAY_NETWORK: url, ASSAY_KEY_FILE: keyFile, CHAT: chat } = process.env;
const { addressBook } = await (await fetch(`${url}/network.json`)).json();
const network = `eip155:${addressBook.chainId}`;
const wallet = privateKeyToAccount(readFileSync(keyFile, "utf8").trim());
const payer = new x402Client()
  .register(network, new ExactEvmScheme(wallet))
  .setSpendControls({ allowedAssets: [{ network, asset: addressBook.token, maxAmountPerPayment: "1000000" }] });
const openai = new OpenAI({ apiKey: wallet.address, baseURL: `${url}/v1`, maxRetries: 0, fetch: wrapFetchWithPayment(fetch, payer) });

const single = await openai.chat.completions.create(JSON.parse(chat));
const deposit = await openai.chat.completions.create(JSON.parse(chat), { headers: { "Assay-Deposit": "500000" } });
const embedding = await sessionFetch(fetch, wallet, { requests: 1000, seconds: 180 })(`${url}/v1/embeddings`, {
  method: "POST",
  headers: { "Content-Type": "application/json" },
  body: JSON.stringify({ model: "all-MiniLM-L6-v2", input: "Hello!" }),
});
if (!embedding.ok) throw new Error(await embedding.text());
process.stdout.write(String(BigInt(single.assay.cost) + BigInt(deposit.assay.cost)));
