// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {AnswerStatus, Question} from "../../src/answer/kit/IAnswerRouter.sol";
import {IAnswerRouterV2} from "../../src/answer/kit/IAnswerRouterV2.sol";
import {IAnswerDelivery} from "../../src/interfaces/IAnswerDelivery.sol";
import {AnswerWorld} from "../AnswerWorld.sol";
import {World} from "../World.sol";
import {Coalition} from "./Coalition.sol";

/// @title Searches for a coalition's profit on the AnswerRouter
/// @dev The oracles sign any answer to the coalition's own questions, and none to the honest consumer's. The coalition
/// also has a receiver, which repeats its calls from inside a callback.
contract AnswerProfitTest is AnswerWorld, Coalition {
    bytes32[] internal _own;
    bytes32[] internal _withCallback;
    bytes32[] private _all;
    bytes private _lastDelivery;
    uint256 private _accepted;

    function setUp() public override(AnswerWorld, World) {
        AnswerWorld.setUp();
        dollar.faucet(stranger.addr, 1_000e6);
        vm.prank(stranger.addr);
        dollar.approve(address(router), type(uint256).max);
        _expose(address(router));
    }

    function test_aCoalitionGainsNothing() public {
        uint256[2] memory sums;
        for (uint256 seed = 0; seed < _games(); ++seed) {
            vm.resetGasMetering();
            (uint256 sent, uint256 accepted) = this.play(seed);
            (sums[0], sums[1]) = (sums[0] + sent, sums[1] + accepted);
        }
        emit log_named_uint("calls", sums[0]);
        emit log_named_uint("accepted", sums[1]);
        assertGt(sums[1], sums[0] / 5, "too few calls reach the router's rules");
    }

    function play(uint256 seed) external returns (uint256 sent, uint256 accepted) {
        uint256 start = vm.snapshotState();
        (int256 coalition, int256 victim) = (_coalitionFunds(), _fundsOf(consumer.addr));
        _playMoves(seed);
        _refundAll();
        _checkCallbacks();
        assertFalse(_coalitionFunds() > coalition, string.concat("the coalition gains in game ", vm.toString(seed)));
        assertEq(_fundsOf(consumer.addr), victim, string.concat("the consumer loses in game ", vm.toString(seed)));
        assertGe(dollar.balanceOf(address(router)), router.oracleFeesOf(1), "the oracles' fees are not covered");
        (sent, accepted) = (calls, _accepted);
        vm.revertToState(start);
        vm.deleteStateSnapshot(start);
    }

    function onReport(bytes calldata, bytes calldata) public virtual {
        _send(stranger.addr, address(router), _lastDelivery);
        _send(stranger.addr, address(router), abi.encodeCall(router.refund, (_own[_recent(_own.length)])));
    }

    function _act() internal virtual override {
        uint256 kind = _random(16);
        if (kind < 4 || _own.length == 0) return _askOwn();
        bytes32 any = _all[_recent(_all.length)];
        if (kind < 6) _all.push(_ask(_yesOrNo()));
        else if (kind < 7) skip([1, TIMEOUT_S, TIMEOUT_S + 1][_random(3)]);
        else if (kind < 9) _try(stranger.addr, address(router), abi.encodeCall(router.refund, (any)));
        else if (kind < 10) _try(oracles[0].addr, address(router), abi.encodeCall(router.payOracles, (1)));
        else _answer(_own[_recent(_own.length)], any);
    }

    function _send(address sender, address target, bytes memory data) internal override returns (bool accepted) {
        accepted = super._send(sender, target, data);
        if (accepted) ++_accepted;
    }

    /// @dev Runs when every question has ended.
    function _checkCallbacks() internal virtual {}

    function _askOwn() private {
        Question memory question = _yesOrNo();
        if (_random(2) == 0) (question.receiver, question.callbackGas) = (address(this), uint32(1 + _upTo(1_999_999)));
        if (_random(4) == 0) _try(stranger.addr, address(router), abi.encodeCall(router.ask, (question)));
        vm.prank(stranger.addr);
        _own.push(router.ask(question));
        _all.push(_own[_own.length - 1]);
        if (question.receiver != address(0)) _withCallback.push(_own[_own.length - 1]);
    }

    /// @dev Sometimes the signatures for an own question are sent for another.
    function _answer(bytes32 own, bytes32 other) private {
        IAnswerDelivery.Outcome memory outcome = _decided(own, int256(_random(2)));
        outcome.provider = _random(4) == 0 ? address(0) : _members()[_random(5)];
        bytes memory signatures = _signed(outcome);
        if (_random(4) == 0) outcome.id = other;
        _lastDelivery = abi.encodeCall(router.deliver, (outcome, _firstQuorum(), signatures));
        _try(oracles[0].addr, address(router), _lastDelivery);
    }

    function _refundAll() private {
        skip(TIMEOUT_S + 1);
        for (uint256 i = 0; i < _all.length; ++i) {
            if (router.answerOf(_all[i]).status == AnswerStatus.OPEN) router.refund(_all[i]);
        }
    }
}

/// @title The same search on the second router, where the coalition also makes callbacks fail, and repeats them
contract AnswerProfitV2Test is AnswerProfitTest {
    mapping(bytes32 id => uint256) private _successes;
    bool private _locked;

    function onReport(bytes calldata metadata, bytes calldata report) public override {
        assert(!_locked);
        bytes32 id = bytes32(metadata[:32]);
        ++_successes[id];
        // If the router allowed this, the callback would count twice.
        try IAnswerRouterV2(address(router)).repeatCallback(id) {} catch {}
        super.onReport(metadata, report);
    }

    function _act() internal override {
        uint256 kind = _random(6);
        if (kind > 1 || _withCallback.length == 0) return super._act();
        if (kind == 0) _locked = !_locked;
        bytes32 id = _withCallback[_recent(_withCallback.length)];
        _try(_members()[_random(5)], address(router), abi.encodeCall(IAnswerRouterV2.repeatCallback, (id)));
    }

    /// @dev Whatever the coalition did, each callback can still succeed, and does so exactly once.
    function _checkCallbacks() internal override {
        _locked = false;
        IAnswerRouterV2 second = IAnswerRouterV2(address(router));
        for (uint256 i = 0; i < _withCallback.length; ++i) {
            if (second.isCallbackDue(_withCallback[i])) second.repeatCallback(_withCallback[i]);
        }
        for (uint256 i = 0; i < _withCallback.length; ++i) {
            assertEq(_successes[_withCallback[i]], 1, "a callback did not succeed exactly once");
        }
    }

    function _artifact() internal pure override returns (string memory) {
        return "AnswerRouterV2.sol:AnswerRouterV2";
    }
}
