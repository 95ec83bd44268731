// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {Payment} from "../../src/interfaces/AssayTypes.sol";
import {IInferenceClearing, WindowUsage} from "../../src/interfaces/IInferenceClearing.sol";
import {IInferenceMarket, InferenceResponse, InferenceSession} from "../../src/interfaces/IInferenceMarket.sol";
import {IOracleCommittee} from "../../src/interfaces/IOracleCommittee.sol";
import {InferenceWorld} from "../InferenceWorld.sol";

/// @title Clearance, immediate refunds and fees
contract InferenceClearingTest is InferenceWorld {
    InferenceSession private terms;
    bytes32 private session;

    function setUp() public override {
        super.setUp();
        terms = _sessionTerms();
        session = _open(terms);
    }

    function test_aWindowPaysOnlyAfterItAndAllEarlierOnesAreCleared() public {
        Batch memory first = _commit(_batch(session, 2, COST, 0));
        bytes32 second = _commit(_batch(session, 60, COST, 0)).id;
        skip(365 days);
        (,, uint40 holdUntil,,,) = inference.windowOf(second);
        assertGt(holdUntil, _now());
        vm.expectPartialRevert(IInferenceMarket.NotYetDue.selector);
        inference.release(second);
        vm.expectRevert(IInferenceClearing.WrongClearance.selector);
        _clear(second);
        _fail(first, 0, SAMPLED, 7);
        _clear(first.id);
        vm.expectRevert(IInferenceClearing.WrongClearance.selector);
        _clear(first.id);
        _pay(second);
        assertEq(vault.burned(), 60 * COST);
        assertEq(vault.creditOf(provider.addr) + vault.creditOf(treasury) + clearing.oracleFeesOf(1), 0);
    }

    function test_aCommitteeClearsOnlyItsOwnWindowsAndTheUsageThatItSigned() public {
        WindowUsage[] memory windows = new WindowUsage[](2);
        windows[0].window = _commit(_batch(session, 1, COST, 0)).id;
        (address[] memory keys, bytes32[] memory pins) = _newCommittee("oracle", 4, false);
        vm.prank(governor.addr);
        committee.rotate(keys, pins);
        Batch memory later = _batch(_open(_sessionTerms()), 1, COST, 0);
        later.window.epoch = 2;
        _certify(later);
        windows[1].window = _commit(later).id;
        bytes memory signed = _signCleared(windows);
        vm.expectRevert(IInferenceClearing.WrongClearance.selector);
        clearing.clear(windows, 7, signed);
        windows[0].outputTokens = 1;
        vm.expectPartialRevert(IOracleCommittee.WrongSigner.selector);
        clearing.clear(windows, 7, signed);
        _pay(windows[0].window);
        _pay(later.id);
        assertEq(clearing.oracleFeesOf(2), COST / 20);
    }

    function test_theGovernorResolvesOnlyTheOldestStalledWindow() public {
        Batch memory first = _commit(_batch(session, 5, COST, 2 * COST));
        Batch memory second = _commit(_batch(session, 5, COST, 0));
        _fail(first, 0, UNJUDGED, 0);
        uint256 wallet = dollar.balanceOf(consumer.addr);
        vm.expectPartialRevert(IInferenceMarket.NotGovernor.selector);
        clearing.resolve(first.window, first.charges, true);
        vm.startPrank(governor.addr);
        skip(OVERLAP_S);
        vm.expectPartialRevert(IInferenceMarket.NotYetDue.selector);
        clearing.resolve(first.window, first.charges, true);
        skip(1);
        vm.expectRevert(IInferenceClearing.WrongClearance.selector);
        clearing.resolve(second.window, second.charges, true);
        vm.expectRevert(IInferenceMarket.WrongCharges.selector);
        clearing.resolve(first.window, second.charges, true);
        clearing.resolve(first.window, first.charges, true);
        assertEq(dollar.balanceOf(consumer.addr), wallet + 12 * COST);
        assertEq(_heldPay(first.id), 0);
        vm.expectPartialRevert(IInferenceMarket.WrongPhase.selector);
        inference.release(first.id);
        clearing.resolve(second.window, second.charges, false);
        inference.release(second.id);
        assertEq(vault.creditOf(provider.addr), 5 * COST * 92 / 100, "an unjudged response has no penalty");
    }

    function test_settlingRefundsTheUnspentBudgetAtOnceAndKeepsWhatWasServed() public {
        _commit(_batch(session, 2, COST, 0));
        uint256 wallet = dollar.balanceOf(consumer.addr);
        vm.expectPartialRevert(IInferenceMarket.WrongCloseSignature.selector);
        clearing.settle(terms, "", 5 * COST, _signFinal(device, terms, 5 * COST));
        vm.startPrank(consumer.addr);
        vm.expectPartialRevert(IInferenceClearing.WrongFinalSignature.selector);
        clearing.settle(terms, "", 0, _signFinal(device, terms, 5 * COST));
        clearing.settle(terms, "", 5 * COST, _signFinal(device, terms, 5 * COST));
        assertEq(dollar.balanceOf(consumer.addr), wallet + BUDGET - 5 * COST);
        vm.expectPartialRevert(IInferenceClearing.AlreadySettled.selector);
        clearing.settle(terms, "", 5 * COST, _signFinal(device, terms, 5 * COST));
        inference.end(terms, "");
        vm.stopPrank();
        skip(HOLD_S + NOTICE_S);
        assertEq(_heldPay(_commit(_batch(session, 3, COST, 0)).id), 3 * COST);
        (IInferenceMarket.Phase phase,,,,) = inference.sessionOf(session);
        assertTrue(phase == IInferenceMarket.Phase.CLOSED);
    }

    function test_anOverstatedTotalOnlyDelaysTheRefund() public {
        uint256 wallet = dollar.balanceOf(consumer.addr);
        vm.prank(consumer.addr);
        clearing.settle(terms, "", type(uint96).max, _signFinal(device, terms, type(uint96).max));
        skip(HOLD_S + NOTICE_S + 1);
        inference.close(session);
        assertEq(dollar.balanceOf(consumer.addr), wallet + BUDGET);
    }

    function test_theCoordinatorAtTheOpeningGetsItsFee() public {
        vm.expectPartialRevert(IInferenceMarket.NotGovernor.selector);
        clearing.nameCoordinator(address(0), stranger.addr);
        vm.expectPartialRevert(IInferenceMarket.NotProvider.selector);
        clearing.nameCoordinator(device.addr, stranger.addr);
        vm.prank(governor.addr);
        clearing.nameCoordinator(address(0), stranger.addr);
        bytes32 first = _commit(_batch(_openFor(consumer, BUDGET), 100, COST, 0)).id;
        vm.prank(device.addr);
        clearing.nameCoordinator(device.addr, matcher.addr);
        vm.expectPartialRevert(IInferenceMarket.NotYetDue.selector);
        vm.prank(provider.addr);
        clearing.nameCoordinator(device.addr, provider.addr);
        _pay(first);
        _pay(_commit(_batch(_openFor(consumer, BUDGET), 50, COST, 0)).id);
        assertEq(vault.creditOf(stranger.addr), 2 * COST);
        assertEq(vault.creditOf(matcher.addr), COST);
    }

    function test_aCoordinatorGetsTheFeeOfAWindowWithSeveralOfItsSessions() public {
        vm.prank(device.addr);
        clearing.nameCoordinator(device.addr, matcher.addr);
        _payWindowOf(_openFor(consumer, BUDGET), _openFor(consumer, BUDGET));
        assertEq(vault.creditOf(matcher.addr), 2 * COST);
    }

    function test_aWindowWithDifferentCoordinatorsPaysTheDefaultOne() public {
        vm.prank(governor.addr);
        clearing.nameCoordinator(address(0), stranger.addr);
        bytes32 earlier = _openFor(consumer, BUDGET);
        vm.prank(device.addr);
        clearing.nameCoordinator(device.addr, matcher.addr);
        _payWindowOf(_openFor(consumer, BUDGET), earlier);
        assertEq(vault.creditOf(stranger.addr), 2 * COST);
        assertEq(vault.creditOf(matcher.addr), 0);
    }

    function test_oraclesShareTheirFeesUnlessRemoved() public {
        _pay(_commit(_batch(session, 2, COST, 2 * COST)).id);
        vm.prank(governor.addr);
        committee.removeKey(oracles[1].addr);
        vm.mockCall(
            oraclePay,
            abi.encodeWithSignature("bondOf(address)", oracles[2].addr),
            abi.encode(stranger.addr, 0, 0, 0, 0)
        );
        clearing.payOracles(1);
        assertEq(vault.creditOf(oracles[0].addr), 1_366);
        assertEq(vault.creditOf(oracles[1].addr), 0);
        assertEq(vault.creditOf(stranger.addr), 1_366);
        assertEq(clearing.oracleFeesOf(1), 2);
        vm.expectPartialRevert(IInferenceClearing.NoOracleFees.selector);
        clearing.payOracles(1);
    }

    function test_onlyAnActiveDeviceCommitsForItsProvider() public {
        Batch memory batch = _batch(session, 1, COST, 0);
        vm.prank(device.addr);
        inference.commit(batch.window, batch.charges, batch.seedHashes, batch.signatures);
        _pay(batch.id);
        assertEq(vault.creditOf(provider.addr), 920);
        vm.prank(provider.addr);
        devices.deactivate(device.addr);
        batch = _batch(session, 1, COST, 0);
        vm.expectPartialRevert(IInferenceMarket.NotProvider.selector);
        vm.prank(device.addr);
        inference.commit(batch.window, batch.charges, batch.seedHashes, batch.signatures);
    }

    function test_debtAboveTheBondStopsNewSessionsUntilItIsPaid() public {
        Batch memory batch = _commit(_batch(session, 4, BUDGET / 4, 0));
        for (uint32 i = 0; i < 4; ++i) {
            _fail(batch, i, i == 0 ? ROUNDED_UP : SAMPLED, 7);
        }
        assertEq(_debt(), PENALTY_MIN + 3 * (BOND / 2 - BUDGET / 4));
        vm.expectPartialRevert(IInferenceMarket.DebtExceedsBond.selector);
        inference.open(_sessionTerms(), Payment(0, 0, ""));
        _fundReserve(_debt() - BOND);
        assertEq(_balance(_open(_sessionTerms())), BUDGET);
    }

    /// @dev The window sells 100 times COST, of which the coordinator's fee is 2 %.
    function _payWindowOf(bytes32 firstSession, bytes32 secondSession) private {
        InferenceResponse[] memory responses = new InferenceResponse[](2);
        responses[0] = _response(firstSession, 50 * COST, 0);
        responses[1] = _response(secondSession, 50 * COST, 0);
        _pay(_commit(_batchOf(responses)).id);
    }
}
