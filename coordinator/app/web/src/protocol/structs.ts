// The signed messages: EIP-712 structs as maps from member name to text. docs/PROTOCOL.md §1.
import { recoverAddress } from "viem/utils";
import { fail, hash, hashText, hex, join, part, uint, type Hex } from "./bytes";

export type Text = Record<string, string>;

export interface Domain {
  name: string;
  version: string;
  chainId: string;
  verifyingContract: Hex;
}

export const assayDomain = (chainId: string, verifyingContract: Hex): Domain => ({
  name: "Assay",
  version: "1",
  chainId,
  verifyingContract,
});

/** A flat struct type, from its EIP-712 signature. */
export class Struct<Member extends string = string> {
  readonly name: string;
  readonly fields: { type: string; name: string }[];

  constructor(readonly signature: string) {
    this.name = signature.slice(0, signature.indexOf("("));
    this.fields = signature
      .slice(this.name.length + 1, -1)
      .split(",")
      .map((member) => ({ type: member.split(" ")[0]!, name: member.split(" ")[1]! }));
  }

  hash(text: Text): Hex {
    return hash(hashText(this.signature), this.words(text));
  }

  /** The canonical encoding. Refuses missing, unknown and malformed members: there is one way to write a struct. */
  words(text: Text): Hex {
    if (Object.keys(text).length !== this.fields.length) {
      fail(`${this.fields.length} members of ${this.name}`, Object.keys(text).length);
    }
    return join(...this.fields.map((field) => this.word(field.type, field.name, text[field.name])));
  }

  /** Parses the canonical encoding. */
  parse(encoded: string): Record<Member, string> {
    const words = hex(encoded, 32 * this.fields.length, true);
    const members = this.fields.map(({ type, name }, i) => {
      const word = part(words, 32 * i, 32 * i + 32);
      return [name, type === "bytes32" ? word : type === "address" ? part(word, 12, 32) : String(BigInt(word))];
    });
    const text = Object.fromEntries(members) as Record<Member, string>;
    return this.words(text) === words ? text : fail(`a canonical ${this.name}`, encoded);
  }

  private word(type: string, name: string, value: string | undefined): Hex {
    if (typeof value !== "string") return fail(`${this.name}.${name}`, "nothing");
    if (type === "bytes32") return hex(value, 32, true);
    if (type === "address") return join(uint(0, 12), hex(value, 20, true));
    const bits = Number(type.slice("uint".length));
    if (!/^(0|[1-9][0-9]{0,77})$/.test(value) || BigInt(value) >> BigInt(bits) !== 0n) {
      return fail(`${this.name}.${name} as ${type} in plain digits`, value);
    }
    return uint(BigInt(value), 32);
  }

  digest(text: Text, domain: Domain): Hex {
    return hash("0x1901", separator(domain), this.hash(text));
  }

  /** As wallets want it in `eth_signTypedData_v4`. */
  typedData(message: Text, domain: Domain) {
    const chainId = Number(domain.chainId);
    return {
      domain: { ...domain, chainId },
      types: {
        EIP712Domain: [
          { name: "name", type: "string" },
          { name: "version", type: "string" },
          { name: "chainId", type: "uint256" },
          { name: "verifyingContract", type: "address" },
        ],
        [this.name]: this.fields,
      },
      primaryType: this.name,
      message,
    };
  }
}

function separator(domain: Domain): Hex {
  return hash(
    hashText("EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)"),
    hashText(domain.name),
    hashText(domain.version),
    uint(BigInt(domain.chainId), 32),
    join(uint(0, 12), domain.verifyingContract),
  );
}

const HALF_ORDER = 0x7fffffffffffffffffffffffffffffff5d576e7357a4501ddfe92f46681b20a0n;

/** The signer of 65 bytes r‖s‖v with v 27 or 28 and low s; null where it is nobody's. */
export async function signerOf(digest: Hex, signature: string): Promise<Hex | null> {
  const bytes = hex(signature, 65, true);
  const v = part(bytes, 64, 65);
  if (v !== "0x1b" && v !== "0x1c") fail("a signature with v 27 or 28", BigInt(v));
  return BigInt(part(bytes, 32, 64)) > HALF_ORDER ? null : recover(digest, bytes);
}

/** The same without a bound on s. */
export async function recover(digest: Hex, signature: Hex): Promise<Hex | null> {
  try {
    return (await recoverAddress({ hash: digest, signature })).toLowerCase() as Hex;
  } catch {
    return null;
  }
}

export const ORDER = new Struct(
  "Order(address consumer,bytes32 specHash,bytes32 offerHash,address matcher,bytes32 deviceClass,uint32 regions," +
    "uint8 grade,uint8 lane,uint96 amount,uint96 priceMax,uint16 feeBpsMax,uint8 attemptsMax,uint40 orderDeadline," +
    "uint32 acceptWindowS,uint32 runWindowS,uint32 reportWindowS,bytes32 resultKey,address callback,uint32 callbackGas," +
    "uint64 salt)",
);
export const PAYMENT = new Struct(
  "ReceiveWithAuthorization(address from,address to,uint256 value,uint256 validAfter,uint256 validBefore,bytes32 nonce)",
);
export const TRANSFER = new Struct(
  "TransferWithAuthorization(address from,address to,uint256 value,uint256 validAfter,uint256 validBefore,bytes32 nonce)",
);
export const WITHDRAWAL = new Struct("Withdrawal(address account,address recipient,uint256 amount,bytes32 nonce,uint40 deadline)");
export const REDEMPTION = new Struct("Redemption(address recipient)");
export const PERMIT = new Struct("Permit(address owner,address spender,uint256 value,uint256 nonce,uint256 deadline)");
export const QUOTE = new Struct(
  "Quote(bytes32 specHash,bytes32 offerHash,address device,uint8 grade,uint96 price,uint64 salt,uint40 validUntil)",
);
export const OFFER = new Struct(
  "Offer(address device,bytes32 deviceClass,uint8 unit,uint96 price,uint32 durationMinS,uint32 durationMaxS," +
    "uint96 volumeMax,uint16 concurrentMax,uint32 regions,uint8 grades,uint64 nonce,uint40 expiry)",
);
export const ACCEPT = new Struct("Accept(uint64 jobId,bytes32 orderHash,bytes32 offerHash,bytes32 inputRoot)");
export const WORK_COMMIT = new Struct(
  "WorkCommit(uint64 jobId,address device,bytes32 specHash,bytes32 seed,uint32 units,uint32 rows,bytes32 operandRoot," +
    "bytes32 workRoot,bytes32 plaintextRoot,bytes32 ciphertextRoot,uint32 ciphertextBytes)",
);
export const ACCEPTANCE = new Struct("Acceptance(uint64 jobId,bytes32 resultHash)");
export const REPORT = new Struct(
  "Report(uint64 epoch,uint64 seq,uint40 observedAt,uint40 validUntil,uint16 count,bytes32 verdictsHash," +
    "bytes32 evidenceRoot)",
);

const LOW_63_BITS = (1n << 63n) - 1n;

/** The id of an attempt, from 1; bit 63 says that it is paid by the second. */
export function jobId(orderHash: Hex, attempt: number, metered = false): bigint {
  if (!(attempt >= 1 && attempt <= 255)) fail("an attempt from 1 to 255", attempt);
  const low = BigInt(hash(orderHash, uint(attempt, 32))) & LOW_63_BITS;
  return metered ? low | (1n << 63n) : low;
}
