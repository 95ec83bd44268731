// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {AnswerReceiver, IFeeToken} from "../answer/kit/AnswerReceiver.sol";
import {Answer, AnswerStatus, IAnswerRouter} from "../answer/kit/IAnswerRouter.sol";
import {Questions} from "../answer/kit/Questions.sol";
import {AggregatorFeed} from "../report/AggregatorFeed.sol";

/// @title An example: a Chainlink feed of a model's score from 0 to 9, such as the sentiment of a headline
/// @notice Readers trust the steward (the deployer) to choose the texts. The feed pays for each question from its own
/// balance. A round's time is when its question was asked, and an undecided round has no value.
contract ScoreFeed is AggregatorFeed, AnswerReceiver {
    struct Round {
        int8 score;
        uint40 askedAt;
        bool decided;
    }

    /// @notice The caller is not the steward.
    error NotSteward(address got, address want);

    event AnswerUpdated(int256 indexed current, uint256 indexed roundId, uint256 updatedAt);

    uint32 private constant CALLBACK_GAS = 80_000;

    /// @notice The deployer, which alone may open rounds and withdraw tokens.
    address public immutable steward = msg.sender;
    /// @notice The id of the model that scores the texts.
    bytes32 public immutable model;

    /// @notice What the model is asked about each text.
    string public description;
    uint80 private _count;
    uint80 private _latest;
    mapping(bytes32 question => uint80) private _roundOf;
    mapping(uint80 round => Round) private _rounds;

    constructor(IAnswerRouter router_, bytes32 model_, string memory description_) AnswerReceiver(router_) {
        model = model_;
        description = description_;
    }

    /// @notice Opens a round and asks the model to score `text`. Only the steward may call it. Reverts if the router
    /// rejects the question or the feed cannot pay the fee.
    function score(string calldata text) external returns (bytes32 question) {
        if (msg.sender != steward) revert NotSteward(msg.sender, steward);
        uint80 round = ++_count;
        _rounds[round].askedAt = uint40(block.timestamp);
        question = _ask(Questions.integer(model, string.concat(description, "\n\n", text), 0, 9), CALLBACK_GAS);
        _roundOf[question] = round;
    }

    /// @notice Sends unspent tokens to the steward. Only the steward may call it. Reverts if the transfer fails.
    function withdraw(uint256 amount) external {
        if (msg.sender != steward) revert NotSteward(msg.sender, steward);
        if (!IFeeToken(router.token()).transfer(steward, amount)) revert FeeRefused();
    }

    /// @notice Returns 0, because scores are integers.
    function decimals() external pure returns (uint8) {
        return 0;
    }

    function _onAnswer(Answer memory answer) internal override {
        if (answer.status != AnswerStatus.DECIDED) return;
        uint80 round = _roundOf[answer.id];
        Round storage stored = _rounds[round];
        (stored.score, stored.decided) = (int8(answer.number), true);
        // Answers can arrive in any order.
        if (round > _latest) _latest = round;
        emit AnswerUpdated(answer.number, round, stored.askedAt);
    }

    function _latestRound() internal view override returns (uint80) {
        return _latest;
    }

    function _round(uint80 round) internal view override returns (int256, uint256, uint256) {
        Round storage stored = _rounds[round];
        uint256 time = stored.decided ? stored.askedAt : 0;
        return (stored.score, time, time);
    }
}
