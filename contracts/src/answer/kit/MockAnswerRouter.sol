// SPDX-License-Identifier: Apache-2.0
// solhint-disable-next-line compiler-version
pragma solidity ^0.8.20;

import {AnswerReceiver, IFeeToken} from "./AnswerReceiver.sol";
import {Answer, AnswerStatus, IAnswerRouter, Question} from "./IAnswerRouter.sol";
import {Questions} from "./Questions.sol";

/// @title A router for tests, which lets anyone give any answer that oracles could
/// @notice It checks questions and answers, takes a fee and limits the callback's gas as AnswerRouter does.
contract MockAnswerRouter is IAnswerRouter {
    struct Pending {
        address receiver;
        uint32 callbackGas;
        uint40 deadline;
        Questions.Bounds bounds;
    }

    uint40 private constant TIMEOUT_S = 600;

    address public immutable token;
    /// @notice The flat fee for each question, in token base units.
    uint256 public immutable fee;

    /// @notice The id of the latest question.
    bytes32 public lastId;
    mapping(bytes32 id => Pending) internal _pending;
    mapping(bytes32 id => Answer) internal _answers;

    /// @param token_ any ERC-20
    constructor(address token_, uint256 fee_) {
        token = token_;
        fee = fee_;
    }

    function ask(Question calldata question) public returns (bytes32 id) {
        _check(question);
        id = keccak256(abi.encode(lastId));
        lastId = id;
        uint40 deadline = uint40(block.timestamp) + TIMEOUT_S;
        Questions.Bounds memory bounds = Questions.Bounds(question.kind, question.min, Questions.greatest(question));
        _pending[id] = Pending(question.receiver, question.callbackGas, deadline, bounds);
        _answers[id] = Answer(id, msg.sender, AnswerStatus.OPEN, 0, "");
        emit Asked(id, msg.sender, deadline, fee, 0, question);
        if (!IFeeToken(token).transferFrom(msg.sender, address(this), fee)) revert AnswerReceiver.FeeRefused();
    }

    /// @notice Answers a question and calls its receiver. Anyone may call it. Reverts if the question is not open or
    /// has expired, or if the answer is out of bounds.
    /// @return accepted false if the callback reverted or ran out of gas
    function answer(bytes32 id, AnswerStatus status, int256 number, string calldata text)
        external
        returns (bool accepted)
    {
        Answer storage stored = _requireOpen(id);
        Pending storage pending = _pending[id];
        if (block.timestamp > pending.deadline) revert QuestionExpired(id, pending.deadline);
        if (!Questions.allows(pending.bounds, _checkedAs(status), number, bytes(text).length)) {
            revert AnswerOutOfBounds(id);
        }
        (stored.status, stored.number, stored.text) = (status, number, text);
        emit Answered(id, status, number, text, address(0));
        return _callBack(id);
    }

    function refund(bytes32 id) public virtual {
        Answer storage stored = _requireOpen(id);
        if (block.timestamp <= _pending[id].deadline) revert QuestionNotExpired(id, _pending[id].deadline);
        stored.status = AnswerStatus.REFUNDED;
        emit QuestionRefunded(id, stored.asker, fee);
        if (!IFeeToken(token).transfer(stored.asker, fee)) revert AnswerReceiver.FeeRefused();
    }

    function feeOf(Question calldata question) external view returns (uint256) {
        _check(question);
        return fee;
    }

    function answerOf(bytes32 id) external view returns (Answer memory) {
        return _answers[id];
    }

    function _callBack(bytes32 id) internal virtual returns (bool accepted) {
        Pending storage pending = _pending[id];
        if (pending.receiver == address(0)) return true;
        accepted = Questions.send(pending.receiver, pending.callbackGas, Questions.report(_answers[id]));
        if (!accepted) emit CallbackFailed(id, pending.receiver);
    }

    function _check(Question calldata question) internal view virtual {
        Questions.check(question);
    }

    /// @dev Maps an answer's status to the status used for the bounds check. The V2 mock maps CUT to STEERABLE.
    function _checkedAs(AnswerStatus status) internal pure virtual returns (AnswerStatus) {
        return status;
    }

    function _requireOpen(bytes32 id) private view returns (Answer storage stored) {
        stored = _answers[id];
        if (stored.status != AnswerStatus.OPEN) revert QuestionNotOpen(id, stored.status);
    }
}
