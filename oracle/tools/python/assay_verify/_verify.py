"""Checks the receipt, then the text, and then the chain."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from http.client import HTTPException
from typing import Literal
from urllib.parse import urlsplit

from ._input import MALFORMED, Doubt, Refused, Saved, read_saved, require, strict_json
from ._network import ChainFacts, Network, read_chain
from ._receipt import FAILED, SEALED_FLAG, Receipt
from ._text import check_answer, check_model, check_prompt

Outcome = Literal["accepted", "rejected", "undecided"]
Document = str | bytes | Mapping[str, object] | Sequence[Mapping[str, object]]

UNTRUSTED = "Nothing ties this device to a network that you trust"
# Anyone can name an ordinary key as the enclave, so a sealed receipt is never accepted here.
TEE_UNCHECKED = (
    "Not checked: the TEE's evidence, and with it the hardware, the application and the weights. "
    "Use assay verify with --attestation-policy or --on-chain."
)


@dataclass(frozen=True)
class CheckedText:
    signed_bytes: bool = False
    """The receipt holds the prompt and the output that were signed."""
    answer: bool = False
    """The response shows that output."""
    prompt: bool = False
    """The buyer's own request is the signed one."""
    model: bool = False
    """That request names the signed model by its id."""


@dataclass(frozen=True)
class Signed:
    """From the signed messages. The cost is in token base units."""

    id: str
    consumer: str
    device: str
    model: str
    cost: int


@dataclass(frozen=True)
class Verdict:
    outcome: Outcome
    reason: str
    """What failed, or what the device and the network are trusted by."""
    text_checked: CheckedText = CheckedText()
    signed: Signed | None = None

    def __bool__(self) -> bool:
        raise TypeError("Read a verdict's outcome and text_checked.")


def verify(response: Document, *, network: Network | None = None, request: Document | None = None) -> Verdict:
    """Verifies a paid response, a list of its chunks, its server-sent events, or a receipt alone.

    Without the `network` that you trust, no receipt is accepted. `request` is the request that you sent.
    """
    try:
        saved = read_saved(_as_text(response))
        receipt = Receipt(saved.receipt)
        text, doubts = _check_text(saved, receipt, request)
        outcome, reason = _check_network(receipt, network)
    except Doubt as doubt:
        return Verdict("undecided", str(doubt))
    except Refused as error:
        return Verdict("rejected", str(error))
    except MALFORMED as error:
        return Verdict("rejected", f"The input is malformed: {type(error).__name__}: {error}")
    if receipt.request["flags"] & SEALED_FLAG:
        doubts.append(TEE_UNCHECKED)
    if doubts:
        outcome, reason = "undecided", " ".join([*doubts, reason])
    consumer, device = (f"0x{receipt.session[name]:040x}" for name in ("consumer", "device"))
    model = f"0x{receipt.session['model']:064x}"
    return Verdict(outcome, reason, text, Signed(receipt.id, consumer, device, model, receipt.cost))


def _as_text(document: Document) -> str:
    if isinstance(document, bytes):
        return document.decode()
    return document if isinstance(document, str) else json.dumps(document)


def _check_text(saved: Saved, receipt: Receipt, request: Document | None) -> tuple[CheckedText, list[str]]:
    text = CheckedText(signed_bytes=receipt.content is not None)
    doubts = []
    if receipt.content is not None and any("choices" in part for part in saved.parts):
        try:
            check_answer(saved, receipt.content, rules_version=receipt.request["flags"] >> 4)
            text = replace(text, answer=True)
        except Doubt as doubt:
            doubts.append(str(doubt))
    if request is not None:
        own = strict_json(_as_text(request))
        text = replace(text, model=check_model(own, receipt.session["model"]))
        try:
            check_prompt(own, receipt.content)
            text = replace(text, prompt=True)
        except Doubt as doubt:
            doubts.append(str(doubt))
    return text, doubts


def _check_network(receipt: Receipt, network: Network | None) -> tuple[Outcome, str]:
    if network is None:
        return "undecided", f"{UNTRUSTED}: none was given."
    market = receipt.file["market"]
    is_ours = receipt.file["chainId"] == network.chain_id and market in (network.market, *network.previous_markets)
    require(is_ours, "The receipt belongs to another network.")
    cause = "the network has no HTTP endpoint in rpc"
    for endpoint in (url for url in network.rpc if url.startswith(("http:", "https:"))):
        try:
            chain = read_chain(endpoint, network, market, receipt.session.digest, receipt.request.digest)
        except (OSError, HTTPException, *MALFORMED) as error:
            cause = f"the chain could not be read ({error})"
            continue
        _check_on_chain(receipt, chain)
        return "accepted", f"{urlsplit(endpoint).hostname} shows this device's session in the network {network.id}."
    return "undecided", f"{UNTRUSTED}: {cause}."


def _check_on_chain(receipt: Receipt, chain: ChainFacts) -> None:
    require(chain.is_opened, "The session was never opened on chain.")
    require(receipt.auditors() <= chain.oracles, "An auditor is not in the session's committee.")
    faulty_max = (len(chain.oracles) - 1) // 3
    require(not chain.is_refunded and len(receipt.auditors(FAILED)) <= faulty_max, "The response failed its audit.")
    require(receipt.file["audit"]["state"] != "failed", "The receipt states a failure that the chain does not have.")
