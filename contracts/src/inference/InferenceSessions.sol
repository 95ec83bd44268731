// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {Payment} from "../interfaces/AssayTypes.sol";
import {IDeviceRegistry} from "../interfaces/IDeviceRegistry.sol";
import {InferenceSession} from "../interfaces/IInferenceMarket.sol";
import {IOracleCommittee} from "../interfaces/IOracleCommittee.sol";
import {ITokenVault} from "../interfaces/ITokenVault.sol";
import {Lanes} from "../libraries/Lanes.sol";
import {InferenceAccounts} from "./InferenceAccounts.sol";
import {InferenceHash} from "./InferenceHash.sol";
import {SignatureChecker} from "@openzeppelin/contracts/utils/cryptography/SignatureChecker.sol";

/// @title Consumers' budgets in escrow
abstract contract InferenceSessions is InferenceAccounts {
    /// @dev Opening fills two storage slots, and the first charge a third.
    struct Session {
        address consumer;
        uint96 balance;
        address device;
        uint40 endsAt;
        uint48 epoch;
        Phase phase;
        uint96 charged;
        uint96 forfeited;
    }

    uint40 private constant PAUSE_S = 7 days;

    mapping(bytes32 id => Session) internal _sessions;
    uint40 public pausedUntil;

    function sessionOf(bytes32 id) external view returns (Phase, uint64, uint40, uint96, uint96) {
        Session memory s = _sessions[id];
        return (s.phase, s.epoch, s.endsAt, s.balance, s.charged);
    }

    function open(InferenceSession calldata terms, Payment calldata payment) external returns (bytes32 id) {
        if (block.timestamp <= pausedUntil) revert NewJobsArePaused();
        bytes32 structHash = InferenceHash.ofSession(terms);
        id = _digest(structHash);
        Session storage session = _sessions[id];
        if (session.phase != Phase.NONE) revert WrongPhase(id, session.phase, Phase.NONE);
        if (terms.consumer == address(0) || terms.signer == address(0)) revert ZeroAddress();
        _requireInRange("budget", terms.budget, 1, type(uint96).max);
        _requireInRange("expiry", terms.expiry, block.timestamp, block.timestamp + _params.sessionMaxS);
        (address provider,, bool active,) = IDeviceRegistry(devices).recordOf(terms.device);
        if (!active) revert DeviceNotActive(terms.device);
        _requireNotSuspended(provider);
        if (!_accounts[provider].bonded) revert NotBonded(provider);

        session.consumer = terms.consumer;
        session.balance = terms.budget;
        session.device = terms.device;
        session.endsAt = terms.expiry;
        session.epoch = uint48(IOracleCommittee(committee).currentEpoch());
        session.phase = Phase.OPEN;
        emit SessionOpened(id, terms.consumer, terms.device, terms);

        if (terms.lane == Lanes.EIP3009 || terms.lane == Lanes.DEPOSIT) {
            ITokenVault(vault).collect(terms.lane, structHash, terms.consumer, terms.budget, payment);
        } else if (terms.lane == Lanes.PRIOR_BALANCE) {
            if (!_consents(terms.consumer, id, payment.signature)) revert WrongConsumerSignature(terms.consumer);
            ITokenVault(vault).takeCredit(terms.consumer, terms.budget);
        } else {
            revert UnsupportedLane(terms.lane);
        }
    }

    function end(InferenceSession calldata terms, bytes calldata signature) external {
        bytes32 id = _digest(InferenceHash.ofSession(terms));
        Session storage session = _openSession(id);
        bytes32 digest = _digest(InferenceHash.ofClose(id));
        if (!_consents(terms.signer, digest, signature) && !_consents(terms.consumer, digest, signature)) {
            revert WrongCloseSignature(id);
        }
        if (block.timestamp >= session.endsAt) return;
        session.endsAt = uint40(block.timestamp);
        emit SessionEnded(id, session.endsAt);
    }

    function close(bytes32 id) external {
        Session storage session = _openSession(id);
        uint256 until = _chargeableUntil(session);
        if (block.timestamp <= until) revert NotYetDue(block.timestamp, until);
        uint96 rest = session.balance;
        session.balance = 0;
        session.phase = Phase.CLOSED;
        emit SessionClosed(id, session.consumer, rest);
        _refund(session.consumer, rest);
    }

    function pauseNewJobs() external {
        if (msg.sender != governor) {
            if (msg.sender != guardian) revert MayNotPause(msg.sender);
            uint256 free = uint256(pausedUntil) + PAUSE_S;
            if (block.timestamp <= free) revert PausedTooRecently(block.timestamp, free);
        }
        pausedUntil = uint40(block.timestamp) + PAUSE_S;
        emit NewJobsPaused(pausedUntil);
    }

    function resumeNewJobs() external {
        if (msg.sender != governor) revert NotGovernor(msg.sender, governor);
        if (block.timestamp <= pausedUntil) pausedUntil = uint40(block.timestamp) - 1;
        emit NewJobsResumed();
    }

    function _chargeableUntil(Session storage session) internal view returns (uint256) {
        return uint256(session.endsAt) + _params.noticeS;
    }

    /// @dev Consumers have no gas to withdraw credit, so refunds go to the wallet. A token that refuses the consumer
    /// blocks nothing: the refund becomes credit.
    function _refund(address consumer, uint96 amount) internal {
        if (amount == 0) return;
        ITokenVault(vault).giveCredit(address(this), amount);
        try ITokenVault(vault).withdraw(consumer, amount) {}
        catch {
            ITokenVault(vault).takeCredit(address(this), amount);
            ITokenVault(vault).giveCredit(consumer, amount);
        }
    }

    function _openSession(bytes32 id) private view returns (Session storage session) {
        session = _sessions[id];
        if (session.phase != Phase.OPEN) revert WrongPhase(id, session.phase, Phase.OPEN);
    }

    function _consents(address account, bytes32 digest, bytes calldata signature) private view returns (bool) {
        return msg.sender == account || SignatureChecker.isValidSignatureNowCalldata(account, digest, signature);
    }
}
