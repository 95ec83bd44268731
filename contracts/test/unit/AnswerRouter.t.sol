// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {Answer, AnswerStatus, IAnswerRouter, Question} from "../../src/answer/kit/IAnswerRouter.sol";
import {Questions} from "../../src/answer/kit/Questions.sol";
import {IAnswerDelivery} from "../../src/interfaces/IAnswerDelivery.sol";
import {IOracleCommittee} from "../../src/interfaces/IOracleCommittee.sol";
import {AnswerWorld} from "../AnswerWorld.sol";

/// @dev Records its callback, and then makes any call that the test has set.
contract RecordingReceiver {
    bytes public metadata;
    bytes public report;
    uint256 public gasSeen;
    address private _target;
    bytes private _data;

    function thenCall(address target, bytes calldata data) external {
        (_target, _data) = (target, data);
    }

    function onReport(bytes calldata metadata_, bytes calldata report_) external {
        gasSeen = gasleft();
        (metadata, report) = (metadata_, report_);
        if (_target == address(0)) return;
        (bool accepted,) = _target.call(_data);
        assert(accepted);
    }
}

contract AnswerRouterTest is AnswerWorld {
    RecordingReceiver private receiver = new RecordingReceiver();

    function test_theFeeCoversTheBytesTheGasAndTheProvider() public {
        assertEq(router.feeOf(_yesOrNo()), 10_000 + 10 * 15 + 15_000 + PROVIDER_FEE);
        assertEq(router.feeOf(_withCallback(1_000_000)), router.feeOf(_yesOrNo()) + 100_000);
        assertEq(router.feeOf(Questions.text(MODEL, "Hello", 100)), 10_000 + 50 + 15_000 + 8_000 + PROVIDER_FEE);
        _ask(_yesOrNo());
        assertEq(dollar.balanceOf(address(router)), router.feeOf(_yesOrNo()));
    }

    function test_anAnswerPaysEverybodyAndReachesTheReceiverInChainlinksLayout() public {
        bytes32 id = _ask(_withCallback(500_000));
        _deliver(_decided(id, 1));
        assertEq(receiver.metadata(), abi.encodePacked(id, bytes10("assay"), consumer.addr, bytes2(0)));
        assertEq(receiver.report(), abi.encode(Answer(id, consumer.addr, AnswerStatus.DECIDED, 1, "")));
        assertEq(receiver.report(), abi.encode(router.answerOf(id)));
        assertEq(dollar.balanceOf(matcher.addr), PROVIDER_FEE);
        uint256 share = (router.feeOf(_withCallback(500_000)) - PROVIDER_FEE) / 4;
        router.payOracles(1);
        assertEq(dollar.balanceOf(oracles[3].addr), share);
        assertEq(dollar.balanceOf(address(router)), router.oracleFeesOf(1));
        vm.expectPartialRevert(IAnswerDelivery.NoOracleFees.selector);
        router.payOracles(1);
    }

    function test_aQuestionEndsOnce() public {
        bytes32 id = _ask(_yesOrNo());
        _deliver(_decided(id, 1));
        _expectRefusal(_decided(id, 0), IAnswerRouter.QuestionNotOpen.selector);
        skip(TIMEOUT_S + 1);
        vm.expectPartialRevert(IAnswerRouter.QuestionNotOpen.selector);
        router.refund(id);
        assertEq(router.answerOf(id).number, 1);
    }

    function test_aTimeoutRefundsTheWholeFeeEvenAfterTheTermsChanged() public {
        uint256 before = dollar.balanceOf(consumer.addr);
        bytes32 id = _ask(_yesOrNo());
        IAnswerDelivery.Terms memory dearer = IAnswerDelivery.Terms(1e6, 1e6, 1e6, 1e6, 60);
        vm.expectPartialRevert(IAnswerDelivery.NotGovernor.selector);
        router.setTerms(dearer);
        vm.prank(governor.addr);
        router.setTerms(dearer);
        skip(TIMEOUT_S);
        vm.expectPartialRevert(IAnswerRouter.QuestionNotExpired.selector);
        router.refund(id);
        skip(1);
        _expectRefusal(_decided(id, 1), IAnswerRouter.QuestionExpired.selector);
        router.refund(id);
        assertEq(dollar.balanceOf(consumer.addr), before);
        assertEq(_status(id), uint256(AnswerStatus.REFUNDED));
    }

    function test_signaturesCoverEveryFieldAndOnlyTheCurrentCommitteeCounts() public {
        bytes32 id = _ask(_yesOrNo());
        bytes memory signatures = _signed(_decided(id, 1));
        IAnswerDelivery.Outcome[4] memory altered =
            [_decided(id, 0), _decided(_ask(_yesOrNo()), 1), _decided(id, 1), _decided(id, 0)];
        altered[2].provider = stranger.addr;
        altered[3].status = AnswerStatus.UNDECIDED;
        for (uint256 i = 0; i < altered.length; ++i) {
            vm.expectPartialRevert(IOracleCommittee.WrongSigner.selector);
            router.deliver(altered[i], 7, signatures);
        }
        (address[] memory keys, bytes32[] memory pins) = _newCommittee("next", 4, false);
        vm.prank(governor.addr);
        committee.rotate(keys, pins);
        _expectRefusal(_decided(id, 1), IOracleCommittee.WrongSigner.selector);
    }

    function test_evenAQuorumCannotLeaveTheQuestionsType() public {
        bytes32 choice = _ask(_yesOrNo());
        bytes32 integer = _ask(Questions.integer(MODEL, "How cold?", -5, 5));
        bytes32 text = _ask(Questions.text(MODEL, "Say hello.", 5));
        bytes4 refusal = IAnswerRouter.AnswerOutOfBounds.selector;
        _expectRefusal(_decided(choice, 2), refusal);
        _expectRefusal(_decided(integer, -6), refusal);
        _expectRefusal(_decided(text, 0), refusal);
        _expectRefusal(IAnswerDelivery.Outcome(choice, AnswerStatus.UNDECIDED, 1, "", address(0)), refusal);
        _expectRefusal(IAnswerDelivery.Outcome(choice, AnswerStatus.REFUNDED, 0, "", address(0)), refusal);
        _expectRefusal(IAnswerDelivery.Outcome(choice, AnswerStatus.DECIDED, 0, "no", address(0)), refusal);
        _expectRefusal(IAnswerDelivery.Outcome(text, AnswerStatus.STEERABLE, 0, "Hello!", address(0)), refusal);
        _expectRefusal(IAnswerDelivery.Outcome(text, AnswerStatus.CUT, 0, "Hello", address(0)), refusal);
        _deliver(_decided(integer, -5));
        _deliver(IAnswerDelivery.Outcome(text, AnswerStatus.STEERABLE, 0, "Hello", address(0)));
        assertEq(router.answerOf(integer).number, -5);
        assertEq(router.answerOf(text).text, "Hello");
    }

    function testFuzz_theConstructorRefusesEachZeroAddress(uint8 position) public {
        address[4] memory addresses = [address(dollar), address(committee), stranger.addr, governor.addr];
        addresses[position % addresses.length] = address(0);
        bytes memory arguments = abi.encode(addresses, router.terms());
        vm.expectRevert(IAnswerDelivery.ZeroAddress.selector);
        deploy(_artifact(), arguments);
    }

    function test_badQuestionsAreRefusedBeforeAnyPayment() public {
        _expectBad(Questions.yesOrNo(MODEL, ""), IAnswerRouter.WrongPromptLength.selector);
        _expectBad(Questions.yesOrNo(MODEL, string(new bytes(4_097))), IAnswerRouter.WrongPromptLength.selector);
        _expectBad(Questions.choice(MODEL, "?", new string[](1)), IAnswerRouter.WrongChoiceCount.selector);
        _expectBad(Questions.choice(MODEL, "?", new string[](17)), IAnswerRouter.WrongChoiceCount.selector);
        _expectBad(Questions.choice(MODEL, "?", new string[](2)), IAnswerRouter.WrongChoiceLength.selector);
        _expectBad(Questions.integer(MODEL, "?", 3, 3), IAnswerRouter.WrongAnswerBounds.selector);
        _expectBad(Questions.integer(MODEL, "?", 0, 1e15), IAnswerRouter.WrongAnswerBounds.selector);
        _expectBad(Questions.text(MODEL, "?", 0), IAnswerRouter.WrongAnswerBounds.selector);
        _expectBad(Questions.text(MODEL, "?", 257), IAnswerRouter.WrongAnswerBounds.selector);
        _expectBad(_withCallback(0), IAnswerRouter.WrongCallback.selector);
        _expectBad(_withCallback(2_000_001), IAnswerRouter.WrongCallback.selector);
        Question memory toWallet = _withCallback(1);
        toWallet.receiver = stranger.addr;
        _expectBad(toWallet, IAnswerRouter.WrongCallback.selector);
    }

    function test_aCallbackThatFailsBlocksNothing() public {
        bytes32 id = _ask(_withCallback(1_000));
        bytes memory signatures = _signed(_decided(id, 1));
        vm.expectEmit();
        emit IAnswerRouter.CallbackFailed(id, address(receiver));
        router.deliver(_decided(id, 1), 7, signatures);
        assertEq(_status(id), uint256(AnswerStatus.DECIDED));
        assertEq(dollar.balanceOf(matcher.addr), PROVIDER_FEE);
    }

    function test_aCallbackCannotDeliverItsQuestionAgain() public {
        bytes32 id = _ask(_withCallback(1_000_000));
        receiver.thenCall(
            address(router), abi.encodeCall(router.deliver, (_decided(id, 1), 7, _signed(_decided(id, 1))))
        );
        _deliver(_decided(id, 1));
        assertEq(receiver.gasSeen(), 0, "the receiver reverted");
        assertEq(dollar.balanceOf(matcher.addr), PROVIDER_FEE);
    }

    /// @dev With the least gas at which the delivery succeeds, the callback still has its whole limit.
    function test_aSenderCannotStarveTheCallback() public {
        bytes32 id = _ask(_withCallback(500_000));
        bytes memory data = abi.encodeCall(router.deliver, (_decided(id, 1), 7, _signed(_decided(id, 1))));
        bool delivered;
        for (uint256 gas = 500_000; !delivered; gas += 500) {
            (delivered,) = address(router).call{gas: gas}(data);
        }
        assertGt(receiver.gasSeen(), 498_000);
    }

    function test_feesThatTheTokenRefusesGoToTheOtherOracles() public {
        bytes32 id = _ask(_yesOrNo());
        vm.mockCallRevert(address(dollar), abi.encodeWithSelector(dollar.transfer.selector, matcher.addr), "");
        vm.mockCallRevert(address(dollar), abi.encodeWithSelector(dollar.transfer.selector, oracles[0].addr), "");
        _deliver(_decided(id, 1));
        uint256 fee = router.feeOf(_yesOrNo());
        assertEq(router.oracleFeesOf(1), fee);
        vm.prank(governor.addr);
        committee.removeKey(oracles[3].addr);
        router.payOracles(1);
        assertEq(dollar.balanceOf(oracles[1].addr), fee / 3);
        assertEq(dollar.balanceOf(oracles[3].addr), 0);
        assertEq(router.oracleFeesOf(1), fee - 2 * (fee / 3));
    }

    function _withCallback(uint32 gas) private view returns (Question memory question) {
        question = _yesOrNo();
        (question.receiver, question.callbackGas) = (address(receiver), gas);
    }

    function _expectRefusal(IAnswerDelivery.Outcome memory outcome, bytes4 reason) private {
        bytes memory signatures = _signed(outcome);
        vm.expectPartialRevert(reason);
        router.deliver(outcome, 7, signatures);
    }

    function _expectBad(Question memory question, bytes4 reason) private {
        vm.expectPartialRevert(reason);
        router.ask(question);
    }
}
