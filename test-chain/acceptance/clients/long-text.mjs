// Embeds the text in ASSAY_TEXT and a short one with public clients, as a job and in a session. Prints one JSON object.
import { ExactEvmScheme } from "@x402/evm/exact/client";
import { wrapFetchWithPayment, x402Client } from "@x402/fetch";
import OpenAI from "openai";
import { privateKeyToAccount } from "viem/accounts";
import { sessionFetch } from "./node_modules/assay-session.mjs";

const { ASSAY_URL: url, ASSAY_KEY: key, ASSAY_NETWORK: network, ASSAY_TOKEN: asset, ASSAY_TEXT: text } = process.env;
const wallet = privateKeyToAccount(key);
const client = new x402Client()
  .register(network, new ExactEvmScheme(wallet))
  .setSpendControls({ allowedAssets: [{ network, asset, maxAmountPerPayment: "1000000" }] });
const body = { model: "all-MiniLM-L6-v2", input: [text, "A short one."] };

const payingFetch = wrapFetchWithPayment(fetch, client);
const job = await new OpenAI({ apiKey: wallet.address, baseURL: `${url}/v1`, fetch: payingFetch }).embeddings.create(body);

const response = await sessionFetch(fetch, wallet, { requests: 40 })(`${url}/v1/embeddings`, {
  method: "POST",
  headers: { "content-type": "application/json" },
  body: JSON.stringify(body),
});
if (response.status !== 200) throw new Error(`${response.status}: ${await response.text()}`);
process.stdout.write(JSON.stringify({ job, session: await response.json() }));
