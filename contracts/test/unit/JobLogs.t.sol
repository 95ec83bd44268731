// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IJobBook} from "../../src/interfaces/IJobBook.sol";
import {JobState, Offer, Order, Payment, Report, World} from "../World.sol";

/// @title What clients rebuild a job from: each event of its way says just what happened. And bounds that are included
contract JobLogsTest is World {
    function test_join_saysWhoseDeviceForWhatAndUntilWhen() public {
        Job memory made = _funded();
        Offer memory offer = _offer();
        bytes memory signed = _signOffer(device, offer);
        _expectAssigned(made.id, offer);
        vm.prank(matcher.addr);
        market.join(made.order, 1, made.card.amount, offer, signed);
    }

    function test_open_saysTheSame() public {
        Job memory made = _jobOf(_order());
        Offer memory offer = _offer();
        bytes memory signed = _signOffer(device, offer);
        Payment memory payment = _priorBalance(made.order);
        _expectAssigned(made.id, offer);
        vm.prank(matcher.addr);
        market.open(made.order, payment, offer, signed);
    }

    function test_settle_saysOfWhichJobWhatWasReported() public {
        Job memory made = _running();
        bytes memory verdicts = _verdict(made.id, OK, PRICE);
        Report memory report = _report(1, verdicts);
        bytes memory signed = _quorum(settlement.hashReport(report), 7);
        bytes memory shown = _cards(verdicts);
        uint40 until = _now() + params().challengeWindowS;
        vm.expectEmit(address(market));
        emit IJobBook.JobReported(made.id, OK, PRICE, until, keccak256("result"));
        settlement.settle(report, verdicts, shown, 7, signed);
    }

    function test_expire_saysWhatTheProviderLost() public {
        Job memory made = _running();
        skip(601);
        vm.expectEmit(address(market));
        emit IJobBook.JobPenalised(made.id, provider.addr, 1e6);
        _expire(made.id);
    }

    function test_resumeNewJobs_isSaid() public {
        vm.startPrank(governor.addr);
        market.pauseNewJobs();
        vm.expectEmit(address(market));
        emit IJobBook.NewJobsResumed();
        market.resumeNewJobs();
        vm.stopPrank();
    }

    function test_open_takesTheLongestTimeThatIsOffered() public {
        Order memory order = _order();
        Offer memory offer = _offer();
        offer.durationMaxS = order.runWindowS;
        assertState(_opened(order, offer), JobState.ASSIGNED);
    }

    /// @dev An Order of one attempt has no next one that a stranger would take away by expiring it.
    function test_open_ofASingleAttemptIsEndedByAnyoneAtOnce() public {
        Order memory order = _order();
        Offer memory offer = _offer();
        uint64 jobId = _opened(order, offer);
        Job memory made = _jobOf(order);
        _match(made, offer);
        skip(order.acceptWindowS + 1);
        vm.prank(stranger.addr);
        _expire(jobId);
        assertState(jobId, JobState.EXPIRED);
    }

    function _opened(Order memory order, Offer memory offer) private returns (uint64) {
        bytes memory signed = _signOffer(device, offer);
        Payment memory payment = _priorBalance(order);
        vm.prank(matcher.addr);
        return market.open(order, payment, offer, signed);
    }

    function _expectAssigned(uint64 jobId, Offer memory offer) private {
        (address owner, uint40 index,,) = devices.deviceOf(offer.device);
        bytes32 offerHash = market.hashOffer(offer);
        vm.expectEmit(address(market));
        emit IJobBook.JobAssigned(jobId, offerHash, offer.device, owner, index, offer.price, _now() + 60);
    }
}
