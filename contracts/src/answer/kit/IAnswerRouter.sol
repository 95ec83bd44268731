// SPDX-License-Identifier: Apache-2.0
// solhint-disable-next-line compiler-version
pragma solidity ^0.8.20;

enum AnswerKind {
    CHOICE,
    INTEGER,
    TEXT
}

enum AnswerStatus {
    NONE,
    OPEN,
    /// @dev The answer is a choice or an integer, and all honest hardware would have given the same answer.
    DECIDED,
    /// @dev Honest hardware could have given another choice or integer. The answer has no value.
    UNDECIDED,
    /// @dev The answer is a text that the provider could influence by choosing between nearly tied tokens.
    STEERABLE,
    REFUNDED,
    /// @dev Like STEERABLE, but the text was truncated at the question's limit. Only AnswerRouterV2 uses it.
    CUT
}

struct Question {
    /// @dev The id that `assay models list --json` shows.
    bytes32 model;
    /// @dev The prompt, 1 to 4,096 bytes long.
    string prompt;
    AnswerKind kind;
    /// @dev CHOICE: 2 to 16 choices of 1 to 64 bytes. Otherwise none.
    string[] choices;
    /// @dev INTEGER: the minimum answer, of at most 15 digits. Otherwise 0.
    int256 min;
    /// @dev INTEGER: the maximum answer. TEXT: the maximum length in bytes, 1 to 256. CHOICE: 0.
    int256 max;
    /// @dev An IReceiver, or 0 for no callback.
    address receiver;
    /// @dev The gas that the callback gets: 1 to 2,000,000, or 0 without a receiver.
    uint32 callbackGas;
}

struct Answer {
    bytes32 id;
    /// @dev Any asker can name any receiver, so a receiver must check this field.
    address asker;
    AnswerStatus status;
    /// @dev If DECIDED: the integer, or the index of the choice.
    int256 number;
    /// @dev If STEERABLE or CUT: the text.
    string text;
}

/// @title The AnswerRouter's functions for askers
interface IAnswerRouter {
    /// @notice The prompt is empty or longer than `max` bytes.
    error WrongPromptLength(uint256 got, uint256 max);
    /// @notice A CHOICE question does not have 2 to `max` choices, or another kind of question has choices.
    error WrongChoiceCount(uint256 got, uint256 max);
    /// @notice The choice at `index` is empty or longer than `max` bytes.
    error WrongChoiceLength(uint256 index, uint256 max);
    /// @notice The bounds are invalid for the question's kind. INTEGER requires min < max, each of at most 15 digits.
    /// TEXT requires a max of 1 to 256. All other bounds must be 0.
    error WrongAnswerBounds(int256 min, int256 max);
    /// @notice The receiver is not a contract, or the callback gas is not 1 to `gasMax` (0 without a receiver).
    error WrongCallback(address receiver, uint256 gas, uint256 gasMax);
    /// @notice The question is unknown, or was already answered or refunded.
    error QuestionNotOpen(bytes32 id, AnswerStatus status);
    /// @notice The question cannot be refunded yet, because `deadline` has not passed.
    error QuestionNotExpired(bytes32 id, uint40 deadline);
    /// @notice The question's deadline has passed, so it can only be refunded.
    error QuestionExpired(bytes32 id, uint40 deadline);
    /// @notice The answer does not have the type or the bounds that the question asked for.
    error AnswerOutOfBounds(bytes32 id);

    event Asked(
        bytes32 indexed id, address indexed asker, uint40 deadline, uint256 fee, uint256 providerFee, Question question
    );
    /// @param provider the recipient of the provider's fee; 0 if the oracles generated the answer themselves,
    /// or if the transfer failed
    event Answered(bytes32 indexed id, AnswerStatus status, int256 number, string text, address provider);
    /// @notice The receiver reverted or ran out of gas. `answerOf` still has the answer.
    event CallbackFailed(bytes32 indexed id, address indexed receiver);
    event QuestionRefunded(bytes32 indexed id, address indexed asker, uint256 fee);

    /// @notice Opens a question and takes `feeOf(question)` in tokens from the caller, who must have approved that
    /// amount. Anyone may call it. Reverts if the question violates the limits in `Question` or the transfer fails.
    function ask(Question calldata question) external returns (bytes32 id);

    /// @notice Refunds the whole fee of an unanswered question to its asker. Anyone may call it. Reverts if the
    /// question is not open, its deadline has not passed, or the transfer fails.
    function refund(bytes32 id) external;

    /// @notice Returns a question's fee in base units of `token`. Reverts for a question that `ask` would reject.
    function feeOf(Question calldata question) external view returns (uint256);

    /// @notice Returns a question's status and its answer, if any. The status is NONE for an unknown id.
    function answerOf(bytes32 id) external view returns (Answer memory);

    /// @notice Returns the ERC-20 token in which fees are paid.
    function token() external view returns (address);
}
