// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IDeviceRegistry} from "../interfaces/IDeviceRegistry.sol";
import {IInferenceMarket, InferenceSession} from "../interfaces/IInferenceMarket.sol";
import {IStakeManager} from "../interfaces/IStakeManager.sol";
import {ITokenVault} from "../interfaces/ITokenVault.sol";
import {AssayHash} from "../libraries/AssayHash.sol";
import {InferenceHash} from "./InferenceHash.sol";
import {ECDSA} from "@openzeppelin/contracts/utils/cryptography/ECDSA.sol";
import {MessageHashUtils} from "@openzeppelin/contracts/utils/cryptography/MessageHashUtils.sol";
import {SignatureChecker} from "@openzeppelin/contracts/utils/cryptography/SignatureChecker.sol";

/// @title The storage and helpers that InferenceMarket and InferenceClearing share
abstract contract InferenceBook {
    /// @dev A provider's windows are numbered from 0. Windows with a number below `cleared` have finished their audits.
    /// `collected` is the part of the bond that has paid debt.
    struct Account {
        uint96 reserve;
        uint40 committed;
        uint40 cleared;
        uint32 windowsHeld;
        bool bonded;
        uint96 debt;
        uint40 suspendedUntil;
        uint96 collected;
    }

    /// @dev A session fits in three storage slots. `coordinator` is the coordinator fee's payee when the session was
    /// opened.
    struct Session {
        address consumer;
        uint96 balance;
        address device;
        uint40 endsAt;
        uint40 epoch;
        IInferenceMarket.Phase phase;
        bool settled;
        uint96 charged;
        address coordinator;
    }

    /// @dev `held` is the total charged to sessions. It includes the audit fees, so that these fees never reduce the
    /// funds available for a refund. `auditFees` also counts the audit fees of skipped sessions, so `auditFees` may
    /// exceed `held`. `cover` caps what a failed random audit forfeits. It is half of the provider's bond or own stake
    /// at the commit, whichever is less.
    struct Window {
        address device;
        uint40 committedAt;
        uint40 number;
        IInferenceMarket.Phase phase;
        address coordinator;
        uint40 epoch;
        uint32 certifiers;
        uint96 held;
        uint96 cover;
        bytes32 certificateHash;
        uint96 auditFees;
    }

    struct Coordinator {
        address payee;
        uint40 namedAt;
    }

    /// @dev The value in `_failedTotals` for a session that the window skipped and did not charge.
    uint256 internal constant SKIPPED = type(uint256).max;
    uint256 internal constant CHARGE_BYTES = 44;

    /// @notice The TokenVault that holds this market's funds.
    address public immutable vault;
    /// @notice The StakeManager that locks and slashes providers' bonds.
    address public immutable stake;
    /// @notice The DeviceRegistry that maps devices to their providers.
    address public immutable devices;
    /// @notice The OracleCommittee that verifies oracle signatures.
    address public immutable committee;
    /// @notice The account that receives the network's fee.
    address public immutable feeReceiver;
    /// @notice The contract that maps oracle keys to the operators that receive their fees.
    address public immutable oraclePay;
    /// @notice The account through which governance calls this market.
    address public immutable governor;
    /// @notice The account that may pause new sessions besides the governor, or 0 if there is none.
    address public immutable guardian;

    IInferenceMarket.Params internal _params;
    IInferenceMarket.Fees internal _fees;
    mapping(address provider => Account) internal _accounts;
    mapping(bytes32 id => Session) internal _sessions;
    mapping(bytes32 id => Window) internal _windows;
    mapping(address provider => mapping(uint256 number => bytes32 id)) internal _uncleared;
    mapping(bytes32 window => mapping(bytes32 session => uint256)) internal _failedTotals;
    mapping(address device => Coordinator) internal _coordinators;
    mapping(uint64 epoch => uint96) internal _oracleFees;

    constructor(IInferenceMarket.Wiring memory w) {
        vault = w.vault;
        stake = w.stake;
        devices = w.devices;
        committee = w.committee;
        feeReceiver = w.feeReceiver;
        oraclePay = w.oraclePay;
        governor = w.governor;
        guardian = w.guardian;
    }

    /// @dev Consumers have no gas to withdraw credit, so refunds go to their wallets. If the transfer fails, the refund
    /// becomes vault credit, so that a failed transfer cannot revert the calling function.
    function _refund(address consumer, uint96 amount) internal {
        if (amount == 0) return;
        _credit(address(this), amount);
        try ITokenVault(vault).withdraw(consumer, amount) {}
        catch {
            ITokenVault(vault).takeCredit(address(this), amount);
            _credit(consumer, amount);
        }
    }

    function _credit(address account, uint96 amount) internal {
        if (amount != 0) ITokenVault(vault).giveCredit(account, amount);
    }

    /// @dev Closes a settled session whose balance is zero, so that it needs no `close` transaction.
    function _closeIfSpent(bytes32 id, Session storage session) internal {
        if (!session.settled || session.balance != 0) return;
        session.phase = IInferenceMarket.Phase.CLOSED;
        emit IInferenceMarket.SessionClosed(id, session.consumer, 0);
    }

    /// @dev Returns the session's id. Reverts unless the session is open, and its signer or consumer is the caller or
    /// signed a `SessionClose`.
    function _requireCloseRequest(InferenceSession calldata terms, bytes calldata signature)
        internal
        view
        returns (bytes32 id)
    {
        id = _digest(InferenceHash.ofSession(terms));
        _requirePhase(id, _sessions[id].phase, IInferenceMarket.Phase.OPEN);
        bytes32 digest = _digest(InferenceHash.ofClose(id));
        if (!_isApprovedBy(terms.signer, digest, signature) && !_isApprovedBy(terms.consumer, digest, signature)) {
            revert IInferenceMarket.WrongCloseSignature(id);
        }
    }

    function _isApprovedBy(address account, bytes32 digest, bytes calldata signature) internal view returns (bool) {
        return msg.sender == account || SignatureChecker.isValidSignatureNowCalldata(account, digest, signature);
    }

    function _requireProviderOrDevice(address device) internal view returns (address) {
        (address provider, bool active) = _recordOf(device);
        if (msg.sender != provider && !(active && msg.sender == device)) {
            revert IInferenceMarket.NotProvider(msg.sender, provider);
        }
        return provider;
    }

    function _requireGovernor() internal view {
        if (msg.sender != governor) revert IInferenceMarket.NotGovernor(msg.sender, governor);
    }

    function _requireAfter(uint256 time) internal view {
        if (block.timestamp <= time) revert IInferenceMarket.NotYetDue(block.timestamp, time);
    }

    function _requireNotAfter(uint256 time) internal view {
        if (block.timestamp > time) revert IInferenceMarket.NoLongerDue(block.timestamp, time);
    }

    function _recordOf(address device) internal view returns (address provider, bool active) {
        (provider,, active,) = IDeviceRegistry(devices).recordOf(device);
    }

    /// @dev A device never changes its provider.
    function _providerOf(address device) internal view returns (address provider) {
        (provider,) = _recordOf(device);
    }

    /// @dev Falls back to the default coordinator and then to the network's fee receiver, so a provider gains nothing
    /// by naming no coordinator.
    function _coordinatorOf(address device) internal view returns (address payee) {
        payee = _coordinators[device].payee;
        if (payee == address(0)) payee = _coordinators[address(0)].payee;
        if (payee == address(0)) payee = feeReceiver;
    }

    /// @dev Returns the stake that a bonded provider has locked as its bond.
    function _bondOf(Account storage account) internal view returns (uint96) {
        return _params.bond - account.collected;
    }

    /// @dev Returns the provider's own stake, excluding unbonding stake. Delegated stake does not count, because losing
    /// it does not deter the provider.
    function _ownStakeOf(address provider) internal view returns (uint96) {
        (uint96 staked,, uint96 unbonding,) = IStakeManager(stake).stakeOf(provider);
        return staked - unbonding;
    }

    function _chargeableUntil(Session storage session) internal view returns (uint256) {
        return uint256(session.endsAt) + _params.noticeS;
    }

    /// @dev Returns the amount that a window holds, excluding its audit fees.
    function _payOf(Window storage window) internal view returns (uint96) {
        return window.held - _min(window.held, window.auditFees);
    }

    function _signer(bytes32 structHash, bytes calldata signature) internal view returns (address) {
        return ECDSA.recoverCalldata(_digest(structHash), signature);
    }

    function _digest(bytes32 structHash) internal view returns (bytes32) {
        return MessageHashUtils.toTypedDataHash(AssayHash.domainOf(address(this)), structHash);
    }

    function _requirePhase(bytes32 id, IInferenceMarket.Phase got, IInferenceMarket.Phase want) internal pure {
        if (got != want) revert IInferenceMarket.WrongPhase(id, got, want);
    }

    function _requireCharges(bytes calldata charges, bytes32 hash) internal pure {
        if (keccak256(charges) != hash || charges.length % CHARGE_BYTES != 0) revert IInferenceMarket.WrongCharges();
    }

    function _chargeAt(bytes calldata charges, uint256 offset) internal pure returns (bytes32 session, uint96 amount) {
        return (bytes32(charges[offset:]), uint96(bytes12(charges[offset + 32:])));
    }

    function _min(uint96 a, uint96 b) internal pure returns (uint96) {
        return a < b ? a : b;
    }
}
