// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {AnswerReceiver} from "../../src/answer/kit/AnswerReceiver.sol";
import {Answer, AnswerStatus, IAnswerRouter, Question} from "../../src/answer/kit/IAnswerRouter.sol";
import {IAnswerRouterV2} from "../../src/answer/kit/IAnswerRouterV2.sol";
import {Questions} from "../../src/answer/kit/Questions.sol";
import {IAnswerDelivery} from "../../src/interfaces/IAnswerDelivery.sol";
import {AnswerWorld} from "../AnswerWorld.sol";

interface IEvaluatorHook {
    function setCriterion(uint256 jobId, string calldata criterion) external;
    function afterAction(uint256 jobId, bytes4 selector, bytes calldata data) external;
}

interface IMockRouter is IAnswerRouterV2 {
    function answer(bytes32 id, AnswerStatus status, int256 number, string calldata text) external returns (bool);
}

/// @dev An ERC-8183 escrow with the usual reentrancy lock, in which a client gets control during its other jobs.
contract LockedEscrow {
    mapping(uint256 jobId => uint256) public payments;
    bool private _entered;

    modifier nonReentrant() {
        assert(!_entered);
        _entered = true;
        _;
        _entered = false;
    }

    function submit(IEvaluatorHook hook, uint256 jobId, bytes calldata work) external nonReentrant {
        hook.afterAction(jobId, bytes4(keccak256("submit(uint256,bytes32,bytes)")), abi.encode(keccak256(work), work));
    }

    function complete(uint256 jobId, bytes32, bytes calldata) external nonReentrant {
        ++payments[jobId];
    }

    function runHook(address target, bytes calldata data) external nonReentrant returns (bool accepted) {
        (accepted,) = target.call(data);
    }
}

contract CountingReceiver is AnswerReceiver {
    uint256 public calls;
    AnswerStatus public status;

    constructor(IAnswerRouter router_) AnswerReceiver(router_) {}

    function ask(uint32 callbackGas, uint16 minLead) external returns (bytes32) {
        return _askWithLead(Questions.yesOrNo("model", "Is it wet?"), callbackGas, minLead);
    }

    function _onAnswer(Answer memory answer) internal override {
        ++calls;
        status = answer.status;
    }
}

contract AnswerRouterV2Test is AnswerWorld {
    IAnswerRouterV2 private second;

    function setUp() public override {
        super.setUp();
        second = IAnswerRouterV2(address(router));
    }

    function test_theFeePaysForEachOrderOfTheChoices() public view {
        assertEq(router.feeOf(_yesOrNo()), 2 * (10_000 + 10 * 20) + 15_000 + PROVIDER_FEE);
        assertEq(router.feeOf(_choices("a", "b", "c")), 3 * (10_000 + 10 * 7) + 15_000 + PROVIDER_FEE);
        assertEq(router.feeOf(Questions.integer(MODEL, "?", 0, 9)), 10_010 + 15_000 + PROVIDER_FEE);
    }

    function test_badChoicesAndWrongLeadsAreRefusedByTheRouterAndItsMock() public {
        IAnswerRouterV2[2] memory both = [second, _mock("MockAnswerRouterV2.sol:MockAnswerRouterV2")];
        for (uint256 i = 0; i < both.length; ++i) {
            vm.expectRevert(abi.encodeWithSelector(IAnswerRouterV2.DuplicateChoice.selector, 0, 2));
            both[i].ask(_choices("a", "b", "a"));
            vm.expectRevert(abi.encodeWithSelector(IAnswerRouterV2.ControlCharacterInChoice.selector, 1));
            both[i].ask(_choices("a b", "b\n", unicode"é"));
            vm.expectRevert(abi.encodeWithSelector(IAnswerRouterV2.WrongLead.selector, 10_001, 10_000));
            both[i].askWithLead(_yesOrNo(), 10_001);
            vm.expectRevert(abi.encodeWithSelector(IAnswerRouterV2.WrongLead.selector, 1, 0));
            both[i].askWithLead(Questions.text(MODEL, "?", 9), 1);
        }
    }

    function test_aLeadIsLoggedAndIsPartOfTheId() public {
        CountingReceiver receiver = _receiverOn(router);
        uint256 start = vm.snapshotState();
        bytes32 plain = receiver.ask(100_000, 0);
        vm.revertToState(start);
        vm.expectEmit(false, false, false, true, address(router));
        emit IAnswerRouterV2.LeadDemanded(0, 2_197);
        assertNotEq(receiver.ask(100_000, 2_197), plain);
    }

    function test_theRoutersGiveOneQuestionDifferentIds() public {
        bytes memory arguments = abi.encode(dollar, committee, router.oracleStake(), governor.addr, router.terms());
        IAnswerRouter first = IAnswerRouter(deploy(super._artifact(), arguments));
        vm.prank(consumer.addr);
        dollar.approve(address(first), 1e6);
        vm.prank(consumer.addr);
        bytes32 id = first.ask(_yesOrNo());
        assertNotEq(_ask(_yesOrNo()), id);

        CountingReceiver receiver = _receiverOn(first);
        vm.expectRevert(abi.encodeWithSelector(AnswerReceiver.NeedsSecondRouter.selector, first));
        receiver.ask(100_000, 0);
    }

    function test_aDeliveryInsideTheEscrowsLockDoesNotCostTheWorkerItsPay() public {
        LockedEscrow escrow = new LockedEscrow();
        address evaluator = deploy("ModelEvaluator.sol:ModelEvaluator", abi.encode(router, MODEL, escrow));
        dollar.faucet(evaluator, 1e6);
        IEvaluatorHook(evaluator).setCriterion(1, "Is this French?");
        vm.recordLogs();
        escrow.submit(IEvaluatorHook(evaluator), 1, "Bonjour.");
        bytes32 id = vm.getRecordedLogs()[1].topics[1];

        bytes memory delivery = abi.encodeCall(router.deliver, (_decided(id, 1), 7, _signed(_decided(id, 1))));
        assertTrue(escrow.runHook(address(router), delivery));
        assertFalse(escrow.runHook(address(router), abi.encodeCall(second.repeatCallback, (id))));
        assertEq(escrow.payments(1), 0);

        vm.prank(stranger.addr);
        second.repeatCallback(id);
        assertEq(escrow.payments(1), 1);
        _expectNothingDue(second, id);
    }

    function test_aCallbackWithTooLittleGasSucceedsWhenItIsRepeatedWithMore() public {
        CountingReceiver receiver = _receiverOn(router);
        bytes32 id = receiver.ask(20_000, 0);
        _expectNothingDue(second, id);
        _deliver(_decided(id, 1));
        assertTrue(second.isCallbackDue(id));

        vm.expectPartialRevert(IAnswerDelivery.NotEnoughGas.selector);
        second.repeatCallback{gas: 30_000}(id);
        vm.mockCallRevert(address(receiver), abi.encodeWithSelector(receiver.onReport.selector), "");
        vm.expectPartialRevert(IAnswerRouterV2.CallbackFailedAgain.selector);
        second.repeatCallback(id);
        vm.clearMockedCalls();

        second.repeatCallback(id);
        assertEq(receiver.calls(), 1);
        _expectNothingDue(second, id);
    }

    function test_aRefundReachesTheReceiverOfTheRouterAndOfItsMock() public {
        IAnswerRouterV2[2] memory both = [second, _mock("MockAnswerRouterV2.sol:MockAnswerRouterV2")];
        for (uint256 i = 0; i < both.length; ++i) {
            CountingReceiver receiver = _receiverOn(both[i]);
            (bytes32 served, bytes32 starved) = (receiver.ask(100_000, 0), receiver.ask(1, 0));
            skip(TIMEOUT_S + 1);
            both[i].refund(served);
            both[i].refund(starved);
            assertEq(dollar.balanceOf(address(receiver)), 1e6);
            assertEq(receiver.calls(), 1);
            _expectNothingDue(both[i], served);

            both[i].repeatCallback(starved);
            assertEq(receiver.calls(), 2);
            assertEq(uint256(receiver.status()), uint256(AnswerStatus.REFUNDED));
            _expectNothingDue(both[i], starved);
        }
    }

    function test_onlyATextCanBeCut() public {
        bytes32 text = _ask(Questions.text(MODEL, "The capital?", 8));
        _deliver(IAnswerDelivery.Outcome(text, AnswerStatus.CUT, 0, "The capi", address(0)));
        assertEq(_status(text), uint256(AnswerStatus.CUT));
        assertFalse(_delivers(IAnswerDelivery.Outcome(_ask(_yesOrNo()), AnswerStatus.CUT, 0, "", address(0))));
    }

    /// @dev Tries every status, with numbers and texts on both sides of each bound.
    function test_theMocksAcceptWhatTheirRoutersAccept() public {
        _compareWith(_mock("MockAnswerRouterV2.sol:MockAnswerRouterV2"), 11);
        bytes memory arguments = abi.encode(dollar, committee, router.oracleStake(), governor.addr, router.terms());
        router = IAnswerDelivery(deploy(super._artifact(), arguments));
        vm.prank(consumer.addr);
        dollar.approve(address(router), type(uint256).max);
        _compareWith(_mock("MockAnswerRouter.sol:MockAnswerRouter"), 9);
    }

    function test_theMockRefusesALateAnswer() public {
        IMockRouter mock = _mock("MockAnswerRouter.sol:MockAnswerRouter");
        bytes32 id = mock.ask(_yesOrNo());
        skip(TIMEOUT_S + 1);
        vm.expectPartialRevert(IAnswerRouter.QuestionExpired.selector);
        mock.answer(id, AnswerStatus.DECIDED, 1, "");
    }

    /// @dev A call of its own, so that each comparison has fresh memory.
    function compare(IMockRouter mock, Question memory question, AnswerStatus status, int256 number, bytes memory text)
        external
        returns (bool accepted)
    {
        accepted = _delivers(IAnswerDelivery.Outcome(_ask(question), status, number, text, address(0)));
        bytes memory call = abi.encodeCall(mock.answer, (mock.ask(question), status, number, string(text)));
        (bool mocked,) = address(mock).call(call);
        assertEq(mocked, accepted);
    }

    function _artifact() internal pure override returns (string memory) {
        return "AnswerRouterV2.sol:AnswerRouterV2";
    }

    function _compareWith(IMockRouter mock, uint256 expectedAccepted) private {
        Question[3] memory asked = [_yesOrNo(), Questions.integer(MODEL, "?", -1, 1), Questions.text(MODEL, "?", 1)];
        uint256 accepted;
        for (uint256 i = 0; i < asked.length; ++i) {
            for (uint8 status = 0; status <= uint8(type(AnswerStatus).max); ++status) {
                vm.resetGasMetering();
                for (int256 number = -2; number <= 2; ++number) {
                    for (uint256 length = 0; length <= 2; ++length) {
                        if (this.compare(mock, asked[i], AnswerStatus(status), number, new bytes(length))) ++accepted;
                    }
                }
            }
        }
        assertEq(accepted, expectedAccepted);
    }

    function _delivers(IAnswerDelivery.Outcome memory outcome) private returns (bool accepted) {
        (accepted,) = address(router).call(abi.encodeCall(router.deliver, (outcome, 7, _signed(outcome))));
    }

    function _expectNothingDue(IAnswerRouterV2 asked, bytes32 id) private {
        assertFalse(asked.isCallbackDue(id));
        vm.expectPartialRevert(IAnswerRouterV2.NoCallbackDue.selector);
        asked.repeatCallback(id);
    }

    function _mock(string memory artifact) private returns (IMockRouter) {
        return IMockRouter(deploy(artifact, abi.encode(dollar, 0)));
    }

    function _receiverOn(IAnswerRouter asked) private returns (CountingReceiver receiver) {
        receiver = new CountingReceiver(asked);
        dollar.faucet(address(receiver), 1e6);
    }

    function _choices(string memory a, string memory b, string memory c) private pure returns (Question memory) {
        string[] memory choices = new string[](3);
        (choices[0], choices[1], choices[2]) = (a, b, c);
        return Questions.choice(MODEL, "?", choices);
    }
}
