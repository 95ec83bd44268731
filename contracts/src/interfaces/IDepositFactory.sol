// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title Deposit addresses that each hold the payment for one Order
/// @notice For payers whose wallets can only send a plain transfer, or sign a TransferWithAuthorization with a nonce of
/// their own (public x402 clients). The address is derived from the Order's EIP-712 digest, the payer (the Order's
/// consumer) and `refundableAt`, and has no private key. Funds can leave it in only two ways: `amount` of the vault's
/// token goes into that Order's escrow, or funds are refunded to the payer's address.
///
/// A payer should verify a deposit address by deriving it from the Order with `addressOf`.
///
/// Constructor: `DepositFactory(address vault)`.
interface IDepositFactory {
    /// @notice The caller is not the vault.
    error NotVault(address got, address want);
    /// @notice The vault address is zero.
    error ZeroAddress();
    /// @notice An account other than the payer requested a refund of the vault's token before time `want`.
    error RefundTooEarly(uint256 got, uint256 want);
    /// @notice The deposit address holds less than the required amount.
    error DepositTooSmall(address deposit, uint256 got, uint256 want);
    /// @notice The deposit address holds none of this token.
    error NothingToRefund(address deposit, address token);

    /// @notice An Order's payment was transferred from its deposit address to the vault.
    event DepositTaken(bytes32 indexed orderHash, address indexed payer, address deposit, uint256 amount);
    /// @notice A deposit address's remaining balance of `token` (0: the native currency) was refunded to the payer.
    event DepositRefunded(
        bytes32 indexed orderHash, address indexed payer, address deposit, address token, uint256 amount
    );

    /// @notice Returns the TokenVault, the only caller of `take`.
    function vault() external view returns (address);

    /// @notice Returns the deposit address for this Order.
    /// @param orderHash the Order's EIP-712 digest
    /// @param refundableAt chain time from which anyone may trigger a refund; the Order's deadline is a good choice
    function addressOf(bytes32 orderHash, address payer, uint40 refundableAt) external view returns (address);

    /// @notice Transfers `amount` of the vault's token to the vault, for the Order's escrow. Only the vault may call.
    /// Any excess is refunded to the payer. If the token rejects that refund, the excess stays available to `refund`.
    /// @dev Reverts if the deposit is less than `amount` or the transfer to the vault fails.
    function take(bytes32 orderHash, address payer, uint40 refundableAt, uint256 amount) external;

    /// @notice Refunds the deposit address's whole balance of `token` (0: the native currency) to the payer. The payer
    /// may call at any time. Anyone may call from `refundableAt` on, or at any time for a token other than the vault's,
    /// which no Order can use.
    /// @dev Reverts if called too early, the balance is zero, or the transfer fails.
    function refund(bytes32 orderHash, address payer, uint40 refundableAt, address token)
        external
        returns (uint256 amount);
}
