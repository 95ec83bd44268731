// SPDX-License-Identifier: Apache-2.0
// solhint-disable-next-line compiler-version
pragma solidity ^0.8.20;

import {AnswerReceiver, IFeeToken} from "./AnswerReceiver.sol";
import {Answer, AnswerStatus, IAnswerRouter, Question} from "./IAnswerRouter.sol";
import {Questions} from "./Questions.sol";

/// @title A router for tests, which lets anyone give any answer
/// @notice It checks questions, takes a fee and limits the callback's gas as the real router does.
contract MockAnswerRouter is IAnswerRouter {
    struct Pending {
        address receiver;
        uint32 callbackGas;
        uint40 deadline;
    }

    uint40 private constant TIMEOUT_S = 600;

    address public immutable token;
    uint256 public immutable fee;

    /// @notice The id of the latest question.
    bytes32 public lastId;
    mapping(bytes32 id => Pending) private _pending;
    mapping(bytes32 id => Answer) private _answers;

    /// @param token_ any ERC-20
    constructor(address token_, uint256 fee_) {
        token = token_;
        fee = fee_;
    }

    function ask(Question calldata question) external returns (bytes32 id) {
        Questions.check(question);
        id = keccak256(abi.encode(lastId));
        lastId = id;
        uint40 deadline = uint40(block.timestamp) + TIMEOUT_S;
        _pending[id] = Pending(question.receiver, question.callbackGas, deadline);
        _answers[id] = Answer(id, msg.sender, AnswerStatus.OPEN, 0, "");
        emit Asked(id, msg.sender, deadline, fee, 0, question);
        if (!IFeeToken(token).transferFrom(msg.sender, address(this), fee)) revert AnswerReceiver.FeeRefused();
    }

    /// @return accepted false if the callback reverted or ran out of gas
    function answer(bytes32 id, AnswerStatus status, int256 number, string calldata text)
        external
        returns (bool accepted)
    {
        Answer storage stored = _open(id);
        (stored.status, stored.number, stored.text) = (status, number, text);
        emit Answered(id, status, number, text, address(0));
        Pending memory pending = _pending[id];
        if (pending.receiver == address(0)) return true;
        // solhint-disable-next-line avoid-low-level-calls
        (accepted,) = pending.receiver.call{gas: pending.callbackGas}(Questions.report(stored));
        if (!accepted) emit CallbackFailed(id, pending.receiver);
    }

    function refund(bytes32 id) external {
        Answer storage stored = _open(id);
        if (block.timestamp <= _pending[id].deadline) revert QuestionNotExpired(id, _pending[id].deadline);
        stored.status = AnswerStatus.REFUNDED;
        emit QuestionRefunded(id, stored.asker, fee);
        if (!IFeeToken(token).transfer(stored.asker, fee)) revert AnswerReceiver.FeeRefused();
    }

    function feeOf(Question calldata question) external view returns (uint256) {
        Questions.check(question);
        return fee;
    }

    function answerOf(bytes32 id) external view returns (Answer memory) {
        return _answers[id];
    }

    function _open(bytes32 id) private view returns (Answer storage stored) {
        stored = _answers[id];
        if (stored.status != AnswerStatus.OPEN) revert QuestionNotOpen(id, stored.status);
    }
}
