// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {JobState} from "../interfaces/AssayTypes.sol";
import {DisputedJob, IDisputable, Ruling} from "../interfaces/IDisputable.sol";
import {IDisputeCourt} from "../interfaces/IDisputeCourt.sol";
import {ITokenVault} from "../interfaces/ITokenVault.sol";
import {Bps} from "../libraries/Bps.sol";
import {PackedVerdicts} from "../libraries/PackedVerdicts.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {SafeCast} from "@openzeppelin/contracts/utils/math/SafeCast.sol";

/// @title Shared base of opening demands and appeals: parameters, bonds, and the start and end of a dispute
/// @dev OpeningDemands runs in the DisputeCourt's storage, so both must have this contract as their first base.
abstract contract CourtBook {
    /// @dev A job's dispute state. The court keeps the job DISPUTED while a demand or an appeal case is open, unless a
    /// new verdict ends the dispute or the dispute expires.
    struct Dispute {
        uint8 demands; // number of demands made so far
        uint8 openDemands;
        bool ended; // true if a new verdict ended the dispute
        bool consumerDemanded;
        uint40 challengeUntil; // challenge deadline of the last appealed verdict; identifies that verdict
        uint32 confirming; // bitmask of the panel members that voted for the appealed verdict
        uint32 opposing; // bitmask of the panel members that voted for another verdict
    }

    /// @dev Maximum number of bonds settled when a case ends, because any number of challenges can join a case. The
    /// remaining bonds are settled through `settleBond`.
    uint256 private constant BONDS_SETTLED_AT_ONCE = 8;
    /// @dev The share of a bond that is burned if the panel has no majority for or against the verdict.
    uint32 private constant NO_MAJORITY_FEE_BPS = 1_000;

    address internal immutable VAULT;
    address internal immutable SETTLEMENT;

    IDisputeCourt.Params internal _params;
    mapping(uint64 jobId => Dispute) internal _disputes;
    mapping(uint64 jobId => IDisputeCourt.Case) internal _cases;
    mapping(uint64 jobId => mapping(uint8 number => IDisputeCourt.Demand)) internal _demands;
    mapping(uint64 jobId => mapping(uint32 number => IDisputeCourt.Challenge)) internal _challenges;

    constructor(IDisputeCourt.Wiring memory wiring) {
        VAULT = wiring.vault;
        SETTLEMENT = wiring.settlement;
    }

    /// @dev Returns the bond for a job's next opening demand. The bond doubles with each earlier demand.
    function _demandBond(uint8 demands, uint96 price) internal view returns (uint96) {
        uint256 first = Math.max(_params.demandBondMin, _shareOf(price, _params.demandBondBps));
        return SafeCast.toUint96(first << demands);
    }

    function _challengeBond(uint96 price) internal view returns (uint96) {
        return SafeCast.toUint96(Math.max(_params.challengeBondMin, _shareOf(price, _params.challengeBondBps)));
    }

    /// @dev Reads the job from the settlement, checks that it can be challenged, and marks it DISPUTED if necessary.
    function _enterDispute(bytes calldata jobRecord) internal returns (DisputedJob memory job) {
        job = IDisputable(SETTLEMENT).disputedJob(jobRecord);
        if (_disputes[job.jobId].ended) revert IDisputeCourt.DisputeEnded(job.jobId);
        if (block.timestamp > job.challengeUntil) {
            revert IDisputeCourt.WindowClosed(block.timestamp, job.challengeUntil);
        }
        if (job.state == JobState.REPORTED) {
            uint256 longest = Math.max(_params.answerWindowS, _params.voteWindowS);
            IDisputable(SETTLEMENT)
                .openDispute(jobRecord, SafeCast.toUint40(job.challengeUntil + longest + _params.graceS));
        } else if (job.state != JobState.DISPUTED) {
            revert IDisputeCourt.NotDisputable(job.jobId);
        }
    }

    /// @dev Ends the dispute and upholds the verdict, unless an opening demand or an appeal case is still open.
    function _upholdIfNothingOpen(bytes calldata jobRecord, DisputedJob memory job) internal {
        if (_disputes[job.jobId].openDemands > 0 || _cases[job.jobId].open) return;
        IDisputable(SETTLEMENT).resolveDispute(jobRecord, Ruling(job.code, job.paid, address(0), 0));
    }

    /// @dev A new verdict ends the whole dispute. The bonds of open demands are refunded through `returnBond`.
    function _overturn(bytes calldata jobRecord, DisputedJob memory job, uint8 code, uint96 paid, address challenger)
        internal
    {
        _disputes[job.jobId].ended = true;
        if (_cases[job.jobId].open) _endCase(job.jobId, IDisputeCourt.BondOutcome.RETURNED);
        IDisputable(SETTLEMENT).resolveDispute(jobRecord, Ruling(code, paid, challenger, _params.rewardMax));
    }

    function _endCase(uint64 jobId, IDisputeCourt.BondOutcome outcome) internal {
        _cases[jobId].open = false;
        uint32 last = _cases[jobId].number;
        uint32 first = _challenges[jobId][last].first;
        _challenges[jobId][first].outcome = outcome;
        for (uint32 number = first; number <= last && number - first < BONDS_SETTLED_AT_ONCE; ++number) {
            _settleBond(jobId, _challenges[jobId][number], outcome);
        }
    }

    function _settleBond(uint64 jobId, IDisputeCourt.Challenge storage stored, IDisputeCourt.BondOutcome outcome)
        internal
    {
        uint96 bond = stored.bond;
        if (bond == 0) return; // already settled, or a committee member's challenge, which needs no bond
        stored.bond = 0;
        if (outcome == IDisputeCourt.BondOutcome.FORFEITED) {
            _forfeit(jobId, stored.challenger, bond, stored.counterparty);
            return;
        }
        if (outcome == IDisputeCourt.BondOutcome.CHARGED) {
            uint96 fee = Bps.up(bond, NO_MAJORITY_FEE_BPS);
            bond -= fee;
            emit IDisputeCourt.BondForfeited(jobId, stored.challenger, stored.counterparty, 0, fee);
            ITokenVault(VAULT).burn(fee);
        }
        if (bond > 0) _refundBond(jobId, stored.challenger, bond);
    }

    function _takeBond(address from, uint96 amount) internal {
        ITokenVault(VAULT).takeCredit(from, amount);
    }

    function _refundBond(uint64 jobId, address challenger, uint96 amount) internal {
        emit IDisputeCourt.BondReturned(jobId, challenger, amount);
        ITokenVault(VAULT).giveCredit(challenger, amount);
    }

    /// @dev Pays part of a lost bond to the counterparty and burns the rest. If the counterparty is the challenger
    /// itself, the whole bond is burned, so that the challenger cannot recover part of its loss.
    function _forfeit(uint64 jobId, address challenger, uint96 amount, address counterparty) internal {
        uint96 awarded = 0;
        if (counterparty != challenger) {
            awarded = uint96(Math.min(Bps.down(amount, _params.forfeitBps), _params.forfeitMax));
        }
        emit IDisputeCourt.BondForfeited(jobId, challenger, counterparty, awarded, amount - awarded);
        if (awarded > 0) ITokenVault(VAULT).giveCredit(counterparty, awarded);
        ITokenVault(VAULT).burn(amount - awarded);
    }

    function _paysProvider(uint8 code) internal pure returns (bool) {
        return code == PackedVerdicts.OK || code == PackedVerdicts.PARTIAL;
    }

    function _shareOf(uint96 price, uint32 bps) private pure returns (uint256) {
        return Math.ceilDiv(uint256(price) * bps, Bps.ONE);
    }
}
