// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {Payment} from "../../src/interfaces/AssayTypes.sol";
import {InferenceResponse, InferenceSession} from "../../src/interfaces/IInferenceMarket.sol";
import {Lanes} from "../../src/libraries/Lanes.sol";
import {InferenceOracles} from "./InferenceOracles.sol";

/// @title Random games of a coalition against an honest consumer and an honest provider of the inference market
abstract contract InferenceCoalition is InferenceOracles {
    struct Outcome {
        int256 profit;
        uint256 forged;
        uint256 unsampled;
        uint256 calls;
        bool overRefunded;
    }

    bool internal auditFees = true;
    InferenceSession[] private _sessions;
    mapping(bytes32 session => uint96) private _requested;
    /// @dev Signs the sessions with a spare. It is no member, so every failover that succeeds is a known session.
    Account private _spareSigner;
    Account private _rival;
    bytes32 private _rivalWindow;

    /// @dev The honest provider has served the coalition's consumer, and needs no help from it to be paid.
    function setUp() public virtual override {
        super.setUp();
        dollar.faucet(stranger.addr, 10_000e6);
        dollar.faucet(consumer.addr, 10_000e6);
        _fundCredit(provider.addr, 1_000e6);
        if (!_released()) _fundCredit(stranger.addr, 1_000e6);
        _spareSigner = account("signer of spares");
        _expose(address(inference));
        _expose(address(vault));
        _rival = account("honest provider");
        _addProvider(_rival.addr, STAKE);
        _addDevice(_rival.addr, _rival);
        vm.prank(_rival.addr);
        inference.join();
        InferenceSession memory terms = _sessionTerms();
        (terms.consumer, terms.device) = (stranger.addr, _rival.addr);
        _openAs(stranger, terms);
        Batch memory batch = _batch(_idOf(terms), 1, BUDGET, 0);
        batch.window.device = _rival.addr;
        _sendCommit(_rival.addr, batch);
        _rivalWindow = batch.id;
    }

    /// @notice Plays one game to its end, and restores the state.
    function play(uint256 seed) external returns (Outcome memory outcome) {
        uint256 start = vm.snapshotState();
        int256 before = _coalitionFunds();
        _playMoves(seed);
        _finish();
        // The released market credits audit fees to the whole committee. The honest provider's fee is no profit.
        int256 fees = int256(vault.creditOf(oraclePay) / 4) - int96(_released() ? 0 : BUDGET / 80);
        outcome = Outcome(_coalitionFunds() + fees - before, forged, unsampled, calls, overRefunded);
        vm.revertToState(start);
        vm.deleteStateSnapshot(start);
    }

    function _act() internal override {
        uint256 kind = _random(_released() ? 40 : 50);
        if (kind < 5 || _sessions.length == 1) _openSession();
        else if (kind < 14) _commitWindow();
        else if (kind < 30) _callWindow();
        else if (kind < 33) _callSession(_sessions[_recent(_sessions.length)]);
        else if (kind < 37) _callAccount();
        else if (kind >= 46) _moveStake();
        else if (kind >= 43) _failOver(_sessions[_recent(_sessions.length)]);
        else if (kind >= 40) _openWithSpare();
        else _wait([1, NOTICE_S + 1, HOLD_S + 1, HOLD_S + 1, SUSPENSION_S + 1][_random(5)]);
    }

    function _openSession() private {
        Account memory buyer = _random(2) == 0 ? consumer : stranger;
        InferenceSession memory terms = _sessionTerms();
        (terms.consumer, terms.budget) = (buyer.addr, _upTo([100 * BOND, 100 * BOND, BOND / 10, COST][_random(4)]));
        _openAs(buyer, terms);
    }

    function _openWithSpare() private {
        address buyer = _random(2) == 0 ? consumer.addr : stranger.addr;
        InferenceSession memory terms = _sessionTerms();
        (terms.consumer, terms.signer, terms.lane) = (buyer, _spareSigner.addr, Lanes.DEPOSIT);
        terms.budget = 1 + _upTo(BOND / 10);
        uint96 spare = _upTo(BOND);
        address deposit = deposits.addressOf(_idOf(terms), buyer, 0);
        vm.prank(buyer);
        assertTrue(dollar.transfer(deposit, terms.budget + spare));
        _track(terms);
        _call(matcher.addr, abi.encodeCall(inference.openWithSpare, (terms, Payment(0, 0, ""), spare)));
    }

    function _failOver(InferenceSession memory terms) private {
        if (terms.signer != _spareSigner.addr) return _openWithSpare();
        InferenceSession memory next = abi.decode(abi.encode(terms), (InferenceSession));
        (next.salt, next.budget) = (terms.salt + 1, _upTo(_balance(_idOf(terms))) >> _random(3));
        _track(next);
        _call(matcher.addr, abi.encodeCall(inference.failOver, (terms, next, signature(_spareSigner.key, _idOf(next)))));
    }

    /// @dev The coalition's consumer is also the provider's delegator.
    function _moveStake() private {
        uint256 kind = _random(6);
        (uint128 shares,,,) = stake.delegationOf(provider.addr, stranger.addr);
        if (kind < 2) _callStake(stranger.addr, abi.encodeCall(stake.delegate, (provider.addr, _upTo(BOND * 4 / 5))));
        else if (kind < 4) _callStake(provider.addr, abi.encodeCall(stake.requestUnbonding, (_freeStake())));
        else if (kind < 5) _callStake(stranger.addr, abi.encodeCall(stake.undelegate, (provider.addr, shares)));
        else _callStake(provider.addr, abi.encodeCall(stake.withdrawUnbonded, ()));
    }

    function _freeStake() private returns (uint96) {
        return _upTo(stake.freeStakeOf(provider.addr));
    }

    function _callStake(address sender, bytes memory data) private {
        _try(sender, address(stake), data);
    }

    /// @dev What an honest oracle does before stake can leave. Invariant: the remaining debt is secured by own stake.
    function _collectDebt() private {
        // One call takes at most the bond.
        bytes memory collect = abi.encodeCall(clearing.collectDebt, (provider.addr));
        while (_send(oracles[1].addr, address(inference), collect)) {}
        (uint96 staked,, uint96 unbonding,) = stake.stakeOf(provider.addr);
        uint96 own = staked - unbonding;
        assertTrue(own >= _debt() || own >= clearing.bondOf(provider.addr), "a debt is not secured");
    }

    function _track(InferenceSession memory terms) private {
        _sessions.push(terms);
        isVictim[_idOf(terms)] = terms.consumer == consumer.addr;
    }

    function _openAs(Account memory buyer, InferenceSession memory terms) private {
        _track(terms);
        _call(matcher.addr, abi.encodeCall(inference.open, (terms, _authorisation(buyer, terms.budget, _idOf(terms)))));
    }

    /// @dev Oracles certify a window in which no session exceeds its budget. These also accept ended sessions.
    function _commitWindow() private {
        uint256 sessions = _sessions.length - 1;
        InferenceResponse[] memory responses = new InferenceResponse[](1 + _random(sessions < 4 ? sessions : 4));
        uint256 first = _recent(sessions);
        for (uint256 i = 0; i < responses.length; ++i) {
            responses[i] = _respond(_sessions[1 + (first + sessions - i) % sessions]);
        }
        _sendCommit(_random(4) == 0 ? device.addr : provider.addr, _batchOf(responses));
    }

    function _sendCommit(address sender, Batch memory batch) private {
        _certify(batch);
        _remember(batch);
        _call(
            sender, abi.encodeCall(inference.commit, (batch.window, batch.charges, batch.seedHashes, batch.signatures))
        );
    }

    /// @dev The honest consumer never signs for more than its budget in all.
    function _respond(InferenceSession memory terms) private returns (InferenceResponse memory response) {
        bytes32 id = _idOf(terms);
        uint96 total = _upTo(isVictim[id] ? terms.budget - _requested[id] : terms.budget);
        _requested[id] += total;
        bool audited = auditFees && !(isVictim[id] && _released()) && _random(3) == 0;
        response = audited ? _response(id, total / 3, 2 * (total / 3)) : _response(id, total, 0);
        response.request = bytes32(_random(type(uint256).max));
    }

    function _callWindow() private {
        bool own = windowIds.length > 0 && _random(12) != 0;
        Batch memory batch = _stored(own ? windowIds[_recent(windowIds.length)] : _rivalWindow);
        uint32 index = uint32(_random(batch.responses.length));
        uint256 kind = _random(64);
        if (kind < 24 && own) {
            _accuse(batch, index);
        } else if (kind < 32 && own) {
            _finishAudits(batch);
        } else if (kind < 36) {
            _call(oracles[0].addr, abi.encodeCall(inference.demand, (batch.id, batch.seedHashes, bytes32(_random(5)))));
        } else if (kind < 50) {
            _askToClear(batch);
        } else if (kind < 62) {
            _call(provider.addr, abi.encodeCall(inference.release, (batch.id)));
        } else if (kind < 63) {
            _call(provider.addr, abi.encodeCall(clearing.resolve, (batch.window, batch.charges, true)));
        } else {
            _contradict(batch.responses[index]);
        }
    }

    /// @dev With any certifier's seed, or else by a complaint.
    function _accuse(Batch memory batch, uint32 index) private {
        (uint8 kind,) = _judge(batch, batch.responses[index], _random(3));
        if (kind == 0) kind = _random(16) == 0 ? CONTRADICTION : _released() ? SAMPLED : INVALID;
        else if (!_released() && _random(8) == 0) kind = UNJUDGED;
        if (_signsFailure(batch.responses[index].request)) {
            _call(oracles[0].addr, _failCall(batch, index, kind, uint32(_random(3))));
        }
    }

    function _askToClear(Batch memory batch) private {
        if (_released()) return;
        bytes32[] memory oldest = clearing.unclearedOf(provider.addr);
        if (oldest.length > 0 && _random(2) == 0) batch = _stored(oldest[0]);
        if (batch.id == _rivalWindow || _isAudited(batch)) _call(oracles[0].addr, _clearCall(batch.id));
    }

    function _contradict(InferenceResponse memory first) private {
        InferenceResponse memory second = _response(first.session, first.amount + 1, 0);
        second.request = first.request;
        _call(
            matcher.addr,
            abi.encodeCall(
                inference.contradict, (first, _signResponse(device, first), second, _signResponse(device, second))
            )
        );
    }

    function _callSession(InferenceSession memory terms) private {
        uint256 kind = _random(3);
        uint96 total = _upTo(2 * terms.budget) >> _random(4);
        if (kind == 0) {
            _call(matcher.addr, abi.encodeCall(inference.close, (_idOf(terms))));
        } else if (kind == 1) {
            _call(terms.signer, abi.encodeCall(inference.end, (terms, "")));
        } else {
            _call(terms.signer, abi.encodeCall(clearing.settle, (terms, "", total, _signFinal(device, terms, total))));
        }
    }

    function _callAccount() private {
        uint256 kind = _random(8);
        if (kind == 0) _call(provider.addr, abi.encodeCall(inference.exit, ()));
        else if (kind == 1) _call(provider.addr, abi.encodeCall(inference.fundReserve, (_upTo(BOND))));
        else if (kind == 2) _call(device.addr, abi.encodeCall(clearing.nameCoordinator, (device.addr, matcher.addr)));
        else if (kind == 3) _call(oracles[0].addr, abi.encodeCall(clearing.payOracles, (1)));
        else if (kind == 4) _try(provider.addr, address(stake), abi.encodeCall(stake.requestUnbonding, (_upTo(STAKE))));
        else _call(provider.addr, abi.encodeCall(inference.join, ()));
    }

    /// @dev On the released market the coalition may not delay audits, because that fault would hide all others.
    function _wait(uint32 seconds_) private {
        for (uint256 i = 0; _released() && i < windowIds.length; ++i) {
            if (_now() + seconds_ > inference.releasableAfter(windowIds[i])) _finishAudits(_stored(windowIds[i]));
        }
        if (!_released()) _collectDebt();
        skip(seconds_);
    }

    /// @dev The coalition takes each window's pay before the next one's failures land.
    function _finish() private {
        _wait(2 * SUSPENSION_S);
        for (uint256 i = 0; i <= windowIds.length; ++i) {
            bytes32 id = i == windowIds.length ? _rivalWindow : windowIds[i];
            if (id != _rivalWindow) _finishAudits(_stored(id));
            _send(oracles[1].addr, address(inference), _clearCall(id));
            _send(oracles[1].addr, address(inference), abi.encodeCall(inference.release, (id)));
        }
        for (uint256 i = 0; i < _sessions.length; ++i) {
            try inference.close(_idOf(_sessions[i])) {} catch {}
        }
        for (uint256 i = 0; i < opened.length; ++i) {
            try inference.close(opened[i]) {} catch {}
        }
        try clearing.payOracles(1) {} catch {}
        vm.prank(provider.addr);
        inference.exit();
        vm.prank(_rival.addr);
        inference.exit();
        // Any member with credit may have funded a reserve in a random call.
        for (uint256 i = 0; i < _members().length; ++i) {
            vm.prank(_members()[i]);
            inference.exit();
        }
        assertEq(vault.ledgerOf(address(inference)), _released() ? 0 : clearing.oracleFeesOf(1), "funds stay locked");
        assertEq(_fundsOf(_rival.addr), int96(STAKE + BUDGET / 100 * (_released() ? 99 : 92)), "the honest pay");
    }

    function _call(address sender, bytes memory data) private {
        _try(sender, address(inference), data);
    }
}
