"""Prints a line for each NVSwitch: its PCIe mode, and its report and certificates in hexadecimal.

Arguments: the name of NVIDIA's library NSCQ, and a nonce of 32 bytes in hexadecimal.
"""

import ctypes
import sys
from collections.abc import Callable
from ctypes import c_char_p, c_int8, c_uint8, c_uint32, c_void_p
from typing import Any, TypeVar

MOUNT_DEVICES = 1
LABEL_BYTES = 64

T = TypeVar("T")


class SessionResult(ctypes.Structure):
    _fields_ = (("code", c_int8), ("session", c_void_p))


class Report(ctypes.Structure):
    _fields_ = (("size", c_uint32), ("content", c_uint8 * 0x2000))


class Certificates(ctypes.Structure):
    _fields_ = (("content", c_uint8 * 0x1400), ("size", c_uint32))


def as_hex(value: Report | Certificates) -> str:
    return bytes(value.content)[: value.size].hex()


def require(code: int, what: str) -> None:
    if code != 0:
        sys.exit(f"NSCQ failed with code {code} for {what}.")


class Session:
    """It ends with this process."""

    def __init__(self, name: str) -> None:
        self.library = ctypes.CDLL(name)
        self.library.nscq_session_create.restype = SessionResult
        for function in ("nscq_session_path_observe", "nscq_session_set_input", "nscq_uuid_to_label"):
            getattr(self.library, function).restype = c_int8
        created = self.library.nscq_session_create(c_uint32(MOUNT_DEVICES))
        require(created.code, "its session")
        self.handle = c_void_p(created.session)

    def observe(self, path: str, kind: Any, copy: Callable[[Any], T]) -> list[T]:
        """A value is valid only during its callback, so `copy` takes what is needed."""
        codes: list[int] = []
        values: list[T] = []

        def receive(_device: int, code: int, value: Any, _data: int) -> None:
            codes.append(code)
            if code == 0:
                values.append(copy(value))

        callback = ctypes.CFUNCTYPE(None, c_void_p, c_int8, kind, c_void_p)(receive)
        name = c_char_p(path.encode())
        codes.append(self.library.nscq_session_path_observe(self.handle, name, callback, None, c_uint32(0)))
        for code in codes:
            require(code, path)
        return values

    def label(self, uuid: int) -> str:
        text = ctypes.create_string_buffer(LABEL_BYTES)
        self.library.nscq_uuid_to_label(c_void_p(uuid), text, c_uint32(0))
        return text.value.decode()

    def describe(self, switch: str, nonce: bytes) -> str:
        require(self.library.nscq_session_set_input(self.handle, c_uint32(0), nonce, c_uint32(len(nonce))), "the nonce")
        [mode] = self.observe(f"/{switch}/config/pcie_mode", c_int8, int)
        [report] = self.observe(f"/{switch}/config/attestation_report", Report, as_hex)
        [certificates] = self.observe(f"/{switch}/config/certificate", Certificates, as_hex)
        return f"{mode} {report} {certificates}"


def main() -> None:
    session = Session(sys.argv[1])
    nonce = bytes.fromhex(sys.argv[2].removeprefix("0x"))
    switches = session.observe("/drv/nvswitch/{device}/uuid", c_void_p, session.label)
    # Nothing is printed before a failure, whose message must be the last line.
    print("\n".join([session.describe(switch, nonce) for switch in switches]))


if __name__ == "__main__":
    main()
