// A wallet for stories: it announces itself by EIP-6963, signs and sends for real, with a viem account that lives in this process.
import { createPublicClient, createWalletClient, encodeFunctionData, http, parseAbi, toFunctionSelector } from "viem";
import { privateKeyToAccount } from "viem/accounts";

/**
 * Puts a wallet into every page of a browser context.
 *
 * `state` can be changed while the story goes on: `declines` (everything, or the one type of data that it names), `signs` (whether it can at all), `chainId`,
 * `switches` (whether it changes the chain when asked), `account` and `execute` (another one's: see safe.mjs). `asked` lists
 * what pages called, `sent` is the hash of the newest transaction. With `knowsChain` false, the chain must be added first.
 * `added` has the chain and the token that pages added.
 */
export async function putWallet(context, { key, chainId, rpc }) {
  const account = privateKeyToAccount(key);
  const client = createWalletClient({ account, transport: http(rpc) });
  const execute = (call) => client.sendTransaction({ chain: null, ...call });
  const state = { account: account.address, execute, chainId, declines: false, signs: true, switches: true, knowsChain: true, added: {}, asked: [], sent: null };
  const refuse = (code, message) => ({ error: { code, message } });
  const answers = {
    eth_requestAccounts: () => [state.account],
    eth_accounts: () => [state.account],
    eth_chainId: () => `0x${state.chainId.toString(16)}`,
    eth_getTransactionByHash: (params) => client.request({ method: "eth_getTransactionByHash", params }),
    eth_getTransactionReceipt: (params) => client.request({ method: "eth_getTransactionReceipt", params }),
    eth_sendTransaction: async ([{ from, to, data, chainId: wanted }]) => {
      if (state.declines) return refuse(4001, "User rejected the request.");
      if (Number(wanted) !== state.chainId) return refuse(-32602, "The transaction is for another chain.");
      if (from.toLowerCase() !== state.account.toLowerCase()) return refuse(4100, "another account");
      state.sent = await state.execute({ to, data });
      return state.sent;
    },
    wallet_switchEthereumChain: ([wanted]) => {
      if (!state.switches) return refuse(4001, "User rejected the request.");
      // MetaMask's phone app reports an unknown chain as an internal error.
      if (!state.knowsChain) return refuse(-32603, "Unrecognized chain ID.");
      state.chainId = Number(wanted.chainId);
      return null;
    },
    wallet_addEthereumChain: ([chain]) => {
      state.added.chain = chain;
      state.knowsChain = true;
      return null;
    },
    wallet_watchAsset: ({ options }) => {
      state.added.token = options;
      return true;
    },
    eth_call: (params) => client.request({ method: "eth_call", params }),
    personal_sign: ([raw]) => account.signMessage({ message: { raw } }),
    eth_signTypedData_v4: async ([address, text]) => {
      if (!state.signs) return refuse(4200, "no signatures here");
      if ([true, JSON.parse(text).primaryType].includes(state.declines)) return refuse(4001, "User rejected the request.");
      if (address.toLowerCase() !== account.address.toLowerCase()) return refuse(4100, "another account");
      return account.signTypedData(JSON.parse(text));
    },
  };
  await context.exposeFunction("storyWallet", async (method, params) => {
    state.asked.push(method);
    const answer = answers[method];
    const result = answer ? await answer(params ?? []) : refuse(4200, `no ${method} here`);
    return result?.error ? result : { result };
  });
  await context.addInitScript(announce);
  return state;
}

/** Sends transactions of the key's own, each mined before the next. */
function sender(key, rpc) {
  const transport = http(rpc);
  const [client, chain] = [createWalletClient({ account: privateKeyToAccount(key), transport }), createPublicClient({ transport, pollingInterval: 200 })];
  return async (call) => chain.waitForTransactionReceipt({ hash: await client.sendTransaction({ chain: null, ...call }) });
}

/** Puts money of the key's own into the network's vault, where what comes back of orders lies, too. */
export async function putCredit({ key, rpc, token, vault, money }) {
  const mined = sender(key, rpc);
  const abi = parseAbi(["function approve(address spender, uint256 value)", "function deposit(uint256 amount)"]);
  await mined({ to: token, data: encodeFunctionData({ abi, functionName: "approve", args: [vault, money] }) });
  await mined({ to: vault, data: encodeFunctionData({ abi, functionName: "deposit", args: [money] }) });
}

/** Runs `story` while the token on this Anvil has no functions of EIP-3009 for the vault: its code knows their selectors no more. */
export async function withoutAuthorisations({ rpc, token }, story) {
  const chain = createPublicClient({ transport: http(rpc) });
  const code = await chain.getCode({ address: token });
  const gone = ["authorizationState(address,bytes32)", "receiveWithAuthorization(address,address,uint256,uint256,uint256,bytes32,uint8,bytes32,bytes32)"];
  const push4 = (selector) => `63${selector.toString(16).padStart(8, "0")}`;
  const lesser = gone.map((each) => Number(toFunctionSelector(each))).reduce((rest, each) => rest.replaceAll(push4(each), push4(each + 1)), code);
  await chain.request({ method: "anvil_setCode", params: [token, lesser] });
  await story();
  await chain.request({ method: "anvil_setCode", params: [token, code] });
}

/** Runs in the page. */
function announce() {
  const provider = {
    async request({ method, params }) {
      const { result, error } = await window.storyWallet(method, params);
      if (error) throw Object.assign(new Error(error.message), { code: error.code });
      return result;
    },
  };
  const icon = "data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 8 8'%3E%3Crect width='8' height='8' rx='2' fill='%233d5a8a'/%3E%3C/svg%3E";
  const info = { uuid: "0b6f3b1e-7a0e-4f0e-9a53-3f1a5f0c9a11", name: "Story Wallet", icon, rdns: "network.assay.story" };
  const tell = () => window.dispatchEvent(new CustomEvent("eip6963:announceProvider", { detail: Object.freeze({ info, provider }) }));
  window.addEventListener("eip6963:requestProvider", tell);
  tell();
}
