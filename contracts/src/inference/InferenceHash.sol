// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {WindowUsage} from "../interfaces/IInferenceClearing.sol";
import {AuditFailure, InferenceResponse, InferenceSession, InferenceWindow} from "../interfaces/IInferenceMarket.sol";

/// @title EIP-712 struct hashes of the inference market's messages
/// @dev No message has nested or dynamic fields, so its ABI encoding equals its EIP-712 `encodeData`.
library InferenceHash {
    bytes32 private constant SESSION = keccak256(
        "InferenceSession(address consumer,address signer,address device,bytes32 model,uint64 inputPrice,"
        "uint64 outputPrice,uint96 budget,uint8 lane,uint40 expiry,uint64 salt)"
    );
    bytes32 private constant RESPONSE = keccak256(
        "InferenceResponse(bytes32 request,bytes32 session,bytes32 outputHash,bytes32 transcriptHash,"
        "uint32 inputTokens,uint32 outputTokens,uint96 amount,uint96 auditFee)"
    );
    bytes32 private constant WINDOW = keccak256(
        "InferenceWindow(address device,bytes32 model,uint64 epoch,bytes32 root,uint32 count,bytes32 chargesHash,"
        "uint96 auditFees,uint96 amountLargest,bytes32 attestation)"
    );
    bytes32 private constant FAILURE =
        keccak256("AuditFailure(bytes32 window,bytes32 request,uint8 kind,uint32 promptTag)");
    bytes32 private constant ACK = keccak256("WindowAck(bytes32 window,bytes32 seedHash)");
    bytes32 private constant CLOSE = keccak256("SessionClose(bytes32 session)");
    bytes32 private constant FINAL = keccak256("SessionFinal(bytes32 session,uint96 total)");
    bytes32 private constant CLEARED = keccak256("Cleared(bytes32 windowsHash)");

    function ofSession(InferenceSession calldata session) internal pure returns (bytes32) {
        return keccak256(abi.encode(SESSION, session));
    }

    function ofResponse(InferenceResponse calldata response) internal pure returns (bytes32) {
        return keccak256(abi.encode(RESPONSE, response));
    }

    function ofWindow(InferenceWindow calldata window) internal pure returns (bytes32) {
        return keccak256(abi.encode(WINDOW, window));
    }

    function ofFailure(AuditFailure calldata failure) internal pure returns (bytes32) {
        return keccak256(abi.encode(FAILURE, failure));
    }

    function ofAck(bytes32 window, bytes32 seedHash) internal pure returns (bytes32) {
        return keccak256(abi.encode(ACK, window, seedHash));
    }

    function ofClose(bytes32 session) internal pure returns (bytes32) {
        return keccak256(abi.encode(CLOSE, session));
    }

    function ofFinal(bytes32 session, uint96 total) internal pure returns (bytes32) {
        return keccak256(abi.encode(FINAL, session, total));
    }

    function ofCleared(WindowUsage[] calldata windows) internal pure returns (bytes32) {
        return keccak256(abi.encode(CLEARED, keccak256(abi.encode(windows))));
    }
}
