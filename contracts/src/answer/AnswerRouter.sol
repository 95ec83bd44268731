// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IAnswerDelivery} from "../interfaces/IAnswerDelivery.sol";
import {IOracleCommittee} from "../interfaces/IOracleCommittee.sol";
import {IOracleStake} from "../interfaces/IOracleStake.sol";
import {AssayHash} from "../libraries/AssayHash.sol";
import {Answer, AnswerKind, AnswerStatus, Question} from "./kit/IAnswerRouter.sol";
import {Questions} from "./kit/Questions.sol";
import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";
import {MessageHashUtils} from "@openzeppelin/contracts/utils/cryptography/MessageHashUtils.sol";

/// @title AnswerRouter: documented on its interfaces, IAnswerRouter and IAnswerDelivery
/// @dev A question is closed before its receiver is called, so the receiver may ask a new question from its callback.
contract AnswerRouter is IAnswerDelivery {
    using SafeERC20 for IERC20;

    struct Stored {
        address asker;
        uint40 deadline;
        AnswerStatus status;
        AnswerKind kind;
        uint32 callbackGas;
        address receiver;
        uint56 committeeFee;
        uint32 providerFee;
        int64 min;
        int64 max;
        int64 number;
        /// @dev True while a failed callback can be repeated. Only AnswerRouterV2 sets it. The field shares a storage
        /// slot that is already in use, so setting it needs little gas.
        bool isCallbackDue;
    }

    bytes32 private constant ANSWER_TYPE =
        keccak256("ModelAnswer(bytes32 id,uint8 status,int256 number,bytes32 textHash,address provider)");
    /// @dev The gas that `deliver` uses without a callback, and the extra gas for each byte of a text answer.
    uint256 private constant DELIVERY_GAS = 150_000;
    uint256 private constant TEXT_BYTE_GAS = 800;
    /// @dev Gas reserved for making the callback, emitting `CallbackFailed` and returning.
    uint256 private constant RESERVE_GAS = 10_000;

    address public immutable token;
    address public immutable committee;
    address public immutable oracleStake;
    address public immutable governor;

    mapping(uint64 epoch => uint96) public oracleFeesOf;
    Terms private _terms;
    uint256 public count;
    mapping(bytes32 id => Stored) internal _questions;
    mapping(bytes32 id => bytes) private _texts;

    constructor(address token_, address committee_, address oracleStake_, address governor_, Terms memory terms_) {
        if (token_ == address(0) || committee_ == address(0)) revert ZeroAddress();
        if (oracleStake_ == address(0) || governor_ == address(0)) revert ZeroAddress();
        token = token_;
        committee = committee_;
        oracleStake = oracleStake_;
        governor = governor_;
        _setTerms(terms_);
    }

    function ask(Question calldata question) public returns (bytes32 id) {
        (uint56 committeeFee, uint32 providerFee) = _fees(question);
        id = _idOf(++count);
        uint40 deadline = uint40(block.timestamp) + _terms.timeoutS;
        _questions[id] = Stored({
            asker: msg.sender,
            deadline: deadline,
            status: AnswerStatus.OPEN,
            kind: question.kind,
            callbackGas: question.callbackGas,
            receiver: question.receiver,
            committeeFee: committeeFee,
            providerFee: providerFee,
            min: int64(question.min),
            max: int64(Questions.greatest(question)),
            number: 0,
            isCallbackDue: false
        });
        uint256 fee = uint256(committeeFee) + providerFee;
        emit Asked(id, msg.sender, deadline, fee, providerFee, question);
        IERC20(token).safeTransferFrom(msg.sender, address(this), fee);
    }

    function deliver(Outcome calldata outcome, uint256 bitmask, bytes calldata signatures) external {
        Stored storage stored = _requireOpen(outcome.id);
        if (block.timestamp > stored.deadline) revert QuestionExpired(outcome.id, stored.deadline);
        if (!_isInBounds(outcome, stored)) revert AnswerOutOfBounds(outcome.id);
        uint64 epoch = IOracleCommittee(committee).currentEpoch();
        IOracleCommittee(committee).verify(epoch, digestOf(outcome), bitmask, signatures);
        stored.status = outcome.status;
        stored.number = int64(outcome.number);
        if (outcome.text.length > 0) _texts[outcome.id] = outcome.text;
        oracleFeesOf[epoch] += stored.committeeFee;
        // A failed transfer to the provider must not block the answer.
        bool paid =
            outcome.provider != address(0) && IERC20(token).trySafeTransfer(outcome.provider, stored.providerFee);
        if (!paid) oracleFeesOf[epoch] += stored.providerFee;
        emit Answered(
            outcome.id, outcome.status, outcome.number, string(outcome.text), paid ? outcome.provider : address(0)
        );
        if (stored.receiver != address(0)) {
            _callBack(stored, Answer(outcome.id, stored.asker, outcome.status, outcome.number, string(outcome.text)));
        }
    }

    function refund(bytes32 id) public virtual {
        Stored storage stored = _requireOpen(id);
        if (block.timestamp <= stored.deadline) revert QuestionNotExpired(id, stored.deadline);
        stored.status = AnswerStatus.REFUNDED;
        uint256 fee = uint256(stored.committeeFee) + stored.providerFee;
        emit QuestionRefunded(id, stored.asker, fee);
        IERC20(token).safeTransfer(stored.asker, fee);
    }

    function payOracles(uint64 epoch) external {
        (,, address[] memory keys,) = IOracleCommittee(committee).committeeOf(epoch);
        uint96 payeeCount = 0;
        for (uint256 i = 0; i < keys.length; ++i) {
            if (!IOracleCommittee(committee).isRemoved(keys[i])) keys[payeeCount++] = keys[i];
        }
        if (payeeCount == 0 || oracleFeesOf[epoch] < payeeCount) revert NoOracleFees(epoch);
        uint96 share = oracleFeesOf[epoch] / payeeCount;
        oracleFeesOf[epoch] %= payeeCount;
        for (uint256 i = 0; i < payeeCount; ++i) {
            _payOracle(epoch, keys[i], share);
        }
    }

    function setTerms(Terms calldata terms_) external {
        if (msg.sender != governor) revert NotGovernor(msg.sender, governor);
        _setTerms(terms_);
    }

    function terms() external view returns (Terms memory) {
        return _terms;
    }

    function feeOf(Question calldata question) external view returns (uint256) {
        (uint56 committeeFee, uint32 providerFee) = _fees(question);
        return uint256(committeeFee) + providerFee;
    }

    function answerOf(bytes32 id) public view returns (Answer memory) {
        Stored storage stored = _questions[id];
        return Answer(id, stored.asker, stored.status, stored.number, string(_texts[id]));
    }

    function digestOf(Outcome calldata outcome) public view returns (bytes32) {
        bytes32 textHash = keccak256(outcome.text);
        return MessageHashUtils.toTypedDataHash(
            AssayHash.domainOf(address(this)),
            keccak256(abi.encode(ANSWER_TYPE, outcome.id, outcome.status, outcome.number, textHash, outcome.provider))
        );
    }

    /// @dev A call gets at most 63/64 of the remaining gas (EIP-150). Without the gas check, a sender could make the
    /// callback run out of gas while the transaction succeeds.
    function _callBack(Stored storage stored, Answer memory answer) internal virtual returns (bool accepted) {
        bytes memory message = Questions.report(answer);
        (address receiver, uint256 limit) = (stored.receiver, stored.callbackGas);
        _requireGas(limit);
        accepted = Questions.send(receiver, limit, message);
        if (!accepted) emit CallbackFailed(answer.id, receiver);
    }

    function _requireGas(uint256 limit) internal view {
        uint256 want = limit + limit / 63 + RESERVE_GAS;
        if (gasleft() < want) revert NotEnoughGas(gasleft(), want);
    }

    /// @dev The id is a hash that covers the question, so the oracles' signatures cannot be replayed for another
    /// question after a chain reorganisation.
    function _idOf(uint256 number) internal view virtual returns (bytes32) {
        return keccak256(abi.encode(number, msg.sender, keccak256(msg.data)));
    }

    /// @dev Reverts for a question that this router refuses.
    /// @return size the number of bytes that the model reads
    /// @return passes the number of times that each oracle runs the model on the question
    function _check(Question calldata question) internal view virtual returns (uint256 size, uint256 passes) {
        return (Questions.check(question), 1);
    }

    /// @dev Maps an outcome's status to the status used for the bounds check. AnswerRouterV2 maps CUT to STEERABLE.
    function _checkedAs(AnswerStatus status) internal pure virtual returns (AnswerStatus) {
        return status;
    }

    function _setTerms(Terms memory terms_) private {
        if (terms_.timeoutS < 1 minutes || terms_.timeoutS > 1 days) revert WrongAnswerTimeout(terms_.timeoutS);
        _terms = terms_;
        emit AnswerTermsChanged(terms_);
    }

    function _payOracle(uint64 epoch, address key, uint96 share) private {
        (address operator,,,,) = IOracleStake(oracleStake).bondOf(key);
        address payee = operator == address(0) ? key : operator;
        if (IERC20(token).trySafeTransfer(payee, share)) emit OracleFeesPaid(epoch, key, payee, share);
        else oracleFeesOf[epoch] += share;
    }

    /// @dev The fee rates have 32 bits and a question's size is limited, so the committee's fee stays below 2^47.
    function _fees(Question calldata question) private view returns (uint56 committeeFee, uint32 providerFee) {
        (uint256 size, uint256 passes) = _check(question);
        uint256 gas = DELIVERY_GAS + question.callbackGas;
        if (question.kind == AnswerKind.TEXT) gas += TEXT_BYTE_GAS * uint256(question.max);
        Terms memory current = _terms;
        uint256 inferenceFee = passes * (current.oracleFee + size * current.byteFee);
        return (uint56(inferenceFee + gas * current.gasFee / 1e6), current.providerFee);
    }

    function _requireOpen(bytes32 id) private view returns (Stored storage stored) {
        stored = _questions[id];
        if (stored.status != AnswerStatus.OPEN) revert QuestionNotOpen(id, stored.status);
    }

    function _isInBounds(Outcome calldata outcome, Stored storage stored) private view returns (bool) {
        Questions.Bounds memory bounds = Questions.Bounds(stored.kind, stored.min, stored.max);
        return Questions.allows(bounds, _checkedAs(outcome.status), outcome.number, outcome.text.length);
    }
}
