// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {JobCard, JobState} from "../interfaces/AssayTypes.sol";
import {DisputedJob} from "../interfaces/IDisputable.sol";
import {RateOutcome} from "../interfaces/IRateMarket.sol";
import {IMeteredMarket} from "../interfaces/ISettledMarket.sol";
import {IStakeManager} from "../interfaces/IStakeManager.sol";
import {JobWord} from "../job/JobWord.sol";
import {Faults} from "../libraries/Faults.sol";
import {PackedVerdicts} from "../libraries/PackedVerdicts.sol";
import {RateEnding} from "./RateEnding.sol";

/// @title Fraud and dispute handling for metered jobs: documented on ISettledMarket
/// @notice Only a job's most recent verdict can be disputed. `price` is that verdict's pay plus refund, not the job's
/// total funding. A CHECKPOINT counts as an OK for the amount that it paid. Overturning a CHECKPOINT ends the job and
/// refunds the remaining escrow immediately. `shown` is abi.encode(uint64 jobId, JobCard card, RateOutcome outcome).
abstract contract RateDisputes is RateEnding, IMeteredMarket {
    using JobWord for uint256;

    /// @dev The layout of `shown`, which is read directly from calldata.
    struct Shown {
        uint64 jobId;
        JobCard card;
        RateOutcome outcome;
    }

    uint256 private constant SHOWN_BYTES = 12 * 32;
    uint256 private constant OUTCOME_BYTES = 6 * 32;

    modifier onlySettlement() {
        if (msg.sender != settlement) revert NotSettlement(msg.sender, settlement);
        _;
    }

    function disputedJob(bytes calldata shown) external view returns (DisputedJob memory) {
        Shown calldata s = _decode(shown);
        uint256 word = _loadReported(s.jobId, s.card, s.outcome);
        JobState state = JobState.REPORTED;
        if (word.stateOf() == JobState.DISPUTED) state = JobState.DISPUTED;
        else if (block.timestamp > _held[s.jobId].until) state = JobState.FINAL;
        return _describe(s, state, word);
    }

    function collateralOf(uint64 jobId, uint96 price) external view returns (uint96 escrow, uint96 lock) {
        return (_jobs[jobId].has(JobWord.LIABLE) ? 0 : price, _lockOf(price));
    }

    function openDispute(bytes calldata shown, uint40 resolveUntil)
        external
        onlySettlement
        returns (DisputedJob memory)
    {
        Shown calldata s = _decode(shown);
        uint256 word = _loadReported(s.jobId, s.card, s.outcome);
        JobState state = word.stateOf();
        uint40 until = s.outcome.challengeUntil;
        if (state != JobState.CHECKPOINTED && state != JobState.REPORTED) revert WrongState(s.jobId, state);
        if (block.timestamp > until) revert DeadlinePassed(block.timestamp, until);
        if (resolveUntil <= until) revert ResolveTooEarly(resolveUntil, until);
        _jobs[s.jobId] = word.withState(JobState.DISPUTED);
        _held[s.jobId].until = resolveUntil;
        if (!s.outcome.last) _liabilities[s.jobId].until = _liabilityEnd(resolveUntil);
        return _describe(s, JobState.DISPUTED, word);
    }

    function resolveDispute(bytes calldata shown, uint8 code, uint96 paid, bool overdue)
        external
        onlySettlement
        returns (DisputedJob memory job_)
    {
        Shown calldata s = _decode(shown);
        uint256 word = _loadReported(s.jobId, s.card, s.outcome);
        if (word.stateOf() != JobState.DISPUTED) revert WrongState(s.jobId, word.stateOf());
        uint40 until = _held[s.jobId].until;
        if (overdue && block.timestamp <= until) revert DeadlineNotPassed(block.timestamp, until);
        job_ = _describe(s, JobState.REPORTED, word);
        if (overdue || (code == job_.code && paid == job_.paid)) {
            _held[s.jobId].until = job_.challengeUntil;
            _jobs[s.jobId] = word.withState(s.outcome.last ? JobState.REPORTED : JobState.CHECKPOINTED);
            // No verdict is accepted during a dispute, so a dispute must not use up the liability window.
            if (!s.outcome.last) _liabilities[s.jobId].until = _liabilityEnd(block.timestamp);
        } else {
            (job_.code, job_.paid, job_.challengeUntil) = (code, paid, uint40(block.timestamp) - 1);
            _overturn(s, word, job_);
        }
    }

    function takeFraud(bytes calldata shown) external onlySettlement returns (DisputedJob memory) {
        Shown calldata s = _decode(shown);
        uint64 jobId = s.jobId;
        uint256 word = _loadReported(jobId, s.card, s.outcome);
        if (word.stateOf() != JobState.REPORTED) revert WrongState(jobId, word.stateOf());
        if (s.outcome.code != PackedVerdicts.FRAUD) revert NotFraud(jobId);
        if (block.timestamp <= s.outcome.challengeUntil) {
            revert DeadlineNotPassed(block.timestamp, s.outcome.challengeUntil);
        }
        uint96 locked = _held[jobId].locked;
        if (locked == 0) revert AlreadySlashed(jobId);
        _held[jobId].locked = 0;
        uint96 forVouchers = locked - _lockOf(s.outcome.price);
        if (forVouchers > 0) _penalise(jobId, s.card, forVouchers);
        return _describe(s, JobState.FINAL, word);
    }

    /// @dev Replaces the stored outcome with `ruled`, which is final immediately and is the job's last verdict.
    function _overturn(Shown calldata s, uint256 word, DisputedJob memory ruled) private {
        uint64 jobId = s.jobId;
        if (
            !PackedVerdicts.isKnownCode(ruled.code)
                || !PackedVerdicts.isRightAmount(ruled.code, ruled.paid, ruled.price)
        ) revert WrongRuling(ruled.code, ruled.paid);
        // `close` has already refunded the consumer, so no escrow is left to pay an acquitted provider.
        if (word.has(JobWord.LIABLE)) (ruled.code, ruled.paid) = (PackedVerdicts.FAILED, 0);
        uint96 locked = _held[jobId].locked;
        bytes32 resultHash = s.outcome.resultHash;
        _held[jobId] = Held(
            0,
            ruled.challengeUntil,
            _hashOutcome(RateOutcome(ruled.code, ruled.paid, ruled.price, resultHash, ruled.challengeUntil, true))
        );
        _jobs[jobId] = word.withState(JobState.REPORTED);
        if (s.outcome.last) {
            // After an overturned FRAUD, Settlement unlocks the verdict's share with the pay. Unlock the rest.
            uint96 lock = _lockOf(ruled.price);
            if (locked > lock) IStakeManager(stake).unlock(s.card.provider, locked - lock);
            return;
        }
        delete _liabilities[jobId];
        if (ruled.code == PackedVerdicts.FRAUD && locked > 0) {
            _penalise(jobId, s.card, locked);
            locked = 0;
        }
        _endEscrow(jobId, s.card, _funds[jobId], locked);
    }

    function _penalise(uint64 jobId, JobCard calldata card, uint96 locked) private {
        (uint96 taken, uint96 insured) = IStakeManager(stake).penalise(card.provider, locked, locked);
        emit RateJobSlashed(jobId, card.provider, taken);
        Faults.note(IStakeManager(stake).insurance(), jobId, card.consumer, insured);
    }

    function _loadReported(uint64 jobId, JobCard calldata card, RateOutcome calldata outcome)
        private
        view
        returns (uint256 word)
    {
        word = _load(jobId, card);
        uint256 hash;
        uint256 size = OUTCOME_BYTES;
        assembly ("memory-safe") {
            let free := mload(0x40)
            calldatacopy(free, outcome, size)
            hash := keccak256(free, size)
        }
        if (_held[jobId].shown != uint120(hash) | 1) revert WrongBinding(jobId);
    }

    function _describe(Shown calldata s, JobState state, uint256 word) private pure returns (DisputedJob memory job_) {
        job_.jobId = s.jobId;
        job_.state = state;
        job_.code = _codeFor(s.outcome);
        job_.paid = s.outcome.paid;
        job_.price = s.outcome.price;
        job_.consumer = s.card.consumer;
        job_.provider = s.card.provider;
        job_.deviceIndex = s.card.deviceIndex;
        job_.epoch = word.epochOf();
        job_.challengeUntil = s.outcome.challengeUntil;
    }

    function _decode(bytes calldata shown) private pure returns (Shown calldata s) {
        if (shown.length != SHOWN_BYTES) revert WrongShownBytes(shown.length, SHOWN_BYTES);
        assembly ("memory-safe") {
            s := shown.offset
        }
    }

    /// @dev Maps a paying verdict to OK if it pays its whole price, and otherwise to PARTIAL. The court accepts PARTIAL
    /// only with `paid < price`.
    function _codeFor(RateOutcome calldata outcome) private pure returns (uint8) {
        uint8 code = outcome.code;
        if (!_isPayingCode(code) && code != PackedVerdicts.CHECKPOINT) return code;
        return outcome.paid == outcome.price ? PackedVerdicts.OK : PackedVerdicts.PARTIAL;
    }

    /// @dev The truncated hash of an outcome. It is never 0, so no outcome matches a job without a verdict.
    function _hashOutcome(RateOutcome memory outcome) internal pure returns (uint120) {
        return uint120(uint256(keccak256(abi.encode(outcome)))) | 1;
    }

    function _isPayingCode(uint8 code) internal pure returns (bool) {
        return code == PackedVerdicts.OK || code == PackedVerdicts.PARTIAL;
    }
}
