// Buys embeddings with public clients, as docs/buy/x402.md shows it. Prints one JSON object.
import { decodePaymentResponseHeader, wrapFetchWithPayment, x402Client } from "@x402/fetch";
import { ExactEvmScheme } from "@x402/evm/exact/client";
import OpenAI from "openai";
import { privateKeyToAccount } from "viem/accounts";

const { ASSAY_URL: url, ASSAY_KEY: key, ASSAY_NETWORK: network, ASSAY_TOKEN: asset } = process.env;
const wallet = privateKeyToAccount(key);
const client = new x402Client()
  .register(network, new ExactEvmScheme(wallet))
  .setSpendControls({ allowedAssets: [{ network, asset, maxAmountPerPayment: "1000000" }] });
const payingFetch = wrapFetchWithPayment(fetch, client);

const started = performance.now();
const bare = await payingFetch(`${url}/v1/embeddings`, {
  method: "POST",
  headers: { "content-type": "application/json", authorization: `Bearer ${wallet.address}` },
  body: JSON.stringify({ model: "all-MiniLM-L6-v2", input: "A queen rules a land." }),
});
const text = await bare.text();
if (bare.status !== 200) throw new Error(`${bare.status}: ${text}`);
const first = JSON.parse(text);
const firstMs = performance.now() - started;

// This key names no wallet, so the coordinator learns the payer from the payment.
const openai = new OpenAI({ apiKey: "unused", baseURL: `${url}/v1`, fetch: payingFetch });
const models = await openai.models.list();
const second = await openai.embeddings.create({
  model: models.data.find((each) => each.id.startsWith("all-")).id,
  input: ["A king rules\n\na land.", "The bread is in the oven."],
});

const ordered = await payingFetch(`${url}/x402/jobs`, {
  method: "POST",
  headers: { "content-type": "application/json" },
  body: process.env.ASSAY_JOB,
});
const job = await ordered.json();

const payment = decodePaymentResponseHeader(bare.headers.get("payment-response"));
process.stdout.write(
  JSON.stringify({ models: models.data.map((each) => each.id), payment, first, second, job, firstMs: Math.round(firstMs) }),
);
