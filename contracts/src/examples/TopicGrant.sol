// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {JobOutcome, Order, Payment} from "../interfaces/AssayTypes.sol";
import {IAssayCallback} from "../interfaces/ICallbackRouter.sol";
import {IJobMarket} from "../interfaces/IJobMarket.sol";
import {ITokenVault} from "../interfaces/ITokenVault.sol";
import {Float32} from "../libraries/Float32.sol";
import {Merkle} from "../libraries/Merkle.sol";
import {PackedVerdicts} from "../libraries/PackedVerdicts.sol";
import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";

/// @title An example: a fund that pays authors whose text a verified model finds to be on its topic
/// @notice The steward (the deployer) orders the embedding of an author's text with the fund's own credit. When the job
/// is FINAL, the CallbackRouter delivers the result's root. Anyone can then prove the embedding under that root. The
/// fund pays the author if the embedding's dot product with the topic vector reaches the threshold. The prover is not
/// trusted: a quorum verified that the model returns this vector for this text, and the fund computes the rest.
///
/// The example shows how a contract orders without a signing key (it calls the market as the consumer and pays from its
/// vault credit), keeps its callback cheap, and acts on part of a result. It checks only the topic: a text may be on
/// topic and worthless.
contract TopicGrant is IAssayCallback {
    using SafeERC20 for IERC20;

    struct Application {
        address author;
        bytes32 plaintextRoot; // 0 until an OK result is delivered
        bool decided;
    }

    /// @notice The caller is not the steward.
    error NotSteward(address got, address want);
    /// @notice The caller is not the CallbackRouter.
    error NotRouter(address got, address want);
    /// @notice The Order's consumer or callback is not this fund.
    error WrongConsumer(address got, address want);
    /// @notice No application exists for this job.
    error UnknownApplication(uint64 jobId);
    /// @notice The result is not FINAL, or not delivered yet.
    error NoResultYet(uint64 jobId);
    /// @notice This application was already decided.
    error AlreadyDecided(uint64 jobId);
    /// @notice The leaf's dimensions do not match the topic's.
    error WrongLeaf(uint256 got, uint256 want);
    /// @notice The Merkle proof does not show that the leaf is the result's first leaf.
    error NotUnderRoot(bytes32 root);
    /// @notice The topic vector is empty or has more than 1,024 dimensions.
    error WrongTopicLength(uint256 got);

    event Applied(uint64 indexed jobId, address indexed author);
    event ResultArrived(uint64 indexed jobId, uint8 code);
    event Decided(uint64 indexed jobId, address indexed author, int256 score, bool paid);

    uint256 private constant DIMENSIONS_MAX = 1_024;

    /// @notice The vault that holds the fund's credit.
    ITokenVault public immutable vault;
    /// @notice The market on which the fund orders embeddings.
    IJobMarket public immutable market;
    /// @notice The CallbackRouter that delivers results.
    address public immutable router;
    /// @notice The deployer, which alone may place orders.
    address public immutable steward;
    /// @notice The amount paid for an accepted text, in token base units.
    uint256 public immutable grant;
    /// @notice The minimum dot product with the topic that earns a grant, times 2^40 · 127.
    int256 public immutable threshold;

    bytes private _topic; // one int8 per dimension: the topic's unit vector times 127
    /// @notice The applications, by the job id of their order's first attempt.
    mapping(uint64 jobId => Application) public applications;

    constructor(
        ITokenVault vault_,
        IJobMarket market_,
        address router_,
        uint256 grant_,
        int256 threshold_,
        bytes memory topic
    ) {
        if (topic.length == 0 || topic.length > DIMENSIONS_MAX) {
            revert WrongTopicLength(topic.length);
        }
        vault = vault_;
        market = market_;
        router = router_;
        steward = msg.sender;
        grant = grant_;
        threshold = threshold_;
        _topic = topic;
    }

    /// @notice Deposits the caller's tokens into the fund's vault credit. Anyone may call it. Reverts if the transfer
    /// fails, for example without an approval.
    function endow(uint256 amount) external {
        IERC20 token = IERC20(vault.token());
        token.safeTransferFrom(msg.sender, address(this), amount);
        token.forceApprove(address(vault), amount);
        vault.deposit(amount);
    }

    /// @notice Orders the embedding of an author's text. Only the steward may call it. Reverts unless the order's
    /// consumer and callback are this fund, or if the market cannot fund the order.
    /// @param order an order paid from vault credit (PRIOR_BALANCE), whose specification names the text and the model
    /// @return jobId the id of the order's first attempt, which identifies the application for all attempts
    function apply_(Order calldata order, address author) external returns (uint64 jobId) {
        if (msg.sender != steward) revert NotSteward(msg.sender, steward);
        if (order.consumer != address(this)) revert WrongConsumer(order.consumer, address(this));
        if (order.callback != address(this)) revert WrongConsumer(order.callback, address(this));
        // The id can be computed before the job exists, so the application is recorded before `fund`.
        jobId = market.jobIdOf(market.hashOrder(order), 1);
        applications[jobId].author = author;
        emit Applied(jobId, author);
        market.fund(order, Payment(0, 0, ""));
    }

    function onAssayResult(uint64 jobId, bytes32 orderHash, JobOutcome calldata outcome, bytes32, bytes32 plaintextRoot)
        external
    {
        if (msg.sender != router) revert NotRouter(msg.sender, router);
        // If a device does not respond, the result comes from a later attempt, which has a different id.
        uint64 firstJobId = market.jobIdOf(orderHash, 1);
        if (applications[firstJobId].author == address(0)) revert UnknownApplication(jobId);
        emit ResultArrived(firstJobId, outcome.code);
        if (outcome.code == PackedVerdicts.OK) applications[firstJobId].plaintextRoot = plaintextRoot;
        else applications[firstJobId].decided = true; // the verdict is not OK, so no grant is paid
    }

    /// @notice Verifies the text's embedding and pays the author if its score reaches the threshold. Anyone may call
    /// it. Reverts if the application is unknown, is decided or has no result yet, if the leaf or its proof is invalid,
    /// or if the grant cannot be paid.
    /// @param leaf the result's first leaf, encoded as u32 unit ‖ dim × float32
    /// @param size how many leaves the result has
    /// @param path the Merkle proof, from the leaf to the root
    function decide(uint64 jobId, bytes calldata leaf, uint256 size, bytes32[] calldata path) external {
        Application storage application = applications[jobId];
        if (application.author == address(0)) revert UnknownApplication(jobId);
        if (application.decided) revert AlreadyDecided(jobId);
        bytes32 root = application.plaintextRoot;
        if (root == 0) revert NoResultYet(jobId);
        if (!Merkle.isIncluded(root, Merkle.leafHash(leaf), 0, size, path)) revert NotUnderRoot(root);
        int256 score = scoreOf(leaf);
        application.decided = true;
        bool paid = score >= threshold;
        emit Decided(jobId, application.author, score, paid);
        if (paid) vault.withdraw(application.author, grant);
    }

    /// @notice Returns the dot product of an embedding with the topic, times 2^40 · 127. Reverts if the leaf's length
    /// does not match the topic.
    function scoreOf(bytes calldata leaf) public view returns (int256 score) {
        bytes memory topic = _topic;
        if (leaf.length != 4 + 4 * topic.length) revert WrongLeaf(leaf.length, 4 + 4 * topic.length);
        for (uint256 i = 0; i < topic.length; ++i) {
            uint32 bits = uint32(bytes4(leaf[4 + 4 * i:8 + 4 * i]));
            score += Float32.toFixed(bits) * int8(uint8(topic[i]));
        }
    }
}
