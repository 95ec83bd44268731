// Pays requests to Assay out of one prepaid session: docs/reference/built-in-workloads.md. Needs viem, and a wallet that signs typed data.
//
//   const pay = sessionFetch(fetch, privateKeyToAccount(key), { requests: 1000 });
//   await pay("https://coordinator.example/v1/embeddings", { method: "POST", body, headers });
import { concat, getContractAddress, hashTypedData, keccak256, pad, toHex } from "viem";

const ORDER = [
  "address consumer", "bytes32 specHash", "bytes32 offerHash", "address matcher", "bytes32 deviceClass", "uint32 regions", "uint8 grade",
  "uint8 lane", "uint96 amount", "uint96 priceMax", "uint16 feeBpsMax", "uint8 attemptsMax", "uint40 orderDeadline", "uint32 acceptWindowS",
  "uint32 runWindowS", "uint32 reportWindowS", "bytes32 resultKey", "address callback", "uint32 callbackGas", "uint64 salt",
];
const fields = (list) => list.map((each) => ({ type: each.split(" ")[0], name: each.split(" ")[1] }));
const Voucher = fields(["uint64 jobId", "address acceptor", "uint96 cumulative"]);
const Authorization = fields([
  "address from", "address to", "uint256 value", "uint256 validAfter", "uint256 validBefore", "bytes32 nonce",
]);

const decode = (header) => JSON.parse(Buffer.from(header, "base64").toString());
const encode = (message) => Buffer.from(JSON.stringify(message)).toString("base64");

/** Whether the session's transaction is still on its way to the chain. */
const isOpening = async (answer) => answer.status === 202 || (answer.status === 503 && (await answer.clone().text()).includes("SESSION_OPENING"));

/** The order as an object, from its 32-byte words. */
function orderOf(words) {
  return Object.fromEntries(
    fields(ORDER).map(({ type, name }, i) => {
      const word = "0x" + words.slice(2 + 64 * i, 66 + 64 * i);
      return [name, type === "address" ? "0x" + word.slice(26) : type === "bytes32" ? word : BigInt(word)];
    }),
  );
}

const wordsOf = (order) => concat(fields(ORDER).map(({ name }) => pad(typeof order[name] === "bigint" ? toHex(order[name]) : order[name])));

/** Throws where a price names other contracts than the address book. */
function requireKnown({ token, vault, contracts }, { asset, extra }) {
  const named = [asset, extra.vault, extra.market, extra.depositFactory, extra.depositCode];
  const known = [token, vault, ...["RateMarket", "DepositFactory", "DepositAddress"].map((name) => contracts[name].address)];
  if (named.join() !== known.join()) throw new Error(`the price names ${named}, the address book has ${known}`);
}

/** Where this one Order's money waits: nobody can move it but into its escrow, or back to its consumer. */
function depositOf({ depositFactory, depositCode }, digest, consumer, refundableAt) {
  const salt = keccak256(concat([digest, pad(consumer.address), pad(toHex(refundableAt))]));
  const clone = concat(["0x3d602d80600a3d3981f3363d3d373d3d3d363d73", depositCode, "0x5af43d82803e903d91602b57fd5bf3"]);
  return getContractAddress({ opcode: "CREATE2", from: depositFactory, salt, bytecodeHash: keccak256(clone) });
}

/** After a broken connection, the voucher may already have bought this request. Repeating it costs nothing more. */
async function sendUntilAnswered(send, payment) {
  for (let retries = 5; retries > 0; retries--) {
    try {
      const answer = await send(payment);
      if (answer.status !== 502 && !(answer.status === 503 && (await answer.clone().text()).includes("DEVICE_AWAY"))) return answer;
    } catch (error) {
      if (!(error instanceof TypeError)) throw error; // fetch reports a network failure as a TypeError
    }
    await new Promise((resolve) => setTimeout(resolve, 2000));
  }
  return send(payment);
}

/**
 * A fetch that pays. The first request opens a session for so many requests by one signature; each one after that costs
 * a signature and no transaction. `requests` bounds what this can ever spend: when they are used up it throws.
 *
 * `seconds` shortens the session, so that its unused money returns sooner.
 *
 * With `owner`, another wallet, he pays: `wallet` may then be a key that a program made for itself, which can spend this
 * one session and has no money. The chain holds it to amount, price and time, the provider to the model.
 *
 * `book` is the network's address book, as `assay deploy` writes it: with it nothing is signed for another contract.
 */
export function sessionFetch(fetch, wallet, { requests, seconds, owner, book }) {
  let opening; // promise of the session
  let count = 0;
  const unused = []; // vouchers that bought nothing

  async function pay(session, number, open) {
    const cumulative = BigInt(number) * session.price;
    const signature = await wallet.signTypedData({
      domain: session.domain, types: { Voucher }, primaryType: "Voucher",
      message: { jobId: session.jobId, acceptor: session.accepted.payTo, cumulative },
    });
    const voucher = { jobId: session.jobId.toString(), cumulative: cumulative.toString(), signature };
    return encode({ x402Version: 2, accepted: session.accepted, payload: open ? { voucher, open } : { voucher } });
  }

  async function begin(url, init) {
    const priced = await fetch(url, init);
    // While every device is busy with jobs the status is 503, and the price of a session still comes with it.
    if (!priced.headers.has("payment-required")) throw new Error(`no price in response ${priced.status}: ${await priced.text()}`);
    const accepted = decode(priced.headers.get("payment-required")).accepts.find((way) => way.scheme === "assay-session");
    if (!accepted) throw new Error("no device serves sessions with this model now");
    const { extra } = accepted;
    if (book) requireKnown(book, accepted);
    const chainId = Number(accepted.network.split(":")[1]);
    const price = BigInt(accepted.amount);
    const order = { ...orderOf(extra.order), consumer: wallet.address, amount: price * BigInt(requests), lane: owner ? 4n : 1n };
    if (seconds) order.runWindowS = BigInt(seconds);
    if (order.amount < BigInt(extra.minDeposit ?? 0)) throw new Error(`want ${extra.minDeposit} in escrow, got ${order.amount}`);
    const domain = { name: "Assay", version: "1", chainId, verifyingContract: extra.market };
    const digest = hashTypedData({ domain, types: { Order: fields(ORDER) }, primaryType: "Order", message: order });
    const until = order.orderDeadline;
    const token = { name: extra.name, version: extra.version, chainId, verifyingContract: accepted.asset };
    const sign = async (primaryType, from, to, nonce) => {
      const message = { from: from.address, to, value: order.amount, validAfter: 0n, validBefore: until, nonce };
      const signature = await from.signTypedData({ domain: token, types: { [primaryType]: Authorization }, primaryType, message });
      return { message, signature };
    };
    const open = { order: wordsOf(order), validBefore: until.toString() };
    if (owner) {
      const { message, signature } = await sign("TransferWithAuthorization", owner, depositOf(extra, digest, wallet, until), digest);
      const authorization = Object.fromEntries(Object.entries(message).map(([key, value]) => [key, value.toString()]));
      open.transfer = { authorization, signature };
    } else {
      open.signature = (await sign("ReceiveWithAuthorization", wallet, extra.vault, digest)).signature;
    }
    // A job's id: the low 63 bits of H(order hash, attempt), and bit 63 for the market of metered jobs.
    const jobId = BigInt.asUintN(63, BigInt(keccak256(concat([digest, pad("0x01")])))) | (1n << 63n);
    const session = { accepted: { ...accepted, extra: {} }, price, domain, jobId };
    return { session, open };
  }

  return async (url, init = {}) => {
    const headers = { ...init.headers, authorization: `Bearer ${wallet.address}` };
    const send = (payment) => fetch(url, { ...init, headers: { ...headers, "payment-signature": payment } });
    if (!opening) {
      let answer;
      opening = begin(url, { ...init, headers }).then(async ({ session, open }) => {
        const payment = await pay(session, 1, open);
        count = 1;
        do answer = await send(payment);
        while (await isOpening(answer)); // the same payment again, never another one
        if (answer.status >= 400 && answer.status < 500) opening = undefined; // refused unpaid: the next request opens a session
        return session;
      });
      await opening.catch((error) => {
        opening = undefined;
        throw error;
      });
      return answer;
    }
    const session = await opening;
    if (!unused.length && count >= requests) throw new Error(`the session's ${requests} requests are used up`);
    const number = unused.pop() ?? ++count;
    const answer = await sendUntilAnswered(send, await pay(session, number));
    if (!answer.ok && !(await answer.clone().text()).includes("VOUCHER_USED")) unused.push(number);
    return answer;
  };
}
