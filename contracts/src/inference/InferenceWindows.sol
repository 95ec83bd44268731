// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IDeviceRegistry} from "../interfaces/IDeviceRegistry.sol";
import {InferenceWindow} from "../interfaces/IInferenceMarket.sol";
import {IOracleCommittee} from "../interfaces/IOracleCommittee.sol";
import {Bps} from "../libraries/Bps.sol";
import {InferenceHash} from "./InferenceHash.sol";
import {InferenceSessions} from "./InferenceSessions.sol";
import {ECDSA} from "@openzeppelin/contracts/utils/cryptography/ECDSA.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {SafeCast} from "@openzeppelin/contracts/utils/math/SafeCast.sol";

/// @title Windows of responses: committed, held for audits, released
abstract contract InferenceWindows is InferenceSessions {
    struct Window {
        address provider;
        uint40 committedAt;
        uint40 holdUntil;
        Phase phase;
        uint96 pay;
        uint96 reserve;
        bytes32 certificateHash;
    }

    /// @dev Honest oracles audit at least 1.5 % of the responses, and cheating must lose 1.5 times the price.
    uint256 private constant FORFEIT_FACTOR = 100;
    /// @dev Attested windows are audited a tenth as often, and cheating with an extracted key must lose as much.
    uint256 private constant ATTESTED_FORFEIT_FACTOR = 1_000;
    /// @dev What one response takes off the score: 3 % are audited, and each expected audit counts 0.099.
    uint256 private constant SCORE_PER_RESPONSE = 2_970;
    uint256 private constant CHARGE_BYTES = 44;
    uint256 private constant SIGNATURE_BYTES = 65;

    mapping(bytes32 id => Window) internal _windows;
    mapping(address provider => mapping(bytes32 model => uint256)) public scoreOf;
    mapping(bytes32 window => bytes32[]) private _demandedSeeds;
    mapping(bytes32 window => uint40[]) private _answerDeadlines;

    function windowOf(bytes32 id) external view returns (Phase, uint40, uint40, uint96, uint96, bytes32) {
        Window memory w = _windows[id];
        return (w.phase, w.committedAt, w.holdUntil, w.pay, w.reserve, w.certificateHash);
    }

    function demandsOf(bytes32 window) external view returns (bytes32[] memory, uint40[] memory) {
        return (_demandedSeeds[window], _answerDeadlines[window]);
    }

    function releasableAfter(bytes32 id) public view returns (uint40) {
        Window storage window = _windows[id];
        uint256 latest = uint256(window.committedAt) + _params.holdS + _params.answerS + _params.voteS;
        return uint40(Math.max(window.holdUntil, Math.min(_accounts[window.provider].frozenUntil, latest)));
    }

    function commit(
        InferenceWindow calldata window,
        bytes calldata charges,
        bytes32[] calldata seedHashes,
        bytes calldata signatures
    ) external returns (bytes32 id) {
        id = _digest(InferenceHash.ofWindow(window));
        if (_windows[id].phase != Phase.NONE) revert WrongPhase(id, _windows[id].phase, Phase.NONE);
        (address provider,,,) = IDeviceRegistry(devices).recordOf(window.device);
        if (msg.sender != provider) revert NotProvider(msg.sender, provider);
        Account storage account = _accounts[provider];
        if (!account.bonded) revert NotBonded(provider);
        _requireCertificate(id, window.epoch, seedHashes, signatures);

        uint96 charged = _charge(id, window, charges);
        uint96 auditFees = _min(charged, window.auditFees);
        uint40 holdUntil = uint40(block.timestamp) + _params.holdS;
        _windows[id] = Window({
            provider: provider,
            committedAt: uint40(block.timestamp),
            holdUntil: holdUntil,
            phase: Phase.OPEN,
            pay: charged - auditFees,
            reserve: account.reserve,
            certificateHash: keccak256(abi.encodePacked(seedHashes))
        });
        account.windowsHeld += 1;
        uint96 target = SafeCast.toUint96(_forfeitFactor(window) * window.amountLargest);
        if (target > account.reserveTarget) account.reserveTarget = target;
        uint256 score = scoreOf[provider][window.model];
        uint256 earned = SCORE_PER_RESPONSE * window.count;
        // Oracles stop following a window once its sessions can pay nothing, so such a window proves no honesty.
        if (score != 0 && charged != 0) scoreOf[provider][window.model] = score > earned ? score - earned : 0;
        emit WindowCommitted(id, window.device, window.model, window.count, charged - auditFees, holdUntil, seedHashes);
        _credit(oraclePay, auditFees);
    }

    function demand(bytes32 id, bytes32[] calldata seedHashes, bytes32 seed) external {
        Window storage window = _heldWindow(id);
        uint256 until = uint256(window.committedAt) + _params.holdS;
        if (block.timestamp > until) revert NoLongerDue(block.timestamp, until);
        if (
            keccak256(abi.encodePacked(seedHashes)) != window.certificateHash
                || !_contains(seedHashes, keccak256(abi.encode(seed))) || _contains(_demandedSeeds[id], seed)
        ) revert WrongSeed();
        uint40 answerUntil = uint40(block.timestamp) + _params.answerS;
        _demandedSeeds[id].push(seed);
        _answerDeadlines[id].push(answerUntil);
        if (answerUntil + _params.voteS > window.holdUntil) window.holdUntil = answerUntil + _params.voteS;
        _accounts[window.provider].frozenUntil = answerUntil + _params.voteS;
        emit OpeningsDemanded(id, seed, answerUntil);
    }

    function release(bytes32 id) external {
        Window storage window = _heldWindow(id);
        uint40 until = releasableAfter(id);
        if (block.timestamp <= until) revert NotYetDue(block.timestamp, until);
        Account storage account = _accounts[window.provider];
        uint96 fee = Bps.down(window.pay, _params.feeBps);
        uint96 rest = window.pay - fee;
        uint96 burned = _min(rest, account.debt);
        rest -= burned;
        uint96 retained = _min(rest, account.reserveTarget - _min(account.reserve, account.reserveTarget));
        window.phase = Phase.CLOSED;
        window.pay = 0;
        account.windowsHeld -= 1;
        account.debt -= burned;
        account.reserve += retained;
        emit WindowReleased(id, window.provider, fee, burned, retained, rest - retained);
        _credit(feeReceiver, fee);
        _burn(burned);
        _credit(window.provider, rest - retained);
    }

    function _heldWindow(bytes32 id) internal view returns (Window storage window) {
        window = _windows[id];
        if (window.phase != Phase.OPEN) revert WrongPhase(id, window.phase, Phase.OPEN);
    }

    function _forfeitFactor(InferenceWindow calldata window) internal pure returns (uint256) {
        return window.attestation == 0 ? FORFEIT_FACTOR : ATTESTED_FORFEIT_FACTOR;
    }

    /// @dev A session that is empty or past its notice pays nothing, and does not stop the others from paying.
    function _charge(bytes32 id, InferenceWindow calldata window, bytes calldata charges)
        private
        returns (uint96 total)
    {
        if (keccak256(charges) != window.chargesHash || charges.length % CHARGE_BYTES != 0) {
            revert WrongCharges();
        }
        for (uint256 offset = 0; offset < charges.length; offset += CHARGE_BYTES) {
            bytes32 sessionId = bytes32(charges[offset:offset + 32]);
            Session storage session = _sessions[sessionId];
            // A reorganisation can remove a session after oracles have seen it.
            if (session.phase == Phase.NONE) continue;
            if (session.device != window.device || session.epoch != window.epoch) revert WrongCharges();
            if (block.timestamp > _chargeableUntil(session)) continue;
            uint96 amount = _min(uint96(bytes12(charges[offset + 32:offset + CHARGE_BYTES])), session.balance);
            session.balance -= amount;
            session.charged += amount;
            total += amount;
            emit SessionCharged(sessionId, id, amount);
        }
    }

    function _requireCertificate(bytes32 id, uint64 epoch, bytes32[] calldata seedHashes, bytes calldata signatures)
        private
        view
    {
        IOracleCommittee oracles = IOracleCommittee(committee);
        (, uint8 quorum,,) = oracles.committeeOf(epoch);
        if (seedHashes.length != quorum || signatures.length != quorum * SIGNATURE_BYTES) revert WrongCertificate();
        uint256 until = oracles.answersUntil(epoch);
        if (block.timestamp > until) revert NoLongerDue(block.timestamp, until);
        address previous;
        for (uint256 i = 0; i < quorum; ++i) {
            address key = ECDSA.recoverCalldata(
                _digest(InferenceHash.ofAck(id, seedHashes[i])),
                signatures[i * SIGNATURE_BYTES:(i + 1) * SIGNATURE_BYTES]
            );
            if (key <= previous || !oracles.isSeated(epoch, key) || oracles.isRemoved(key)) revert WrongCertificate();
            previous = key;
        }
    }

    function _contains(bytes32[] memory list, bytes32 value) private pure returns (bool) {
        for (uint256 i = 0; i < list.length; ++i) {
            if (list[i] == value) return true;
        }
        return false;
    }
}
