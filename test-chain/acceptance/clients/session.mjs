// A session with public packages and docs/examples/session.mjs, which install.mjs puts beside them. Prints one JSON object.
import { privateKeyToAccount } from "viem/accounts";
import { sessionFetch } from "./node_modules/assay-session.mjs";

const { ASSAY_URL: url, ASSAY_KEY: key } = process.env;
const wallet = privateKeyToAccount(key);
let sent = 0;
// One response is lost on its way, and its request is repeated.
async function lossyFetch(...request) {
  const isLost = ++sent === 20;
  const response = await fetch(...request);
  if (isLost) throw new TypeError("fetch failed");
  return response;
}
const pay = sessionFetch(lossyFetch, wallet, { requests: 40 });

async function embed(input) {
  const response = await pay(`${url}/v1/embeddings`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ model: "all-MiniLM-L6-v2", input }),
  });
  if (response.status !== 200) throw new Error(`${response.status}: ${await response.text()}`);
  return response.json();
}

const first = await embed("A queen rules a land.");
const started = performance.now();
const more = await Promise.all(Array.from({ length: 39 }, (_, i) => embed(`Request number ${i}.`)));
const ms = Math.round(performance.now() - started);
const session = await (await fetch(`${url}/v1/sessions/${first.assay.session}`)).json();
process.stdout.write(JSON.stringify({ first, served: 1 + more.length, ms, session }));
