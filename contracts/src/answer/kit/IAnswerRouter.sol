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
    /// @dev A choice or an integer that no honest hardware would have answered differently.
    DECIDED,
    /// @dev Honest hardware could have given another choice or integer. The answer has no value.
    UNDECIDED,
    /// @dev A text. Wherever two tokens were nearly tied, its provider could choose between them.
    STEERABLE,
    REFUNDED,
    /// @dev A text as STEERABLE, which the question's limit ended before the model did. Only from the second router.
    CUT
}

struct Question {
    /// @dev The id that `assay models list --json` shows.
    bytes32 model;
    /// @dev 1 to 4,096 bytes.
    string prompt;
    AnswerKind kind;
    /// @dev CHOICE: 2 to 16 choices of 1 to 64 bytes. Otherwise none.
    string[] choices;
    /// @dev INTEGER: the least answer, of at most 15 digits. Otherwise 0.
    int256 min;
    /// @dev INTEGER: the greatest answer. TEXT: the most bytes, 1 to 256. CHOICE: 0.
    int256 max;
    /// @dev An IReceiver, or 0 for no callback.
    address receiver;
    /// @dev The gas that the callback gets: 1 to 2,000,000, or 0 without a receiver.
    uint32 callbackGas;
}

struct Answer {
    bytes32 id;
    /// @dev Anybody can name any receiver, so a receiver must check this.
    address asker;
    AnswerStatus status;
    /// @dev If DECIDED: the integer, or the index of the choice.
    int256 number;
    /// @dev If STEERABLE or CUT: the text.
    string text;
}

/// @title What an asker needs of the AnswerRouter
interface IAnswerRouter {
    /// @notice A prompt has 1 to `max` bytes.
    error WrongPromptLength(uint256 got, uint256 max);
    /// @notice A choice question has 2 to `max` choices, and other questions have none.
    error WrongChoiceCount(uint256 got, uint256 max);
    /// @notice Choice number `index` must have 1 to `max` bytes.
    error WrongChoiceLength(uint256 index, uint256 max);
    /// @notice An integer needs min < max, of at most 15 digits. A text needs a max of 1 to 256. Other bounds are 0.
    error WrongAnswerBounds(int256 min, int256 max);
    /// @notice A callback needs a contract as its receiver, and 1 to `gasMax` gas.
    error WrongCallback(address receiver, uint256 gas, uint256 gasMax);
    /// @notice The question is unknown, or was already answered or refunded.
    error QuestionNotOpen(bytes32 id, AnswerStatus status);
    /// @notice The question can be answered until `deadline`, and refunded only after it.
    error QuestionNotExpired(bytes32 id, uint40 deadline);
    /// @notice The question's deadline has passed, so it can only be refunded.
    error QuestionExpired(bytes32 id, uint40 deadline);
    /// @notice The answer does not have the type or the bounds that the question asked for.
    error AnswerOutOfBounds(bytes32 id);

    event Asked(
        bytes32 indexed id, address indexed asker, uint40 deadline, uint256 fee, uint256 providerFee, Question question
    );
    /// @param provider got the provider's fee; 0 if the oracles generated the answer themselves
    event Answered(bytes32 indexed id, AnswerStatus status, int256 number, string text, address provider);
    /// @notice The receiver reverted or ran out of gas. `answerOf` still has the answer.
    event CallbackFailed(bytes32 indexed id, address indexed receiver);
    event QuestionRefunded(bytes32 indexed id, address indexed asker, uint256 fee);

    /// @notice Takes `feeOf(question)` in tokens from the caller, who must have approved it.
    function ask(Question calldata question) external returns (bytes32 id);

    /// @notice Returns the whole fee of a question that was not answered by its deadline. Anyone may call it.
    function refund(bytes32 id) external;

    /// @notice In base units of `token`. Reverts for a question that `ask` would refuse.
    function feeOf(Question calldata question) external view returns (uint256);

    function answerOf(bytes32 id) external view returns (Answer memory);

    function token() external view returns (address);
}
