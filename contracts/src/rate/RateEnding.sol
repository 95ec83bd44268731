// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {JobCard, JobState, ShownJob} from "../interfaces/AssayTypes.sol";
import {IDeviceRegistry} from "../interfaces/IDeviceRegistry.sol";
import {IRateExits} from "../interfaces/IRateMarket.sol";
import {IStakeManager} from "../interfaces/IStakeManager.sol";
import {JobWord} from "../job/JobWord.sol";
import {RateBook} from "./RateBook.sol";

/// @title Stopping a job, closing it without a verdict, and pausing
abstract contract RateEnding is RateBook, IRateExits {
    using JobWord for uint256;

    uint40 private constant PAUSE_S = 7 days;

    function stop(uint64 jobId, JobCard calldata card) external {
        uint256 word = _load(jobId, card);
        if (!_isRunning(word)) revert WrongState(jobId, word.stateOf());
        uint40 runUntil = uint40(block.timestamp);
        if (msg.sender == card.consumer) {
            if (word.has(STOPPING)) revert AlreadyStopping(jobId);
            runUntil += NOTICE_S;
        } else if (msg.sender != card.provider) {
            revert NotParty(msg.sender);
        }
        if (runUntil > word.deadlineOf()) runUntil = word.deadlineOf();
        _jobs[jobId] = word.withDeadline(runUntil) | STOPPING;
        emit JobStopping(jobId, msg.sender, runUntil);
    }

    function close(ShownJob[] calldata jobs) external {
        for (uint256 i = 0; i < jobs.length; ++i) {
            _close(jobs[i].jobId, jobs[i].card);
        }
    }

    function _close(uint64 jobId, JobCard calldata card) private {
        uint256 word = _load(jobId, card);
        if (!_isRunning(word)) revert WrongState(jobId, word.stateOf());
        Funds memory funds = _funds[jobId];
        // A provider may close its session early, because only the provider loses pay if vouchers are unclaimed. A RATE
        // job must wait, because it may still get a verdict.
        if (!word.has(SESSION) || msg.sender != card.provider) {
            uint256 until = _closesAt(jobId, word, funds.funded);
            if (block.timestamp <= until) revert DeadlineNotPassed(block.timestamp, until);
        }
        emit RateJobClosed(jobId, funds.paid);
        uint96 unlocked = 0;
        if (!word.has(SESSION)) {
            uint40 until = _liableUntil(jobId, word);
            if (block.timestamp <= until) {
                word |= JobWord.LIABLE;
                _liabilities[jobId] = Liability(until, funds.funded - funds.paid);
                emit LockHeld(jobId, until);
            } else {
                delete _liabilities[jobId];
                unlocked = _held[jobId].locked;
            }
        }
        _jobs[jobId] = word.withState(JobState.REFUNDED);
        _endEscrow(jobId, card, funds, unlocked);
    }

    function releaseLocks(ShownJob[] calldata jobs) external {
        for (uint256 i = 0; i < jobs.length; ++i) {
            (uint64 jobId, JobCard calldata card) = (jobs[i].jobId, jobs[i].card);
            uint256 word = _jobs[jobId];
            if (word.stateOf() != JobState.REFUNDED || !word.has(JobWord.LIABLE)) continue;
            uint40 until = _liabilities[jobId].until;
            if (block.timestamp <= until) revert DeadlineNotPassed(block.timestamp, until);
            _jobs[jobId] = _load(jobId, card) & ~JobWord.LIABLE;
            uint96 locked = _held[jobId].locked;
            _held[jobId].locked = 0;
            delete _liabilities[jobId];
            emit LockReleased(jobId);
            IStakeManager(stake).unlock(card.provider, locked);
        }
    }

    function liableUntil(uint64 jobId) external view returns (uint40) {
        return _liableUntil(jobId, _jobs[jobId]);
    }

    /// @dev Refunds the remaining escrow, unlocks `locked` (the whole lock, or 0) and releases the device's job slot.
    function _endEscrow(uint64 jobId, JobCard calldata card, Funds memory funds, uint96 locked) internal {
        uint96 remaining = funds.funded - funds.paid;
        if (remaining > 0) _funds[jobId].funded = funds.paid;
        if (locked > 0) _held[jobId].locked = 0;
        _freeSlot(card.deviceIndex);
        if (locked > 0) IStakeManager(stake).unlock(card.provider, locked);
        _refund(jobId, card.consumer, remaining);
    }

    function raiseNonceFloor(address device, uint64 floor) external {
        (address provider, uint40 index,,) = IDeviceRegistry(devices).deviceOf(device);
        if (index == 0 || (msg.sender != provider && msg.sender != device)) revert NotDeviceOwner(msg.sender);
        DeviceSlot storage slot = _devices[index];
        if (floor <= slot.nonceFloor) revert FloorNotRaised(floor, slot.nonceFloor);
        slot.nonceFloor = floor;
        emit NonceFloorRaised(device, floor);
    }

    function pauseNewJobs() external {
        if (msg.sender != governor) {
            if (msg.sender != guardian) revert MayNotPause(msg.sender);
            uint256 cooldownEnd = uint256(pausedUntil) + PAUSE_S;
            if (block.timestamp <= cooldownEnd) revert PausedTooRecently(block.timestamp, cooldownEnd);
        }
        pausedUntil = uint40(block.timestamp) + PAUSE_S;
        emit NewJobsPaused(pausedUntil);
    }

    function resumeNewJobs() external {
        if (msg.sender != governor) revert NotGovernor(msg.sender, governor);
        if (block.timestamp <= pausedUntil) pausedUntil = uint40(block.timestamp) - 1;
        emit NewJobsResumed();
    }
}
