// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {Payment} from "../../src/interfaces/AssayTypes.sol";
import {IInferenceMarket, InferenceSession} from "../../src/interfaces/IInferenceMarket.sol";
import {Lanes} from "../../src/libraries/Lanes.sol";
import {InferenceWorld} from "../InferenceWorld.sol";

/// @title The spare of a deposit, which pays a second device if the first fails
contract InferenceSpareTest is InferenceWorld {
    uint96 private constant SPARE = 2 * BUDGET;

    InferenceSession private terms;
    bytes32 private session;
    address private other;
    uint256 private funds;

    function setUp() public override {
        super.setUp();
        Account memory key = account("other device");
        _addDevice(provider.addr, key);
        other = key.addr;
        funds = dollar.balanceOf(consumer.addr);
        terms = _sessionTerms();
        terms.lane = Lanes.DEPOSIT;
        address deposit = deposits.addressOf(_idOf(terms), consumer.addr, 0);
        vm.prank(consumer.addr);
        assertTrue(dollar.transfer(deposit, BUDGET + SPARE));
        session = inference.openWithSpare(terms, Payment(0, 0, ""), SPARE);
    }

    function testFuzz_theFirstDeviceKeepsItsBudgetAndTheConsumerGetsTheRest(uint96 charge, uint96 moved) public {
        charge = uint96(bound(charge, 1, BUDGET - 1));
        moved = uint96(bound(moved, 1, SPARE));
        _commit(_batch(session, 1, charge, 0));
        _refused(_next(SPARE + 1));
        InferenceSession memory next = _next(moved);
        bytes32 second = inference.failOver(terms, next, signature(matcher.key, _idOf(next)));
        assertEq(_balance(second), moved);
        next = _next(SPARE - moved + 1);
        next.inputPrice += 1;
        _refused(next);
        assertEq(_heldPay(_commit(_batch(session, 1, BUDGET - charge, 0)).id), BUDGET - charge);
        skip(2 days);
        inference.close(session);
        inference.close(second);
        assertEq(dollar.balanceOf(consumer.addr), funds - BUDGET);
        assertEq(vault.ledgerOf(address(inference)), BUDGET);
    }

    function test_onlyTheSignerMovesItAndOnlyForTheSamePurchase() public {
        for (uint256 field = 0; field < 5; ++field) {
            InferenceSession memory changed = _next(1);
            if (field == 0) changed.consumer = matcher.addr;
            if (field == 1) changed.signer = other;
            if (field == 2) changed.model = 0;
            if (field == 3) changed.expiry -= 1;
            if (field == 4) changed.salt += 1;
            _refused(changed);
        }
        InferenceSession memory next = _next(1);
        vm.expectPartialRevert(IInferenceMarket.WrongFailover.selector);
        inference.failOver(terms, next, signature(device.key, _idOf(next)));
        inference.failOver(terms, next, signature(matcher.key, _idOf(next)));
        vm.expectPartialRevert(IInferenceMarket.WrongPhase.selector);
        inference.failOver(terms, next, signature(matcher.key, _idOf(next)));
    }

    function test_settlingRefundsTheSpareAndKeepsTheDevicesTotal() public {
        vm.prank(matcher.addr);
        clearing.settle(terms, "", BUDGET + 5, _signFinal(device, terms, BUDGET + 5));
        assertEq(dollar.balanceOf(consumer.addr), funds - BUDGET - 5);
        _refused(_next(1));
    }

    function test_otherSessionsHaveNoSpare() public {
        terms = _sessionTerms();
        _refused(_next(1));
        _refused(terms);
        Payment memory payment = _authorisation(consumer, BUDGET, _idOf(terms));
        vm.expectPartialRevert(IInferenceMarket.UnsupportedLane.selector);
        inference.openWithSpare(terms, payment, 1);
        inference.open(terms, payment);
        _refused(_next(1));
    }

    function _next(uint96 budget) private view returns (InferenceSession memory next) {
        next = terms;
        (next.device, next.budget, next.salt) = (other, budget, terms.salt + 1);
    }

    function _refused(InferenceSession memory next) private {
        bytes memory signed = signature(matcher.key, _idOf(next));
        vm.expectPartialRevert(IInferenceMarket.WrongFailover.selector);
        inference.failOver(terms, next, signed);
    }
}
