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
/// holds no funds and cannot check that a report is true. Instead, anyone can recompute a report, and the governor can
/// veto a reward root.
///
/// Constructor: `NetworkReports(address committee, address governor, uint32 slotS, uint32 hourS, FeedSpec[] feeds,
/// ClassSpec[] classes)`.
interface INetworkReports {
    struct Report {
        uint64 hour;
        /// @dev The digest of the previous report; 0 for the first report.
        bytes32 previousReport;
        bytes32 manifestHash;
        bytes32 scoresRoot;
        /// @dev The hour's values, by feed index. Each must fit int64. A feed has no value in this hour if its entry is
        /// NO_VALUE or the list ends before its index.
        int256[] feedValues;
    }

    struct RewardRoot {
        address distributor;
        /// @dev The last week that this root covers.
        uint64 week;
        /// @dev The week of the previous unvetoed root, which this root builds on; 0 for the first root.
        uint64 previousWeek;
        bytes32 root;
        uint256 total;
        /// @dev The hashes of the pages (see `postPage`) that, joined in order, list the leaves of the reward tree.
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
        /// @dev The contract that exposes this feed through IAggregatorFeed.
        address adapter;
        /// @dev The latest round with a value; 0 for none.
        uint32 latestRound;
    }

    struct ClassSpec {
        string name;
        bytes file;
        FeedSpec[] feeds;
    }

    /// @notice The caller is not the governor.
    error NotGovernor(address got, address want);
    /// @notice A contract or account is the zero address.
    error ZeroAddress();
    /// @notice `slotS` or `hourS` is 0, or `hourS` is not a multiple of `slotS`.
    error WrongSchedule(uint32 slotS, uint32 hourS);
    /// @notice The hour is not later than the latest report's, or has not ended.
    error HourOutOfRange(uint64 got, uint64 min, uint64 max);
    /// @notice The report's `previousReport` is not the digest of the latest report.
    error WrongPreviousReport(bytes32 got, bytes32 want);
    /// @notice The report has more values than there are feeds, or a new feed would exceed the limit of 255.
    error TooManyFeeds(uint256 got, uint256 max);
    /// @notice A feed with this name already exists with different decimals. Give the new feed another name.
    error FeedDecimalsChanged(string name, uint8 got, uint8 want);
    /// @notice No feed has this name.
    error UnknownFeed(string name);
    /// @notice No report has this number.
    error UnknownRound(uint32 got, uint32 max);
    /// @notice The device class file is empty or longer than `max` bytes.
    error WrongClassFileSize(uint256 got, uint256 max);
    /// @notice A root was already sent for this week or a later one, even if it was vetoed.
    error WeekAlreadyPublished(uint64 got, uint64 latest);
    /// @notice The root does not build on the latest root that was not vetoed.
    error WrongPreviousWeek(uint64 got, uint64 want);
    /// @notice The signing committee was replaced. It may not publish a reward root, or report an hour that began after
    /// its replacement.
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

    /// @notice The OracleCommittee that verifies the quorum signatures.
    function committee() external view returns (address);
    /// @notice The account that may publish device classes.
    function governor() external view returns (address);
    /// @notice The length of a telemetry slot: the seconds that one batch of device readings covers.
    function slotS() external view returns (uint32);
    /// @notice The length in seconds of the period that one report covers.
    function hourS() external view returns (uint32);
    /// @notice The marker for a missing feed value: the minimum of int64.
    function NO_VALUE() external view returns (int256);

    /// @notice The hour in which the epoch's committee was replaced. The result is far in the future for the current
    /// epoch, and 0 for an epoch older than the last eight. Reverts if the epoch is 0 or in the future.
    function lastHourOf(uint64 epoch) external view returns (uint64);
    /// @notice Stores a quorum-signed report as the next round. Hours may be skipped. Anyone may call. Reverts if the
    /// report does not extend the latest one, its hour has not ended or is not after the latest report's, the quorum is
    /// invalid, the hour is after `lastHourOf` the signing epoch, there are more values than feeds, or a value does not
    /// fit int64.
    function postReport(Report calldata report, Quorum calldata quorum) external;
    /// @notice The EIP-712 digest of a report, which the oracles sign.
    function hashReport(Report calldata report) external view returns (bytes32);
    /// @notice The latest report's round, hour and digest. Rounds count from 1. All 0 before the first report.
    function latestReport() external view returns (uint32 round, uint64 hour, bytes32 digest);
    /// @notice The report of `round`. Reverts if there is no such round.
    function reportAt(uint32 round) external view returns (Report memory);
    /// @notice The first round that reports `hour` or a later one. One more than the latest round if there is none.
    function firstRoundFrom(uint64 hour) external view returns (uint32);

    /// @notice All feeds, in index order.
    function feeds() external view returns (Feed[] memory);
    /// @notice The feed at `index`. Reverts if the index is out of range.
    function feedAt(uint8 index) external view returns (Feed memory);
    /// @notice The address of a feed's adapter, which never changes. Reverts if the name is unknown.
    function feedOf(string calldata name) external view returns (address);
    /// @notice A feed's value in a round, and the start and end of that round's hour. All three are 0 if the feed has
    /// no value in the round.
    function valueAt(uint8 index, uint80 round) external view returns (int256 value, uint256 startS, uint256 endS);

    /// @notice Publishes a device class, or a new version of one, and adds its new feeds. Only the governor may call.
    /// Reverts if the file is empty or above 24,000 bytes, a feed's decimals would change, or there would be more than
    /// 255 feeds.
    /// @param fromHour the first hour in which this version applies; if that hour has already begun, the version
    /// applies from the hour after the current one
    function publishClass(ClassSpec calldata spec, uint64 fromHour) external;
    /// @notice The total number of published versions, over all device classes.
    function classCount() external view returns (uint32);
    /// @notice The class version at `index`, in order of publication. Reverts if the index is out of range.
    function classAt(uint32 index) external view returns (string memory name, uint64 fromHour, bytes memory file);
    /// @notice Whether a class with this name has been published, even if it does not apply yet.
    function isClass(string calldata name) external view returns (bool);

    /// @notice Logs a page of a reward root's leaves, so that claims and audits need only chain data. Anyone may call.
    /// Does nothing if the page is already logged.
    function postPage(bytes calldata page) external;
    /// @notice The time of the block that first logged a page; 0 if none did.
    function pagePostedAt(bytes32 pageHash) external view returns (uint40);
    /// @notice Forwards a quorum-signed root to a RewardDistributor whose publisher is this contract. Anyone may call.
    /// Reverts if the quorum is invalid or not of the current epoch, the week has not ended or is not after the latest
    /// one sent, `previousWeek` is not that of the latest unvetoed root, a page is missing, or the distributor rejects
    /// the root.
    /// @dev A distributor advances at most 64 epochs per root, so after a long pause its epoch lags behind the week.
    function publishRoot(RewardRoot calldata root, Quorum calldata quorum) external;
    /// @notice The EIP-712 digest of a reward root, which the oracles sign.
    function hashRoot(RewardRoot calldata root) external view returns (bytes32);
    /// @notice The weeks of the latest reward root sent to `distributor` (`latest`) and of the latest unvetoed root
    /// (`standing`). Each is 0 if there is no such root.
    function weeksOf(address distributor) external view returns (uint64 latest, uint64 standing);
    /// @notice The reward root sent to `distributor` for `week`, and the time from which its rewards can be claimed.
    /// All fields are 0 if no root was sent for that week.
    function rootAt(address distributor, uint64 week)
        external
        view
        returns (RewardRoot memory root, uint40 claimableFrom);
}
