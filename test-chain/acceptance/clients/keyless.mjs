// Buys a chat with a stock x402 client that sends no API key, and checks the 402 with x402's own validator. Prints JSON.
import { decodePaymentRequiredHeader } from "@x402/core/http";
import { ExactEvmScheme } from "@x402/evm/exact/client";
import { validateDiscoveryExtension } from "@x402/extensions/bazaar";
import { decodePaymentResponseHeader, wrapFetchWithPayment, x402Client } from "@x402/fetch";
import { privateKeyToAccount } from "viem/accounts";

const { ASSAY_URL: url, ASSAY_KEY: key, ASSAY_NETWORK: network, ASSAY_TOKEN: asset, CHAT_MODEL: model } = process.env;
// The client knows only USDC by itself. The development token gets the same cap, one dollar.
const payer = new x402Client()
  .register(network, new ExactEvmScheme(privateKeyToAccount(key)))
  .setSpendControls({ allowedAssets: [{ network, asset, maxAmountPerPayment: "1000000" }] });

const route = `${url}/v1/chat/completions`;
const request = {
  method: "POST",
  headers: { "content-type": "application/json" },
  body: JSON.stringify({ model, temperature: 0, stop: ".", messages: [{ role: "user", content: "What is the capital of France?" }] }),
};
const { bazaar } = decodePaymentRequiredHeader((await fetch(route, request)).headers.get("payment-required")).extensions;
const paid = await wrapFetchWithPayment(fetch, payer)(route, request);
const answer = await paid.json();
if (!paid.ok) throw new Error(JSON.stringify(answer));
const payment = decodePaymentResponseHeader(paid.headers.get("payment-response"));
const receipt = await (await fetch(answer.assay.receipt)).json();
process.stdout.write(JSON.stringify({ discovery: validateDiscoveryExtension(bazaar), example: bazaar.info.input.body, answer, payment, receipt }));
