// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {InferenceWindow} from "../interfaces/IInferenceMarket.sol";
import {IOracleCommittee} from "../interfaces/IOracleCommittee.sol";
import {Bps} from "../libraries/Bps.sol";
import {InferenceHash} from "./InferenceHash.sol";
import {InferenceSessions} from "./InferenceSessions.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";

/// @title Commits windows (batches of responses), holds their pay during audits, and releases the pay
abstract contract InferenceWindows is InferenceSessions {
    /// @dev The decrease of the provider's failure score per committed response, in millionths. 3 % of responses are
    /// audited, and each expected audit subtracts 0.099.
    uint256 private constant SCORE_PER_RESPONSE = 2_970;
    uint256 private constant SIGNATURE_BYTES = 65;

    mapping(address provider => mapping(bytes32 model => uint256)) public scoreOf;
    mapping(bytes32 window => bytes32[]) private _demandedSeeds;
    mapping(bytes32 window => uint40[]) private _answerDeadlines;

    function windowOf(bytes32 id) external view returns (Phase, uint40, uint40, uint96, uint96, bytes32) {
        Window storage w = _windows[id];
        uint256 holdPeriods = w.phase == Phase.NONE ? 0 : 1;
        if (w.phase == Phase.OPEN && !_isCleared(w)) holdPeriods += (block.timestamp - w.committedAt) / _params.holdS;
        uint40 holdUntil = uint40(w.committedAt + holdPeriods * _params.holdS);
        return (w.phase, w.committedAt, holdUntil, _payOf(w), w.cover, w.certificateHash);
    }

    function demandsOf(bytes32 window) external view returns (bytes32[] memory, uint40[] memory) {
        return (_demandedSeeds[window], _answerDeadlines[window]);
    }

    function releasableAfter(bytes32 id) public view returns (uint40) {
        Window storage window = _windows[id];
        return _isCleared(window) ? window.committedAt + _params.holdS : type(uint40).max;
    }

    function commit(
        InferenceWindow calldata terms,
        bytes calldata charges,
        bytes32[] calldata seedHashes,
        bytes calldata signatures
    ) external returns (bytes32 id) {
        id = _digest(InferenceHash.ofWindow(terms));
        Window storage window = _windows[id];
        _requirePhase(id, window.phase, Phase.NONE);
        address provider = _requireProviderOrDevice(terms.device);
        _requireBonded(provider);
        window.certifiers = _verifyCertificate(id, terms.epoch, seedHashes, signatures);
        window.certificateHash = keccak256(abi.encodePacked(seedHashes));
        window.held = _charge(id, terms, charges);
        _enqueue(id, terms, provider);

        mapping(bytes32 => uint256) storage scores = scoreOf[provider];
        // A window that charged nothing is not audited, so it must not lower the score.
        if (window.held != 0) {
            scores[terms.model] = Math.saturatingSub(scores[terms.model], SCORE_PER_RESPONSE * terms.count);
        }
        uint40 holdUntil = uint40(block.timestamp) + _params.holdS;
        emit WindowCommitted(id, terms.device, terms.model, terms.count, _payOf(window), holdUntil, seedHashes);
        emit WindowQueued(id, provider, terms, charges);
    }

    function demand(bytes32 id, bytes32[] calldata seedHashes, bytes32 seed) external {
        Window storage window = _requireHeldWindow(id);
        if (_isCleared(window)) revert AlreadyCleared(id);
        if (
            keccak256(abi.encodePacked(seedHashes)) != window.certificateHash
                || !_contains(seedHashes, keccak256(abi.encode(seed))) || _contains(_demandedSeeds[id], seed)
        ) revert WrongSeed();
        uint40 answerUntil = uint40(block.timestamp) + _params.answerS;
        _demandedSeeds[id].push(seed);
        _answerDeadlines[id].push(answerUntil);
        emit OpeningsDemanded(id, seed, answerUntil);
    }

    function release(bytes32 id) external {
        Window storage window = _requireHeldWindow(id);
        _requireAfter(releasableAfter(id));
        address provider = _providerOf(window.device);
        Account storage account = _accounts[provider];
        uint96 pay = _payOf(window);
        uint96 auditFees = window.held - pay;
        uint96 burned = _min(pay, account.debt);
        window.phase = Phase.CLOSED;
        window.held = 0;
        account.windowsHeld -= 1;
        account.debt -= burned;
        pay -= burned;
        // Audit fees do not belong to the provider, so they do not repay its debt. They are burned if debt remains, so
        // that oracles that collude with the provider cannot collect them.
        uint96 feesBurned = account.debt == 0 ? 0 : auditFees;
        uint96 fee = Bps.down(pay, _params.feeBps);
        uint96 oracleFee = Bps.down(pay, _fees.oracleBps);
        uint96 coordinatorFee = Bps.down(pay, _fees.coordinatorBps);
        pay -= fee + oracleFee + coordinatorFee;
        oracleFee += auditFees - feesBurned;
        _oracleFees[window.epoch] += oracleFee;
        emit WindowReleased(id, provider, fee, burned, 0, pay);
        emit WindowFees(id, window.device, window.coordinator, window.epoch, oracleFee, coordinatorFee);
        _burnAuditFees(id, feesBurned);
        _burn(burned);
        _credit(feeReceiver, fee);
        _credit(window.coordinator, coordinatorFee);
        _credit(provider, pay);
    }

    function _burnAuditFees(bytes32 id, uint96 amount) internal {
        if (amount == 0) return;
        emit AuditFeesBurned(id, amount);
        _burn(amount);
    }

    function _requireHeldWindow(bytes32 id) internal view returns (Window storage window) {
        window = _windows[id];
        _requirePhase(id, window.phase, Phase.OPEN);
    }

    function _enqueue(bytes32 id, InferenceWindow calldata terms, address provider) private {
        Account storage account = _accounts[provider];
        Window storage window = _windows[id];
        window.cover = _min(_bondOf(account), _ownStakeOf(provider)) / 2;
        window.epoch = uint40(terms.epoch);
        window.auditFees = terms.auditFees;
        window.device = terms.device;
        window.committedAt = uint40(block.timestamp);
        window.phase = Phase.OPEN;
        window.number = account.committed++;
        account.windowsHeld += 1;
        _uncleared[provider][window.number] = id;
    }

    /// @dev Debits the sessions in `charges` and returns the total. A session pays in full or is skipped, so the window
    /// holds the price of every response that `fail` can refund.
    function _charge(bytes32 id, InferenceWindow calldata terms, bytes calldata charges)
        private
        returns (uint96 total)
    {
        _requireCharges(charges, terms.chargesHash);
        for (uint256 offset = 0; offset < charges.length; offset += CHARGE_BYTES) {
            (bytes32 sessionId, uint96 amount) = _chargeAt(charges, offset);
            Session storage session = _sessions[sessionId];
            // The session may also be unknown, if a chain reorganisation removed it after the oracles saw it.
            if (session.phase != Phase.OPEN || block.timestamp > _chargeableUntil(session) || amount > session.balance)
            {
                _failedTotals[id][sessionId] = SKIPPED;
                continue;
            }
            if (session.device != terms.device || session.epoch != terms.epoch) revert WrongCharges();
            session.balance -= amount;
            session.charged += amount;
            total += amount;
            _mergeCoordinator(_windows[id], session.coordinator);
            emit SessionCharged(sessionId, id, amount);
            _closeIfSpent(sessionId, session);
        }
    }

    /// @dev If a window's sessions have different coordinators, the fee goes to the default coordinator. Otherwise a
    /// provider could take the fee by adding one session of its own.
    function _mergeCoordinator(Window storage window, address payee) private {
        if (window.coordinator == address(0)) window.coordinator = payee;
        else if (window.coordinator != payee) window.coordinator = _coordinatorOf(address(0));
    }

    function _isCleared(Window storage window) private view returns (bool) {
        return window.number < _accounts[_providerOf(window.device)].cleared;
    }

    /// @dev Checks the oracles' signatures over a window, and returns its signers as a bitmask of the committee.
    function _verifyCertificate(bytes32 id, uint64 epoch, bytes32[] calldata seedHashes, bytes calldata signatures)
        private
        view
        returns (uint32 bitmask)
    {
        IOracleCommittee oracles = IOracleCommittee(committee);
        (, uint256 quorum, address[] memory keys,) = oracles.committeeOf(epoch);
        if (seedHashes.length != quorum || signatures.length != quorum * SIGNATURE_BYTES) revert WrongCertificate();
        _requireNotAfter(oracles.answersUntil(epoch));
        address previous = address(0);
        for (uint256 i = 0; i < quorum; ++i) {
            address key = _signer(InferenceHash.ofAck(id, seedHashes[i]), signatures[:SIGNATURE_BYTES]);
            signatures = signatures[SIGNATURE_BYTES:];
            if (key <= previous || oracles.isRemoved(key)) revert WrongCertificate();
            bitmask |= _bitOf(keys, key);
            previous = key;
        }
    }

    function _bitOf(address[] memory keys, address key) private pure returns (uint32) {
        for (uint32 i = 0; i < keys.length; ++i) {
            if (keys[i] == key) return uint32(1) << i;
        }
        revert WrongCertificate();
    }

    function _contains(bytes32[] memory list, bytes32 value) private pure returns (bool) {
        for (uint256 i = 0; i < list.length; ++i) {
            if (list[i] == value) return true;
        }
        return false;
    }
}
