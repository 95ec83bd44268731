// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {JobCard, JobOutcome, JobState, SkipReason} from "../interfaces/AssayTypes.sol";
import {ITokenVault} from "../interfaces/ITokenVault.sol";
import {Delegate} from "../libraries/Delegate.sol";
import {PackedVerdicts} from "../libraries/PackedVerdicts.sol";
import {JobBook} from "./JobBook.sol";
import {JobExits} from "./JobExits.sol";
import {JobExpiring} from "./JobExpiring.sol";
import {JobOpening} from "./JobOpening.sol";
import {JobWord} from "./JobWord.sol";

/// @title JobMarket: documented on its interface, IJobMarket
contract JobMarket is JobOpening, JobExpiring {
    using JobWord for uint256;

    address private immutable EXITS;

    constructor(
        address vault_,
        address stake_,
        address devices_,
        address committee_,
        address settlement_,
        address governor_,
        address guardian_,
        Params memory params_,
        uint32 liabilityWindowS_
    )
        JobBook(
            Wiring(vault_, stake_, devices_, committee_, settlement_, governor_, guardian_), params_, liabilityWindowS_
        )
    {
        Wiring memory wiring = Wiring(vault_, stake_, devices_, committee_, settlement_, governor_, guardian_);
        EXITS = address(new JobExits(wiring, params_, liabilityWindowS_));
    }

    /// @dev Delegates all other functions (IJobExits, ISettledMarket, IEpochListener) to the immutable JobExits
    /// contract. Access control and reverts are those of the delegated function.
    fallback() external {
        Delegate.run(EXITS);
    }

    function reportVerdicts(uint64 epoch_, bytes calldata verdicts, bytes calldata cards)
        external
        onlySettlement
        returns (uint256 applied, uint256 wrongCards)
    {
        unchecked {
            uint256 count = verdicts.length / PackedVerdicts.SIZE;
            bytes memory buffer = new bytes(160);
            uint256 device = 0;
            uint256 ended = 0; // ended jobs not yet subtracted from the active count of `device`
            for (uint256 i = 0; i < count; ++i) {
                uint256 front = PackedVerdicts.frontAt(verdicts, i);
                uint64 jobId = uint64(front >> 192);
                (uint256 binding, uint256 tail) = _cardAt(cards, i, buffer);
                uint256 word = _jobs[jobId];
                SkipReason reason = _reasonToSkip(word, epoch_, front, binding, uint96(tail));
                if (reason != SkipReason.NONE) {
                    if (reason == SkipReason.WRONG_CARD) wrongCards |= 1 << i;
                    emit VerdictSkipped(jobId, reason);
                    continue;
                }
                _jobs[jobId] = _report(word, verdicts, i, front, uint96(tail), buffer);
                if (word.has(JobWord.LIABLE)) continue; // already refunded: no escrow or device slot to release
                applied |= 1 << i;
                uint256 index = uint40(tail >> 96);
                if (index != device) {
                    _freeSlots(device, ended);
                    (device, ended) = (index, 0);
                }
                ++ended;
            }
            _freeSlots(device, ended);
        }
    }

    function payOut(address account, uint256 amount) external onlySettlement {
        ITokenVault(vault).giveCredit(account, amount);
    }

    function takeFraud(uint64 jobId, JobCard calldata card, JobOutcome calldata outcome) external onlySettlement {
        uint256 word = _loadReported(jobId, card, outcome, JobState.REPORTED);
        if (!word.has(JobWord.FRAUD)) revert NotFraud(jobId);
        if (word.has(JobWord.SLASHED)) revert AlreadySlashed(jobId);
        if (block.timestamp <= word.deadlineOf()) revert DeadlineNotPassed(block.timestamp, word.deadlineOf());
        _jobs[jobId] = word | JobWord.SLASHED;
    }

    /// @dev Copies the packed JobCard at index `i` to the first 89 bytes of `buffer`, where `_report` reads it.
    /// @return binding the low 176 bits of the card's hash
    /// @return tail the card's last 32 bytes, which end in deviceIndex (40 bits) and amount (96 bits)
    function _cardAt(bytes calldata cards, uint256 i, bytes memory buffer)
        private
        pure
        returns (uint256 binding, uint256 tail)
    {
        uint256 size = JobWord.CARD_BYTES;
        assembly ("memory-safe") {
            let start := add(cards.offset, mul(i, size))
            let to := add(buffer, 32)
            calldatacopy(to, start, size)
            binding := keccak256(to, size)
            tail := calldataload(add(start, sub(size, 32)))
        }
        binding = uint176(binding);
    }

    /// @dev Emits JobReported for verdict `i`. `front` is the verdict's first 32 bytes. `buffer` must already hold the
    /// job's packed JobCard.
    /// @return reported the job's new storage word, in state REPORTED; the caller stores it
    function _report(uint256 word, bytes calldata verdicts, uint256 i, uint256 front, uint96 price, bytes memory buffer)
        private
        returns (uint256 reported)
    {
        uint8 code = uint8(front >> 184);
        uint40 challengeUntil = _nowPlus(_challengeWindowOf(price));
        uint256 cardBytes = JobWord.CARD_BYTES;
        uint256 size = PackedVerdicts.SIZE;
        bytes32 resultHash;
        uint256 binding;
        assembly ("memory-safe") {
            // Append the outcome to the card: code, paid and resultHash from the verdict, then challengeUntil.
            let verdict := add(verdicts.offset, mul(i, size))
            let to := add(add(buffer, 32), cardBytes)
            resultHash := calldataload(add(verdict, 21))
            calldatacopy(to, add(verdict, 8), 45)
            mstore(add(to, 45), shl(216, challengeUntil))
            binding := keccak256(add(buffer, 32), add(cardBytes, 50))
        }
        reported = JobWord.pack(
            JobState.REPORTED,
            code == PackedVerdicts.FRAUD ? JobWord.FRAUD | (word & (JobWord.LIABLE | JobWord.PENALISED)) : 0,
            challengeUntil,
            word.epochOf(),
            uint176(binding)
        );
        emit JobReported(uint64(front >> 192), code, uint96(front >> 88), challengeUntil, resultHash);
    }

    function _reasonToSkip(uint256 word, uint64 epoch_, uint256 front, uint256 binding, uint96 price)
        private
        view
        returns (SkipReason)
    {
        if (word == 0) return SkipReason.UNKNOWN_JOB;
        JobState state = word.stateOf();
        uint8 code = uint8(front >> 184);
        uint256 until = word.deadlineOf();
        if (state == JobState.RUNNING || state == JobState.COMMITTED) {
            if (code == PackedVerdicts.FRAUD) until += liabilityWindowS;
        } else if (state != JobState.REFUNDED || !word.has(JobWord.LIABLE) || code != PackedVerdicts.FRAUD) {
            return SkipReason.NOT_REPORTABLE;
        }
        if (word.epochOf() != epoch_) return SkipReason.OTHER_EPOCH;
        if (block.timestamp > until) return SkipReason.PAST_DEADLINE;
        if (!PackedVerdicts.isKnownCode(code)) return SkipReason.UNKNOWN_CODE;
        if (word.bindingOf() != binding) return SkipReason.WRONG_CARD;
        if (!PackedVerdicts.isRightAmount(code, uint96(front >> 88), price)) return SkipReason.WRONG_AMOUNT;
        return SkipReason.NONE;
    }

    function _freeSlots(uint256 deviceIndex, uint256 count) private {
        if (count != 0) _devices[uint40(deviceIndex)].active -= uint32(count);
    }
}
