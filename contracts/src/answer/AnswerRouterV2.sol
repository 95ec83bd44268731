// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IModelDeclines} from "../interfaces/IModelDeclines.sol";
import {IOracleCommittee} from "../interfaces/IOracleCommittee.sol";
import {AssayHash} from "../libraries/AssayHash.sol";
import {AnswerRouter} from "./AnswerRouter.sol";
import {Answer, AnswerStatus, IAnswerRouter, Question} from "./kit/IAnswerRouter.sol";
import {IAnswerRouterV2} from "./kit/IAnswerRouterV2.sol";
import {Questions} from "./kit/Questions.sol";
import {ECDSA} from "@openzeppelin/contracts/utils/cryptography/ECDSA.sol";
import {MessageHashUtils} from "@openzeppelin/contracts/utils/cryptography/MessageHashUtils.sol";

/// @title AnswerRouterV2: documented on its interfaces, IAnswerRouterV2, IAnswerDelivery and IModelDeclines
/// @dev A receiver cannot change its router, so this contract is deployed beside AnswerRouter, and oracles serve both.
contract AnswerRouterV2 is AnswerRouter, IAnswerRouterV2, IModelDeclines {
    struct Declines {
        /// @dev True if too few oracles remain for a quorum on this model. `decline` caches the value, so that `ask`
        /// need not read the committee's keys.
        bool leavesNoQuorum;
        mapping(address key => uint32) lastNumber;
    }

    bytes32 private constant DECLINE_TYPE = keccak256("ModelDecline(uint64 epoch,bytes32 model,uint32 number)");

    mapping(uint64 epoch => mapping(bytes32 model => Declines)) private _declines;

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
        // The flag is cleared first, so that the receiver cannot be called again from inside its callback.
        stored.isCallbackDue = false;
        address receiver = stored.receiver;
        emit CallbackRepeated(id, receiver);
        bytes memory message = Questions.report(answerOf(id));
        _requireGas(stored.callbackGas);
        if (!Questions.send(receiver, gasleft(), message)) revert CallbackFailedAgain(id, receiver);
    }

    function decline(bytes32 model, uint32 number, bytes calldata signature) external {
        IOracleCommittee oracles = IOracleCommittee(committee);
        uint64 epoch = oracles.currentEpoch();
        bytes32 statement = keccak256(abi.encode(DECLINE_TYPE, epoch, model, number));
        bytes32 digest = MessageHashUtils.toTypedDataHash(AssayHash.domainOf(address(this)), statement);
        (address key, ECDSA.RecoverError failure,) = ECDSA.tryRecoverCalldata(digest, signature);
        if (failure != ECDSA.RecoverError.NoError || !oracles.isSeated(epoch, key) || oracles.isRemoved(key)) {
            revert NotInCommittee(key, epoch);
        }
        Declines storage declines = _declines[epoch][model];
        uint32 next = declines.lastNumber[key] + 1;
        if (number != next) revert WrongStatementNumber(number, next);
        declines.lastNumber[key] = number;
        declines.leavesNoQuorum = _leavesNoQuorum(epoch, declines);
        emit ModelDeclined(model, key, epoch, _isDecline(number));
    }

    function lastDecline(uint64 epoch, bytes32 model, address key) external view returns (uint32) {
        return _declines[epoch][model].lastNumber[key];
    }

    function isCallbackDue(bytes32 id) external view returns (bool) {
        return _questions[id].isCallbackDue;
    }

    function refund(bytes32 id) public override(AnswerRouter, IAnswerRouter) {
        super.refund(id);
        Stored storage stored = _questions[id];
        if (stored.receiver != address(0)) _callBack(stored, Answer(id, stored.asker, AnswerStatus.REFUNDED, 0, ""));
    }

    function isRefused(bytes32 model) public view returns (bool) {
        return _declines[IOracleCommittee(committee).currentEpoch()][model].leavesNoQuorum;
    }

    function _callBack(Stored storage stored, Answer memory answer) internal override returns (bool accepted) {
        accepted = super._callBack(stored, answer);
        if (!accepted) stored.isCallbackDue = true;
    }

    /// @dev Nodes and indexers identify a question by its id alone, so ids must differ from those of AnswerRouter.
    function _idOf(uint256 number) internal view override returns (bytes32) {
        return keccak256(abi.encode(address(this), super._idOf(number)));
    }

    function _check(Question calldata question) internal view override returns (uint256 size, uint256 passes) {
        if (isRefused(question.model)) revert ModelRefused(question.model);
        size = Questions.check(question);
        // The model reads the choices twice: in the prompt and in the schema.
        size += Questions.checkPlainChoices(question);
        return (size, Questions.orders(question));
    }

    function _checkedAs(AnswerStatus status) internal pure override returns (AnswerStatus) {
        return status == AnswerStatus.CUT ? AnswerStatus.STEERABLE : status;
    }

    function _leavesNoQuorum(uint64 epoch, Declines storage declines) private view returns (bool) {
        (, uint8 quorum, address[] memory keys,) = IOracleCommittee(committee).committeeOf(epoch);
        uint256 able = 0;
        for (uint256 i = 0; i < keys.length; ++i) {
            if (!_isDecline(declines.lastNumber[keys[i]]) && !IOracleCommittee(committee).isRemoved(keys[i])) ++able;
        }
        return able < quorum;
    }

    function _isDecline(uint32 number) private pure returns (bool) {
        return number & 1 == 1;
    }
}
