// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IFeeRouter} from "../src/interfaces/IFeeRouter.sol";
import {INetworkReports} from "../src/interfaces/INetworkReports.sol";
import {IRewardDistributor} from "../src/interfaces/IRewardDistributor.sol";
import {ISponsorPool} from "../src/interfaces/ISponsorPool.sol";
import {World} from "./World.sol";

/// @title The world with NetworkReports, a sponsor pool and both distributors
abstract contract ReportWorld is World {
    uint32 internal constant HOUR = 3_600;
    uint32 internal constant WEEK = 7 days;
    uint32 internal constant VETO_S = 2 days;
    int256 internal constant NO_VALUE = type(int64).min;

    INetworkReports internal reports;
    IFeeRouter internal router;
    IRewardDistributor internal rewards;
    IRewardDistributor internal sponsored;
    ISponsorPool internal pool;

    function setUp() public virtual override {
        super.setUp();
        reports = INetworkReports(_deployReports(300, HOUR));
        IFeeRouter.Split memory split = IFeeRouter.Split(6_000, 1_000, 3_000);
        bytes memory arguments = abi.encode(vault, governor.addr, address(0x0a), insurance, address(0x0b), WEEK, split);
        router = IFeeRouter(deploy("FeeRouter.sol:FeeRouter", arguments));
        arguments = abi.encode(vault, governor.addr, router, reports, 9_000, VETO_S);
        rewards = IRewardDistributor(deploy("RewardDistributor.sol:RewardDistributor", arguments));
        sponsored = IRewardDistributor(vm.computeCreateAddress(address(this), vm.getNonce(address(this)) + 1));
        arguments = abi.encode(vault, governor.addr, router, reports, rewards, sponsored);
        pool = ISponsorPool(deploy("SponsorPool.sol:SponsorPool", arguments));
        deploy("SponsorDistributor.sol:SponsorDistributor", abi.encode(vault, pool, reports, VETO_S));
        _addModule(address(router));
        _addModule(address(rewards));
        _addModule(address(pool));
        _addModule(address(sponsored));
    }

    function _deployReports(uint32 slotS, uint32 hourS) internal returns (address) {
        INetworkReports.FeedSpec[] memory feeds = new INetworkReports.FeedSpec[](4);
        feeds[0] = INetworkReports.FeedSpec("gpu-hours-sold", 6);
        feeds[1] = INetworkReports.FeedSpec("active-device-hours", 0);
        feeds[2] = INetworkReports.FeedSpec("utilisation", 6);
        feeds[3] = INetworkReports.FeedSpec("median-price", 6);
        INetworkReports.ClassSpec[] memory classes = new INetworkReports.ClassSpec[](1);
        classes[0] = _class("weather", "weather/temperature", 2);
        return
            deploy(
                "NetworkReports.sol:NetworkReports", abi.encode(committee, governor.addr, slotS, hourS, feeds, classes)
            );
    }

    function _class(string memory name, string memory feed, uint8 decimals)
        internal
        pure
        returns (INetworkReports.ClassSpec memory spec)
    {
        spec = INetworkReports.ClassSpec(name, bytes(name), new INetworkReports.FeedSpec[](1));
        spec.feeds[0] = INetworkReports.FeedSpec(feed, decimals);
    }

    function _signed(bytes32 digest) internal view returns (INetworkReports.Quorum memory) {
        return INetworkReports.Quorum(1, _firstQuorum(), _quorum(digest, _firstQuorum()));
    }

    /// @dev Lets an hour pass, and returns its report with the four network feeds.
    function _nextReport(int256 price) internal returns (INetworkReports.Report memory) {
        uint64 hour = uint64(vm.getBlockTimestamp() / HOUR);
        skip(HOUR);
        (,, bytes32 previous) = reports.latestReport();
        int256[] memory values = new int256[](4);
        (values[0], values[1], values[2], values[3]) = (12_500_000, 40, 312_500, price);
        return INetworkReports.Report(hour, previous, keccak256("manifest"), keccak256("scores"), values);
    }

    function _post(INetworkReports.Report memory report) internal {
        reports.postReport(report, _signed(reports.hashReport(report)));
    }

    /// @dev The root of the week that just ended, with one leaf.
    function _root(IRewardDistributor distributor, address who, uint256 amount, uint256 fees)
        internal
        view
        returns (INetworkReports.RewardRoot memory)
    {
        (, uint64 standing) = reports.weeksOf(address(distributor));
        bytes32 leaf = keccak256(bytes.concat(keccak256(abi.encode(who, amount, fees))));
        return INetworkReports.RewardRoot(
            address(distributor), router.currentEpoch() - 1, standing, leaf, amount, new bytes32[](0)
        );
    }

    function _publish(INetworkReports.RewardRoot memory root) internal {
        reports.publishRoot(root, _signed(reports.hashRoot(root)));
    }
}
