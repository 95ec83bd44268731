// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {Payment} from "../../src/interfaces/AssayTypes.sol";
import {IInferenceMarket, InferenceSession} from "../../src/interfaces/IInferenceMarket.sol";
import {InferenceWorld} from "../InferenceWorld.sol";

/// @title Sessions, windows and payouts of the inference market when nobody fails an audit
contract InferenceMarketTest is InferenceWorld {
    function test_aClearedWindowIsPaidOnceAfterItsHold() public {
        bytes32 session = _open(_sessionTerms());
        Batch memory batch = _commit(_batch(session, 150, COST, 0));
        assertEq(_balance(session), BUDGET - 150 * COST);
        _clear(batch.id);
        skip(HOLD_S);
        vm.expectPartialRevert(IInferenceMarket.NotYetDue.selector);
        inference.release(batch.id);
        skip(1);
        inference.release(batch.id);
        assertEq(vault.creditOf(treasury), 1_500 + 3_000, "with the fee of a coordinator that nobody named");
        assertEq(clearing.oracleFeesOf(1), 7_500);
        assertEq(vault.creditOf(provider.addr), 138 * COST);
        vm.expectPartialRevert(IInferenceMarket.WrongPhase.selector);
        inference.release(batch.id);
    }

    function test_theGuardianPausesOnlyNewSessionsAndNotTwiceInARow() public {
        bytes32 session = _open(_sessionTerms());
        vm.expectRevert(abi.encodeWithSelector(IInferenceMarket.MayNotPause.selector, address(this)));
        inference.pauseNewJobs();
        vm.expectEmit(address(inference));
        emit IInferenceMarket.NewJobsPaused(_now() + 7 days);
        vm.prank(guardian.addr);
        inference.pauseNewJobs();
        assertEq(inference.pausedUntil(), _now() + 7 days);
        InferenceSession memory terms = _sessionTerms();
        Payment memory payment = _authorisation(consumer, terms.budget, _idOf(terms));
        vm.expectRevert(IInferenceMarket.NewJobsArePaused.selector);
        inference.open(terms, payment);
        _commit(_batch(session, 3, COST, 0));

        vm.expectPartialRevert(IInferenceMarket.NotGovernor.selector);
        vm.prank(guardian.addr);
        inference.resumeNewJobs();
        vm.prank(governor.addr);
        inference.resumeNewJobs();
        inference.open(terms, payment);
        vm.expectPartialRevert(IInferenceMarket.PausedTooRecently.selector);
        vm.prank(guardian.addr);
        inference.pauseNewJobs();
    }

    function test_aSessionNeedsASigner() public {
        InferenceSession memory terms = _sessionTerms();
        terms.signer = address(0);
        Payment memory payment = _authorisation(consumer, terms.budget, _idOf(terms));
        vm.expectRevert(IInferenceMarket.ZeroAddress.selector);
        inference.open(terms, payment);
    }

    function test_theSignerEndsASessionAndTheRestReachesTheWallet() public {
        uint256 before = dollar.balanceOf(consumer.addr);
        InferenceSession memory terms = _sessionTerms();
        bytes32 session = _open(terms);
        bytes32 closing = _digest("SessionClose(bytes32 session)", abi.encode(session));
        vm.expectPartialRevert(IInferenceMarket.WrongCloseSignature.selector);
        inference.end(terms, signature(device.key, closing));
        inference.end(terms, signature(matcher.key, closing));
        skip(NOTICE_S);
        // Ending a session takes nothing from responses that were served before.
        vm.expectPartialRevert(IInferenceMarket.NotYetDue.selector);
        inference.close(session);
        _commit(_batch(session, 3, COST, 0));
        inference.end(terms, signature(consumer.key, closing)); // a repetition does not restart the notice
        skip(1);
        inference.close(session);
        assertEq(dollar.balanceOf(consumer.addr), before - 3 * COST);
        vm.expectPartialRevert(IInferenceMarket.WrongPhase.selector);
        inference.close(session);
    }

    function test_aRefundThatTheTokenRefusesBecomesCredit() public {
        bytes32 session = _open(_sessionTerms());
        uint256 before = vault.creditOf(consumer.addr);
        skip(1 days + NOTICE_S + 1);
        vm.mockCallRevert(address(dollar), abi.encodeWithSelector(dollar.transfer.selector), "denied");
        inference.close(session);
        assertEq(vault.creditOf(consumer.addr), before + BUDGET);
        assertEq(vault.creditOf(address(inference)), 0);
    }

    function test_aPaymentOpensOnlyTheSessionThatItNamesAndOnlyOnce() public {
        InferenceSession memory terms = _sessionTerms();
        Payment memory payment = _authorisation(consumer, BUDGET, _idOf(terms));
        terms.signer = stranger.addr;
        vm.expectRevert();
        inference.open(terms, payment);
        terms.signer = matcher.addr;
        inference.open(terms, payment);
        vm.expectPartialRevert(IInferenceMarket.WrongPhase.selector);
        inference.open(terms, payment);
    }

    function test_creditPaysOnlyWithTheConsumersSignature() public {
        InferenceSession memory terms = _sessionTerms();
        terms.lane = 0;
        vm.expectPartialRevert(IInferenceMarket.WrongConsumerSignature.selector);
        inference.open(terms, Payment(0, 0, signature(matcher.key, _idOf(terms))));
        assertEq(_balance(inference.open(terms, Payment(0, 0, signature(consumer.key, _idOf(terms))))), BUDGET);
        terms.lane = 3;
        vm.expectPartialRevert(IInferenceMarket.UnsupportedLane.selector);
        inference.open(terms, Payment(0, 0, ""));
    }

    function test_aSessionNeedsAnActiveBondedDeviceAndABoundedLife() public {
        Payment memory none;
        InferenceSession memory terms = _sessionTerms();
        terms.expiry += 1;
        vm.expectPartialRevert(IInferenceMarket.ParamOutOfRange.selector);
        inference.open(terms, none);
        terms = _sessionTerms();
        terms.device = stranger.addr;
        vm.expectPartialRevert(IInferenceMarket.DeviceNotActive.selector);
        inference.open(terms, none);
        vm.prank(provider.addr);
        inference.exit();
        terms.device = device.addr;
        vm.expectPartialRevert(IInferenceMarket.NotBonded.selector);
        inference.open(terms, none);
    }

    function test_aSessionPaysAtMostItsBudgetAndNothingAfterItsNotice() public {
        assertEq(_heldPay(_commit(_batch(_open(_sessionTerms()), 2, BUDGET, 0)).id), 0);
        bytes32 session = _open(_sessionTerms());
        skip(1 days + NOTICE_S + 1);
        assertEq(_heldPay(_commit(_batch(session, 1, COST, 0)).id), 0);
    }

    function test_aWindowIsCommittedOnceAndOnlyByItsProvider() public {
        Batch memory batch = _batch(_open(_sessionTerms()), 1, COST, 0);
        vm.expectPartialRevert(IInferenceMarket.NotProvider.selector);
        inference.commit(batch.window, batch.charges, batch.seedHashes, batch.signatures);
        _commit(batch);
        vm.expectPartialRevert(IInferenceMarket.WrongPhase.selector);
        _commit(batch);
    }

    function test_aWindowChargesOnlyWhatWasCertifiedAndOnlyItsOwnSessions() public {
        bytes32 session = _open(_sessionTerms());
        Batch memory batch = _batch(session, 1, COST, 0);
        batch.charges = abi.encodePacked(session, BUDGET);
        vm.expectRevert(IInferenceMarket.WrongCharges.selector);
        _commit(batch);

        Account memory other = account("other device");
        _addDevice(provider.addr, other);
        batch = _batch(session, 1, COST, 0);
        batch.window.device = other.addr;
        _certify(batch);
        vm.expectRevert(IInferenceMarket.WrongCharges.selector);
        _commit(batch);
    }

    /// @dev A new committee has no record of the requests that were paid, so it must not certify old sessions.
    function test_aLaterCommitteeCannotChargeASessionOfAnEarlierEpoch() public {
        bytes32 session = _open(_sessionTerms());
        (address[] memory keys, bytes32[] memory pins) = _newCommittee("oracle", 4, false);
        vm.prank(governor.addr);
        committee.rotate(keys, pins);
        _commit(_batch(session, 1, COST, 0));
        Batch memory batch = _batch(session, 1, COST, 0);
        batch.window.epoch = 2;
        _certify(batch);
        vm.expectRevert(IInferenceMarket.WrongCharges.selector);
        _commit(batch);
    }

    function test_aCertificateNeedsAQuorumOfDistinctSeatedKeys() public {
        Batch memory batch = _batch(_open(_sessionTerms()), 1, COST, 0);
        bytes memory two = bytes.concat(_ack(_oracleAt(0), batch, 0), _ack(_oracleAt(1), batch, 1));
        bytes[3] memory thirds = [bytes(""), _ack(_oracleAt(1), batch, 2), _ack(stranger, batch, 2)];
        for (uint256 i = 0; i < thirds.length; ++i) {
            batch.signatures = bytes.concat(two, thirds[i]);
            vm.expectRevert(IInferenceMarket.WrongCertificate.selector);
            _commit(batch);
        }
        _certify(batch);
        address removed = _oracleAt(2).addr;
        vm.prank(governor.addr);
        committee.removeKey(removed);
        vm.expectRevert(IInferenceMarket.WrongCertificate.selector);
        _commit(batch);
    }

    function test_exitFreesBondAndReserveOnceNothingIsHeld() public {
        _fundReserve(7);
        assertEq(stake.freeStakeOf(provider.addr), STAKE - BOND);
        Batch memory batch = _commit(_batch(_open(_sessionTerms()), 10, COST, 0));
        vm.startPrank(provider.addr);
        vm.expectPartialRevert(IInferenceMarket.WindowsHeld.selector);
        inference.exit();
        _pay(batch.id);
        inference.exit();
        assertEq(stake.freeStakeOf(provider.addr), STAKE);
        assertEq(vault.creditOf(provider.addr), 10 * COST - 800 + 7);
    }

    function test_sessionsCannotOutliveTheirCommittee() public {
        IInferenceMarket.Params memory p = _params();
        p.sessionMaxS = OVERLAP_S;
        assertEq(_create(p), address(0));
    }
}
