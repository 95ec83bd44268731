// Pays an x402 deposit, holds a conversation with its key, and prints each turn's cached tokens as JSON.
import { ExactEvmScheme } from "@x402/evm/exact/client";
import { wrapFetchWithPayment, x402Client } from "@x402/fetch";
import OpenAI from "openai";
import { privateKeyToAccount } from "viem/accounts";

const { ASSAY_URL: url, ASSAY_KEY: key, ASSAY_NETWORK: network, ASSAY_TOKEN: asset, CHAT_MODEL: model } = process.env;
const wallet = privateKeyToAccount(key);
const payer = new x402Client()
  .register(network, new ExactEvmScheme(wallet))
  .setSpendControls({ allowedAssets: [{ network, asset, maxAmountPerPayment: "1000000" }] });
const baseURL = `${url}/v1`;
const messages = [{ role: "system", content: "Be brief and polite. ".repeat(12) }];

const { response } = await new OpenAI({ apiKey: wallet.address, baseURL, fetch: wrapFetchWithPayment(fetch, payer) }).chat.completions
  .create({ model, messages, max_tokens: 1 }, { headers: { "Assay-Deposit": "500000" } })
  .withResponse();
const openai = new OpenAI({ apiKey: response.headers.get("Assay-Api-Key"), baseURL });
const cached = [];
for (const content of ["Name a river.", "And another?"]) {
  messages.push({ role: "user", content });
  const answer = await openai.chat.completions.create({ model, messages, max_tokens: 4 });
  messages.push({ role: "assistant", content: answer.choices[0].message.content });
  cached.push(answer.usage.prompt_tokens_details.cached_tokens);
}
await openai.post("/inference/keys/close");
process.stdout.write(JSON.stringify(cached));
