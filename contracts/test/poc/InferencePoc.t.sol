// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IInferenceMarket, InferenceResponse} from "../../src/interfaces/IInferenceMarket.sol";
import {InferenceWorld} from "../InferenceWorld.sol";

/// @title The exploits of the inference market of release 0.2.0, tried on today's
contract InferencePocTest is InferenceWorld {
    function test_aWindowNeverRefundsASessionMoreThanItChargedIt() public {
        dollar.faucet(stranger.addr, 1_000e6);
        InferenceResponse[] memory responses = new InferenceResponse[](11);
        for (uint256 i = 0; i < 10; ++i) {
            responses[i] = _response(_openFor(consumer, 100e6), 100e6, 0);
        }
        bytes32 own = _openFor(stranger, 1_000e6);
        _fail(_commit(_batch(own, 1, 1_000e6, 0)), 0, SAMPLED, 7);
        responses[10] = _response(own, 1_000e6, 0);
        Batch memory batch = _commit(_batchOf(responses));
        vm.expectRevert(IInferenceMarket.WrongFailure.selector);
        _fail(batch, 10, SAMPLED, 7);
        for (uint32 i = 0; i < 10; ++i) {
            _fail(batch, i, SAMPLED, 0);
        }
        assertEq(dollar.balanceOf(consumer.addr), 1_000e6);
        assertEq(dollar.balanceOf(stranger.addr), 1_000e6);
    }

    function test_aClosedSessionIsNotRefundedAgain() public {
        bytes32 own = _openFor(consumer, 1e6);
        _fail(_commit(_batch(own, 1, 1e6, 0)), 0, SAMPLED, 7);
        skip(1 days + NOTICE_S + 1);
        inference.close(own);
        Batch memory batch = _besideAVictim(_response(own, 1e6, 0));
        vm.expectRevert(IInferenceMarket.WrongFailure.selector);
        _fail(batch, 1, SAMPLED, 7);
    }

    function test_unpaidAuditFeesDisplaceNoRefund() public {
        Batch memory batch = _besideAVictim(_response(_openFor(consumer, 1), 1e6, 2e6));
        uint256 wallet = dollar.balanceOf(consumer.addr);
        _fail(batch, 0, SAMPLED, 7);
        assertEq(dollar.balanceOf(consumer.addr), wallet + 1e6);
    }

    function test_unpaidAuditFeesHideNoPayFromTheDebt() public {
        Batch memory failed = _commit(_batch(_openFor(consumer, COST), 1, COST, 0));
        _fail(failed, 0, SAMPLED, 7);
        _pay(failed.id);
        _pay(_besideAVictim(_response(_openFor(consumer, 1), 1e6, 2e6)).id);
        assertEq(clearing.oracleFeesOf(1), 0);
        assertEq(_debt(), 99 * COST);
    }

    function test_complaintsAboutOneBaseUnitCostTheMinimumAndSuspend() public {
        Batch memory batch = _commit(_batch(_openFor(consumer, 1e6), 64, 1, 0));
        for (uint32 i = 0; i < 64; ++i) {
            _fail(batch, i, INVALID, 7);
        }
        assertTrue(_suspended());
        assertEq(_debt(), 64 * PENALTY_MIN);
    }

    function test_aSuspendedProviderCommitsServedWorkWhichPaysItsDebt() public {
        bytes32 session = _openFor(consumer, 1e6);
        Batch memory batch = _commit(_batch(session, 6, COST, 0));
        for (uint32 i = 0; i < 6; ++i) {
            _fail(batch, i, SAMPLED, 0);
        }
        assertTrue(_suspended());
        _pay(batch.id);
        _pay(_commit(_batch(session, 10, COST, 0)).id);
        assertEq(vault.creditOf(provider.addr), 0);
        assertEq(_debt(), (6 * 99 - 10) * COST);
    }

    function test_aRetiredDeviceKeyTakesNoLaterBondAndLocksNoReserve() public {
        bytes32 session = _openFor(consumer, 1);
        vm.prank(provider.addr);
        devices.deactivate(device.addr);
        _contradictIn(session);
        vm.expectPartialRevert(IInferenceMarket.NotBonded.selector);
        _contradictIn(session);
        skip(SUSPENSION_S + 1);
        vm.prank(provider.addr);
        inference.join();
        vm.expectPartialRevert(IInferenceMarket.NoLongerDue.selector);
        _contradictIn(session);
    }

    /// @dev The remaining bound of docs/trust/THREATS.md: 3 % are sampled, so each price spent burns three.
    function test_aPromptThatFailsHonestlyCostsItsPenaltiesButNeverSuspends() public {
        for (uint32 i = 1; i <= 10; ++i) {
            _fail(_commit(_batch(_openFor(consumer, COST), 1, COST, 0)), 0, SAMPLED, i);
        }
        assertEq(_debt(), 990 * COST);
        assertFalse(_suspended());
    }

    function test_aCheaperFailureThatIsSentFirstIsStillRoundedUpOnce() public {
        Batch memory batch = _commit(_batch(_openFor(consumer, 1e6), 2, COST, 2 * COST));
        _fail(batch, 0, REQUESTED, 0);
        _fail(batch, 0, ROUNDED_UP, 7);
        assertEq(_heldPay(batch.id), COST, "one refund");
        assertEq(_debt(), COST / 2 + PENALTY_MIN);
        vm.expectPartialRevert(IInferenceMarket.AlreadyFailed.selector);
        _fail(batch, 0, ROUNDED_UP, 7);
    }

    function _besideAVictim(InferenceResponse memory own) private returns (Batch memory) {
        InferenceResponse[] memory responses = new InferenceResponse[](2);
        (responses[0], responses[1]) = (_response(_openFor(consumer, 1e6), 1e6, 0), own);
        return _commit(_batchOf(responses));
    }

    function _contradictIn(bytes32 session) private {
        InferenceResponse memory first = _response(session, 1, 0);
        InferenceResponse memory second = _response(session, 2, 0);
        second.request = first.request;
        inference.contradict(first, _signResponse(device, first), second, _signResponse(device, second));
    }
}
