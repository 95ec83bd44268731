// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IDeviceRegistry} from "../interfaces/IDeviceRegistry.sol";
import {AuditFailure, InferenceResponse, InferenceWindow} from "../interfaces/IInferenceMarket.sol";
import {IOracleCommittee} from "../interfaces/IOracleCommittee.sol";
import {Merkle} from "../libraries/Merkle.sol";
import {InferenceAccounts} from "./InferenceAccounts.sol";
import {InferenceHash} from "./InferenceHash.sol";
import {InferenceWindows} from "./InferenceWindows.sol";
import {ECDSA} from "@openzeppelin/contracts/utils/cryptography/ECDSA.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {SafeCast} from "@openzeppelin/contracts/utils/math/SafeCast.sol";

/// @title The inference market, with the consequences of failed audits
/// @notice See IInferenceMarket.
contract InferenceMarket is InferenceWindows {
    uint8 private constant SAMPLED = 1;
    uint8 private constant REQUESTED = 2;
    uint8 private constant CONTRADICTION = 3;
    /// @dev ln 100 and ln 10^12 in millionths, both rounded down so that six failures in a row suspend.
    uint256 private constant SCORE_PER_FAILURE = 4_605_170;
    uint256 private constant SCORE_MAX = 6 * SCORE_PER_FAILURE;

    mapping(bytes32 request => uint8 kind) public failureOf;
    mapping(bytes32 deviceAndRequest => bool) private _contradicted;
    mapping(address provider => mapping(uint32 promptTag => bool)) private _promptCounted;

    constructor(Wiring memory wiring, Params memory params_) InferenceAccounts(wiring, params_) {}

    function fail(
        InferenceWindow calldata terms,
        InferenceResponse calldata response,
        uint32 index,
        bytes32[] calldata path,
        AuditFailure calldata failure,
        uint256 bitmask,
        bytes calldata signatures
    ) external {
        Window storage window = _heldWindow(failure.window);
        if (failureOf[response.request] != 0) revert AlreadyFailed(response.request);
        if (
            failure.window != _digest(InferenceHash.ofWindow(terms)) || failure.request != response.request
                || failure.kind == 0 || failure.kind > CONTRADICTION
                || !Merkle.isIncluded(terms.root, Merkle.leafHash(abi.encode(response)), index, terms.count, path)
        ) revert WrongFailure();
        IOracleCommittee(committee).verify(terms.epoch, _digest(InferenceHash.ofFailure(failure)), bitmask, signatures);
        failureOf[response.request] = failure.kind;
        if (failure.kind == SAMPLED) _count(window.provider, terms.model, failure.promptTag);
        _forfeit(window, response, failure, _forfeitFactor(terms));
        if (failure.kind == CONTRADICTION) _slash(window.provider, response.request);
    }

    function contradict(
        InferenceResponse calldata first,
        bytes calldata firstSignature,
        InferenceResponse calldata second,
        bytes calldata secondSignature
    ) external {
        bytes32 firstId = _digest(InferenceHash.ofResponse(first));
        bytes32 secondId = _digest(InferenceHash.ofResponse(second));
        address device = _sessions[first.session].device;
        if (
            first.request != second.request || firstId == secondId
                || ECDSA.recoverCalldata(firstId, firstSignature) != device
                || ECDSA.recoverCalldata(secondId, secondSignature) != device
        ) revert NoContradiction();
        // Keyed by device too: otherwise a cheat could use up the request with a throwaway device of its own.
        bytes32 key = keccak256(abi.encode(device, first.request));
        if (_contradicted[key]) revert AlreadyFailed(first.request);
        _contradicted[key] = true;
        (address provider,,,) = IDeviceRegistry(devices).recordOf(device);
        _slash(provider, first.request);
    }

    /// @dev The refund comes from the window's pay and the penalty from the reserve or later pay. A large penalty can
    /// therefore never use up the refund of another consumer.
    function _forfeit(
        Window storage window,
        InferenceResponse calldata response,
        AuditFailure calldata failure,
        uint256 factor
    ) private {
        Session storage session = _sessions[response.session];
        Account storage account = _accounts[window.provider];
        uint96 forfeit = _oneAndAHalf(response.amount);
        if (failure.kind != REQUESTED) {
            uint256 full = Math.min(factor * response.amount, window.reserve);
            uint256 allowed = Math.saturatingSub(full + _oneAndAHalf(session.charged), session.forfeited);
            forfeit = SafeCast.toUint96(Math.max(forfeit, Math.min(full, allowed)));
            session.forfeited += forfeit;
        }
        uint96 refund = _min(_min(response.amount, window.pay), session.charged);
        uint96 burned = _min(forfeit - refund, account.reserve);
        window.pay -= refund;
        account.reserve -= burned;
        account.debt += forfeit - refund - burned;
        emit ResponseFailed(failure.window, failure.request, window.provider, failure.kind, forfeit, refund, burned);
        _burn(burned);
        _refund(session.consumer, refund);
    }

    /// @dev The sequential test. A withheld opening has tag 0 and always counts.
    function _count(address provider, bytes32 model, uint32 promptTag) private {
        if (_promptCounted[provider][promptTag]) return;
        if (promptTag != 0) _promptCounted[provider][promptTag] = true;
        uint256 score = scoreOf[provider][model] + SCORE_PER_FAILURE;
        scoreOf[provider][model] = score < SCORE_MAX ? score : 0;
        if (score >= SCORE_MAX) _suspend(provider);
    }

    function _oneAndAHalf(uint96 amount) private pure returns (uint96) {
        return amount + (amount + 1) / 2;
    }
}
