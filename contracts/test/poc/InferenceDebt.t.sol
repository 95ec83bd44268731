// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IInferenceClearing} from "../../src/interfaces/IInferenceClearing.sol";
import {InferenceResponse} from "../../src/interfaces/IInferenceMarket.sol";
import {InferenceWorld} from "../InferenceWorld.sol";

/// @title The exploits of the inference market of release 0.3.0, tried on today's
contract InferenceDebtTest is InferenceWorld {
    address private puppet;

    function setUp() public override {
        super.setUp();
        puppet = makeAddr("the provider's second wallet");
    }

    function test_aDebtorCannotLeaveThroughItsOwnDelegator() public {
        _keepOnlyTheBond();
        uint96 debt = _forgeTwice();
        _unbondBehindAPuppet();

        clearing.collectDebt(provider.addr);

        skip(5 days);
        vm.prank(provider.addr);
        inference.exit();
        vm.prank(puppet);
        stake.withdrawUndelegated(provider.addr);
        (uint96 staked, uint96 locked,,) = stake.stakeOf(provider.addr);
        assertEq(staked, BOND - debt);
        assertEq(locked, 0);
        assertEq(_debt(), 0);
        assertEq(vault.creditOf(puppet), BOND * 4 / 5);
    }

    function test_collectingFreesNoneOfTheBondAndLowersTheCover() public {
        _keepOnlyTheBond();
        uint96 debt = _forgeTwice();
        _unbondBehindAPuppet();
        clearing.collectDebt(provider.addr);

        (, uint96 locked,,) = stake.stakeOf(provider.addr);
        assertEq(locked, BOND - debt);
        assertEq(clearing.bondOf(provider.addr), locked);
        _fundCredit(provider.addr, BOND);
        vm.prank(provider.addr);
        stake.stake(BOND);
        (,,,, uint96 cover,) = inference.windowOf(_commit(_batch(_openFor(consumer, BUDGET), 1, COST, 0)).id);
        assertEq(cover, locked / 2);
    }

    function test_joiningAgainAfterACollectionRestoresTheWholeBond() public {
        _keepOnlyTheBond();
        _forgeTwice();
        _unbondBehindAPuppet();
        clearing.collectDebt(provider.addr);
        skip(5 days);
        _fundCredit(provider.addr, BOND);

        vm.startPrank(provider.addr);
        inference.exit();
        stake.stake(BOND);
        inference.join();

        (, uint96 locked,,) = stake.stakeOf(provider.addr);
        assertEq(locked, BOND);
        assertEq(clearing.bondOf(provider.addr), BOND);
    }

    function test_freeStakePaysADebtAndTheBondStaysWhole() public {
        uint96 debt = _forgeTwice();
        clearing.collectDebt(provider.addr);
        (uint96 staked, uint96 locked,,) = stake.stakeOf(provider.addr);
        assertEq(staked, STAKE - debt);
        assertEq(locked, BOND);
        assertEq(_debt(), 0);
        vm.expectPartialRevert(IInferenceClearing.NoDebtToCollect.selector);
        clearing.collectDebt(provider.addr);
    }

    function test_nobodyCanCutTheBondOfAProviderThatKeepsItsStake() public {
        _keepOnlyTheBond();
        _forgeTwice();
        vm.expectPartialRevert(IInferenceClearing.NoDebtToCollect.selector);
        clearing.collectDebt(provider.addr);
    }

    function test_aProviderCannotNameItselfAfterTheSale() public {
        vm.prank(provider.addr);
        clearing.nameCoordinator(device.addr, matcher.addr);
        Batch memory sold = _batch(_openFor(consumer, BUDGET), 10, BUDGET / 10, 0);
        bytes32 later = _openFor(consumer, BUDGET);
        skip(HOLD_S + 1);
        vm.prank(provider.addr);
        clearing.nameCoordinator(device.addr, puppet);
        _pay(_commit(sold).id);
        assertEq(vault.creditOf(matcher.addr), BUDGET / 50);

        InferenceResponse[] memory mixed = new InferenceResponse[](3);
        mixed[0] = _response(_openFor(consumer, BUDGET), BUDGET, 0);
        mixed[1] = _response(later, BUDGET, 0);
        mixed[2] = _response(_openFor(consumer, BUDGET), BUDGET, 0);
        _pay(_commit(_batchOf(mixed)).id);
        assertEq(vault.creditOf(puppet), 0);
    }

    function _keepOnlyTheBond() private {
        vm.startPrank(provider.addr);
        stake.requestUnbonding(STAKE - BOND);
        skip(5 days);
        stake.withdrawUnbonded();
        vm.stopPrank();
    }

    function _forgeTwice() private returns (uint96 debt) {
        Batch memory forged = _commit(_batch(_openFor(consumer, BUDGET), 2, BOND / 200, 0));
        _fail(forged, 0, SAMPLED, 7);
        _fail(forged, 1, SAMPLED, 7);
        _pay(forged.id);
        debt = _debt();
        assertEq(debt, BOND * 99 / 100);
    }

    function _unbondBehindAPuppet() private {
        _fundCredit(puppet, BOND * 4 / 5);
        vm.prank(puppet);
        uint128 shares = stake.delegate(provider.addr, BOND * 4 / 5);
        vm.prank(provider.addr);
        stake.requestUnbonding(BOND * 4 / 5);
        vm.prank(puppet);
        stake.undelegate(provider.addr, shares);
    }
}
