// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title Pays out vault credit on its owner's signature, so that the owner needs no gas
/// @notice A module of the vault. It has no owner and no parameters, and holds no funds between calls.
interface ISignedWithdrawals {
    /// @notice `account` withdrew credit by signature. The vault's own `Withdrawn` event names this module instead of
    /// the account.
    event CreditWithdrawn(address indexed account, address indexed recipient, bytes32 indexed nonce, uint256 amount);

    /// @notice The withdrawal's deadline has passed. Sign a new one.
    error WithdrawalExpired(uint40 deadline);
    /// @notice The account has already made a withdrawal with this nonce.
    error WithdrawalNonceUsed(address account, bytes32 nonce);
    /// @notice The account did not sign this withdrawal for this chain and module.
    error WithdrawalNotSigned(address account);
    /// @notice The account or recipient is the token, the vault or a vault module, which is not allowed.
    error NetworkContract(address party);

    /// @notice Sends `amount` of the account's credit to `recipient`. Anyone may call it. Reverts if the deadline has
    /// passed, the nonce is used, the signature is invalid, either party is the token, the vault or a module, the
    /// amount or recipient is zero, or the credit is too small.
    /// @param nonce Any value that the account has not used. Nonces have no order.
    /// @param deadline The last second of chain time at which the signature is valid.
    /// @param signature The account's ECDSA or ERC-1271 signature over the other arguments as an EIP-712 `Withdrawal`.
    function withdraw(
        address account,
        address recipient,
        uint256 amount,
        bytes32 nonce,
        uint40 deadline,
        bytes calldata signature
    ) external;

    /// @notice Returns whether the account has made a withdrawal with this nonce.
    function isUsed(address account, bytes32 nonce) external view returns (bool);

    /// @notice Returns the TokenVault whose credit this module pays out.
    function vault() external view returns (address);
}
