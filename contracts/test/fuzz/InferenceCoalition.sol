// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {InferenceResponse, InferenceSession, InferenceWindow} from "../../src/interfaces/IInferenceMarket.sol";
import {InferenceWorld} from "../InferenceWorld.sol";
import {MerkleTree} from "../MerkleTree.sol";

/// @title Random games of a coalition against an honest consumer of the inference market
/// @notice The coalition owns the provider, its device, a second consumer, the sessions' relay and one oracle of four.
/// It knows no exploit: each move is one call of the market with random arguments, or lets time pass. Every response is
/// forged, and honest oracles fail every one before the hold ends. Any gain is therefore a fault, and not luck.
abstract contract InferenceCoalition is InferenceWorld {
    uint256 private constant MOVES = 40;

    struct Rules {
        /// @dev Whether oracles sign a failure only if its response fits into what the window charged its session.
        bool failOnlyIfCharged;
        bool auditFees;
    }

    struct Outcome {
        int256 profit;
        /// @dev Whether a window refunded a session more than it had charged it.
        bool overRefunded;
    }

    Rules private _rules;
    uint256 private _seed;
    bool private _overRefunded;
    InferenceSession[] private _sessions;
    bytes[] private _windows;
    mapping(bytes32 session => uint96) private _requested;
    mapping(bytes32 window => mapping(bytes32 session => uint96)) private _refundable;
    mapping(bytes32 request => bool) private _wasCharged;

    /// @notice Plays one game to its end. The caller restores the state afterwards.
    function play(uint256 seed, Rules memory rules) external returns (Outcome memory) {
        (_seed, _rules) = (seed, rules);
        dollar.faucet(stranger.addr, 10_000e6);
        dollar.faucet(consumer.addr, 10_000e6);
        _fundCredit(provider.addr, 1_000e6);
        int256 before = _coalitionFunds();
        for (uint256 i = 0; i < MOVES; ++i) {
            // The market may refuse a move.
            try this.move(_random(type(uint256).max)) {} catch {}
        }
        _checkLedger();
        _finish();
        assertEq(vault.ledgerOf(address(inference)), 0, "nothing stays locked");
        return Outcome(_coalitionFunds() - before, _overRefunded);
    }

    function move(uint256 seed) external {
        _seed = seed;
        uint256 kind = _random(40);
        if (kind < 6) _openSession();
        else if (kind < 16) _commitWindow();
        else if (kind < 30) _callWindow(abi.decode(_windows[_recent(_windows.length)], (Batch)));
        else if (kind < 33) _callSession(_sessions[_recent(_sessions.length)]);
        else if (kind < 36) _callAccount();
        else _wait([1, NOTICE_S + 1, HOLD_S + 1, SUSPENSION_S + 1][_random(4)]);
    }

    function _openSession() private {
        Account memory buyer = _random(2) == 0 ? consumer : stranger;
        InferenceSession memory terms = _sessionTerms();
        (terms.consumer, terms.budget) = (buyer.addr, _upTo(100 * BOND));
        inference.open(terms, _authorisation(buyer, terms.budget, _idOf(terms)));
        _sessions.push(terms);
    }

    /// @dev Oracles certify what WindowRules and Certifier accept: within this window no session exceeds its budget,
    /// and one session has not expired.
    function _commitWindow() private {
        Batch memory batch;
        batch.responses = new InferenceResponse[](1 + _random(_sessions.length < 4 ? _sessions.length : 4));
        batch.window = InferenceWindow(device.addr, MODEL, 1, 0, uint32(batch.responses.length), 0, 0, 0, 0);
        uint256 first = _random(_sessions.length);
        bool chargeable = false;
        for (uint256 i = 0; i < batch.responses.length; ++i) {
            InferenceSession memory terms = _sessions[(first + i) % _sessions.length];
            InferenceResponse memory response = batch.responses[i] = _respond(terms);
            chargeable = chargeable || _now() <= terms.expiry + NOTICE_S;
            batch.charges = abi.encodePacked(batch.charges, response.session, response.amount + response.auditFee);
            batch.window.auditFees += response.auditFee;
            if (response.amount > batch.window.amountLargest) batch.window.amountLargest = response.amount;
        }
        require(chargeable, "SESSIONS_EXPIRED");
        (batch.window.root, batch.window.chargesHash) = (MerkleTree.root(_leaves(batch)), keccak256(batch.charges));
        _certify(batch);
        _commitAndRecord(batch);
    }

    /// @dev The honest consumer never signs for more than its budget in all. It requests no audit, because the
    /// coalition's oracle would earn a part of that fee honestly.
    function _respond(InferenceSession memory terms) private returns (InferenceResponse memory) {
        bytes32 id = _idOf(terms);
        bool honest = terms.consumer == consumer.addr;
        uint96 total = _upTo(honest ? terms.budget - _requested[id] : terms.budget);
        _requested[id] += total;
        bool audited = !honest && _rules.auditFees && _random(2) == 0;
        return audited ? _response(id, total / 3, 2 * (total / 3)) : _response(id, total, 0);
    }

    function _commitAndRecord(Batch memory batch) private {
        mapping(bytes32 => uint96) storage charged = _refundable[batch.id];
        for (uint256 i = 0; i < batch.responses.length; ++i) {
            charged[batch.responses[i].session] = _balance(batch.responses[i].session);
        }
        _windows.push(abi.encode(_commit(batch)));
        for (uint256 i = 0; i < batch.responses.length; ++i) {
            InferenceResponse memory response = batch.responses[i];
            charged[response.session] -= _balance(response.session);
            _wasCharged[response.request] = charged[response.session] == response.amount + response.auditFee;
        }
    }

    function _callWindow(Batch memory batch) private {
        uint256 kind = _random(40);
        uint32 index = uint32(_random(batch.responses.length));
        if (kind < 30) _failIfSigned(batch, index);
        else if (kind < 34) inference.demand(batch.id, batch.seedHashes, bytes32(_random(5)));
        else if (kind < 39) inference.release(batch.id);
        else _contradict(batch.responses[index]);
    }

    function _contradict(InferenceResponse memory first) private {
        InferenceResponse memory second = _response(first.session, first.amount + 1, 0);
        second.request = first.request;
        inference.contradict(first, _signResponse(device, first), second, _signResponse(device, second));
    }

    function _failIfSigned(Batch memory batch, uint32 index) private {
        InferenceResponse memory response = batch.responses[index];
        if (inference.failureOf(response.request) != 0) return;
        if (_rules.failOnlyIfCharged && !_wasCharged[response.request]) return;
        uint96 held = _heldPay(batch.id);
        _fail(batch, index, response.auditFee == 0 ? SAMPLED : REQUESTED, uint32(_random(3)));
        if (held - _heldPay(batch.id) > _refundable[batch.id][response.session]) _overRefunded = true;
    }

    function _callSession(InferenceSession memory terms) private {
        if (_random(2) == 0) return inference.close(_idOf(terms));
        vm.prank(matcher.addr);
        inference.end(terms, "");
    }

    function _callAccount() private {
        uint256 kind = _random(5);
        vm.prank(provider.addr);
        if (kind == 0) inference.exit();
        else if (kind == 1) inference.fundReserve(_upTo(BOND));
        else if (kind == 2) inference.pauseNewJobs();
        else inference.join();
    }

    function _wait(uint32 seconds_) private {
        for (uint256 i = 0; i < _windows.length; ++i) {
            Batch memory batch = abi.decode(_windows[i], (Batch));
            if (_now() + seconds_ <= inference.releasableAfter(batch.id)) continue;
            for (uint32 index = 0; index < batch.responses.length; ++index) {
                _failIfSigned(batch, index);
            }
        }
        skip(seconds_);
    }

    function _finish() private {
        _wait(2 * SUSPENSION_S);
        for (uint256 i = 0; i < _windows.length; ++i) {
            try inference.release(abi.decode(_windows[i], (Batch)).id) {} catch {}
        }
        for (uint256 i = 0; i < _sessions.length; ++i) {
            try inference.close(_idOf(_sessions[i])) {} catch {}
        }
        vm.prank(provider.addr);
        inference.exit();
    }

    function _checkLedger() private view {
        uint256 owed = _reserve();
        for (uint256 i = 0; i < _sessions.length; ++i) {
            owed += _balance(_idOf(_sessions[i]));
        }
        for (uint256 i = 0; i < _windows.length; ++i) {
            owed += _heldPay(abi.decode(_windows[i], (Batch)).id);
        }
        assertEq(vault.ledgerOf(address(inference)), owed, "the ledger equals balances, held pay and the reserve");
    }

    function _coalitionFunds() private view returns (int256) {
        (uint96 staked,,,) = stake.stakeOf(provider.addr);
        uint256 wallets = dollar.balanceOf(provider.addr) + dollar.balanceOf(stranger.addr);
        uint256 credit = vault.creditOf(provider.addr) + vault.creditOf(stranger.addr);
        return int256(staked + wallets + credit + vault.creditOf(oraclePay) / oracles.length);
    }

    /// @dev The limit itself half of the time.
    function _upTo(uint96 limit) private returns (uint96) {
        return _random(2) == 0 ? limit : uint96(_random(uint256(limit) + 1));
    }

    /// @dev The last index half of the time.
    function _recent(uint256 length) private returns (uint256) {
        return _upTo(uint96(length - 1));
    }

    function _random(uint256 below) private returns (uint256) {
        _seed = uint256(keccak256(abi.encode(_seed)));
        return _seed % below;
    }
}
