// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IDisputable, Ruling} from "../../src/interfaces/IDisputable.sol";
import {IRateBook, JobState, Offer, Payment, RateWorld} from "../RateWorld.sol";

/// @title No exit from a metered job escapes a FRAUD verdict, and no top-up locks more than the provider offered
contract RateLiabilityTest is RateWorld {
    uint96 private constant CREDIT = 1_000e6;
    uint96 private constant JOB_LOCK = ESCROW / 2;

    function test_fraudAfterStopAndCloseIsSlashedWithoutASecondRefund() public {
        Metered memory made = _stoppedAndClosed();
        assertEq(vault.creditOf(consumer.addr), CREDIT, "refunded at once");
        _assertStake(STAKE, JOB_LOCK + SPARE);

        vm.warp(rate.liableUntil(made.id));
        _report(made, FAILED, 0);
        assertRateState(made.id, JobState.REFUNDED);
        bytes memory shown = _fraud(made, ESCROW);
        _claimAll();
        rate.releaseLocks(_shownJob(made));
        settlement.slashMetered(shown);
        _assertStake(STAKE - 2 * ESCROW, 0);
        assertEq(vault.creditOf(consumer.addr), CREDIT + ESCROW, "only the compensation");
        (, uint32 active,) = rate.deviceOf(device.addr);
        assertEq(active, 0);
    }

    function test_fraudAfterClosesAtOfAnUnclosedJobIsSlashed() public {
        Metered memory made = _rented();
        vm.warp(rate.job(made.id).closesAt + LIABILITY_S);
        bytes memory shown = _fraud(made, ESCROW);
        _claimAll();
        settlement.slashMetered(shown);
        _assertStake(STAKE - 2 * ESCROW, 0);
        assertEq(vault.creditOf(consumer.addr), CREDIT + ESCROW);
    }

    function test_theLockIsReleasedOnceAfterTheWindow() public {
        Metered memory made = _stoppedAndClosed();
        uint40 until = rate.liableUntil(made.id);
        vm.warp(until);
        vm.expectRevert(abi.encodeWithSelector(IRateBook.DeadlineNotPassed.selector, until, until));
        rate.releaseLocks(_shownJob(made));

        skip(1);
        _report(made, FRAUD, 0);
        assertRateState(made.id, JobState.REFUNDED);
        rate.releaseLocks(_shownJob(made));
        rate.releaseLocks(_shownJob(made));
        _assertStake(STAKE, 0);
        assertEq(rate.liableUntil(made.id), 0);
    }

    function test_aCloseAfterTheWindowFreesTheLockAtOnce() public {
        Metered memory made = _rented();
        vm.warp(rate.liableUntil(made.id) + 1);
        _close(made);
        _assertStake(STAKE, 0);
    }

    function test_anAcquittalAfterCloseMovesNoMoney() public {
        Metered memory made = _stoppedAndClosed();
        bytes memory shown = _fraud(made, ESCROW);
        _dispute(shown);
        vm.expectEmit(address(settlement));
        emit IDisputable.DisputeResolved(made.id, FAILED, 0, false);
        _rule(shown, OK, ESCROW);
        _claimAll();
        _assertStake(STAKE, 0);
        assertEq(vault.creditOf(consumer.addr), CREDIT);
        assertEq(vault.creditOf(provider.addr), 0);
    }

    function test_anAccomplicesDisputeDoesNotUseUpTheWindow() public {
        Metered memory made = _rented();
        uint96 paid = 100 * UNIT_PRICE;
        skip(100);
        _report(made, CHECKPOINT, paid);
        bytes memory checkpoint =
            abi.encode(made.id, made.card, _rateOutcome(CHECKPOINT, paid, paid, paid, _now() + 600, false));
        _dispute(checkpoint);
        skip(1 days - 1);
        assertGt(rate.liableUntil(made.id), _now());
        _rule(checkpoint, OK, paid);
        _close(made);

        assertEq(rate.liableUntil(made.id), _now() + LIABILITY_S);
        skip(LIABILITY_S);
        bytes memory shown = _fraud(made, ESCROW - paid);
        _claimAll();
        settlement.slashMetered(shown);
        _assertStake(STAKE - 2 * (ESCROW - paid), 0);
    }

    function test_redeemingVouchersDoesNotSaveTheLock() public {
        Metered memory made = _rented();
        _claim(made, ESCROW);
        bytes memory shown = _fraud(made, 0);
        _claimAll();
        settlement.slashMetered(shown);
        _assertStake(STAKE - JOB_LOCK, 0);
    }

    function test_anAcquittalFreesTheLockBehindVouchers() public {
        Metered memory made = _rented();
        _claim(made, ESCROW / 4);
        bytes memory shown = _fraud(made, ESCROW * 3 / 4);
        _dispute(shown);
        _rule(shown, FAILED, 0);
        _claimAll();
        _assertStake(STAKE, 0);
    }

    function test_topUpKeepsTheOffersDuration() public {
        _assertLongestIs(_rented(), 1 hours);
    }

    function test_topUpKeepsTheMarketsDuration() public {
        Offer memory offer = _unitOffer(1);
        offer.durationMaxS = 30 days;
        _assertLongestIs(_open(_unitOrder(), offer), 1 days);
    }

    function test_topUpKeepsAndCountsTheOffersVolume() public {
        Offer memory offer = _unitOffer(1);
        offer.volumeMax = 2 * ESCROW;
        Metered memory made = _open(_unitOrder(), offer);
        _topUp(made, ESCROW, ESCROW);
        (,, uint96 volume) = rate.deviceOf(device.addr);
        assertEq(volume, 2 * ESCROW);
        vm.expectRevert(abi.encodeWithSelector(IRateBook.OfferVolumeExceeded.selector, volume + 1, volume));
        _topUp(made, volume, 1);
    }

    function _assertLongestIs(Metered memory made, uint32 maxS) private {
        uint96 full = maxS * UNIT_PRICE;
        _topUp(made, ESCROW, full - ESCROW);
        vm.expectRevert(abi.encodeWithSelector(IRateBook.DurationOutOfRange.selector, maxS + 1, 10, maxS));
        _topUp(made, full, UNIT_PRICE);
    }

    function _topUp(Metered memory made, uint96 funded, uint96 amount) private {
        vm.prank(consumer.addr);
        rate.topUp(made.id, made.card, funded, amount, 0, Payment(0, 0, ""));
    }

    function _stoppedAndClosed() private returns (Metered memory made) {
        made = _rented();
        vm.prank(provider.addr);
        rate.stop(made.id, made.card);
        uint40 closesAt = rate.job(made.id).closesAt;
        vm.warp(closesAt + 1);
        vm.expectEmit(address(rate));
        emit IRateBook.LockHeld(made.id, closesAt + LIABILITY_S);
        _close(made);
    }

    function _fraud(Metered memory made, uint96 price) private returns (bytes memory shown) {
        _report(made, FRAUD, 0);
        assertRateState(made.id, JobState.REPORTED);
        return abi.encode(made.id, made.card, _rateOutcome(FRAUD, 0, price, 0, _now() + 600, true));
    }

    function _dispute(bytes memory shown) private {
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
    }

    function _assertStake(uint96 staked, uint96 locked) private view {
        (uint96 gotStaked, uint96 gotLocked,,) = stake.stakeOf(provider.addr);
        assertEq(gotStaked, staked, "staked");
        assertEq(gotLocked, locked, "locked");
    }
}
