// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {CourtWorld, IDisputeCourt, IPanelDraw, JobState, Panel} from "../CourtWorld.sol";
import {PanelWorld} from "../PanelWorld.sol";

/// @title What a challenger, the provider or a minority can try against a named panel
contract NamedPanelAbuseTest is CourtWorld {
    address private constant ATTACKER = address(0xbad);
    uint96 private constant FUNDS = 1_000e6;
    uint96 private constant FEE = BOND / 10;
    uint8 private constant ABSTAIN = 0;

    function setUp() public override {
        super.setUp();
        _fundCredit(ATTACKER, FUNDS);
    }

    // --- A silent panel. ---

    function test_silence_aGroundlessChallengeCostsAFeeAndTheNextAppealIsHeard() public {
        for (uint64 round = 1; round <= 3; ++round) {
            _put(round, OK, PRICE);
            _attack(round);
            _timeOut(round);
            assertEq(vault.creditOf(ATTACKER), FUNDS - round * FEE);
        }
        assertEq(court.depositOf(judges[0].addr), 0, "even an empty deposit keeps the seat");
        _put(JOB, OK, PRICE);
        _challenge(JOB);
        _vote(JOB, 1, FRAUD, 0, 7);
        assertRuling(FRAUD, 0, challenger.addr);
    }

    function test_silence_oneOutageCostsOnePenaltyHoweverManyJobsAreChallenged() public {
        for (uint64 jobId = 1; jobId <= 3; ++jobId) {
            _put(jobId, OK, PRICE);
            _attack(jobId);
        }
        for (uint64 jobId = 1; jobId <= 3; ++jobId) {
            _timeOut(jobId); // closing them one window apart does not help either
        }
        assertEq(court.depositOf(judges[0].addr), 2e6);
        assertEq(vault.creditOf(ATTACKER), FUNDS - 3 * FEE);
    }

    function test_abstention_avoidsThePenaltyAndDecidesNothing() public {
        _attack(JOB);
        _vote(JOB, 1, ABSTAIN, 0, 7);
        assertState(JOB, JobState.DISPUTED);
        _timeOut(JOB);
        assertRuling(OK, PRICE, address(0));
        assertEq(vault.burned(), FEE);
    }

    // --- A committee member's dissent. ---

    function test_dissent_needsNoBondAndIsRewarded() public {
        court.dissent(_shown(JOB), _dissentBy(oracles[3]));
        assertState(JOB, JobState.DISPUTED);
        _vote(JOB, 1, FRAUD, 0, 7);
        assertRuling(FRAUD, 0, oracles[3].addr);
    }

    function test_dissent_aBaitedOneMovesNoMoneyAndCannotBeRepeated() public {
        court.dissent(_shown(JOB), _dissentBy(oracles[3]));
        _vote(JOB, 1, OK, PRICE, 7);
        assertRuling(OK, PRICE, address(0));
        assertEq(vault.creditOf(provider.addr), 0);
        assertEq(vault.burned(), 0);
        _expectNoDissent(oracles[2], abi.encodeWithSelector(IDisputeCourt.AlreadyChallenged.selector, JOB));
    }

    function test_dissent_doesNotChangeWhatAJoiningChallengerRisks() public {
        court.dissent(_shown(JOB), _dissentBy(oracles[3]));
        _attack(JOB);
        _vote(JOB, 2, OK, PRICE, 7);
        assertEq(vault.creditOf(ATTACKER), FUNDS - BOND);
    }

    function test_dissent_isOnlyForSeatedMembersAndPayingVerdicts() public {
        _expectNoDissent(stranger, abi.encodeWithSelector(IDisputeCourt.NotInCommittee.selector, stranger.addr));
        vm.prank(governor.addr);
        committee.removeKey(oracles[0].addr);
        _expectNoDissent(oracles[0], abi.encodeWithSelector(IDisputeCourt.NotInCommittee.selector, oracles[0].addr));
        _put(JOB, FRAUD, 0);
        _expectNoDissent(oracles[1], abi.encodeWithSelector(IDisputeCourt.VerdictPaysNothing.selector, JOB, FRAUD));
    }

    // --- A minority of the panel. ---

    function test_minority_cannotMakeAnHonestChallengerPay() public {
        _challenge(JOB);
        _vote(JOB, 1, FRAUD, 0, 3);
        _vote(JOB, 1, OK, PRICE, 4);
        _timeOut(JOB);
        assertEq(vault.creditOf(challenger.addr), FUNDS);
    }

    function test_minority_cannotSaveAGroundlessBond() public {
        _attack(JOB);
        _vote(JOB, 1, OK, PRICE, 3);
        _vote(JOB, 1, FRAUD, 0, 4);
        _timeOut(JOB);
        assertEq(vault.creditOf(ATTACKER), FUNDS - BOND);
        assertEq(vault.creditOf(provider.addr), BOND / 2);
    }

    function test_minority_aloneNeitherTakesNorFreesABond() public {
        _attack(JOB);
        _vote(JOB, 1, FRAUD, 0, 1);
        _vote(JOB, 1, OK, PRICE, 2);
        _timeOut(JOB);
        assertEq(vault.creditOf(ATTACKER), FUNDS - FEE);
    }

    // --- An accomplice's challenge. ---

    function test_join_aComplaintInTheLastSecondIsHeardDespiteAnOpenCase() public {
        _attack(JOB);
        _vote(JOB, 1, OK, PRICE, 3);
        bytes memory stale = _votes(JOB, 1, OK, PRICE, 4);
        skip(WINDOW_S);
        assertEq(_challenge(JOB), 2);
        assertEq(court.caseOf(JOB).voted, 0, "confirmations that did not see the complaint are discarded");
        bytes memory shown = _shown(JOB);
        vm.expectPartialRevert(IDisputeCourt.WrongSigner.selector);
        court.vote(shown, OK, PRICE, "reason", 4, stale);
        _vote(JOB, 2, OK, PRICE, 4);
        assertTrue(court.caseOf(JOB).open, "and do not count towards a quorum");
        assertEq(court.caseOf(JOB).voteUntil, _now() + 900);
        assertLt(court.caseOf(JOB).voteUntil, settlement.resolveUntilOf(JOB));
    }

    function test_join_doesNotEraseVotesAgainstTheVerdictOrTakeTheReward() public {
        _challenge(JOB);
        _vote(JOB, 1, FRAUD, 0, 3);
        _attack(JOB);
        assertEq(court.caseOf(JOB).voted, 3);
        _vote(JOB, 2, FRAUD, 0, 4);
        assertRuling(FRAUD, 0, challenger.addr);
        assertEq(vault.creditOf(challenger.addr), FUNDS);
    }

    function test_join_everyBondOfAConfirmedVerdictIsLost() public {
        _attack(JOB);
        _attack(JOB);
        _vote(JOB, 2, OK, PRICE, 7);
        assertEq(vault.creditOf(ATTACKER), FUNDS - 2 * BOND);
        _challenge(JOB);
        _vote(JOB, 3, FRAUD, 0, 7);
        assertRuling(FRAUD, 0, challenger.addr);
        assertEq(vault.creditOf(ATTACKER), FUNDS - 2 * BOND, "a later case does not return them");
    }

    function test_join_aFloodNeitherBlocksAComplaintNorKeepsItsBond() public {
        for (uint256 k = 0; k < 8; ++k) {
            _attack(JOB);
        }
        assertEq(_challenge(JOB), 9);
        vm.expectRevert(abi.encodeWithSelector(IDisputeCourt.StillDisputed.selector, JOB));
        court.settleBond(JOB, 9);
        _vote(JOB, 9, FRAUD, 0, 7);
        assertEq(court.challengeOf(JOB, 9).bond, BOND);
        court.settleBond(JOB, 9);
        assertEq(vault.creditOf(challenger.addr), FUNDS);
        assertEq(vault.ledgerOf(address(court)), 15e6, "only the deposits are left");
        for (uint32 number = 8; number <= 10; ++number) {
            vm.expectRevert(abi.encodeWithSelector(IDisputeCourt.NoBondToSettle.selector, JOB, number));
            court.settleBond(JOB, number);
        }
    }

    /// @dev A metered job has several verdicts.
    function test_join_refusesACaseAboutAnEarlierVerdict() public {
        _attack(JOB);
        skip(2_000);
        _put(JOB, OK, PRICE);
        bytes memory shown = _shown(JOB);
        vm.expectRevert(abi.encodeWithSelector(IDisputeCourt.CaseOpen.selector, JOB));
        court.challenge(shown, "");
        court.closeCase(shown);
        assertEq(_challenge(JOB), 2);
    }

    function test_demands_anAccompliceCannotUseUpTheConsumers() public {
        Work memory right = _work(JOB, 64, 1, 3, 4, 0);
        for (uint256 k = 0; k < 5; ++k) {
            _demand(right);
        }
        Work memory wrong = _work(JOB, 64, 1, 5, 6, 1);
        bytes memory shown = _shown(JOB);
        _fundCredit(consumer.addr, BOND);
        vm.startPrank(consumer.addr);
        assertEq(court.demandOpening(shown, wrong.commit, wrong.signed, 0, 5, 6), 5);
        vm.expectRevert(abi.encodeWithSelector(IDisputeCourt.TooManyDemands.selector, JOB, 5));
        court.demandOpening(shown, wrong.commit, wrong.signed, 0, 5, 6);
        vm.stopPrank();
        court.answerOpening(shown, 5, wrong.commit, wrong.opening);
        assertRuling(FRAUD, 0, consumer.addr);
    }

    function test_demands_theSecondContractIsUselessWhenCalledDirectly() public {
        IDisputeCourt second = IDisputeCourt(vm.computeCreateAddress(address(court), 1));
        assertGt(address(second).code.length, 0);
        Work memory wrong = _work(JOB, 64, 1, 5, 6, 1);
        _attack(JOB);
        bytes memory shown = _shown(JOB);
        vm.expectRevert(abi.encodeWithSelector(IPanelDraw.NotCourt.selector, address(second), address(court)));
        second.proveWrongEntry(shown, wrong.commit, wrong.signed, 0, 5, 6, wrong.opening);
    }

    function _dissentBy(Account memory member) private view returns (bytes memory) {
        return signature(member.key, court.hashVote(JOB, 0, FRAUD, 0, 0));
    }

    function _expectNoDissent(Account memory member, bytes memory reason) private {
        (bytes memory shown, bytes memory signed) = (_shown(JOB), _dissentBy(member));
        vm.expectRevert(reason);
        court.dissent(shown, signed);
    }

    function _attack(uint64 jobId) private {
        vm.prank(ATTACKER);
        court.challenge(_shown(jobId), "groundless");
    }

    function _timeOut(uint64 jobId) private {
        skip(901);
        court.closeCase(_shown(jobId));
    }
}

/// @title What can be tried against a drawn panel
contract DrawnPanelAbuseTest is PanelWorld {
    /// @dev Exactly one panel, so that losing one candidate would end the draws.
    function jurorCount() internal pure override returns (uint256) {
        return 3;
    }

    function test_silence_aCaseClosesAlthoughTheStakeObeysAnotherDraw() public {
        _challenge(JOB);
        _draw(JOB, "seed");
        vm.mockCall(address(oracleStake), abi.encodeCall(oracleStake.panelDraw, ()), abi.encode(stranger.addr));
        skip(901);
        court.closeCase(_shown(JOB));
        assertEq(vault.burned(), BOND / 10, "the challenger's fee, and no member's stake");
    }

    function test_silence_doesNotEmptyThePoolOfCandidates() public {
        _challenge(JOB);
        _draw(JOB, "seed");
        skip(901);
        court.closeCase(_shown(JOB));
        assertEq(oracleStake.activeStakeOf(jurors[0].addr), ORACLE_BOND - 3e6);
        _fundCredit(jurorOperators[0].addr, 1);
        vm.prank(jurorOperators[0].addr);
        oracleStake.addStake(jurors[0].addr, 1);
        _put(78, OK, PRICE);
        _challenge(78);
        assertEq(_draw(78, "seed").length, 3);
        _voteDrawn(78, 1, FRAUD, 0, 7);
        assertRuling(FRAUD, 0, challenger.addr);
    }

    function test_candidacy_endsBelowHalfTheBondOrWithAWithdrawal() public {
        vm.startPrank(address(panelDraw));
        oracleStake.penalise(jurors[0].addr, ORACLE_BOND / 2);
        oracleStake.penalise(jurors[1].addr, 1);
        assertEq(panelDraw.candidates(1), 3);
        oracleStake.penalise(jurors[0].addr, 1);
        vm.stopPrank();
        assertEq(panelDraw.candidates(1), 2);
        vm.prank(jurorOperators[1].addr);
        oracleStake.requestUnbonding(jurors[1].addr, 1);
        assertEq(panelDraw.candidates(1), 1);
    }

    function test_draw_thatNeedsMoreBlocksThanTheWindowHasCostsNothing() public {
        _challenge(JOB);
        vm.roll(block.number + DELAY_BLOCKS - 1);
        skip(451);
        court.closeCase(_shown(JOB));
        assertEq(vault.creditOf(challenger.addr), 1_000e6);
        assertEq(vault.creditOf(provider.addr), 0);
    }

    function test_draw_takesANewAnchorWhenTheChainHasForgottenTheOld() public {
        _challenge(JOB);
        (IPanelDraw.Draw memory first,) = panelDraw.drawOf(JOB);
        vm.roll(first.anchor + 257);
        court.drawPanel(_shown(JOB), "");
        (IPanelDraw.Draw memory second,) = panelDraw.drawOf(JOB);
        assertEq(second.anchor, first.anchor + 257 + DELAY_BLOCKS);
        assertEq(uint256(court.caseOf(JOB).panel), uint256(Panel.AWAITED));
        assertEq(_draw(JOB, "seed").length, 3);
    }

    function test_draw_aCandidateCannotPreventItByChallengingFirst() public {
        _fundCredit(jurorOperators[0].addr, BOND);
        vm.prank(jurorOperators[0].addr);
        court.challenge(_shown(JOB), "groundless");
        assertEq(_draw(JOB, "seed").length, 3);
    }

    function test_join_keepsTheAnchorAndThePanel() public {
        _challenge(JOB);
        (IPanelDraw.Draw memory first,) = panelDraw.drawOf(JOB);
        vm.roll(first.anchor + 1);
        _challenge(JOB);
        (IPanelDraw.Draw memory second,) = panelDraw.drawOf(JOB);
        assertEq(second.anchor, first.anchor);
        _draw(JOB, "seed");
        _challenge(JOB);
        _voteDrawn(JOB, 3, FRAUD, 0, 7);
        assertEq(vault.creditOf(challenger.addr), 1_000e6);
    }
}
