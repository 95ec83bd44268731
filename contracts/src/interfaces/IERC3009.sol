// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title The part of EIP-3009 that the vault uses
interface IERC3009 {
    /// @notice Transfers `value` from `from` to `to`, authorised by the signature of `from`. Only `to` may call, so
    /// that a front-runner cannot execute the authorisation without the receiver noticing the payment.
    /// @dev Reverts if the signature is invalid, outside its validity period or already used, or the balance is too
    /// low.
    function receiveWithAuthorization(
        address from,
        address to,
        uint256 value,
        uint256 validAfter,
        uint256 validBefore,
        bytes32 nonce,
        uint8 v,
        bytes32 r,
        bytes32 s
    ) external;
}

/// @title The EIP-3009 variant of widely used stablecoins that accepts ERC-1271 signatures of any length
interface IERC3009Bytes {
    /// @notice Same caller, effect and reverts as in IERC3009, with the signature passed as bytes.
    function receiveWithAuthorization(
        address from,
        address to,
        uint256 value,
        uint256 validAfter,
        uint256 validBefore,
        bytes32 nonce,
        bytes calldata signature
    ) external;
}
