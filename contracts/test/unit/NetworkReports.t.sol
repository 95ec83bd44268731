// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {JobOutcome} from "../../src/interfaces/AssayTypes.sol";
import {IAggregatorFeed} from "../../src/interfaces/IAggregatorFeed.sol";
import {IAssayCallback} from "../../src/interfaces/ICallbackRouter.sol";
import {INetworkReports} from "../../src/interfaces/INetworkReports.sol";
import {IRewardDistributor} from "../../src/interfaces/IRewardDistributor.sol";
import {ISponsorPool} from "../../src/interfaces/ISponsorPool.sol";
import {ReportWorld} from "../ReportWorld.sol";
import {IAccessManager} from "@openzeppelin/contracts/access/manager/IAccessManager.sol";

interface IReader {
    function read(address feed, uint256 heartbeatS) external view returns (int256);
}

interface IInferenceFeed is IAggregatorFeed, IAssayCallback {
    function open(bytes32 orderHash) external returns (uint80);
    function prove(uint80 round, bytes calldata leaf, uint256 size, bytes32[] calldata path) external;
}

contract NetworkReportsTest is ReportWorld {
    IReader private _reader;

    function setUp() public override {
        super.setUp();
        _reader = IReader(deploy("ChainlinkReader.sol:ChainlinkReader", ""));
    }

    function test_constructor_refusesAnHourThatIsNoWholeNumberOfSlots() public {
        vm.expectRevert(abi.encodeWithSelector(INetworkReports.WrongSchedule.selector, 7, 60));
        _deployReports(7, 60);
    }

    function test_postReport_acceptsOnlyTheFirstReportThatExtendsTheLatest() public {
        INetworkReports.Report memory report = _nextReport(1);
        _post(report);
        bytes32 first = reports.hashReport(report);
        report.manifestHash = "another";
        _refuse(report, abi.encodeWithSelector(INetworkReports.WrongPreviousReport.selector, 0, first));
        skip(5 * HOUR);
        INetworkReports.Report memory second = _nextReport(NO_VALUE);
        _post(second);
        assertEq(abi.encode(reports.reportAt(2)), abi.encode(second));
        assertEq(reports.firstRoundFrom(report.hour), 1);
        assertEq(reports.firstRoundFrom(report.hour + 1), 2);
        assertEq(reports.firstRoundFrom(second.hour + 1), 3);
        vm.expectRevert(abi.encodeWithSelector(INetworkReports.UnknownRound.selector, 3, 2));
        reports.reportAt(3);
    }

    function test_postReport_refusesAReportedOrUnfinishedHourAndUnknownFeeds() public {
        _post(_nextReport(1));
        INetworkReports.Report memory report = _nextReport(1);
        uint64 hour = report.hour;
        report.hour = hour - 1;
        _refuse(report, abi.encodeWithSelector(INetworkReports.HourOutOfRange.selector, hour - 1, hour, hour));
        report.hour = hour + 1;
        _refuse(report, abi.encodeWithSelector(INetworkReports.HourOutOfRange.selector, hour + 1, hour, hour));
        report.hour = hour;
        report.feedValues = new int256[](6);
        _refuse(report, abi.encodeWithSelector(INetworkReports.TooManyFeeds.selector, 6, 5));
    }

    function test_postReport_refusesAValueThatTheQuorumDidNotSign() public {
        INetworkReports.Report memory report = _nextReport(1);
        INetworkReports.Quorum memory quorum = _signed(reports.hashReport(report));
        report.feedValues[3] = 2;
        vm.expectRevert();
        reports.postReport(report, quorum);
    }

    function test_feeds_serveAChainlinkReader() public {
        INetworkReports.Report memory report = _nextReport(2_500_000);
        report.feedValues = new int256[](5);
        (report.feedValues[3], report.feedValues[4]) = (2_500_000, -1_250);
        _post(report);
        assertEq(_reader.read(reports.feedOf("median-price"), HOUR), 2.5e18);
        assertEq(_reader.read(reports.feedOf("weather/temperature"), HOUR), -12.5e18);
        assertEq(IAggregatorFeed(reports.feedOf("utilisation")).description(), "utilisation");
        vm.expectRevert(abi.encodeWithSelector(INetworkReports.UnknownFeed.selector, "rain"));
        reports.feedOf("rain");
    }

    function test_feeds_keepTheTimeOfTheirLastValue() public {
        IAggregatorFeed price = IAggregatorFeed(reports.feedOf("median-price"));
        vm.expectRevert(abi.encodeWithSelector(IAggregatorFeed.NoData.selector, 0));
        price.latestRoundData();
        INetworkReports.Report memory report = _nextReport(7);
        _post(report);
        _post(_nextReport(NO_VALUE));
        (uint80 round,,, uint256 updatedAt,) = price.latestRoundData();
        assertEq(round, 1);
        assertEq(updatedAt, (report.hour + 1) * HOUR);
        vm.expectRevert(abi.encodeWithSelector(IAggregatorFeed.NoData.selector, 2));
        price.getRoundData(2);
        uint256 ageS = vm.getBlockTimestamp() - updatedAt;
        assertEq(price.freshAnswer(ageS), 7);
        assertEq(price.latestAnswer(), 7);
        vm.expectRevert(abi.encodeWithSelector(IAggregatorFeed.StaleAnswer.selector, ageS, ageS - 1));
        price.freshAnswer(ageS - 1);
    }

    function test_publishClass_neverChangesAnHourThatHasBegun() public {
        INetworkReports.ClassSpec memory spec = _class("weather", "weather/temperature", 2);
        vm.expectRevert(abi.encodeWithSelector(INetworkReports.NotGovernor.selector, address(this), governor.addr));
        reports.publishClass(spec, 0);
        vm.startPrank(governor.addr);
        reports.publishClass(spec, 0);
        (, uint64 fromHour, bytes memory file) = reports.classAt(1);
        assertEq(fromHour, vm.getBlockTimestamp() / HOUR + 1);
        assertEq(file, spec.file);
        assertEq(reports.feeds().length, 5);
        spec.feeds[0].decimals = 3;
        vm.expectRevert(abi.encodeWithSelector(INetworkReports.FeedDecimalsChanged.selector, spec.feeds[0].name, 3, 2));
        reports.publishClass(spec, 0);
        spec.file = "";
        vm.expectRevert(abi.encodeWithSelector(INetworkReports.WrongClassFileSize.selector, 0, 24_000));
        reports.publishClass(spec, 0);
    }

    function test_sponsor_paysATenthAsFeeAndTheRestToProviders() public {
        _sponsor(100e6);
        assertEq(vault.creditOf(address(router)), 10e6);
        assertEq(vault.ledgerOf(address(pool)), 0);
        assertEq(pool.sponsorshipAt(0).firstWeek, router.currentEpoch());
        skip(WEEK);
        _refuse(
            _root(sponsored, stranger.addr, 90e6 + 1, 200e6),
            abi.encodeWithSelector(IRewardDistributor.TotalOutOfRange.selector, 90e6 + 1, 0, 90e6)
        );
        _publish(_root(sponsored, stranger.addr, 90e6, 100e6));
        skip(VETO_S);
        sponsored.claim(stranger.addr, 90e6, 100e6, new bytes32[](0));
        assertEq(vault.creditOf(stranger.addr), 90e6);
    }

    function test_sponsor_refusesWhatOraclesCouldNotServe() public {
        address[] memory none = new address[](0);
        vm.expectRevert(abi.encodeWithSelector(ISponsorPool.BudgetTooSmall.selector, 999_999, 1e6));
        pool.sponsor("weather", 999_999, 0, 1, none);
        vm.expectRevert(abi.encodeWithSelector(ISponsorPool.WrongWeekCount.selector, 0, 520));
        pool.sponsor("weather", 1e6, 0, 0, none);
        vm.expectRevert(abi.encodeWithSelector(ISponsorPool.TooManyProviders.selector, 65, 64));
        pool.sponsor("weather", 1e6, 0, 1, new address[](65));
        vm.expectRevert(abi.encodeWithSelector(ISponsorPool.UnknownClass.selector, "rain"));
        pool.sponsor("rain", 1e6, 0, 1, none);
    }

    function test_publishRoot_needsAnEndedWeekAndItsPages() public {
        skip(WEEK);
        INetworkReports.RewardRoot memory root = _root(rewards, stranger.addr, 0, 0);
        root.week += 1;
        _refuse(root, abi.encodeWithSelector(INetworkReports.WeekNotOver.selector, root.week, root.week));
        root.week -= 1;
        root.pages = new bytes32[](1);
        root.pages[0] = keccak256("leaves");
        _refuse(root, abi.encodeWithSelector(INetworkReports.PageMissing.selector, root.pages[0]));
        reports.postPage("leaves");
        INetworkReports.Quorum memory other = _signed("another digest");
        vm.expectRevert();
        reports.publishRoot(root, other);
        _publish(root);
        assertEq(rewards.lastEpoch(), root.week);
    }

    function test_publishRoot_cannotRepeatOrBuildOnAVetoedRoot() public {
        skip(WEEK);
        INetworkReports.RewardRoot memory vetoed = _root(rewards, stranger.addr, 0, 0);
        _publish(vetoed);
        vm.prank(governor.addr);
        rewards.veto();
        _refuse(vetoed, abi.encodeWithSelector(INetworkReports.WeekAlreadyPublished.selector, vetoed.week, vetoed.week));
        skip(WEEK);
        INetworkReports.RewardRoot memory next = _root(rewards, provider.addr, 0, 0);
        next.previousWeek = vetoed.week;
        _refuse(next, abi.encodeWithSelector(INetworkReports.WrongPreviousWeek.selector, vetoed.week, 0));
        _publish(_root(rewards, provider.addr, 0, 0));
    }

    function test_publishRoot_goesOnAfterALongPause() public {
        uint64 before = rewards.lastEpoch();
        skip(100 * uint256(WEEK));
        _publish(_root(rewards, stranger.addr, 0, 0));
        assertEq(rewards.lastEpoch(), before + 64);
        (, uint64 standing) = reports.weeksOf(address(rewards));
        assertEq(standing, router.currentEpoch() - 1);
    }

    function test_veto_ofSponsoredRewardsIsOpenToWhoeverMayVetoFeeRewards() public {
        IAccessManager manager = IAccessManager(deploy("AccessManager.sol:AccessManager", abi.encode(address(this))));
        bytes4[] memory veto = new bytes4[](1);
        veto[0] = IRewardDistributor.veto.selector;
        manager.setTargetFunctionRole(address(rewards), veto, 2);
        manager.grantRole(2, guardian.addr, 0);
        sponsored = IRewardDistributor(vm.computeCreateAddress(address(this), vm.getNonce(address(this)) + 1));
        bytes memory arguments = abi.encode(vault, manager, router, reports, rewards, sponsored);
        pool = ISponsorPool(deploy("SponsorPool.sol:SponsorPool", arguments));
        deploy("SponsorDistributor.sol:SponsorDistributor", abi.encode(vault, pool, reports, VETO_S));
        skip(WEEK);
        _publish(_root(sponsored, stranger.addr, 0, 0));
        vm.startPrank(stranger.addr);
        vm.expectRevert(abi.encodeWithSelector(ISponsorPool.MayNotVeto.selector, stranger.addr));
        pool.veto();
        vm.expectRevert(abi.encodeWithSelector(ISponsorPool.NotGovernor.selector, stranger.addr, manager));
        pool.setPublisher(stranger.addr);
        vm.startPrank(guardian.addr);
        pool.veto();
        (, uint64 standing) = reports.weeksOf(address(sponsored));
        assertEq(standing, 0);
    }

    function test_inferenceFeed_acceptsOnlyAValueUnderTheDeliveredRoot() public {
        // The weights are 1 and -1, and the embedding is (0.75, 0.25).
        bytes memory arguments = abi.encode(address(this), "sentiment", hex"7f81");
        IInferenceFeed feed = IInferenceFeed(deploy("InferenceFeed.sol:InferenceFeed", arguments));
        bytes memory leaf = hex"000000003f4000003e800000";
        bytes32 root = keccak256(bytes.concat(hex"00", leaf));
        JobOutcome memory outcome;
        outcome.code = OK;
        feed.open("older");
        feed.open("newer");
        vm.expectRevert(abi.encodeWithSignature("NotUnderRoot(bytes32)", 0));
        feed.prove(2, leaf, 1, new bytes32[](0));
        vm.expectRevert(abi.encodeWithSignature("NotRouter(address,address)", stranger.addr, address(this)));
        vm.prank(stranger.addr);
        feed.onAssayResult(1, "newer", outcome, 0, root);
        feed.onAssayResult(1, "newer", outcome, 0, root);
        feed.onAssayResult(2, "older", outcome, 0, root);
        vm.expectRevert(abi.encodeWithSignature("NotUnderRoot(bytes32)", root));
        feed.prove(2, hex"000000003f8000003e800000", 1, new bytes32[](0));
        feed.prove(2, leaf, 1, new bytes32[](0));
        feed.prove(1, leaf, 1, new bytes32[](0));
        assertEq(_reader.read(address(feed), HOUR), 0.5e18);
        (uint80 round,,,,) = feed.latestRoundData();
        assertEq(round, 2);
    }

    function _sponsor(uint96 amount) private {
        vm.prank(consumer.addr);
        pool.sponsor("weather", amount, 0, 1, new address[](0));
    }

    function _refuse(INetworkReports.Report memory report, bytes memory reason) private {
        INetworkReports.Quorum memory quorum = _signed(reports.hashReport(report));
        vm.expectRevert(reason);
        reports.postReport(report, quorum);
    }

    function _refuse(INetworkReports.RewardRoot memory root, bytes memory reason) private {
        INetworkReports.Quorum memory quorum = _signed(reports.hashRoot(root));
        vm.expectRevert(reason);
        reports.publishRoot(root, quorum);
    }

    function test_aReplacedCommitteeReportsNoLaterHourAndPublishesNoRoot() public {
        skip(WEEK);
        (address[] memory keys, bytes32[] memory pins) = _newCommittee("successor", 4, false);
        vm.prank(governor.addr);
        committee.rotate(keys, pins);
        _post(_nextReport(1)); // the hour in which it was replaced
        INetworkReports.Report memory later = _nextReport(1);
        INetworkReports.Quorum memory signed = _signed(reports.hashReport(later));
        vm.expectPartialRevert(INetworkReports.CommitteeReplaced.selector);
        reports.postReport(later, signed);
        INetworkReports.RewardRoot memory root = _root(rewards, provider.addr, 0, 0);
        signed = _signed(reports.hashRoot(root));
        vm.expectPartialRevert(INetworkReports.CommitteeReplaced.selector);
        reports.publishRoot(root, signed);
    }
}
