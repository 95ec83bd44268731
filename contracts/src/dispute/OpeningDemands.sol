// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {JobState, WorkCommit} from "../interfaces/AssayTypes.sol";
import {IDeviceRegistry} from "../interfaces/IDeviceRegistry.sol";
import {DisputedJob, IDisputable} from "../interfaces/IDisputable.sol";
import {EntryOpening, IDisputeCourt} from "../interfaces/IDisputeCourt.sol";
import {AssayHash} from "../libraries/AssayHash.sol";
import {GemmOpening} from "../libraries/GemmOpening.sol";
import {PackedVerdicts} from "../libraries/PackedVerdicts.sol";
import {CourtBook} from "./CourtBook.sol";
import {ECDSA} from "@openzeppelin/contracts/utils/cryptography/ECDSA.sol";
import {MessageHashUtils} from "@openzeppelin/contracts/utils/cryptography/MessageHashUtils.sol";

/// @title Opening demands: the court recomputes one entry of matrix work. Documented on IDisputeCourt
/// @dev The DisputeCourt creates this contract and runs it by delegatecall, so it must declare no storage of its own.
/// A direct call cannot change anything, because the settlement and the vault accept only the court.
contract OpeningDemands is CourtBook {
    address private immutable MARKET;
    address private immutable DEVICES;

    constructor(IDisputeCourt.Wiring memory wiring) CourtBook(wiring) {
        MARKET = wiring.market;
        DEVICES = wiring.devices;
    }

    function demandOpening(
        bytes calldata shown,
        WorkCommit calldata commit,
        bytes calldata deviceSignature,
        uint32 round,
        uint32 i,
        uint32 j
    ) external returns (uint8 number) {
        DisputedJob memory job = _enterDispute(shown);
        bytes32 commitHash = _requireWork(job, commit, deviceSignature, round, i, j);
        uint96 bond = _nextBond(job);
        number = _disputes[job.jobId].demands++;
        _disputes[job.jobId].openDemands += 1;
        uint40 answerUntil = uint40(block.timestamp) + _params.answerWindowS;
        _demands[job.jobId][number] = IDisputeCourt.Demand(
            msg.sender, bond, commitHash, answerUntil, round, i, j, IDisputeCourt.DemandStatus.OPEN
        );
        emit IDisputeCourt.OpeningDemanded(job.jobId, number, msg.sender, commitHash, round, i, j, bond, answerUntil);
        _takeBond(msg.sender, bond);
    }

    function answerOpening(
        bytes calldata shown,
        uint8 number,
        WorkCommit calldata commit,
        EntryOpening calldata opening
    ) external {
        DisputedJob memory job = IDisputable(SETTLEMENT).disputedJob(shown);
        IDisputeCourt.Demand storage demand = _requireOpenDemand(job, number);
        if (block.timestamp > demand.answerUntil) {
            revert IDisputeCourt.DeadlinePassed(block.timestamp, demand.answerUntil);
        }
        bytes32 commitHash = _hashCommit(commit);
        if (commitHash != demand.commitHash) revert IDisputeCourt.WrongCommit(commitHash, demand.commitHash);
        (int256 got, int256 want) = GemmOpening.check(commit, demand.round, demand.i, demand.j, opening);
        emit IDisputeCourt.OpeningAnswered(job.jobId, number, got, want);
        if (got != want) {
            _ruleForChallenger(shown, job, demand);
            return;
        }
        demand.status = IDisputeCourt.DemandStatus.ANSWERED;
        _disputes[job.jobId].openDemands -= 1;
        _forfeit(job.jobId, demand.challenger, demand.bond, job.provider);
        _upholdIfNothingOpen(shown, job);
    }

    function closeSilent(bytes calldata shown, uint8 number) external {
        DisputedJob memory job = IDisputable(SETTLEMENT).disputedJob(shown);
        IDisputeCourt.Demand storage demand = _requireOpenDemand(job, number);
        if (block.timestamp <= demand.answerUntil) {
            revert IDisputeCourt.DeadlineNotPassed(block.timestamp, demand.answerUntil);
        }
        emit IDisputeCourt.OpeningWithheld(job.jobId, number);
        _ruleForChallenger(shown, job, demand);
    }

    function proveWrongEntry(
        bytes calldata shown,
        WorkCommit calldata commit,
        bytes calldata deviceSignature,
        uint32 round,
        uint32 i,
        uint32 j,
        EntryOpening calldata opening
    ) external {
        DisputedJob memory job = _enterDispute(shown);
        _requireWork(job, commit, deviceSignature, round, i, j);
        (int256 got, int256 want) = GemmOpening.check(commit, round, i, j, opening);
        if (got == want) revert IDisputeCourt.EntryIsRight(got);
        emit IDisputeCourt.WrongEntryProven(job.jobId, msg.sender, round, i, j, got, want);
        _overturn(shown, job, PackedVerdicts.FRAUD, 0, msg.sender);
    }

    function returnBond(bytes calldata shown, uint8 number) external {
        DisputedJob memory job = IDisputable(SETTLEMENT).disputedJob(shown);
        Dispute storage dispute = _disputes[job.jobId];
        IDisputeCourt.Demand storage demand = _demands[job.jobId][number];
        if (demand.status != IDisputeCourt.DemandStatus.OPEN) {
            revert IDisputeCourt.WrongDemandStatus(job.jobId, number, demand.status);
        }
        // The bond is refundable if a new verdict ended the dispute, or if the dispute expired at the settlement.
        if (!dispute.ended && job.state == JobState.DISPUTED) revert IDisputeCourt.StillDisputed(job.jobId);
        demand.status = IDisputeCourt.DemandStatus.RETURNED;
        dispute.openDemands -= 1;
        _refundBond(job.jobId, demand.challenger, demand.bond);
    }

    /// @dev Returns the bond for the caller's demand. The consumer's first demand is exempt from the demand limit and
    /// costs the initial bond, so an accomplice of the provider cannot block that demand or raise its bond.
    function _nextBond(DisputedJob memory job) private returns (uint96) {
        Dispute storage dispute = _disputes[job.jobId];
        if (msg.sender == job.consumer && !dispute.consumerDemanded) {
            dispute.consumerDemanded = true;
            return _demandBond(0, job.price);
        }
        if (dispute.demands >= _params.demandsMax) {
            revert IDisputeCourt.TooManyDemands(job.jobId, _params.demandsMax);
        }
        return _demandBond(dispute.demands, job.price);
    }

    function _ruleForChallenger(bytes calldata jobRecord, DisputedJob memory job, IDisputeCourt.Demand storage demand)
        private
    {
        demand.status = IDisputeCourt.DemandStatus.WON;
        _disputes[job.jobId].openDemands -= 1;
        _refundBond(job.jobId, demand.challenger, demand.bond);
        _overturn(jobRecord, job, PackedVerdicts.FRAUD, 0, demand.challenger);
    }

    function _requireOpenDemand(DisputedJob memory job, uint8 number)
        private
        view
        returns (IDisputeCourt.Demand storage demand)
    {
        if (_disputes[job.jobId].ended) revert IDisputeCourt.DisputeEnded(job.jobId);
        demand = _demands[job.jobId][number];
        if (demand.status != IDisputeCourt.DemandStatus.OPEN) {
            revert IDisputeCourt.WrongDemandStatus(job.jobId, number, demand.status);
        }
        if (job.state != JobState.DISPUTED) revert IDisputeCourt.NotDisputable(job.jobId);
    }

    /// @dev Checks that the verdict pays the provider, that the matrix entry exists, and that the job's device signed
    /// `commit` for this job. Any commitment that the device signed for this job can be disputed.
    function _requireWork(
        DisputedJob memory job,
        WorkCommit calldata commit,
        bytes calldata deviceSignature,
        uint32 round,
        uint32 i,
        uint32 j
    ) private view returns (bytes32 commitHash) {
        if (!_paysProvider(job.code)) {
            revert IDisputeCourt.VerdictPaysNothing(job.jobId, job.code);
        }
        if (commit.jobId != job.jobId) revert IDisputeCourt.WrongJob(commit.jobId, job.jobId);
        GemmOpening.requireEntry(commit, round, i, j);
        commitHash = _hashCommit(commit);
        address signer = ECDSA.recoverCalldata(commitHash, deviceSignature);
        (, uint40 index,,) = IDeviceRegistry(DEVICES).deviceOf(signer);
        if (index != job.deviceIndex) revert IDisputeCourt.WrongDevice(signer, index, job.deviceIndex);
    }

    function _hashCommit(WorkCommit calldata commit) private view returns (bytes32) {
        return MessageHashUtils.toTypedDataHash(AssayHash.domainOf(MARKET), AssayHash.hash(commit));
    }
}
