// SPDX-License-Identifier: Apache-2.0
// solhint-disable-next-line compiler-version
pragma solidity ^0.8.20;

import {Answer, AnswerKind, AnswerStatus, IAnswerRouter, Question} from "./IAnswerRouter.sol";
import {IAnswerRouterV2} from "./IAnswerRouterV2.sol";
import {IReceiver} from "./IReceiver.sol";

/// @title Builds questions, and holds the rules that the routers and their mocks share
library Questions {
    /// @dev What a question allows as its answer.
    struct Bounds {
        AnswerKind kind;
        int256 min;
        /// @dev The maximum integer, the last choice's index, or a text's maximum length in bytes.
        int256 max;
    }

    uint256 internal constant PROMPT_BYTES_MAX = 4_096;
    uint256 internal constant CHOICES_MAX = 16;
    uint256 internal constant CHOICE_BYTES_MAX = 64;
    int256 internal constant INTEGER_MAX = 999_999_999_999_999;
    int256 internal constant TEXT_BYTES_MAX = 256;
    uint256 internal constant CALLBACK_GAS_MAX = 2_000_000;
    /// @dev The largest `minLead`, in thousandths of a logit.
    uint256 internal constant LEAD_MAX = 10_000;

    function choice(bytes32 model, string memory prompt, string[] memory choices)
        internal
        pure
        returns (Question memory)
    {
        return Question(model, prompt, AnswerKind.CHOICE, choices, 0, 0, address(0), 0);
    }

    /// @notice Builds a yes-or-no question. The answer's number is 1 for yes, and 0 for no.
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

    /// @return size the number of bytes that the model reads: the prompt and the choices
    function check(Question calldata question) internal view returns (uint256 size) {
        size = bytes(question.prompt).length;
        if (size == 0 || size > PROMPT_BYTES_MAX) revert IAnswerRouter.WrongPromptLength(size, PROMPT_BYTES_MAX);
        if (!_hasValidBounds(question)) revert IAnswerRouter.WrongAnswerBounds(question.min, question.max);
        if (!_hasValidCallback(question)) {
            revert IAnswerRouter.WrongCallback(question.receiver, question.callbackGas, CALLBACK_GAS_MAX);
        }
        return size + _checkChoices(question);
    }

    /// @notice Checks AnswerRouterV2's additional rules: choices must be distinct and must have no control characters.
    /// The model would read each control character as a six-byte escape sequence.
    /// @return size the total length of the choices, in bytes
    function checkPlainChoices(Question calldata question) internal pure returns (uint256 size) {
        bytes32[] memory hashes = new bytes32[](question.choices.length);
        for (uint256 i = 0; i < hashes.length; ++i) {
            bytes calldata choiceBytes = bytes(question.choices[i]);
            if (_hasControlByte(choiceBytes)) revert IAnswerRouterV2.ControlCharacterInChoice(i);
            hashes[i] = keccak256(choiceBytes);
            for (uint256 earlier = 0; earlier < i; ++earlier) {
                if (hashes[earlier] == hashes[i]) revert IAnswerRouterV2.DuplicateChoice(earlier, i);
            }
            size += choiceBytes.length;
        }
    }

    function checkLead(Question calldata question, uint16 minLead) internal pure {
        uint256 max = question.kind == AnswerKind.TEXT ? 0 : LEAD_MAX;
        if (minLead > max) revert IAnswerRouterV2.WrongLead(minLead, max);
    }

    /// @return the number of orderings of the choices that oracles evaluate for AnswerRouterV2; 1 without choices
    function orders(Question calldata question) internal pure returns (uint256) {
        if (question.kind != AnswerKind.CHOICE) return 1;
        return question.choices.length == 2 ? 2 : 3;
    }

    /// @return the answer's upper bound: the last choice's index, the maximum integer, or the maximum text length
    function greatest(Question calldata question) internal pure returns (int256) {
        return question.kind == AnswerKind.CHOICE ? int256(question.choices.length) - 1 : question.max;
    }

    /// @return whether an answer has the type and the bounds that its question asked for
    function allows(Bounds memory bounds, AnswerStatus status, int256 number, uint256 textBytes)
        internal
        pure
        returns (bool)
    {
        if (bounds.kind == AnswerKind.TEXT) {
            return status == AnswerStatus.STEERABLE && number == 0 && int256(textBytes) <= bounds.max;
        }
        if (textBytes > 0) return false;
        if (status == AnswerStatus.UNDECIDED) return number == 0;
        return status == AnswerStatus.DECIDED && number >= bounds.min && number <= bounds.max;
    }

    /// @dev Copies nothing that the receiver returns, so a long revert reason cannot use up the sender's gas.
    function send(address receiver, uint256 gasLimit, bytes memory message) internal returns (bool accepted) {
        assembly ("memory-safe") {
            accepted := call(gasLimit, receiver, 0, add(message, 32), mload(message), 0, 0)
        }
    }

    /// @return the calldata of the receiver's `onReport` call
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

    function _hasControlByte(bytes calldata data) private pure returns (bool) {
        for (uint256 i = 0; i < data.length; ++i) {
            if (data[i] < 0x20) return true;
        }
        return false;
    }

    function _hasValidBounds(Question calldata question) private pure returns (bool) {
        (int256 min, int256 max) = (question.min, question.max);
        if (question.kind == AnswerKind.INTEGER) return min >= -INTEGER_MAX && min < max && max <= INTEGER_MAX;
        if (question.kind == AnswerKind.TEXT) return min == 0 && max > 0 && max <= TEXT_BYTES_MAX;
        return min == 0 && max == 0;
    }

    function _hasValidCallback(Question calldata question) private view returns (bool) {
        if (question.receiver == address(0)) return question.callbackGas == 0;
        return question.receiver.code.length > 0 && question.callbackGas > 0 && question.callbackGas <= CALLBACK_GAS_MAX;
    }
}
