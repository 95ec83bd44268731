// The wallet that this browser last used here, and its current account.
import type { Hex } from "./protocol/bytes";
import { recall } from "./storage";
import { CHOSEN, type Provider, TEST_WALLET, type Wallet, wallets } from "./wallets";

export interface Connection {
  wallet: Wallet;
  account: Hex;
}

/** Never opens the wallet's window. Null if the wallet is locked or disconnected. */
async function current(): Promise<Connection | null> {
  const name = recall("localStorage", CHOSEN);
  const wallet = name === TEST_WALLET ? (await import("./test-wallet")).storedTestWallet() : wallets().find((each) => each.info.name === name);
  const accounts = (await wallet?.provider.request({ method: "eth_accounts" }).catch(() => [])) as Hex[] | undefined;
  return wallet && accounts?.[0] ? { wallet, account: accounts[0].toLowerCase() as Hex } : null;
}

/** Calls back now, and whenever the wallet or its account may have changed. */
export function followConnection(changed: (connection: Connection | null) => void): void {
  const followed = new Set<Provider>();
  let newest = 0;
  const update = async (): Promise<void> => {
    const turn = ++newest;
    const connection = await current();
    if (connection && !followed.has(connection.wallet.provider)) {
      followed.add(connection.wallet.provider);
      connection.wallet.provider.on?.("accountsChanged", () => void update());
    }
    if (turn === newest) changed(connection);
  };
  window.addEventListener(CHOSEN, () => void update());
  window.addEventListener("storage", (event) => event.key === CHOSEN && void update());
  void update();
}
