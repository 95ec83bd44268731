// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {Payment} from "./AssayTypes.sol";

/// @notice Only an ACTIVE module may take funds from other accounts. A RETIRED module can still pay out its ledger and
/// receive from other modules, because a job finishes on the modules on which it started.
enum ModuleState {
    NONE,
    PENDING, // announced; becomes ACTIVE at activeFrom
    ACTIVE,
    RETIRED // permanent
}

/// @title The only contract that holds funds
/// @notice Holds one ERC-20 token, divided into a ledger for each module (StakeManager, JobMarket, Settlement and
/// others), the credits of accounts, and the burned amount. Tokens leave only when an account withdraws its own credit.
/// A recipient that the token blocks therefore cannot block anyone else.
///
/// A module may take any account's credit and is responsible for checking that account's consent. A new module
/// therefore becomes active only moduleDelayS after the governor announces it, so that accounts can withdraw first.
///
/// Constructor: `TokenVault(address token, address governor, address permit2, address deposits, uint32 moduleDelayS,
/// address stake, address market, address settlement, address[] others)`. The initial modules are active immediately. A
/// zero permit2 or deposits disables that payment method (lane).
///
/// @dev Invariant: sum of credits + sum of ledgers + burned ≤ token.balanceOf(vault), with equality unless tokens were
/// transferred to the vault directly.
///
/// Assumptions about the token: safety fails if the vault's balance can fall without its own transfer (rebasing,
/// seizure), or if receiveWithAuthorization moves funds without `from`'s signature. Liveness fails if the token pauses
/// or blocks the vault. An incoming transfer that delivers less than requested reverts.
interface ITokenVault {
    /// @notice The address is not a module, or is not active yet.
    error NotModule(address got);
    /// @notice Only the governor may call this function.
    error NotGovernor(address got, address want);
    /// @notice The module was already announced. A retired module cannot be added again.
    error ModuleKnown(address module);
    /// @notice The module is retired, so it cannot take other accounts' funds or be retired again.
    error ModuleIsRetired(address module);
    /// @notice The payment method (lane) is unknown, or not available on this chain.
    error UnsupportedLane(uint8 got);
    /// @notice Neither the permit nor an older approval covers the payment.
    error AllowanceTooSmall(address owner, uint256 got, uint256 want);
    /// @notice An account's credit is too small.
    error CreditTooSmall(address account, uint256 got, uint256 want);
    /// @notice A module's ledger balance is too small. This is a bug in the module.
    error LedgerTooSmall(address module, uint256 got, uint256 want);
    /// @notice The vault's balance did not grow by exactly the expected amount.
    error WrongAmountReceived(uint256 got, uint256 want);
    /// @notice The payment's signature is shorter than the 65 bytes of an EIP-2612 permit signature.
    error WrongSignatureLength(uint256 got, uint256 want);
    /// @notice The amount is zero.
    error NothingToMove();
    /// @notice A contract or account is the zero address.
    error ZeroAddress();

    /// @notice A module was announced. It becomes active at `activeFrom`.
    event ModuleAdded(address indexed module, uint40 activeFrom);
    event ModuleRetired(address indexed module);
    /// @notice Tokens were deposited to an account's credit.
    event Deposited(address indexed account, uint256 amount);
    /// @notice An account withdrew `amount` of its credit to `to`.
    event Withdrawn(address indexed account, address indexed to, uint256 amount);
    /// @notice Tokens were collected from `from` into a module's ledger. `nonce` is the EIP-712 digest of the message
    /// that the payment funds, such as an Order.
    event Collected(address indexed module, address indexed from, bytes32 indexed nonce, uint256 amount);
    /// @notice An account's credit was moved to a module's ledger.
    event CreditTaken(address indexed module, address indexed account, uint256 amount);
    /// @notice Funds were moved from a module's ledger to an account's credit.
    event CreditGiven(address indexed module, address indexed account, uint256 amount);
    /// @notice Funds were moved from one module's ledger to another's.
    event LedgerMoved(address indexed from, address indexed to, uint256 amount);
    /// @notice Funds in a module's ledger were burned. The tokens stay in the vault and can never be withdrawn.
    event Burned(address indexed module, uint256 amount);

    /// @notice Returns the ERC-20 token that the vault holds.
    function token() external view returns (address);
    /// @notice Returns the initial StakeManager.
    function stake() external view returns (address);
    /// @notice Returns the initial JobMarket.
    function market() external view returns (address);
    /// @notice Returns the initial Settlement.
    function settlement() external view returns (address);
    /// @notice Returns the account that announces and retires modules. It cannot move funds directly.
    function governor() external view returns (address);
    /// @notice Returns Permit2's address, or 0 if payment through Permit2 (lane 2) is disabled.
    function permit2() external view returns (address);
    /// @notice Returns the DepositFactory, or 0 if payment through deposit addresses (lane 4) is disabled.
    function deposits() external view returns (address);
    /// @notice Returns the seconds from a module's announcement until it is active.
    function moduleDelayS() external view returns (uint32);
    /// @notice Returns a module's state and activation time, or NONE and 0 for an unknown address.
    function moduleOf(address module) external view returns (ModuleState state, uint40 activeFrom);

    /// @notice Returns the amount that `account` may withdraw.
    function creditOf(address account) external view returns (uint256);
    /// @notice Returns the balance of `module`'s ledger: the funds that the vault holds for that module.
    function ledgerOf(address module) external view returns (uint256);
    /// @notice Returns the total burned amount, which can never leave the vault.
    function burned() external view returns (uint256);
    /// @notice Returns the vault's own EIP-712 domain separator (name Assay, version 1).
    function domainSeparator() external view returns (bytes32);

    /// @notice Transfers `amount` of the caller's approved tokens to its credit. Anyone may call it. Reverts if
    /// `amount` is 0 or the vault does not receive exactly `amount`.
    function deposit(uint256 amount) external;

    /// @notice Deposits `account`'s tokens to its credit with its EIP-3009 signature. Anyone may submit it. The nonce
    /// is the digest of CreditDeposit(account, amount, salt) in the vault's domain, so an authorisation that pays for
    /// an Order cannot be redirected here.
    /// Reverts if `amount` is 0, the token rejects the authorisation, or the vault does not receive exactly `amount`.
    function depositWithAuthorization(address account, uint96 amount, uint64 salt, Payment calldata payment) external;

    /// @notice Sends `amount` of the caller's credit to `to`. Anyone may call it. Never paused. Reverts if `amount` or
    /// `to` is zero, the credit is too small, or the token transfer fails.
    function withdraw(address to, uint256 amount) external;

    /// @notice Announces a module, which is PENDING until now + moduleDelayS and then ACTIVE. Only the governor may
    /// call it. Reverts if the address is zero or was already announced.
    function addModule(address module) external;

    /// @notice Retires a module permanently. Only the governor may call it. Reverts if it is unknown or already
    /// retired.
    function retireModule(address module) external;

    /// @notice Collects `amount` from `from` into the calling module's ledger.
    /// The digest is the EIP-712 digest of `structHash` in the domain of *the caller*, so a module can only ever use
    /// payments that were signed for its own messages.
    ///
    /// | lane | payment | external call |
    /// | --- | --- | --- |
    /// | 1 EIP3009 | validAfter, validBefore; 65 bytes r‖s‖v, any other length is an ERC-1271 wallet's | the token's
    /// receiveWithAuthorization, nonce = digest |
    /// | 2 PERMIT2 | validBefore = Permit2's deadline; signature of any length | permitWitnessTransferFrom, nonce =
    /// digest, witness = structHash, which must be an Order's |
    /// | 3 EIP2612 | validBefore = the permit's deadline; 65 bytes of the permit, then module-specific data | the
    /// token's permit, whose failure is ignored, then its allowance. Binds nothing: the module has checked `from`'s
    /// signature over the message |
    /// | 4 DEPOSIT | validBefore = refundableAt | the DepositFactory: the funds at addressOf(digest, from,
    /// refundableAt) |
    ///
    /// Only an ACTIVE module may call it, or a retired module that is itself `from`. Reverts if `amount` is 0, the
    /// lane is unsupported, the payment fails, or the vault does not receive exactly `amount`.
    function collect(uint8 lane, bytes32 structHash, address from, uint256 amount, Payment calldata payment) external;

    /// @notice Moves `amount` of `account`'s credit to the caller's ledger. The module must check the account's
    /// consent. Only an ACTIVE module may call it, or a retired one for its own credit. Reverts if the credit is too
    /// small.
    function takeCredit(address account, uint256 amount) external;

    /// @notice Moves `amount` from the caller's ledger to `account`'s credit. Only an active or retired module may call
    /// it. Reverts if `account` is zero or the ledger is too small.
    function giveCredit(address account, uint256 amount) external;

    /// @notice Moves `amount` from the caller's ledger to that of `to`. Reverts unless both are modules that have
    /// reached activeFrom, retired or not, and the caller's ledger covers `amount`.
    function moveLedger(address to, uint256 amount) external;

    /// @notice Burns `amount` of the caller's ledger. Only an active or retired module may call it. Reverts if the
    /// ledger is too small.
    function burn(uint256 amount) external;
}
