// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IOracleCommittee} from "../interfaces/IOracleCommittee.sol";
import {FEEDS_MAX, ReportCatalog} from "./ReportCatalog.sol";
import {RewardRoots} from "./RewardRoots.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {SafeCast} from "@openzeppelin/contracts/utils/math/SafeCast.sol";

/// @title NetworkReports: documented on its interface, INetworkReports
contract NetworkReports is ReportCatalog, RewardRoots {
    struct Round {
        bytes32 digest;
        bytes32 manifestHash;
        bytes32 scoresRoot;
        uint64 hour;
        uint8 valueCount;
        int64[FEEDS_MAX] values; // four share a slot
    }

    int256 public constant NO_VALUE = type(int64).min;
    bytes32 private constant REPORT_TYPEHASH = keccak256(
        "HourReport(uint64 hour,bytes32 previousReport,bytes32 manifestHash,bytes32 scoresRoot,int256[] feedValues)"
    );

    address public immutable governor;
    uint32 public immutable slotS;
    uint32 public immutable hourS;

    /// @dev The number of the next report. It starts at 1, so that the first report does not pay for a new storage
    /// slot.
    uint32 private _nextRound = 1;
    mapping(uint256 round => Round) private _rounds;

    constructor(
        address committee_,
        address governor_,
        uint32 slotS_,
        uint32 hourS_,
        FeedSpec[] memory feeds_,
        ClassSpec[] memory classes
    ) RewardRoots(committee_) {
        if (committee_ == address(0) || governor_ == address(0)) revert ZeroAddress();
        if (slotS_ == 0 || hourS_ == 0 || hourS_ % slotS_ != 0) revert WrongSchedule(slotS_, hourS_);
        governor = governor_;
        slotS = slotS_;
        hourS = hourS_;
        _addFeeds(feeds_);
        for (uint256 i = 0; i < classes.length; ++i) {
            _addClass(classes[i], 0);
        }
    }

    function postReport(Report calldata report, Quorum calldata quorum) external {
        uint32 number = _nextRound;
        Round storage latest = _rounds[number - 1];
        if (report.previousReport != latest.digest) revert WrongPreviousReport(report.previousReport, latest.digest);
        uint64 current = _currentHour();
        if (report.hour <= latest.hour || report.hour >= current) {
            revert HourOutOfRange(report.hour, latest.hour + 1, current - 1);
        }
        bytes32 digest = hashReport(report);
        _verify(digest, quorum);
        if (report.hour > lastHourOf(quorum.epoch)) revert CommitteeReplaced(quorum.epoch);
        _nextRound = number + 1;
        _store(number, report, digest);
        emit HourReported(report.hour, number, digest, report.manifestHash, report.scoresRoot, quorum.epoch);
    }

    function publishClass(ClassSpec calldata spec, uint64 fromHour) external {
        if (msg.sender != governor) revert NotGovernor(msg.sender, governor);
        // A governance proposal may be executed late, after `fromHour` has begun. The class then applies from the next
        // hour, because the rules of an hour that has begun must not change.
        _addClass(spec, uint64(Math.max(fromHour, _currentHour() + 1)));
    }

    function latestReport() external view returns (uint32 round, uint64 hour, bytes32 digest) {
        round = _nextRound - 1;
        return (round, _rounds[round].hour, _rounds[round].digest);
    }

    function reportAt(uint32 round) external view returns (Report memory) {
        if (round == 0 || round >= _nextRound) revert UnknownRound(round, _nextRound - 1);
        Round storage stored = _rounds[round];
        int256[] memory values = new int256[](stored.valueCount);
        for (uint256 i = 0; i < values.length; ++i) {
            values[i] = stored.values[i];
        }
        return Report(stored.hour, _rounds[round - 1].digest, stored.manifestHash, stored.scoresRoot, values);
    }

    function firstRoundFrom(uint64 hour) external view returns (uint32 low) {
        low = 1;
        uint32 high = _nextRound;
        while (low < high) {
            uint32 middle = low + (high - low) / 2;
            if (_rounds[middle].hour < hour) low = middle + 1;
            else high = middle;
        }
    }

    function valueAt(uint8 index, uint80 round) external view returns (int256 value, uint256 startS, uint256 endS) {
        Round storage stored = _rounds[round];
        if (index >= stored.valueCount || stored.values[index] == NO_VALUE) return (0, 0, 0);
        startS = uint256(stored.hour) * hourS;
        return (stored.values[index], startS, startS + hourS);
    }

    function lastHourOf(uint64 epoch) public view returns (uint64) {
        IOracleCommittee oracles = IOracleCommittee(committee);
        return uint64(Math.saturatingSub(oracles.answersUntil(epoch), oracles.overlapS()) / hourS);
    }

    function hashReport(Report calldata report) public view returns (bytes32) {
        bytes32 values = keccak256(abi.encodePacked(report.feedValues));
        return _digest(
            keccak256(
                abi.encode(
                    REPORT_TYPEHASH, report.hour, report.previousReport, report.manifestHash, report.scoresRoot, values
                )
            )
        );
    }

    function _store(uint32 number, Report calldata report, bytes32 digest) private {
        int256[] calldata values = report.feedValues;
        if (values.length > _feeds.length) revert TooManyFeeds(values.length, _feeds.length);
        Round storage stored = _rounds[number];
        stored.digest = digest;
        stored.manifestHash = report.manifestHash;
        stored.scoresRoot = report.scoresRoot;
        stored.hour = report.hour;
        stored.valueCount = uint8(values.length);
        for (uint256 i = 0; i < values.length; ++i) {
            stored.values[i] = SafeCast.toInt64(values[i]);
            if (values[i] != NO_VALUE) _roundsAfterValue[i] = number + 1;
        }
    }

    function _currentHour() private view returns (uint64) {
        return uint64(block.timestamp / hourS);
    }
}
