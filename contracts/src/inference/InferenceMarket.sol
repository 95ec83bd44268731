// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {AuditFailure, InferenceResponse, InferenceWindow} from "../interfaces/IInferenceMarket.sol";
import {IOracleCommittee} from "../interfaces/IOracleCommittee.sol";
import {Delegate} from "../libraries/Delegate.sol";
import {Merkle} from "../libraries/Merkle.sol";
import {InferenceAccounts} from "./InferenceAccounts.sol";
import {InferenceClearing} from "./InferenceClearing.sol";
import {InferenceHash} from "./InferenceHash.sol";
import {InferenceWindows} from "./InferenceWindows.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";

/// @title The inference market, including refunds and penalties for failed audits
/// @notice See IInferenceMarket.
contract InferenceMarket is InferenceWindows {
    uint8 private constant SAMPLED = 1;
    uint8 private constant REQUESTED = 2;
    uint8 private constant CONTRADICTION = 3;
    uint8 private constant UNJUDGED = 4;
    uint8 private constant INVALID = 5;
    uint8 private constant ROUNDED_UP = 6;
    /// @dev A failed random audit costs the provider this multiple of the response's price, up to the window's `cover`.
    /// Honest oracles audit at least 1.5 % of responses, so cheating is expected to cost 1.5 times the price.
    uint256 private constant FORFEIT_FACTOR = 100;
    /// @dev Replaces FORFEIT_FACTOR for windows with a TEE attestation, which are audited a tenth as often. Cheating
    /// with a key extracted from the TEE must have the same expected cost.
    uint256 private constant ATTESTED_FORFEIT_FACTOR = 1_000;
    /// @dev How long `contradict` stays possible after a session's notice period. Without the limit, the leaked key of
    /// a retired device could get the provider's later bonds slashed.
    uint256 private constant CONTRADICT_S = 1 days;
    /// @dev A withheld or invalid response adds ln 100 to the provider's failure score, and the limit is ln 10^12. Both
    /// are in millionths and rounded down, so that six such failures in a row suspend the provider.
    uint256 private constant SCORE_PER_FAILURE = 4_605_170;
    uint256 private constant SCORE_MAX = 6 * SCORE_PER_FAILURE;

    address private immutable CLEARING;

    mapping(bytes32 request => uint8 kind) public failureOf;
    mapping(bytes32 deviceAndRequest => bool) private _contradicted;

    constructor(Wiring memory wiring, Params memory params_, Fees memory fees_)
        InferenceAccounts(wiring, params_, fees_)
    {
        CLEARING = address(new InferenceClearing(wiring));
    }

    /// @dev Runs the functions of IInferenceClearing by delegatecall.
    fallback() external {
        Delegate.run(CLEARING);
    }

    function fail(
        InferenceWindow calldata terms,
        InferenceResponse calldata response,
        uint32 index,
        bytes32[] calldata path,
        AuditFailure calldata failure,
        uint256 bitmask,
        bytes calldata signatures
    ) external {
        Window storage window = _requireHeldWindow(failure.window);
        // The failure kind depends on the accusing oracle's seed, so an oracle that colludes with the provider could
        // submit the cheaper kind first. ROUNDED_UP may therefore follow REQUESTED.
        uint8 earlier = failureOf[response.request];
        if (earlier != 0 && (earlier != REQUESTED || failure.kind != ROUNDED_UP)) {
            revert AlreadyFailed(response.request);
        }
        if (
            failure.window != _digest(InferenceHash.ofWindow(terms)) || failure.request != response.request
                || failure.kind == 0 || failure.kind > ROUNDED_UP
                || _failedTotals[failure.window][response.session] == SKIPPED
                || !Merkle.isIncluded(terms.root, Merkle.leafHash(abi.encode(response)), index, terms.count, path)
        ) revert WrongFailure();
        IOracleCommittee(committee).verify(terms.epoch, _digest(InferenceHash.ofFailure(failure)), bitmask, signatures);
        address provider = _providerOf(terms.device);
        // A consumer's prompt can make the re-run of an honest response fail. Only withheld and invalid responses count
        // towards suspension, because the device alone controls those.
        bool withheld = (failure.kind == SAMPLED || failure.kind == ROUNDED_UP) && failure.promptTag == 0;
        if (withheld || failure.kind == INVALID) _raiseFailureScore(provider, terms.model);
        _forfeit(provider, response, failure, _penalty(failure.kind, response.amount, window, terms.attestation != 0));
        if (failure.kind == CONTRADICTION) _slash(provider, response.request);
    }

    function contradict(
        InferenceResponse calldata first,
        bytes calldata firstSignature,
        InferenceResponse calldata second,
        bytes calldata secondSignature
    ) external {
        bytes32 firstHash = InferenceHash.ofResponse(first);
        bytes32 secondHash = InferenceHash.ofResponse(second);
        address device = _sessions[first.session].device;
        if (
            first.request != second.request || firstHash == secondHash || _signer(firstHash, firstSignature) != device
                || _signer(secondHash, secondSignature) != device
        ) revert NoContradiction();
        // The mapping key includes the device. Otherwise a cheating provider could mark the request as contradicted by
        // using a throwaway device of its own.
        bytes32 key = keccak256(abi.encode(device, first.request));
        if (_contradicted[key]) revert AlreadyFailed(first.request);
        _contradicted[key] = true;
        _requireNotAfter(_chargeableUntil(_sessions[first.session]) + CONTRADICT_S);
        address provider = _providerOf(device);
        _requireBonded(provider);
        _slash(provider, first.request);
    }

    /// @dev The refund comes from the window's pay and the penalty from the reserve or later pay. A large penalty can
    /// therefore never use up the refund of another consumer.
    function _forfeit(
        address provider,
        InferenceResponse calldata response,
        AuditFailure calldata failure,
        uint96 penalty
    ) private {
        Window storage window = _windows[failure.window];
        Account storage account = _accounts[provider];
        (uint96 refund, uint96 auditFee) =
            failureOf[response.request] == 0 ? (response.amount, response.auditFee) : (0, 0);
        failureOf[response.request] = failure.kind;
        uint96 burned = _min(penalty, account.reserve);
        window.held -= refund + auditFee;
        window.auditFees -= auditFee;
        _failedTotals[failure.window][response.session] += refund + auditFee;
        account.reserve -= burned;
        account.debt += penalty - burned;
        emit ResponseFailed(failure.window, failure.request, provider, failure.kind, refund + penalty, refund, burned);
        // The audit fee is burned. Paying it out would reward oracles that collude with the provider, and refunding it
        // would let a consumer provoke failures for free.
        _burnAuditFees(failure.window, auditFee);
        _burn(burned);
        _refund(_sessions[response.session].consumer, refund);
    }

    /// @dev Adds a failure to the provider's score for the model. At SCORE_MAX it suspends the provider and resets the
    /// score.
    function _raiseFailureScore(address provider, bytes32 model) private {
        uint256 score = scoreOf[provider][model] + SCORE_PER_FAILURE;
        scoreOf[provider][model] = score < SCORE_MAX ? score : 0;
        if (score >= SCORE_MAX) _suspend(provider);
    }

    /// @dev Returns what a failure costs the provider beyond the refund.
    function _penalty(uint8 kind, uint256 amount, Window storage window, bool attested) private view returns (uint96) {
        if (kind == UNJUDGED) return 0;
        if (kind == ROUNDED_UP) return _fees.penaltyMin;
        uint256 penalty = Math.ceilDiv(amount, 2);
        if (kind == REQUESTED) return uint96(penalty);
        uint256 forfeit = Math.min((attested ? ATTESTED_FORFEIT_FACTOR : FORFEIT_FACTOR) * amount, window.cover);
        penalty = Math.max(penalty, Math.saturatingSub(forfeit, amount));
        // A device can report its own response as invalid, so INVALID must never cost less than ROUNDED_UP.
        return uint96(kind == SAMPLED ? penalty : Math.max(penalty, _fees.penaltyMin));
    }
}
