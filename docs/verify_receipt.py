#!/usr/bin/env python3
"""Checks the receipts of Assay jobs: no network, no library, nothing of this project but two pages of docs.
    python3 docs/verify_receipt.py [--committee 0xDIGEST] RECEIPT.json ...

Written from PROTOCOL.md and reference/receipt-format.md alone. Each receipt gets one line. Exit code 0: all
accepted; 1: one refused; 2: undecided, until you name the committee that you trust. Python 3.11 or newer.
"""
import functools
import json, re, sys

# --- keccak256 (the padding before SHA-3's) and secp256k1 (SEC 1, 4.1.6: the signer follows from the signature) ---

M = (1 << 64) - 1
rotate = lambda lane, n: (lane << n | lane >> (64 - n)) & M


@functools.cache
def keccak(data):
    data += b"\x01" + bytes(135 - len(data) % 136)
    data = data[:-1] + bytes([data[-1] | 0x80])
    state = [0] * 25
    for block in range(0, len(data), 136):
        for i in range(17):
            state[i] ^= int.from_bytes(data[block + 8 * i : block + 8 * i + 8], "little")
        lfsr = 1
        for _ in range(24):
            c = [state[x] ^ state[x + 5] ^ state[x + 10] ^ state[x + 15] ^ state[x + 20] for x in range(5)]
            state = [state[i] ^ c[(i + 4) % 5] ^ rotate(c[(i + 1) % 5], 1) for i in range(25)]
            x, y, lane = 1, 0, state[1]
            for t in range(24):
                x, y = y, (2 * x + 3 * y) % 5
                state[x + 5 * y], lane = rotate(lane, (t + 1) * (t + 2) // 2 % 64), state[x + 5 * y]
            state = [state[i] ^ (~state[i // 5 * 5 + (i + 1) % 5] & state[i // 5 * 5 + (i + 2) % 5] & M) for i in range(25)]
            for j in range(7):
                state[0] ^= (lfsr & 1) << ((1 << j) - 1)
                lfsr = (lfsr << 1) ^ (0x171 if lfsr & 0x80 else 0)
    return b"".join(lane.to_bytes(8, "little") for lane in state[:4])


P = 2**256 - 2**32 - 977
N = 0xFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFEBAAEDCE6AF48A03BBFD25E8CD0364141
G = (0x79BE667EF9DCBBAC55A06295CE870B07029BFCDB2DCE28D959F2815B16F81798,
     0x483ADA7726A3C4655DA4FBFC0E1108A8FD17B448A68554199C47D08FFB10D4B8)


def add(a, b):
    if a is None or b is None:
        return a or b
    if a[0] == b[0] and (a[1] + b[1]) % P == 0:
        return None
    slope = 3 * a[0] ** 2 * pow(2 * a[1], -1, P) if a == b else (b[1] - a[1]) * pow(b[0] - a[0], -1, P)
    x = (slope**2 - a[0] - b[0]) % P
    return x, (slope * (a[0] - x) - a[1]) % P


@functools.cache
def signer(digest, signature, largest=N // 2):
    """The address that signed, of r, s and v (27 or 28); s in the lower half, but in a quorum's signatures."""
    r, s, v = int.from_bytes(signature[:32]), int.from_bytes(signature[32:64]), signature[64]
    need("signature", len(signature) == 65 and 0 < r < N and 0 < s <= largest and v in (27, 28))
    y = pow(r**3 + 7, (P + 1) // 4, P)
    need("signature", y * y % P == (r**3 + 7) % P)
    point, inverse, total = (r, y if y % 2 == v - 27 else P - y), pow(r, -1, N), None
    u1, u2 = -int.from_bytes(digest) * inverse % N, s * inverse % N
    both = add(G, point)
    for bit in range(255, -1, -1):
        total = add(add(total, total), [None, G, point, both][(u1 >> bit & 1) + 2 * (u2 >> bit & 1)])
    return "0x" + keccak(total[0].to_bytes(32) + total[1].to_bytes(32))[12:].hex()


# --- PROTOCOL.md: messages (section 1), Merkle trees (section 3) ---

TYPES = """Offer(address device,bytes32 deviceClass,uint8 unit,uint96 price,uint32 durationMinS,uint32 durationMaxS,uint96 volumeMax,uint16 concurrentMax,uint32 regions,uint8 grades,uint64 nonce,uint40 expiry)
Order(address consumer,bytes32 specHash,bytes32 offerHash,address matcher,bytes32 deviceClass,uint32 regions,uint8 grade,uint8 lane,uint96 amount,uint96 priceMax,uint16 feeBpsMax,uint8 attemptsMax,uint40 orderDeadline,uint32 acceptWindowS,uint32 runWindowS,uint32 reportWindowS,bytes32 resultKey,address callback,uint32 callbackGas,uint64 salt)
Accept(uint64 jobId,bytes32 orderHash,bytes32 offerHash,bytes32 inputRoot)
WorkCommit(uint64 jobId,address device,bytes32 specHash,bytes32 seed,uint32 units,uint32 rows,bytes32 operandRoot,bytes32 workRoot,bytes32 plaintextRoot,bytes32 ciphertextRoot,uint32 ciphertextBytes)
Report(uint64 epoch,uint64 seq,uint40 observedAt,uint40 validUntil,uint16 count,bytes32 verdictsHash,bytes32 evidenceRoot)
ReceiveWithAuthorization(address from,address to,uint256 value,uint256 validAfter,uint256 validBefore,bytes32 nonce)
EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)"""
TYPES = {line.split("(")[0]: line for line in TYPES.split("\n")}


def struct(name, message):
    """EIP-712 hashStruct of a map from member to text; a value has one way to be written."""
    fields = [field.split() for field in TYPES[name][len(name) + 1 : -1].split(",")]
    need(name, set(message) == {field for _, field in fields})
    words = [keccak(TYPES[name].encode())]
    for kind, field in fields:
        text = message[field]
        if kind == "string":
            words.append(keccak(text.encode()))
        elif kind.startswith("uint"):
            need(name, re.fullmatch("0|[1-9][0-9]*", text) and int(text) < 1 << int(kind[4:]))
            words.append(int(text).to_bytes(32))
        else:
            words.append(raw(text, 20 if kind == "address" else 32).rjust(32, b"\0"))
    return keccak(b"".join(words))


def digest(name, message, chain, contract, domain=("Assay", "1")):
    at = dict(name=domain[0], version=domain[1], chainId=chain, verifyingContract=contract)
    return keccak(b"\x19\x01" + struct("EIP712Domain", at) + struct(name, message))


def raw(text, size=None):
    need("hex", re.fullmatch("0x([0-9a-f]{2})*", text) and size in (None, len(text) // 2 - 1))
    return bytes.fromhex(text[2:])


def merkle(node, index, count, path):
    """Root of an RFC 9162 tree of count leaves, from the leaf's hash and its path."""
    if count == 1:
        return path or node
    split = 1 << (count - 1).bit_length() - 1
    if index < split:
        return keccak(b"\x01" + merkle(node, index, split, path[:-1]) + path[-1])
    return keccak(b"\x01" + path[-1] + merkle(node, index - split, count - split, path[:-1]))


def need(check, holds):
    if not holds:
        raise ValueError(check)


# --- receipt-format.md: each line binds one member to the quorum's signatures ---

CODES = ["?", "OK", "PARTIAL", "FAILED", "FRAUD", "NO_EVIDENCE", "CHECKPOINT", "INCONCLUSIVE"]
once = lambda members: dict(members) if len(dict(members)) == len(members) else need("format", False)


def verify(content, trusted=None):
    is_chat = b'"authenticated"' not in content and re.search(rb"assay-inference-receipt/|chat\.completion", content)
    need("text not checked: for an inference receipt, use assay verify or the package assay-verify", not is_chat)
    need("format", len(content) <= 1 << 18)
    receipt = json.loads(content.decode(), object_pairs_hook=once)
    r, hints, chain = receipt["authenticated"], receipt["unauthenticated"], receipt["authenticated"]["deployment"]["chainId"]
    at, order, work, c, report = r["deployment"], r["order"], r["workCommit"], r["committee"], r["report"]
    leaf, pay, metered = r["leaf"], r["payment"], "meteredMarket" in at
    # What is read below is read as text, but for these types; and each member is, so that these sizes leave no room for others.
    types = [type(part) for part in (r["attempt"], leaf["index"], leaf["path"], c["keys"], c["pins"])]
    sizes = [len(part) for part in (receipt, r, at, pay, r["offer"], r["accept"], work, leaf, report, c)]
    need("format", types + sizes == [int, int, list, list, list, 3, 11, 8 + metered, 3, 2, 2, 2, 3, 4, 4])
    need("format", receipt["format"] == "assay-receipt/1" and len(hints) <= 64)
    "".join([*hints, *hints.values()]).encode()  # fails where one is no text
    data, index, path = raw(leaf["data"], 286), leaf["index"], [raw(node, 32) for node in leaf["path"]]
    job, order_hash, offer_hash, device = data[:8], data[8:40], data[40:72], "0x" + data[72:92].hex()
    need("order", metered == job[0] >> 7)
    terms = at["meteredMarket"] if metered else at["market"]
    need("order", digest("Order", order, chain, terms) == order_hash and int(order["grade"]) == data[92])
    need("spec", keccak(r["spec"].encode()) == raw(order["specHash"]))
    number = int.from_bytes(job)
    need("job", number == int.from_bytes(keccak(order_hash + r["attempt"].to_bytes(32))) & M >> 1 | metered << 63)
    if order["lane"] == "1" and pay["signature"] != f"0x{27:0130x}":
        allowed = {"from": order["consumer"], "to": at["vault"], "value": order["amount"], "nonce": "0x" + order_hash.hex()}
        allowed |= {"validAfter": pay["validAfter"], "validBefore": pay["validBefore"]}
        paid = digest("ReceiveWithAuthorization", allowed, chain, at["token"], (at["tokenName"], at["tokenVersion"]))
        need("payment", signer(paid, raw(pay["signature"])) == order["consumer"])
    else:
        need("payment", (order["lane"] != "3" and pay["signature"] == f"0x{27:0130x}") or signer(order_hash, raw(pay["signature"])) == order["consumer"])
        need("payment", order["lane"] in ("0", "1", "3", "4") and pay["validAfter"] == pay["validBefore"] == "0")
        need("payment", at["tokenName"] + at["tokenVersion"] + at["token"] + at["vault"] == ("0x" + "00" * 20) * 2)
    for name, part, market, want in (("Offer", r["offer"], terms, offer_hash), ("Accept", r["accept"], terms, None),
                                     ("WorkCommit", work, at["market"], data[158:190])):
        signed = digest(name, part["message"], chain, market)
        need(name, want in (None, signed) and signer(signed, raw(part["signature"])) == device)
    accept, message = r["accept"]["message"], report["message"]
    need("jobId", accept["jobId"] == work["message"]["jobId"] == str(number))
    need("Accept", raw(accept["orderHash"] + accept["offerHash"][2:]) == order_hash + offer_hash)
    keys, pins, quorum = c["keys"], c["pins"], (len(c["keys"]) - 1) // 3 * 2 + 1
    need("committee", len(keys) == len(set(keys)) == len(pins) in range(4, 32, 3) and c["epoch"] == message["epoch"])
    blob = b"".join([raw(key, 20) for key in keys] + [raw(pin, 32) for pin in pins])
    head = b"assay/committee/v1" + int(chain).to_bytes(32) + raw(at["committee"], 20) + int(c["epoch"]).to_bytes(8)
    epoch = "0x" + keccak(head + bytes([len(keys), quorum]) + blob).hex()
    need("committee", c["digest"] == epoch and trusted in (None, epoch))
    packed, count, mask = raw(report["verdicts"]), int(message["count"]), int(report["bitmask"])
    verdict = packed[53 * index : 53 * index + 53]
    need("verdict", keccak(packed) == raw(message["verdictsHash"]) and 0 <= index < count == len(packed) / 53)
    need("verdict", verdict[:8] == job and verdict[21:] == data[222:254])
    promised = keccak(raw(work["message"]["ciphertextRoot"]) + raw(work["message"]["plaintextRoot"]))
    need("result", verdict[8] not in (1, 2) or promised == verdict[21:])
    need("evidence", merkle(keccak(b"\0" + data), index, count, path) == raw(message["evidenceRoot"]))
    signed, signatures = digest("Report", message, chain, at["settlement"]), raw(report["signatures"])
    signers = [key for i, key in enumerate(keys) if mask >> i & 1]
    got = [signer(signed, signatures[i : i + 64] + b"\x1b", N - 1) for i in range(0, len(signatures), 64)]
    need("quorum", report["bitmask"] == str(mask % (1 << len(keys))) and len(got) == quorum and got == signers)
    if "deletedAtS" in hints or "deletionSignature" in hints:
        line = f"Assay: input and results of order 0x{order_hash.hex()} were deleted at {(when := hints['deletedAtS'])}"
        said = signer(keccak(f"\x19Ethereum Signed Message:\n{len(line)}{line}".encode()), raw(hints["deletionSignature"]))
        need("deletion", said == order["matcher"] and when == str(max(int(when), int(message["observedAt"]))))
    paid, where = int.from_bytes(verdict[9:21]), f"committee {epoch} of the market {at['market']} on chain {chain}"
    return f"{CODES[verdict[8]]}, job 0x{job.hex()}, paid {paid}, by the {where}; text not checked"


if __name__ == "__main__":
    trusted = sys.argv[2] if sys.argv[1:2] == ["--committee"] else None
    files, code = sys.argv[3 if trusted else 1 :], 0 if trusted else 2
    for file in files:
        try:
            with open(file, "rb") as content:
                print(f"{file}: {'accepted' if trusted else 'undecided'}: {verify(content.read(1 << 19), trusted)}")
        except (ValueError, LookupError, TypeError, AttributeError, OverflowError, RecursionError, OSError) as e:
            code = 1
            print(f"{file}: refused: {e!r}")
    sys.exit(code if files else __doc__)
