// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {JobOutcome} from "../interfaces/AssayTypes.sol";
import {IAssayCallback} from "../interfaces/ICallbackRouter.sol";
import {Float32} from "../libraries/Float32.sol";
import {Merkle} from "../libraries/Merkle.sol";
import {PackedVerdicts} from "../libraries/PackedVerdicts.sol";
import {AggregatorFeed} from "../report/AggregatorFeed.sol";

/// @title An example: a feed of a verified model's output, such as the sentiment of a day's headline
/// @notice The steward (the deployer) opens a round for an embedding order whose callback is this feed. When the job is
/// final, the CallbackRouter delivers the result's root. Anyone then proves the embedding under that root, and its dot
/// product with fixed weights becomes the round's answer.
///
/// Readers trust the steward to choose the model and the input, and the oracles for the output. A round's time is the
/// time at which it was opened, so a result that is held back does not look fresh.
contract InferenceFeed is AggregatorFeed, IAssayCallback {
    struct Round {
        bytes32 plaintextRoot; // 0 until an OK result is delivered
        int256 answer;
        uint40 openedAt;
        bool answered;
    }

    /// @notice The caller is not the steward.
    error NotSteward(address got, address want);
    /// @notice The caller is not the CallbackRouter.
    error NotRouter(address got, address want);
    /// @notice This order was already used for a round.
    error OrderAlreadyUsed(bytes32 orderHash);
    /// @notice No round was opened for this order.
    error NoRoundForOrder(bytes32 orderHash);
    /// @notice The leaf's length in bytes does not match the number of weights.
    error WrongLeaf(uint256 got, uint256 want);
    /// @notice The Merkle proof does not show that the leaf is the result's first leaf.
    error NotUnderRoot(bytes32 root);

    event RoundOpened(uint80 indexed round, bytes32 indexed orderHash);
    event AnswerUpdated(int256 indexed current, uint256 indexed roundId, uint256 updatedAt);

    /// @notice The CallbackRouter that delivers results.
    address public immutable router;
    /// @notice The deployer, which alone may open rounds.
    address public immutable steward = msg.sender;

    /// @notice A description of what the feed measures.
    string public description;
    /// @notice The number of rounds opened so far.
    uint80 public roundCount;
    /// @notice An order's round, or 0 if it has none.
    mapping(bytes32 orderHash => uint80) public roundOf;
    uint80 private _latest;
    bytes private _weights; // one int8 for each dimension: the weight times 127
    mapping(uint80 round => Round) private _rounds;

    constructor(address router_, string memory description_, bytes memory weights) {
        router = router_;
        description = description_;
        _weights = weights;
    }

    /// @notice Opens a round for an order. Only the steward may call it, and should do so before paying for the order.
    /// Reverts if the order already has a round.
    function open(bytes32 orderHash) external returns (uint80 round) {
        if (msg.sender != steward) revert NotSteward(msg.sender, steward);
        if (roundOf[orderHash] != 0) revert OrderAlreadyUsed(orderHash);
        round = ++roundCount;
        roundOf[orderHash] = round;
        _rounds[round].openedAt = uint40(block.timestamp);
        emit RoundOpened(round, orderHash);
    }

    function onAssayResult(uint64, bytes32 orderHash, JobOutcome calldata outcome, bytes32, bytes32 plaintextRoot)
        external
    {
        if (msg.sender != router) revert NotRouter(msg.sender, router);
        uint80 round = roundOf[orderHash];
        if (round == 0) revert NoRoundForOrder(orderHash);
        if (outcome.code == PackedVerdicts.OK) _rounds[round].plaintextRoot = plaintextRoot;
    }

    /// @notice Verifies a round's embedding and stores its answer. An earlier round never replaces a later one as the
    /// latest. Anyone may call it. Reverts if the Merkle proof is invalid or the leaf's length does not match the
    /// weights.
    /// @param leaf the result's first leaf, encoded as u32 unit ‖ dim × float32
    /// @param size the number of leaves of the result
    /// @param path the Merkle proof, from the leaf to the root
    function prove(uint80 round, bytes calldata leaf, uint256 size, bytes32[] calldata path) external {
        Round storage stored = _rounds[round];
        bytes32 root = stored.plaintextRoot;
        if (!Merkle.isIncluded(root, Merkle.leafHash(leaf), 0, size, path)) revert NotUnderRoot(root);
        stored.answer = _score(leaf);
        stored.answered = true;
        if (round > _latest) _latest = round;
        emit AnswerUpdated(stored.answer, round, stored.openedAt);
    }

    /// @notice Returns the number of decimals of an answer.
    function decimals() external pure returns (uint8) {
        return 8;
    }

    function _latestRound() internal view override returns (uint80) {
        return _latest;
    }

    function _round(uint80 round) internal view override returns (int256, uint256, uint256) {
        Round storage stored = _rounds[round];
        uint256 time = stored.answered ? stored.openedAt : 0;
        return (stored.answer, time, time);
    }

    function _score(bytes calldata leaf) private view returns (int256 sum) {
        bytes memory weights = _weights;
        if (leaf.length != 4 + 4 * weights.length) revert WrongLeaf(leaf.length, 4 + 4 * weights.length);
        for (uint256 i = 0; i < weights.length; ++i) {
            sum += Float32.toFixed(uint32(bytes4(leaf[4 + 4 * i:8 + 4 * i]))) * int8(uint8(weights[i]));
        }
        return sum * 1e8 / (127 << 40); // Float32.toFixed scales by 2^40
    }
}
