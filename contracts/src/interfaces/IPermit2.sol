// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title The part of the canonical Permit2 (0x000000000022D473030F116dDEE9F6B43aC78BA3) that the vault uses
interface IPermit2 {
    struct TokenPermissions {
        address token;
        uint256 amount;
    }

    struct PermitTransferFrom {
        TokenPermissions permitted;
        uint256 nonce;
        uint256 deadline;
    }

    struct SignatureTransferDetails {
        address to;
        uint256 requestedAmount;
    }

    /// @notice Transfers tokens of `owner`, authorised by its signature over the permit, the spender and `witness`.
    /// Only the signed spender may call. `owner` may be an ERC-1271 wallet.
    /// @dev Reverts if the signature is invalid or expired, the nonce was used, the requested amount exceeds the
    /// permitted amount, or the transfer fails.
    function permitWitnessTransferFrom(
        PermitTransferFrom memory permit,
        SignatureTransferDetails calldata transferDetails,
        address owner,
        bytes32 witness,
        string calldata witnessTypeString,
        bytes calldata signature
    ) external;
}
