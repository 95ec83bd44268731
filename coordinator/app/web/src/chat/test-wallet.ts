// A wallet for networks with a faucet. Its key stays in this browser's storage, so it is only for test money.
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { readNetwork } from "../network";
import type { Hex } from "../protocol/bytes";
import { recall, store } from "../storage";
import { look, type Provider, type Wallet, WalletProblem } from "../wallets";

const KEY = "assay:chat:test-wallet";

async function askFaucet(address: string): Promise<void> {
  const response = await fetch("/v1/faucet", { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ address }) });
  if (response.ok) return;
  const { detail } = await response.json().catch(() => ({}));
  throw new WalletProblem("The faucet gave no test money.", detail ?? `It answered with HTTP ${response.status}.`);
}

/** Asks the faucet first if the wallet holds less than the budget. */
export async function fundedTestWallet(budget: bigint): Promise<Wallet> {
  const key = (recall("localStorage", KEY) as Hex | null) ?? generatePrivateKey();
  store("localStorage", KEY, key);
  const account = privateKeyToAccount(key);
  const address = account.address.toLowerCase() as Hex;
  if ((await look(address)).balance < budget) await askFaucet(address);
  const provider: Provider = {
    async request({ method, params }) {
      if (method === "eth_requestAccounts") return [address];
      if (method === "eth_chainId") return readNetwork().chainId;
      if (method === "eth_signTypedData_v4") return account.signTypedData(JSON.parse(String(params?.[1])));
      throw new Error(`It does not support ${method}.`);
    },
  };
  return { info: { uuid: KEY, name: "The test wallet", icon: "" }, provider };
}
