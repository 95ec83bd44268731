// A wallet for networks with a faucet. Its key stays in this browser's storage, so it is only for test money.
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { request } from "./http";
import { readNetwork } from "./network";
import type { Hex } from "./protocol/bytes";
import { recall, store } from "./storage";
import { accountOf, look, type Provider, TEST_WALLET, type Wallet } from "./wallets";

const KEY = "assay:chat:test-wallet";

function walletOf(key: Hex): Wallet {
  const account = privateKeyToAccount(key);
  const provider: Provider = {
    async request({ method, params = [] }) {
      const [first, second] = Object.values(params);
      if (method === "eth_requestAccounts" || method === "eth_accounts") return [account.address];
      if (method === "eth_chainId") return readNetwork().chainId;
      if (method === "eth_signTypedData_v4") return account.signTypedData(JSON.parse(second));
      if (method === "personal_sign") return account.signMessage({ message: { raw: first } });
      throw new Error("It only signs payments. This step needs a wallet extension.");
    },
  };
  return { info: { uuid: KEY, name: TEST_WALLET, icon: "" }, provider };
}

/** Null until the chat page has made one. */
export function storedTestWallet(): Wallet | null {
  const key = recall("localStorage", KEY) as Hex | null;
  return key && walletOf(key);
}

/** Asks the faucet first if the wallet holds less than the budget. */
export async function fundedTestWallet(budget: bigint): Promise<Wallet> {
  const key = (recall("localStorage", KEY) as Hex | null) ?? generatePrivateKey();
  store("localStorage", KEY, key);
  const wallet = walletOf(key);
  const address = await accountOf(wallet);
  if ((await look(address)).balance < budget) await request("/v1/faucet", { address, dollarsOnly: true });
  return wallet;
}
