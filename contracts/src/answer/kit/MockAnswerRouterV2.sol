// SPDX-License-Identifier: Apache-2.0
// solhint-disable-next-line compiler-version
pragma solidity ^0.8.20;

import {AnswerStatus, IAnswerRouter, Question} from "./IAnswerRouter.sol";
import {IAnswerRouterV2} from "./IAnswerRouterV2.sol";
import {MockAnswerRouter} from "./MockAnswerRouter.sol";
import {Questions} from "./Questions.sol";

/// @title An AnswerRouterV2 for tests, which lets anyone give any answer that oracles could
contract MockAnswerRouterV2 is MockAnswerRouter, IAnswerRouterV2 {
    mapping(bytes32 id => bool) public isCallbackDue;
    mapping(bytes32 model => bool) public isRefused;

    /// @param token_ any ERC-20
    constructor(address token_, uint256 fee_) MockAnswerRouter(token_, fee_) {}

    /// @notice Sets whether the mock acts as if too many oracles had declined the model. Anyone may call it.
    function setRefused(bytes32 model, bool refused) external {
        isRefused[model] = refused;
    }

    function askWithLead(Question calldata question, uint16 minLead) external returns (bytes32 id) {
        Questions.checkLead(question, minLead);
        id = ask(question);
        if (minLead > 0) emit LeadDemanded(id, minLead);
    }

    function repeatCallback(bytes32 id) external {
        if (!isCallbackDue[id]) revert NoCallbackDue(id);
        isCallbackDue[id] = false;
        address receiver = _pending[id].receiver;
        emit CallbackRepeated(id, receiver);
        bytes memory message = Questions.report(_answers[id]);
        if (!Questions.send(receiver, gasleft(), message)) revert CallbackFailedAgain(id, receiver);
    }

    function refund(bytes32 id) public override(MockAnswerRouter, IAnswerRouter) {
        super.refund(id);
        _callBack(id);
    }

    function _callBack(bytes32 id) internal override returns (bool accepted) {
        accepted = super._callBack(id);
        if (!accepted) isCallbackDue[id] = true;
    }

    function _check(Question calldata question) internal view override {
        if (isRefused[question.model]) revert ModelRefused(question.model);
        super._check(question);
        Questions.checkPlainChoices(question);
    }

    function _checkedAs(AnswerStatus status) internal pure override returns (AnswerStatus) {
        return status == AnswerStatus.CUT ? AnswerStatus.STEERABLE : status;
    }
}
