// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {AnswerStatus, IAnswerRouter, Question} from "../../src/answer/kit/IAnswerRouter.sol";
import {IAggregatorFeed} from "../../src/interfaces/IAggregatorFeed.sol";
import {IAnswerDelivery} from "../../src/interfaces/IAnswerDelivery.sol";
import {AnswerWorld} from "../AnswerWorld.sol";

interface IScoreFeed is IAggregatorFeed {
    function score(string calldata text) external returns (bytes32);
    function withdraw(uint256 amount) external;
}

interface IModelEvaluator {
    function setCriterion(uint256 jobId, string calldata criterion) external;
    function afterAction(uint256 jobId, bytes4 selector, bytes calldata data) external;
    function askAgain(bytes32 question, bytes calldata work) external;
    function supportsInterface(bytes4 id) external view returns (bool);
}

interface IFeedReader {
    function read(address feed, uint256 heartbeatS) external view returns (int256);
}

interface IMockAnswerRouter is IAnswerRouter {
    function answer(bytes32 id, AnswerStatus status, int256 number, string calldata text) external returns (bool);
}

/// @dev This contract is also the evaluator's ERC-8183 escrow.
contract AnswerExamplesTest is AnswerWorld {
    bytes4 private constant SUBMIT = bytes4(keccak256("submit(uint256,bytes32,bytes)"));
    bytes private constant WORK = "Bonjour tout le monde.";

    IScoreFeed private feed;
    IModelEvaluator private evaluator;
    mapping(uint256 jobId => bytes32) private completed;
    mapping(uint256 jobId => bytes32) private rejected;

    function setUp() public override {
        super.setUp();
        feed = _feedOn(router);
        evaluator = IModelEvaluator(deploy("ModelEvaluator.sol:ModelEvaluator", abi.encode(router, MODEL, this)));
        dollar.faucet(address(evaluator), 1e6);
    }

    function complete(uint256 jobId, bytes32 reason, bytes calldata) external {
        completed[jobId] = reason;
    }

    function reject(uint256 jobId, bytes32 reason, bytes calldata) external {
        rejected[jobId] = reason;
    }

    function test_aChainlinkReaderSeesTheLatestDecidedScore() public {
        bytes32 first = feed.score("Markets fell.");
        bytes32 second = feed.score("Markets rose.");
        bytes32 third = feed.score("Markets.");
        _deliver(_decided(second, 8));
        _deliver(_decided(first, 1));
        _deliver(IAnswerDelivery.Outcome(third, AnswerStatus.UNDECIDED, 0, "", address(0)));
        IFeedReader reader = IFeedReader(deploy("ChainlinkReader.sol:ChainlinkReader", ""));
        assertEq(reader.read(address(feed), 60), 8e18);
        vm.expectPartialRevert(IAggregatorFeed.NoData.selector);
        feed.getRoundData(3);
        feed.withdraw(dollar.balanceOf(address(feed)));
        assertEq(dollar.balanceOf(address(feed)), 0);
    }

    function test_nobodyCanAimAnAnswerAtTheFeed() public {
        Question memory question = _yesOrNo();
        (question.receiver, question.callbackGas) = (address(feed), 100_000);
        IAnswerDelivery.Outcome memory outcome = _decided(_ask(question), 1);
        bytes memory signatures = _signed(outcome);
        vm.expectEmit();
        emit IAnswerRouter.CallbackFailed(outcome.id, address(feed));
        router.deliver(outcome, 7, signatures);
        vm.expectPartialRevert(IAggregatorFeed.NoData.selector);
        feed.latestAnswer();
    }

    function test_theMockDrivesTheFeedWithoutACommittee() public {
        IMockAnswerRouter mock =
            IMockAnswerRouter(deploy("MockAnswerRouter.sol:MockAnswerRouter", abi.encode(dollar, 5)));
        IScoreFeed mocked = _feedOn(mock);
        assertTrue(mock.answer(mocked.score("Markets rose."), AnswerStatus.DECIDED, 7, ""));
        assertEq(mocked.latestAnswer(), 7);
        bytes32 unanswered = mocked.score("Markets fell.");
        skip(601);
        mock.refund(unanswered);
        assertEq(dollar.balanceOf(address(mocked)), 1e6 - 5);
    }

    function test_aReceiverAnnouncesItsInterfaces() public view {
        assertTrue(evaluator.supportsInterface(IModelEvaluator.supportsInterface.selector));
        assertTrue(evaluator.supportsInterface(bytes4(keccak256("onReport(bytes,bytes)"))));
        assertFalse(evaluator.supportsInterface(0xffffffff));
    }

    function test_theEvaluatorCompletesRejectsOrLeavesAJob() public {
        bytes32 yes = _submit(1, abi.encode(keccak256(WORK), WORK));
        bytes32 no = _submit(2, abi.encode(provider.addr, keccak256(WORK), WORK));
        bytes32 tie = _submit(3, abi.encode(keccak256(WORK), WORK));
        _deliver(_decided(yes, 1));
        _deliver(_decided(no, 0));
        _deliver(IAnswerDelivery.Outcome(tie, AnswerStatus.UNDECIDED, 0, "", address(0)));
        assertEq(abi.encode(completed[1], completed[2], completed[3]), abi.encode(yes, 0, 0));
        assertEq(abi.encode(rejected[1], rejected[2], rejected[3]), abi.encode(0, no, 0));
    }

    function test_aTimeoutDoesNotCostTheProviderItsPay() public {
        bytes32 first = _submit(1, abi.encode(keccak256(WORK), WORK));
        bytes memory refusal = abi.encodeWithSignature("CannotAskAgain(bytes32)", first);
        vm.expectRevert(refusal);
        evaluator.askAgain(first, WORK);
        skip(TIMEOUT_S + 1);
        router.refund(first);
        vm.expectRevert(refusal);
        evaluator.askAgain(first, "other work");

        vm.recordLogs();
        vm.prank(stranger.addr);
        evaluator.askAgain(first, WORK);
        bytes32 second = vm.getRecordedLogs()[1].topics[1];
        vm.expectRevert(refusal);
        evaluator.askAgain(first, WORK);
        _deliver(_decided(second, 1));
        assertEq(completed[1], second);
    }

    function test_theEvaluatorPaysOnlyForItsClientsJobs() public {
        bytes memory data = abi.encode(keccak256(WORK), WORK);
        vm.expectRevert(abi.encodeWithSignature("NothingToEvaluate(uint256)", 9));
        evaluator.afterAction(9, SUBMIT, data);
        evaluator.setCriterion(9, "Is this French?");
        vm.expectRevert(abi.encodeWithSignature("NothingToEvaluate(uint256)", 9));
        evaluator.afterAction(9, SUBMIT, abi.encode(keccak256("other work"), WORK));
        vm.prank(stranger.addr);
        vm.expectRevert(abi.encodeWithSignature("NotEscrow(address,address)", stranger.addr, this));
        evaluator.afterAction(9, SUBMIT, data);
        assertEq(dollar.balanceOf(address(evaluator)), 1e6);
    }

    function _feedOn(IAnswerRouter asked) private returns (IScoreFeed made) {
        made = IScoreFeed(deploy("ScoreFeed.sol:ScoreFeed", abi.encode(asked, MODEL, "How good is this news?")));
        dollar.faucet(address(made), 1e6);
    }

    /// @return question the id in the last `Asked` event
    function _submit(uint256 jobId, bytes memory data) private returns (bytes32 question) {
        evaluator.setCriterion(jobId, "Is this French?");
        vm.recordLogs();
        evaluator.afterAction(jobId, SUBMIT, data);
        return vm.getRecordedLogs()[1].topics[1];
    }
}
