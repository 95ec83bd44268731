// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {AnswerRouter} from "./AnswerRouter.sol";
import {Answer, AnswerStatus, IAnswerRouter, Question} from "./kit/IAnswerRouter.sol";
import {IAnswerRouterV2} from "./kit/IAnswerRouterV2.sol";
import {Questions} from "./kit/Questions.sol";

/// @title AnswerRouterV2: documented on its interfaces, IAnswerRouterV2 and IAnswerDelivery
/// @dev A receiver cannot change its router, so this one is deployed beside the first, and nodes serve both.
contract AnswerRouterV2 is AnswerRouter, IAnswerRouterV2 {
    constructor(address token_, address committee_, address oracleStake_, address governor_, Terms memory terms_)
        AnswerRouter(token_, committee_, oracleStake_, governor_, terms_)
    {}

    function askWithLead(Question calldata question, uint16 minLead) external returns (bytes32 id) {
        Questions.checkLead(question, minLead);
        id = ask(question);
        if (minLead > 0) emit LeadDemanded(id, minLead);
    }

    function repeatCallback(bytes32 id) external {
        Stored storage stored = _questions[id];
        if (!stored.isCallbackDue) revert NoCallbackDue(id);
        // Cleared first, so that the receiver cannot be called again from inside its callback.
        stored.isCallbackDue = false;
        address receiver = stored.receiver;
        emit CallbackRepeated(id, receiver);
        bytes memory message = Questions.report(answerOf(id));
        _requireGas(stored.callbackGas);
        if (!Questions.send(receiver, gasleft(), message)) revert CallbackFailedAgain(id, receiver);
    }

    function isCallbackDue(bytes32 id) external view returns (bool) {
        return _questions[id].isCallbackDue;
    }

    function refund(bytes32 id) public override(AnswerRouter, IAnswerRouter) {
        super.refund(id);
        Stored storage stored = _questions[id];
        if (stored.receiver != address(0)) _callBack(stored, Answer(id, stored.asker, AnswerStatus.REFUNDED, 0, ""));
    }

    function _callBack(Stored storage stored, Answer memory answer) internal override returns (bool accepted) {
        accepted = super._callBack(stored, answer);
        if (!accepted) stored.isCallbackDue = true;
    }

    /// @dev Nodes and indexers know a question by its id alone, so it must differ from every id of the first router.
    function _idOf(uint256 number) internal view override returns (bytes32) {
        return keccak256(abi.encode(address(this), super._idOf(number)));
    }

    function _check(Question calldata question) internal view override returns (uint256 size, uint256 passes) {
        size = Questions.check(question);
        // The model reads the choices twice: in the prompt and in the schema.
        size += Questions.checkPlainChoices(question);
        return (size, Questions.orders(question));
    }

    function _checkedAs(AnswerStatus status) internal pure override returns (AnswerStatus) {
        return status == AnswerStatus.CUT ? AnswerStatus.STEERABLE : status;
    }
}
