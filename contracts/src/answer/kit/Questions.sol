// SPDX-License-Identifier: Apache-2.0
// solhint-disable-next-line compiler-version
pragma solidity ^0.8.20;

import {Answer, AnswerKind, IAnswerRouter, Question} from "./IAnswerRouter.sol";
import {IReceiver} from "./IReceiver.sol";

/// @title Builds questions, and holds the rules that the router and its mock share
library Questions {
    uint256 internal constant PROMPT_BYTES_MAX = 4_096;
    uint256 internal constant CHOICES_MAX = 16;
    uint256 internal constant CHOICE_BYTES_MAX = 64;
    int256 internal constant INTEGER_MAX = 999_999_999_999_999;
    int256 internal constant TEXT_BYTES_MAX = 256;
    uint256 internal constant CALLBACK_GAS_MAX = 2_000_000;

    function choice(bytes32 model, string memory prompt, string[] memory choices)
        internal
        pure
        returns (Question memory)
    {
        return Question(model, prompt, AnswerKind.CHOICE, choices, 0, 0, address(0), 0);
    }

    /// @notice The answer's number is 1 for yes, and 0 for no.
    function yesOrNo(bytes32 model, string memory prompt) internal pure returns (Question memory) {
        string[] memory choices = new string[](2);
        (choices[0], choices[1]) = ("no", "yes");
        return choice(model, prompt, choices);
    }

    function integer(bytes32 model, string memory prompt, int256 min, int256 max)
        internal
        pure
        returns (Question memory)
    {
        return Question(model, prompt, AnswerKind.INTEGER, new string[](0), min, max, address(0), 0);
    }

    function text(bytes32 model, string memory prompt, int256 bytesMax) internal pure returns (Question memory) {
        return Question(model, prompt, AnswerKind.TEXT, new string[](0), 0, bytesMax, address(0), 0);
    }

    /// @return size the bytes that the model reads: the prompt and the choices
    function check(Question calldata question) internal view returns (uint256 size) {
        size = bytes(question.prompt).length;
        if (size == 0 || size > PROMPT_BYTES_MAX) revert IAnswerRouter.WrongPromptLength(size, PROMPT_BYTES_MAX);
        if (!_hasSoundBounds(question)) revert IAnswerRouter.WrongAnswerBounds(question.min, question.max);
        if (!_hasSoundCallback(question)) {
            revert IAnswerRouter.WrongCallback(question.receiver, question.callbackGas, CALLBACK_GAS_MAX);
        }
        return size + _checkChoices(question);
    }

    /// @return the call that a receiver gets
    function report(Answer memory answer) internal pure returns (bytes memory) {
        bytes memory metadata = abi.encodePacked(answer.id, bytes10("assay"), answer.asker, bytes2(0));
        return abi.encodeCall(IReceiver.onReport, (metadata, abi.encode(answer)));
    }

    function _checkChoices(Question calldata question) private pure returns (uint256 size) {
        uint256 count = question.choices.length;
        bool fits = question.kind == AnswerKind.CHOICE ? count > 1 && count <= CHOICES_MAX : count == 0;
        if (!fits) revert IAnswerRouter.WrongChoiceCount(count, CHOICES_MAX);
        for (uint256 i = 0; i < count; ++i) {
            uint256 length = bytes(question.choices[i]).length;
            if (length == 0 || length > CHOICE_BYTES_MAX) revert IAnswerRouter.WrongChoiceLength(i, CHOICE_BYTES_MAX);
            size += length;
        }
    }

    function _hasSoundBounds(Question calldata question) private pure returns (bool) {
        (int256 min, int256 max) = (question.min, question.max);
        if (question.kind == AnswerKind.INTEGER) return min >= -INTEGER_MAX && min < max && max <= INTEGER_MAX;
        if (question.kind == AnswerKind.TEXT) return min == 0 && max > 0 && max <= TEXT_BYTES_MAX;
        return min == 0 && max == 0;
    }

    function _hasSoundCallback(Question calldata question) private view returns (bool) {
        if (question.receiver == address(0)) return question.callbackGas == 0;
        return question.receiver.code.length > 0 && question.callbackGas > 0 && question.callbackGas <= CALLBACK_GAS_MAX;
    }
}
