// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {Payment} from "../../src/interfaces/AssayTypes.sol";
import {
    AuditFailure,
    IInferenceMarket,
    InferenceResponse,
    InferenceSession
} from "../../src/interfaces/IInferenceMarket.sol";
import {IOracleCommittee} from "../../src/interfaces/IOracleCommittee.sol";
import {InferenceWorld} from "../InferenceWorld.sol";

/// @title What failed audits cost, and the ways in which a provider, consumer or oracle might try to bend that
contract InferenceAuditsTest is InferenceWorld {
    bytes32 private session;

    function setUp() public override {
        super.setUp();
        session = _open(_sessionTerms());
    }

    function test_aSampledFailureRefundsThePriceAndBurnsNinetyNineMore() public {
        _fundReserve(100 * COST);
        Batch memory batch = _commit(_batch(session, 5, COST, 0));
        uint256 wallet = dollar.balanceOf(consumer.addr);
        _fail(batch, 3, SAMPLED, 7);
        assertEq(dollar.balanceOf(consumer.addr), wallet + COST);
        assertEq(vault.burned(), 99 * COST);
        assertEq(_heldPay(batch.id), 4 * COST);
        assertEq(stake.freeStakeOf(provider.addr), STAKE - BOND);
        vm.expectPartialRevert(IInferenceMarket.AlreadyFailed.selector);
        _fail(batch, 3, REQUESTED, 0);
    }

    function test_withoutAReserveEveryConsumerIsRefundedAndThePenaltyBecomesDebt() public {
        Batch memory batch = _commit(_batch(session, 4, COST, 0));
        uint256 wallet = dollar.balanceOf(consumer.addr);
        for (uint32 i = 0; i < 4; ++i) {
            _fail(batch, i, SAMPLED, i + 1);
        }
        assertEq(dollar.balanceOf(consumer.addr), wallet + 4 * COST);
        assertEq(_debt(), 396 * COST);
        _clear(batch.id);
        Batch memory honest = _commit(_batch(session, 1, 400 * COST, 0));
        _pay(honest.id);
        assertEq(vault.burned(), 396 * COST);
        assertEq(_debt(), 0);
    }

    function test_leavingPaysTheDebtFromTheBond() public {
        Batch memory batch = _commit(_batch(session, 2, COST, 0));
        _fail(batch, 0, SAMPLED, 1);
        _fail(batch, 1, SAMPLED, 2);
        _pay(batch.id);
        assertEq(_debt(), 198 * COST);
        vm.prank(provider.addr);
        inference.exit();
        assertEq(stake.freeStakeOf(provider.addr), STAKE - 198 * COST);
        assertEq(_debt(), 0);
    }

    function test_anAttestedFailureForfeitsTenTimesAsMuch() public {
        _fundReserve(1_500 * COST);
        Batch memory batch = _batch(session, 2, COST, 0);
        batch.window.attestation = "enclave";
        _certify(batch);
        _commit(batch);

        _fail(batch, 0, SAMPLED, 1);
        assertEq(_reserve(), 501 * COST);
    }

    function test_aFailureNeedsAQuorumAndAResponseOfThatWindow() public {
        Batch memory batch = _commit(_batch(session, 2, COST, 0));
        AuditFailure memory failure = AuditFailure(batch.id, batch.responses[0].request, SAMPLED, 1);
        vm.expectPartialRevert(IOracleCommittee.WrongSignerCount.selector);
        _failWith(batch, 0, failure, 0x3);
        vm.expectRevert(IInferenceMarket.WrongFailure.selector);
        _failWith(batch, 1, failure, 0x7);
        batch.responses[0].amount *= 2;
        vm.expectRevert(IInferenceMarket.WrongFailure.selector);
        _failWith(batch, 0, failure, 0x7);
    }

    /// @dev A provider that has seen its sample can deactivate its device, unbond and wait. None of it helps.
    function test_aSampledProviderHasNoWayOut() public {
        _fundReserve(100 * COST);
        Batch memory batch = _commit(_batch(session, 2, COST, 0));
        skip(HOLD_S);
        inference.demand(batch.id, batch.seedHashes, bytes32(uint256(2)));
        vm.startPrank(provider.addr);
        devices.deactivate(device.addr);
        vm.expectRevert();
        stake.requestUnbonding(STAKE);
        skip(ANSWER_S + VOTE_S);
        vm.expectPartialRevert(IInferenceMarket.NotYetDue.selector);
        inference.release(batch.id);
        vm.expectPartialRevert(IInferenceMarket.WindowsHeld.selector);
        inference.exit();
        vm.stopPrank();
        _fail(batch, 0, SAMPLED, 0);
        assertEq(vault.burned(), 99 * COST);
    }

    function test_anOracleCanDelayPayOnlyOnceAndOnlyWithItsOwnSeed() public {
        Batch memory batch = _commit(_batch(session, 2, COST, 0));
        vm.expectRevert(IInferenceMarket.WrongSeed.selector);
        inference.demand(batch.id, batch.seedHashes, bytes32(uint256(4)));
        bytes32[] memory invented = new bytes32[](1);
        invented[0] = keccak256(abi.encode(4));
        vm.expectRevert(IInferenceMarket.WrongSeed.selector);
        inference.demand(batch.id, invented, bytes32(uint256(4)));
        vm.expectEmit(address(inference));
        emit IInferenceMarket.OpeningsDemanded(batch.id, bytes32(uint256(1)), _now() + ANSWER_S);
        inference.demand(batch.id, batch.seedHashes, bytes32(uint256(1)));
        vm.expectRevert(IInferenceMarket.WrongSeed.selector);
        inference.demand(batch.id, batch.seedHashes, bytes32(uint256(1)));
        (, uint40[] memory deadlines) = inference.demandsOf(batch.id);
        assertEq(deadlines[0], _now() + ANSWER_S);
        _clear(batch.id);
        vm.expectPartialRevert(IInferenceMarket.AlreadyCleared.selector);
        inference.demand(batch.id, batch.seedHashes, bytes32(uint256(2)));
    }

    function test_sixFailuresSuspendAndLeaveTheStakeAlone() public {
        Batch memory batch = _commit(_batch(session, 6, COST, 0));
        for (uint32 i = 0; i < 6; ++i) {
            assertFalse(_suspended());
            _fail(batch, i, i < 3 ? SAMPLED : INVALID, i < 3 ? 0 : 7);
        }
        InferenceSession memory terms = _sessionTerms();
        vm.expectPartialRevert(IInferenceMarket.ProviderIsSuspended.selector);
        inference.open(terms, Payment(0, 0, ""));
        _pay(batch.id);
        vm.startPrank(provider.addr);
        vm.expectPartialRevert(IInferenceMarket.ProviderIsSuspended.selector);
        inference.exit();
        skip(SUSPENSION_S);
        inference.exit();
        assertEq(stake.freeStakeOf(provider.addr), STAKE - 594 * COST, "only the debt of the forfeits is taken");
    }

    function test_failedReRunsDoNotSuspend() public {
        _fundReserve(1_000 * COST);
        Batch memory batch = _commit(_batch(session, 20, COST, 0));
        for (uint32 i = 0; i < 20; ++i) {
            _fail(batch, i, i < 10 ? SAMPLED : REQUESTED, 7);
        }
        assertFalse(_suspended());
        assertEq(1_000 * COST - _reserve(), 10 * 99 * COST + 10 * COST / 2);
    }

    function test_onlyAuditableResponsesLowerTheScore() public {
        _fail(_commit(_batch(session, 1, COST, 0)), 0, SAMPLED, 0);
        _commit(_batch(session, 100, COST, 0));
        assertEq(inference.scoreOf(provider.addr, MODEL), 4_605_170 - 3 * 99_000);
        skip(1 days + NOTICE_S + 1);
        _commit(_batch(session, 100, COST, 0));
        assertEq(inference.scoreOf(provider.addr, MODEL), 4_605_170 - 3 * 99_000, "a window too late to be audited");
    }

    function test_wrongCountsSlashTheBondAndAreNoCheaperThanAFailedReRun() public {
        _fundReserve(100 * COST);
        _fail(_commit(_batch(session, 1, COST, 0)), 0, CONTRADICTION, 0);
        assertEq(_reserve(), COST);
        assertEq(stake.freeStakeOf(provider.addr), STAKE - BOND);
        (uint96 staked, uint96 locked,,) = stake.stakeOf(provider.addr);
        assertEq(staked, STAKE - BOND);
        assertEq(locked, 0);
        assertTrue(_suspended());
    }

    function test_twoResponsesToOneRequestSlashTheBondOnce() public {
        InferenceResponse memory first = _response(session, COST, 0);
        InferenceResponse memory second = _response(session, 2 * COST, 0);
        _expectNoContradiction(first, first, device);
        _expectNoContradiction(first, second, device);
        second.request = first.request;
        _expectNoContradiction(first, second, stranger);
        inference.contradict(first, _signResponse(device, first), second, _signResponse(device, second));
        (uint96 staked,,,) = stake.stakeOf(provider.addr);
        assertEq(staked, STAKE - BOND);
        vm.expectPartialRevert(IInferenceMarket.AlreadyFailed.selector);
        inference.contradict(second, _signResponse(device, second), first, _signResponse(device, first));
    }

    function _expectNoContradiction(InferenceResponse memory a, InferenceResponse memory b, Account memory signsB)
        private
    {
        vm.expectRevert(IInferenceMarket.NoContradiction.selector);
        inference.contradict(a, _signResponse(device, a), b, _signResponse(signsB, b));
    }

    /// @dev The exact expectation for a provider that fakes any number of a session's responses, saves their whole
    /// price, is audited by honest oracles alone (1.5 %), and abandons its debt. Losses come from the contract.
    function test_fakingAnyNumberOfResponsesLosesMoreThanItSaves() public {
        uint32[4] memory sizes = [uint32(1), 30, 67, 200];
        for (uint256 s = 0; s < sizes.length; ++s) {
            uint256 snapshot = vm.snapshotState();
            uint256[] memory loss = _lossByFailures(sizes[s]);
            for (uint256 faked = 1; faked <= sizes[s]; ++faked) {
                assertGt(_expectation(loss, faked), faked * COST * 1e18);
            }
            vm.revertToState(snapshot);
        }
    }

    function _lossByFailures(uint32 count) private returns (uint256[] memory loss) {
        _fundReserve(100 * COST);
        Batch memory batch = _commit(_batch(session, count, COST, 0));
        uint256 atRisk = (100 + count) * COST;
        loss = new uint256[]((count < 10 ? count : 10) + 1);
        for (uint32 i = 1; i < loss.length; ++i) {
            _fail(batch, i - 1, SAMPLED, i);
            uint256 left = _reserve() + _heldPay(batch.id);
            loss[i] = left > _debt() ? atRisk - left + _debt() : atRisk;
        }
    }

    /// @dev In 10^-18, leaving out the cases with more failures than `loss` has.
    function _expectation(uint256[] memory loss, uint256 faked) private pure returns (uint256 sum) {
        uint256 probability = 1e18;
        for (uint256 i = 0; i < faked; ++i) {
            probability = probability * 985 / 1_000;
        }
        for (uint256 caught = 1; caught < loss.length && caught <= faked; ++caught) {
            probability = probability * (faked - caught + 1) * 15 / (caught * 985);
            sum += probability * loss[caught];
        }
    }

    function testFuzz_theLedgerIsBalancesHeldPayAndReserve(uint256 seed) public {
        uint256 held = 0;
        for (uint256 w = 0; w < 6; ++w) {
            seed = uint256(keccak256(abi.encode(seed)));
            if (seed % 3 == 0) _fundReserve(uint96(seed >> 8) % (200 * COST) + 1);
            uint96 amount = uint96(seed >> 16) % (BUDGET / 6);
            uint256 charged = _balance(session);
            Batch memory batch = _commit(_batch(session, 2, amount, (seed >> 120) % 2 == 0 ? 0 : 2 * amount));
            charged -= _balance(session);
            if (charged != 0 && (seed >> 128) % 2 == 0) {
                _fail(batch, 1, uint8((seed >> 136) % 2) + 1, uint32(seed >> 144));
                charged /= 2;
            }
            if ((seed >> 200) % 2 == 0) {
                _pay(batch.id);
            } else {
                _clear(batch.id);
                held += charged;
            }
            assertEq(
                vault.ledgerOf(address(inference)), _balance(session) + _reserve() + held + clearing.oracleFeesOf(1)
            );
            assertTrue(_debt() == 0 || _reserve() == 0);
        }
    }
}
