// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {Payment} from "../interfaces/AssayTypes.sol";
import {InferenceSession} from "../interfaces/IInferenceMarket.sol";
import {IOracleCommittee} from "../interfaces/IOracleCommittee.sol";
import {ITokenVault} from "../interfaces/ITokenVault.sol";
import {Lanes} from "../libraries/Lanes.sol";
import {InferenceAccounts} from "./InferenceAccounts.sol";
import {InferenceHash} from "./InferenceHash.sol";

/// @title Sessions, which hold consumers' budgets in escrow
abstract contract InferenceSessions is InferenceAccounts {
    uint40 private constant PAUSE_S = 7 days;

    uint40 public pausedUntil;

    function sessionOf(bytes32 id) external view returns (Phase, uint64, uint40, uint96, uint96) {
        Session storage s = _sessions[id];
        return (s.phase, s.epoch, s.endsAt, s.balance, s.charged);
    }

    function open(InferenceSession calldata terms, Payment calldata payment) external returns (bytes32 id) {
        bytes32 structHash = InferenceHash.ofSession(terms);
        id = _createSession(terms, structHash);
        if (terms.lane == Lanes.EIP3009 || terms.lane == Lanes.DEPOSIT) {
            ITokenVault(vault).collect(terms.lane, structHash, terms.consumer, terms.budget, payment);
        } else if (terms.lane == Lanes.PRIOR_BALANCE) {
            if (!_isApprovedBy(terms.consumer, id, payment.signature)) revert WrongConsumerSignature(terms.consumer);
            ITokenVault(vault).takeCredit(terms.consumer, terms.budget);
        } else {
            revert UnsupportedLane(terms.lane);
        }
    }

    function openWithSpare(InferenceSession calldata terms, Payment calldata payment, uint96 spare)
        external
        returns (bytes32 id)
    {
        if (terms.lane != Lanes.DEPOSIT) revert UnsupportedLane(terms.lane);
        bytes32 structHash = InferenceHash.ofSession(terms);
        id = _createSession(terms, structHash);
        _sessions[id].balance += spare;
        emit SpareAdded(id, spare);
        ITokenVault(vault).collect(Lanes.DEPOSIT, structHash, terms.consumer, terms.budget + spare, payment);
    }

    function failOver(InferenceSession calldata terms, InferenceSession calldata next, bytes calldata signature)
        external
        returns (bytes32 id)
    {
        bytes32 from = _digest(InferenceHash.ofSession(terms));
        Session storage session = _sessions[from];
        id = _createSession(next, InferenceHash.ofSession(next));
        // The replaced device may have served uncharged requests, so its remaining budget stays reserved.
        uint256 reserved = terms.budget - _min(terms.budget, session.charged);
        if (
            session.settled || reserved + next.budget > session.balance || next.consumer != terms.consumer
                || next.signer != terms.signer || next.model != terms.model || next.expiry != terms.expiry
                || next.salt != uint256(terms.salt) + 1 || !_isApprovedBy(terms.signer, id, signature)
        ) revert WrongFailover(from);
        session.balance -= next.budget;
        emit SpareMoved(from, id, next.budget);
    }

    function end(InferenceSession calldata terms, bytes calldata signature) external {
        bytes32 id = _requireCloseRequest(terms, signature);
        Session storage session = _sessions[id];
        if (session.settled || block.timestamp >= session.endsAt) return;
        session.endsAt = uint40(block.timestamp);
        emit SessionEnded(id, session.endsAt);
    }

    function close(bytes32 id) external {
        Session storage session = _sessions[id];
        _requirePhase(id, session.phase, Phase.OPEN);
        _requireAfter(_chargeableUntil(session));
        uint96 rest = session.balance;
        session.balance = 0;
        session.phase = Phase.CLOSED;
        emit SessionClosed(id, session.consumer, rest);
        _refund(session.consumer, rest);
    }

    function pauseNewJobs() external {
        if (msg.sender != governor) {
            if (msg.sender != guardian) revert MayNotPause(msg.sender);
            uint256 cooldownEndsAt = uint256(pausedUntil) + PAUSE_S;
            if (block.timestamp <= cooldownEndsAt) revert PausedTooRecently(block.timestamp, cooldownEndsAt);
        }
        pausedUntil = uint40(block.timestamp) + PAUSE_S;
        emit NewJobsPaused(pausedUntil);
    }

    function resumeNewJobs() external {
        _requireGovernor();
        if (block.timestamp <= pausedUntil) pausedUntil = uint40(block.timestamp) - 1;
        emit NewJobsResumed();
    }

    /// @dev Validates and records a session. The calling function must fund it.
    function _createSession(InferenceSession calldata terms, bytes32 structHash) private returns (bytes32 id) {
        if (block.timestamp <= pausedUntil) revert NewJobsArePaused();
        id = _digest(structHash);
        Session storage session = _sessions[id];
        _requirePhase(id, session.phase, Phase.NONE);
        if (terms.consumer == address(0) || terms.signer == address(0)) revert ZeroAddress();
        _requireInRange("budget", terms.budget, 1, type(uint96).max);
        _requireInRange("expiry", terms.expiry, block.timestamp, block.timestamp + _params.sessionMaxS);
        (address provider, bool active) = _recordOf(terms.device);
        if (!active) revert DeviceNotActive(terms.device);
        _requireNotSuspended(provider);
        _requireBonded(provider);
        if (_accounts[provider].debt > _bondOf(_accounts[provider])) revert DebtExceedsBond(provider);

        session.consumer = terms.consumer;
        session.balance = terms.budget;
        session.device = terms.device;
        session.endsAt = terms.expiry;
        session.epoch = uint40(IOracleCommittee(committee).currentEpoch());
        session.phase = Phase.OPEN;
        session.coordinator = _coordinatorOf(terms.device);
        emit SessionOpened(id, terms.consumer, terms.device, terms);
    }
}
