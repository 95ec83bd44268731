// SPDX-License-Identifier: Apache-2.0
// solhint-disable-next-line compiler-version
pragma solidity ^0.8.20;

import {Answer, IAnswerRouter, Question} from "./IAnswerRouter.sol";
import {IReceiver} from "./IReceiver.sol";

/// @dev The part of ERC-20 that an asker and the mock need, so that these files import nothing else.
interface IFeeToken {
    function approve(address spender, uint256 amount) external returns (bool);
    function transfer(address to, uint256 amount) external returns (bool);
    function transferFrom(address from, address to, uint256 amount) external returns (bool);
}

/// @title A contract that pays for its questions, and accepts only the answers to them
abstract contract AnswerReceiver is IReceiver {
    /// @notice Only the router delivers answers.
    error NotAnswerRouter(address got, address want);
    /// @notice Somebody else asked this question, and named this contract as its receiver.
    error ForeignQuestion(address asker);
    /// @notice The token refused to approve or to transfer a fee.
    error FeeRefused();

    bytes4 private constant ERC165_ID = 0x01ffc9a7;

    IAnswerRouter public immutable router;

    constructor(IAnswerRouter router_) {
        router = router_;
    }

    function onReport(bytes calldata, bytes calldata report) external {
        if (msg.sender != address(router)) revert NotAnswerRouter(msg.sender, address(router));
        Answer memory answer = abi.decode(report, (Answer));
        if (answer.asker != address(this)) revert ForeignQuestion(answer.asker);
        _onAnswer(answer);
    }

    function supportsInterface(bytes4 id) public view virtual returns (bool) {
        return id == type(IReceiver).interfaceId || id == ERC165_ID;
    }

    /// @dev Pays from this contract's balance of the router's token.
    /// @param callbackGas what `onReport` may use, with `_onAnswer`
    function _ask(Question memory question, uint32 callbackGas) internal returns (bytes32 id) {
        (question.receiver, question.callbackGas) = (address(this), callbackGas);
        if (!IFeeToken(router.token()).approve(address(router), router.feeOf(question))) revert FeeRefused();
        return router.ask(question);
    }

    /// @dev Called at most once for each question. Check `answer.status` before you use the value.
    function _onAnswer(Answer memory answer) internal virtual;
}
