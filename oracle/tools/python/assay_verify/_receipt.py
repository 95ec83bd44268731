"""Checks everything in an inference receipt that needs no chain."""

import json
from base64 import b64decode
from dataclasses import dataclass

from ._input import Fields, require
from ._messages import AUDIT_RATIO, AUDIT_RESULT, ENCLAVE, REQUEST, RESPONSE, SESSION, TURN, Domain, Message, hash_of

FORMAT = "assay-inference-receipt/1"
AUDIT_FLAG, SEALED_FLAG = 1, 2
SURCHARGE_RULES_VERSION = 5
PASSED, FAILED = 1, 2
RESULTS_MAX = 64
SALT_BYTES = 32
REQUEST_HEX_CHARS = 2 + 5 * 64


@dataclass(frozen=True)
class Content:
    body: bytes
    output: bytes


class Receipt:
    """The constructor raises unless the receipt is consistent."""

    def __init__(self, file: Fields) -> None:
        require(file["format"] == FORMAT, f"The format is not {FORMAT}.")
        self.file = file
        self._domain = Domain(file["chainId"], file["market"])
        self._is_turn = len(file["request"]) > REQUEST_HEX_CHARS
        self.session = self._domain.read(SESSION, file["session"])
        self.request = self._domain.read(TURN if self._is_turn else REQUEST, file["request"])
        self.response = self._domain.read(RESPONSE, file["response"])
        self.id = f"0x{self.request.digest:064x}"
        self.cost = self.response["amount"] + self.response["auditFee"]
        self.content = self._read_content() if "payload" in file or "output" in file else None
        self._results = self._read_audit("result", AUDIT_RESULT)
        self._check_signatures()
        self._check_enclave()
        self._check_price()
        self._check_summary()

    def auditors(self, outcome: int | None = None) -> set[int]:
        return {signer for signer, result in self._results if outcome in (None, result["outcome"])}

    def _read_content(self) -> Content:
        payload, output = (b64decode(self.file[name], validate=True) for name in ("payload", "output"))
        salt, body = payload[:SALT_BYTES], payload[SALT_BYTES:]
        require(hash_of(payload) == self.request["payloadHash"].to_bytes(32), "The payload is not the signed one.")
        require(hash_of(salt, output) == self.response["outputHash"].to_bytes(32), "The output is not the signed one.")
        return Content(body, output)

    def _read_audit(self, field: str, struct: str) -> list[tuple[int, Message]]:
        entries = self.file["audit"].get(f"{field}s", [])
        require(len(entries) <= RESULTS_MAX, f"The audit has more than {RESULTS_MAX} {field}s.")
        signed = []
        for entry in entries:
            message = self._domain.read(struct, entry[field])
            is_about = all(message[name] == self.response[name] for name in ("request", "transcriptHash"))
            require(is_about, f"An audit {field} is about another response.")
            signed.append((message.signer(entry["signature"]), message))
        return signed

    def _check_signatures(self) -> None:
        session, request, response = self.session, self.request, self.response
        require(request["session"] == response["session"] == session.digest, "The messages name another session.")
        require(response["request"] == request.digest, "The response answers another request.")
        require(request.signer(self.file["requestSignature"]) == session["signer"], "Another key signed the request.")
        require(response.signer(self.file["responseSignature"]) == session["device"], "The device did not sign.")
        measurers = {signer for signer, _ in self._read_audit("ratio", AUDIT_RATIO)}
        require(measurers <= self.auditors(), "A ratio is not signed by an auditor.")

    def _check_enclave(self) -> None:
        if "enclave" not in self.file:
            require(not self.request["flags"] & SEALED_FLAG, "A sealed response has no enclave signature.")
            return
        enclave = self._domain.read(ENCLAVE, self.file["enclave"])
        fits = all(enclave[name] == self.session[name] for name in ("device", "model"))
        signed = self.response.signer(self.file["enclaveSignature"]) == enclave["signer"]
        require(fits and signed, "The device's enclave did not countersign the response.")

    def _price(self, cached_tokens: int) -> int:
        session, response = self.session, self.response
        saving = max(0, session["inputPrice"] - self.request["cachedPrice"]) if self._is_turn else 0
        full = session["inputPrice"] * response["inputTokens"] + session["outputPrice"] * response["outputTokens"]
        return (full - saving * cached_tokens + 999_999) // 1_000_000

    def _check_price(self) -> None:
        """Without the output, any number of cached tokens is possible."""
        amount, problem = self.response["amount"], "The charge does not follow from the signed prices."
        require(self._price(self.response["inputTokens"]) <= amount <= self._price(0), problem)
        if self._is_turn and self.content:
            require(amount == self._price(int(json.loads(self.content.output).get("cached", 0))), problem)
        flags = self.request["flags"]
        # A receipt does not hold its model's manifest, so any surcharge of up to 100 % is allowed.
        pays_surcharge = flags >> 4 >= SURCHARGE_RULES_VERSION and not flags & SEALED_FLAG
        surcharge_max = amount if pays_surcharge else 0
        require(self.response["auditFee"] <= surcharge_max or flags & AUDIT_FLAG, "No audit was requested.")
        require(self.cost <= min(self.request["amountMax"], self.session["budget"]), "The charge exceeds its limit.")

    def _check_summary(self) -> None:
        counts = {name: self.response[name] for name in ("inputTokens", "outputTokens")}
        for name, value in {"id": self.id, "cost": str(self.cost), **counts}.items():
            require(self.file[name] == value, f"The field {name} differs from the signed messages.")
        require(self.file["audit"]["state"] != "passed" or self.auditors(PASSED), "No oracle signed the stated audit.")
