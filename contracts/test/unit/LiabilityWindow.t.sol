// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IDisputable, Ruling} from "../../src/interfaces/IDisputable.sol";
import {IJobBook, JobOutcome, JobState, World} from "../World.sol";

/// @title No exit from a fixed-price job escapes a FRAUD verdict, and a late verdict moves no money
contract LiabilityWindowTest is World {
    enum Exit {
        FAIL_RUNNING,
        FAIL_COMMITTED,
        EXPIRE_RUNNING,
        EXPIRE_COMMITTED
    }

    uint96 private constant CREDIT = 1_000e6;
    uint96 private constant PENALTY = PRICE / 10;
    uint96 private constant SLASH = 2 * PRICE;
    uint96 private constant COMPENSATION = 3e6;

    function test_fraudAfterFailIsSlashed() public {
        _assertSlashedAfter(Exit.FAIL_RUNNING);
    }

    function test_fraudAfterFailOfACommittedJobIsSlashed() public {
        _assertSlashedAfter(Exit.FAIL_COMMITTED);
    }

    function test_fraudAfterExpiryIsSlashedOnTopOfThePenalty() public {
        _assertSlashedAfter(Exit.EXPIRE_RUNNING);
    }

    function test_fraudAfterExpiryOfACommittedJobIsSlashed() public {
        _assertSlashedAfter(Exit.EXPIRE_COMMITTED);
    }

    function test_fraudAfterTheDeadlineOfAnUnexpiredJobIsSlashed() public {
        Job memory made = _running();
        vm.warp(market.job(made.id).deadline + LIABILITY_S);
        _settle(_verdict(made.id, FRAUD, 0));
        _passFinality();
        _slash(made);
        _claim(consumer.addr);
        _assertStake(STAKE - SLASH, 0);
        assertEq(vault.creditOf(consumer.addr), CREDIT + COMPENSATION);
        assertEq(market.activeJobs(device.addr), 0);
    }

    function test_aLateExpiryDoesNotProlongTheWindow() public {
        Job memory made = _running();
        vm.warp(market.job(made.id).deadline + LIABILITY_S + 1);
        _settle(_verdict(made.id, FRAUD, 0));
        assertState(made.id, JobState.RUNNING);
        _expire(made.id);
        assertEq(market.liableUntil(made.id), 0);
        _assertStake(STAKE - PENALTY, 0);
    }

    function testFuzz_onlyFraudIsAcceptedLate(uint8 exit) public {
        Job memory made = _exit(Exit(exit % 4));
        for (uint8 code = OK; code <= INCONCLUSIVE; ++code) {
            if (code != FRAUD) _settle(_verdict(made.id, code, code == OK ? PRICE : 0));
        }
        assertState(made.id, JobState.REFUNDED);
    }

    function testFuzz_theLockIsReleasedOnceAfterTheWindow(uint8 exit) public {
        Job memory made = _exit(Exit(exit % 4));
        uint40 until = market.liableUntil(made.id);
        vm.warp(until);
        vm.expectRevert(abi.encodeWithSelector(IJobBook.DeadlineNotPassed.selector, until, until));
        _releaseLock(made.id);

        skip(1);
        _settle(_verdict(made.id, FRAUD, 0));
        assertState(made.id, JobState.REFUNDED);
        _running();
        vm.expectEmit(address(market));
        emit IJobBook.LockReleased(made.id);
        _releaseLock(made.id);
        _releaseLock(made.id);
        _assertStake(STAKE - _penaltyOf(Exit(exit % 4)), LOCK); // the other job's
        assertEq(market.liableUntil(made.id), 0);
    }

    function test_releaseRefusesAWrongCard() public {
        Job memory made = _exit(Exit.FAIL_RUNNING);
        skip(LIABILITY_S + 1);
        cards[made.id].amount += 1;
        vm.expectRevert(abi.encodeWithSelector(IJobBook.WrongBinding.selector, made.id));
        _releaseLock(made.id);
    }

    function testFuzz_anAcquittalPaysNothingAndFreesTheLock(uint8 exit, bool ruledOk) public {
        Job memory made = _exit(Exit(exit % 4));
        bytes memory shown = _disputedFraud(made);
        vm.expectEmit(address(settlement));
        emit IDisputable.DisputeResolved(made.id, FAILED, 0, false);
        _rule(shown, ruledOk ? OK : NO_EVIDENCE, ruledOk ? PRICE : 0);

        JobOutcome memory outcome = _outcome(made, FAILED, 0);
        assertTrue(market.isReportedAs(made.id, made.card, outcome));
        vm.expectRevert(abi.encodeWithSelector(IJobBook.NotFraud.selector, made.id));
        settlement.slash(made.id, made.card, outcome);
        _settle(_verdict(made.id, FRAUD, 0));
        _claimAll();
        _assertStake(STAKE - _penaltyOf(Exit(exit % 4)), 0);
        assertEq(vault.creditOf(consumer.addr), CREDIT);
        assertEq(vault.creditOf(provider.addr), 0);
        assertEq(vault.ledgerOf(address(market)), 0);
    }

    function testFuzz_anUpheldLateFraudIsSlashedAndRefundsNothing(uint8 exit) public {
        Job memory made = _exit(Exit(exit % 4));
        _rule(_disputedFraud(made), FRAUD, 0);
        _claimAll();
        _slash(made);
        _assertStake(STAKE - SLASH - _penaltyOf(Exit(exit % 4)), 0);
        assertEq(vault.creditOf(consumer.addr), CREDIT + COMPENSATION);
    }

    function _assertSlashedAfter(Exit exit) private {
        Job memory made = _exit(exit);
        uint96 penalty = _penaltyOf(exit);
        assertEq(vault.creditOf(consumer.addr), CREDIT, "refunded at once");
        _assertStake(STAKE - penalty, LOCK - penalty);

        vm.warp(market.liableUntil(made.id));
        _settle(_verdict(made.id, FRAUD, 0));
        _claimAll();
        _releaseLock(made.id);
        _assertStake(STAKE - penalty, LOCK - penalty);
        _slash(made);
        _assertStake(STAKE - penalty - SLASH, 0);
        assertEq(vault.creditOf(consumer.addr), CREDIT + COMPENSATION, "no second refund");
        assertEq(market.activeJobs(device.addr), 0);
    }

    function _exit(Exit exit) private returns (Job memory made) {
        made = exit == Exit.FAIL_RUNNING || exit == Exit.EXPIRE_RUNNING ? _running() : _committed();
        uint40 endedAt = _now();
        if (exit == Exit.FAIL_RUNNING || exit == Exit.FAIL_COMMITTED) {
            market.fail(made.id, made.card, "sampled", _signFail(made, "sampled"));
        }
        while (_stateOf(made.id) != JobState.REFUNDED) {
            endedAt = market.job(made.id).deadline;
            vm.warp(endedAt + 1);
            _expire(made.id);
        }
        assertEq(market.liableUntil(made.id), endedAt + LIABILITY_S);
    }

    function _disputedFraud(Job memory made) private returns (bytes memory shown) {
        _settle(_verdict(made.id, FRAUD, 0));
        shown = abi.encode(made.id, made.card, _outcome(made, FRAUD, 0));
        vm.prank(court);
        IDisputable(address(settlement)).openDispute(shown, _now() + 1 days);
    }

    function _rule(bytes memory shown, uint8 code, uint96 paid) private {
        vm.prank(court);
        IDisputable(address(settlement)).resolveDispute(shown, Ruling(code, paid, address(0), 0));
    }

    function _claimAll() private {
        _passFinality();
        _claim(consumer.addr);
        _claim(provider.addr);
        _claim(treasury);
    }

    function _penaltyOf(Exit exit) private pure returns (uint96) {
        return exit == Exit.EXPIRE_RUNNING ? PENALTY : 0;
    }

    function _assertStake(uint96 staked, uint96 locked) private view {
        (uint96 gotStaked, uint96 gotLocked,,) = stake.stakeOf(provider.addr);
        assertEq(gotStaked, staked, "staked");
        assertEq(gotLocked, locked, "locked");
    }
}
