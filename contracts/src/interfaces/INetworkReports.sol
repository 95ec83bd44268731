// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title Hourly telemetry reports, device classes, feeds and weekly reward roots
/// @notice Reports and roots need the signatures of a quorum of the oracle committee, and anyone may send them. Both
/// are EIP-712 messages in this contract's domain:
///
/// `HourReport(uint64 hour,bytes32 previousReport,bytes32 manifestHash,bytes32 scoresRoot,int256[] feedValues)`
/// `RewardRoot(address distributor,uint64 week,uint64 previousWeek,bytes32 root,uint256 total,bytes32[] pages)`
///
/// Hour h lasts from h × hourS to (h + 1) × hourS, in Unix seconds. A week is an epoch of the FeeRouter. The contract
/// holds no funds. It cannot tell a false report from a true one: anyone can recompute reports, and a root can be vetoed.
///
/// Constructor: `NetworkReports(address committee, address governor, uint32 slotS, uint32 hourS, FeedSpec[] feeds,
/// ClassSpec[] classes)`.
interface INetworkReports {
    struct Report {
        uint64 hour;
        /// @dev The digest of the report before it; 0 for the first.
        bytes32 previousReport;
        bytes32 manifestHash;
        bytes32 scoresRoot;
        /// @dev By feed index. Each fits 64 bits. NO_VALUE, or a list that ends earlier, means no value in this hour.
        int256[] feedValues;
    }

    struct RewardRoot {
        address distributor;
        /// @dev The last week that it covers.
        uint64 week;
        /// @dev The week of the root that it builds on; 0 for the first.
        uint64 previousWeek;
        bytes32 root;
        uint256 total;
        /// @dev The hashes of the pages that, joined in order, list its leaves.
        bytes32[] pages;
    }

    /// @dev The arguments of IOracleCommittee.verify.
    struct Quorum {
        uint64 epoch;
        uint256 bitmask;
        bytes signatures;
    }

    struct FeedSpec {
        string name;
        uint8 decimals;
    }

    struct Feed {
        string name;
        uint8 decimals;
        /// @dev Implements IAggregatorFeed.
        address adapter;
        /// @dev The latest round with a value; 0 for none.
        uint32 latestRound;
    }

    struct ClassSpec {
        string name;
        bytes file;
        FeedSpec[] feeds;
    }

    /// @notice Only the governor may call this function.
    error NotGovernor(address got, address want);
    /// @notice A contract or account is the zero address.
    error ZeroAddress();
    /// @notice An hour must be a whole, positive number of slots.
    error WrongSchedule(uint32 slotS, uint32 hourS);
    /// @notice The hour is not later than the latest report's, or has not ended.
    error HourOutOfRange(uint64 got, uint64 min, uint64 max);
    /// @notice The report does not extend the latest one.
    error WrongPreviousReport(bytes32 got, bytes32 want);
    /// @notice There are more values than feeds, or more feeds than the contract holds.
    error TooManyFeeds(uint256 got, uint256 max);
    /// @notice A feed keeps its decimals. Give the new feed another name.
    error FeedDecimalsChanged(string name, uint8 got, uint8 want);
    /// @notice No feed has this name.
    error UnknownFeed(string name);
    /// @notice No report has this number.
    error UnknownRound(uint32 got, uint32 max);
    /// @notice The class file is empty or too long, in bytes.
    error WrongClassFileSize(uint256 got, uint256 max);
    /// @notice A root was already sent for this week or a later one, even if it was vetoed.
    error WeekAlreadyPublished(uint64 got, uint64 latest);
    /// @notice The root does not build on the latest root that was not vetoed.
    error WrongPreviousWeek(uint64 got, uint64 want);
    /// @notice A replaced committee publishes no reward root, and reports no hour that began after its replacement.
    error CommitteeReplaced(uint64 epoch);
    /// @notice The week has not ended.
    error WeekNotOver(uint64 got, uint64 current);
    /// @notice A page of the root's leaves has not been posted.
    error PageMissing(bytes32 pageHash);

    event HourReported(
        uint64 indexed hour, uint32 round, bytes32 digest, bytes32 manifestHash, bytes32 scoresRoot, uint64 epoch
    );
    event ClassPublished(uint32 index, string name, bytes32 fileHash, uint64 fromHour);
    event FeedAdded(uint8 index, string name, address adapter);
    event PagePosted(bytes32 indexed pageHash, bytes page);
    event WeekPublished(address indexed distributor, uint64 indexed week, bytes32 root, uint256 total);

    function committee() external view returns (address);
    function governor() external view returns (address);
    /// @notice The seconds that one batch of readings covers.
    function slotS() external view returns (uint32);
    /// @notice The seconds that one report covers.
    function hourS() external view returns (uint32);
    function NO_VALUE() external view returns (int256);

    /// @notice The hour in which a committee was replaced; in the far future for the current one.
    function lastHourOf(uint64 epoch) external view returns (uint64);
    /// @notice Accepts the first quorum-signed report that extends the latest one. Hours may be skipped.
    function postReport(Report calldata report, Quorum calldata quorum) external;
    function hashReport(Report calldata report) external view returns (bytes32);
    /// @notice Reports are numbered from 1. All three results are 0 before the first.
    function latestReport() external view returns (uint32 round, uint64 hour, bytes32 digest);
    function reportAt(uint32 round) external view returns (Report memory);
    /// @notice The first round that reports `hour` or a later one. One more than the latest round if there is none.
    function firstRoundFrom(uint64 hour) external view returns (uint32);

    function feeds() external view returns (Feed[] memory);
    function feedAt(uint8 index) external view returns (Feed memory);
    /// @notice The address of a feed's adapter, which never changes.
    function feedOf(string calldata name) external view returns (address);
    /// @notice A feed's value in a round, with the start and the end of the hour. All 0 if it has none.
    function valueAt(uint8 index, uint80 round) external view returns (int256 value, uint256 startS, uint256 endS);

    /// @notice Publishes a class, or a new version of one, and adds its new feeds. Only the governor.
    /// @param fromHour the first hour in which it applies; raised to the next hour if that is later
    function publishClass(ClassSpec calldata spec, uint64 fromHour) external;
    /// @notice The number of versions of all classes together.
    function classCount() external view returns (uint32);
    function classAt(uint32 index) external view returns (string memory name, uint64 fromHour, bytes memory file);
    function isClass(string calldata name) external view returns (bool);

    /// @notice Logs a part of a reward root's leaves, so that anyone can claim and audit with the chain alone.
    function postPage(bytes calldata page) external;
    /// @notice The time of the block that first logged a page; 0 if none did.
    function pagePostedAt(bytes32 pageHash) external view returns (uint40);
    /// @notice Forwards a quorum-signed root to a RewardDistributor whose publisher is this contract.
    /// @dev A distributor advances 64 epochs at most, so after a long pause its epoch lags behind the week.
    function publishRoot(RewardRoot calldata root, Quorum calldata quorum) external;
    function hashRoot(RewardRoot calldata root) external view returns (bytes32);
    /// @notice The week of the latest root that was sent, and of the latest that was not vetoed; 0 for none.
    function weeksOf(address distributor) external view returns (uint64 latest, uint64 standing);
    /// @notice A root that was sent, and the time from which it can be claimed. All 0 if there is none for that week.
    function rootAt(address distributor, uint64 week)
        external
        view
        returns (RewardRoot memory root, uint40 claimableFrom);
}
