// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {AnswerReceiver, IFeeToken} from "../answer/kit/AnswerReceiver.sol";
import {Answer, AnswerStatus, IAnswerRouter} from "../answer/kit/IAnswerRouter.sol";
import {IAnswerRouterV2} from "../answer/kit/IAnswerRouterV2.sol";
import {Questions} from "../answer/kit/Questions.sol";

/// @dev The functions of an ERC-8183 escrow that concern its evaluator.
interface IJobEscrow {
    function submit(uint256 jobId, bytes32 deliverable, bytes calldata optParams) external;
    function complete(uint256 jobId, bytes32 reason, bytes calldata optParams) external;
    function reject(uint256 jobId, bytes32 reason, bytes calldata optParams) external;
}

/// @title An example: a model as the evaluator of one client's ERC-8183 jobs
/// @notice The client names this contract as a job's evaluator and hook, and sets a question about the work. The
/// provider submits its text as `optParams`. "Yes" pays the provider, and "no" refunds the client. After an undecided
/// answer the job expires, which refunds the client too.
///
/// The provider writes part of the prompt, and can try to mislead the model. Use this for small amounts only.
///
/// Deploy it with AnswerRouterV2. With AnswerRouter, a client can make the callback fail permanently, by delivering the
/// answer while the escrow's reentrancy lock is held.
contract ModelEvaluator is AnswerReceiver {
    /// @notice The caller is not the evaluator's client.
    error NotClient(address got, address want);
    /// @notice The job already has a criterion.
    error CriterionAlreadySet(uint256 jobId);
    /// @notice The caller is not the escrow.
    error NotEscrow(address got, address want);
    /// @notice The job has no criterion, or the submitted text does not hash to the deliverable.
    error NothingToEvaluate(uint256 jobId);
    /// @notice The question was not refunded or was already asked again, or the text differs from the original.
    error CannotAskAgain(bytes32 question);

    uint32 private constant CALLBACK_GAS = 300_000;
    bytes4 private constant HOOK_ID = this.beforeAction.selector ^ this.afterAction.selector;

    /// @notice The deployer, whose jobs this contract evaluates.
    address public immutable client = msg.sender;
    /// @notice The ERC-8183 escrow that holds the jobs.
    IJobEscrow public immutable escrow;
    /// @notice The id of the model that evaluates the work.
    bytes32 public immutable model;

    /// @notice The yes-or-no question about a job's work, or empty if none is set.
    mapping(uint256 jobId => string) public criterionOf;
    /// @notice The job that a question evaluates.
    mapping(bytes32 question => uint256) public jobOf;
    mapping(bytes32 question => bytes32) private _deliverableOf;

    modifier onlyClient() {
        if (msg.sender != client) revert NotClient(msg.sender, client);
        _;
    }

    constructor(IAnswerRouter router_, bytes32 model_, IJobEscrow escrow_) AnswerReceiver(router_) {
        model = model_;
        escrow = escrow_;
    }

    /// @notice Sets a job's criterion. Only the client may call it. Reverts if the job already has one or the router
    /// refuses the model.
    /// @param criterion a question with the answer yes or no, such as "Is this text in French?"
    function setCriterion(uint256 jobId, string calldata criterion) external onlyClient {
        if (bytes(criterionOf[jobId]).length > 0) revert CriterionAlreadySet(jobId);
        if (_isRefused(model)) revert IAnswerRouterV2.ModelRefused(model);
        criterionOf[jobId] = criterion;
    }

    /// @notice An ERC-8183 hook that does nothing. Anyone may call it.
    function beforeAction(uint256, bytes4, bytes calldata) external {}

    /// @notice An ERC-8183 hook that asks the model about the work after `submit`. Only the escrow may call it. Reverts
    /// if the job has no criterion, the work does not hash to the deliverable, or asking fails.
    function afterAction(uint256 jobId, bytes4 selector, bytes calldata data) external {
        if (msg.sender != address(escrow)) revert NotEscrow(msg.sender, address(escrow));
        if (selector != IJobEscrow.submit.selector) return;
        (bytes32 deliverable, bytes memory work) = _decodeSubmission(data);
        if (bytes(criterionOf[jobId]).length == 0 || keccak256(work) != deliverable) revert NothingToEvaluate(jobId);
        _evaluate(jobId, work);
    }

    /// @notice Asks a refunded question again, so that a client cannot keep the work by causing one timeout. Anyone may
    /// call it. Reverts if the question was not refunded or was already asked again, `work` differs, or asking fails.
    function askAgain(bytes32 question, bytes calldata work) external {
        bool isRefunded = router.answerOf(question).status == AnswerStatus.REFUNDED;
        if (!isRefunded || _deliverableOf[question] != keccak256(work)) revert CannotAskAgain(question);
        delete _deliverableOf[question];
        _evaluate(jobOf[question], work);
    }

    /// @notice Sends unspent tokens to the client. Only the client may call it. Reverts if the transfer fails.
    function withdraw(uint256 amount) external onlyClient {
        if (!IFeeToken(router.token()).transfer(client, amount)) revert FeeRefused();
    }

    /// @notice Returns true for the ERC-165 ids of the ERC-8183 hook, IReceiver and ERC-165 itself.
    function supportsInterface(bytes4 id) public view override returns (bool) {
        return id == HOOK_ID || super.supportsInterface(id);
    }

    /// @dev The question's id is passed as `reason`, so anyone can look up what the model was asked.
    function _onAnswer(Answer memory answer) internal override {
        if (answer.status != AnswerStatus.DECIDED) return;
        if (answer.number == 1) escrow.complete(jobOf[answer.id], answer.id, "");
        else escrow.reject(jobOf[answer.id], answer.id, "");
    }

    function _evaluate(uint256 jobId, bytes memory work) private {
        string memory prompt = string.concat(string(work), "\n\n", criterionOf[jobId]);
        bytes32 question = _ask(Questions.yesOrNo(model, prompt), CALLBACK_GAS);
        (jobOf[question], _deliverableOf[question]) = (jobId, keccak256(work));
    }

    /// @dev Decodes both layouts of the hook data. ERC-8183 specifies (deliverable, optParams), but its reference
    /// contract passes (caller, deliverable, optParams).
    function _decodeSubmission(bytes calldata data) private pure returns (bytes32 deliverable, bytes memory work) {
        bool secondWordIsOffset = uint256(bytes32(data[32:64])) == 64;
        if (secondWordIsOffset) return abi.decode(data, (bytes32, bytes));
        (, deliverable, work) = abi.decode(data, (address, bytes32, bytes));
    }
}
