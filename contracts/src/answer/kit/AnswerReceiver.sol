// SPDX-License-Identifier: Apache-2.0
// solhint-disable-next-line compiler-version
pragma solidity ^0.8.20;

import {Answer, IAnswerRouter, Question} from "./IAnswerRouter.sol";
import {IAnswerRouterV2} from "./IAnswerRouterV2.sol";
import {IReceiver} from "./IReceiver.sol";

/// @dev The part of ERC-20 that AnswerReceiver and MockAnswerRouter need, so that these files import nothing else.
interface IFeeToken {
    function approve(address spender, uint256 amount) external returns (bool);
    function transfer(address to, uint256 amount) external returns (bool);
    function transferFrom(address from, address to, uint256 amount) external returns (bool);
}

/// @title A contract that pays for its questions, and accepts only the answers to them
abstract contract AnswerReceiver is IReceiver {
    /// @notice The caller is not the router.
    error NotAnswerRouter(address got, address want);
    /// @notice Another account asked this question, and named this contract as its receiver.
    error ForeignQuestion(address asker);
    /// @notice The token refused to approve or to transfer a fee.
    error FeeRefused();
    /// @notice The configured router is not an AnswerRouterV2, which this question requires.
    error NeedsSecondRouter(address got);

    bytes4 private constant ERC165_ID = 0x01ffc9a7;

    /// @notice The router that receives this contract's questions and delivers the answers.
    IAnswerRouter public immutable router;

    constructor(IAnswerRouter router_) {
        router = router_;
    }

    /// @notice Passes an answer to `_onAnswer`. Only the router may call it. Reverts if this contract did not ask the
    /// question, or if `_onAnswer` reverts.
    function onReport(bytes calldata, bytes calldata report) external {
        if (msg.sender != address(router)) revert NotAnswerRouter(msg.sender, address(router));
        Answer memory answer = abi.decode(report, (Answer));
        if (answer.asker != address(this)) revert ForeignQuestion(answer.asker);
        _onAnswer(answer);
    }

    /// @notice Returns true for the ERC-165 ids of IReceiver and of ERC-165 itself.
    function supportsInterface(bytes4 id) public view virtual returns (bool) {
        return id == type(IReceiver).interfaceId || id == ERC165_ID;
    }

    /// @dev Asks a question, and pays the fee from this contract's balance of the router's token.
    /// @param callbackGas the gas limit of `onReport`, including `_onAnswer`
    function _ask(Question memory question, uint32 callbackGas) internal returns (bytes32 id) {
        _approveQuestion(question, callbackGas);
        return router.ask(question);
    }

    /// @dev Like `_ask`, but reverts unless the router is an AnswerRouterV2, which decides a choice only if the two or
    /// three evaluated orderings of the choices agree.
    /// @param minLead see `IAnswerRouterV2.askWithLead`; 0 for none
    function _askWithLead(Question memory question, uint32 callbackGas, uint16 minLead) internal returns (bytes32 id) {
        IAnswerRouterV2 routerV2 = IAnswerRouterV2(address(router));
        try routerV2.isCallbackDue(0) returns (bool) {
            _approveQuestion(question, callbackGas);
            return routerV2.askWithLead(question, minLead);
        } catch {
            revert NeedsSecondRouter(address(router));
        }
    }

    /// @dev Returns whether the router refuses this model, so that asking would revert. Check this before asking from
    /// `_onAnswer`, and before accepting an obligation that needs an answer.
    function _isRefused(bytes32 model) internal view returns (bool) {
        try IAnswerRouterV2(address(router)).isRefused(model) returns (bool isRefused) {
            return isRefused;
        } catch {
            // The original AnswerRouter has no `isRefused` and accepts every model.
            return false;
        }
    }

    /// @dev Handles an answer. Check `answer.status` before you use the value: AnswerRouterV2 also reports a refund
    /// here. With AnswerRouterV2, anyone can retry a failed callback at any time, so answers may arrive out of order. A
    /// callback that succeeded is never repeated.
    function _onAnswer(Answer memory answer) internal virtual;

    function _approveQuestion(Question memory question, uint32 callbackGas) private {
        (question.receiver, question.callbackGas) = (address(this), callbackGas);
        if (!IFeeToken(router.token()).approve(address(router), router.feeOf(question))) revert FeeRefused();
    }
}
