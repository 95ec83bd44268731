// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {World} from "../World.sol";

/// @title Random calls of a coalition: the provider, its device, a consumer, the coordinator and one oracle of four
/// @notice The coalition knows no exploit. It sends well-formed calls, alters and repeats earlier ones, and calls every
/// function that it finds in the bytecode with arguments that it has seen.
abstract contract Coalition is World {
    struct Call {
        address target;
        bytes data;
    }

    uint256 internal constant MOVES = 64;

    uint256 internal calls;
    uint256 private _seed;
    Call[] private _functions;
    Call[] private _sent;

    event log_named_uint(string name, uint256 value);
    event log_named_int(string name, int256 value);

    /// @dev One well-formed call of the market, or a pause.
    function _act() internal virtual;

    /// @dev A call of its own, so that each move has fresh memory.
    function move() external {
        uint256 kind = _random(8);
        if (kind > 1 || _sent.length == 0) return _act();
        Call memory call = _sent[_recent(_sent.length)];
        if (kind == 0) {
            Call memory other = _functions[_random(_functions.length)];
            call = Call(other.target, bytes.concat(call.data, new bytes(128)));
            for (uint256 i = 0; i < 4; ++i) {
                call.data[i] = other.data[i];
            }
        }
        for (uint256 left = _random(3); left > 0; --left) {
            _alter(call.data);
        }
        _send(_members()[_random(5)], call.target, call.data);
    }

    function _playMoves(uint256 seed) internal {
        _seed = seed;
        for (uint256 i = 0; i < MOVES; ++i) {
            this.move();
        }
    }

    /// @dev Sends a well-formed call, and sometimes an altered copy before it. The contract may refuse both.
    function _try(address sender, address target, bytes memory data) internal {
        if (_random(8) == 0) {
            bytes memory altered = bytes.concat(data);
            _alter(altered);
            _send(_random(2) == 0 ? sender : _members()[_random(5)], target, altered);
        }
        _sent.push(Call(target, data));
        _send(sender, target, data);
    }

    function _send(address sender, address target, bytes memory data) internal virtual returns (bool accepted) {
        ++calls;
        vm.prank(sender);
        (accepted,) = target.call{gas: 10_000_000}(data);
    }

    /// @dev Finds the selectors in the dispatchers of a contract and of the second half that it created.
    function _expose(address target) internal {
        bytes memory code = bytes.concat(target.code, vm.computeCreateAddress(target, 1).code);
        for (uint256 i = 0; i + 5 < code.length; ++i) {
            if (code[i] == 0x63 && (code[i + 5] == 0x14 || code[i + 5] == 0x03)) {
                _functions.push(Call(target, bytes.concat(code[i + 1], code[i + 2], code[i + 3], code[i + 4])));
            }
        }
    }

    function _alter(bytes memory data) private {
        if (data.length < 36) return;
        uint256 offset = 36 + 32 * _random(data.length / 32);
        bytes memory seen = bytes.concat(_sent.length == 0 ? data : _sent[_random(_sent.length)].data, bytes32(0));
        uint256 from = 36 + 32 * _random(seen.length / 32);
        uint256 word;
        assembly {
            word := mload(add(seen, from))
        }
        word = [word, word ^ 1, _random(8), type(uint96).max, uint160(_members()[_random(5)])][_random(5)];
        assembly {
            mstore(add(data, offset), word)
        }
    }

    function _members() internal view returns (address[5] memory) {
        return [provider.addr, device.addr, stranger.addr, matcher.addr, oracles[0].addr];
    }

    function _coalitionFunds() internal view returns (int256 sum) {
        for (uint256 i = 0; i < 5; ++i) {
            sum += _fundsOf(_members()[i]);
        }
    }

    function _fundsOf(address owner) internal view returns (int256) {
        (uint96 staked,,,) = stake.stakeOf(owner);
        (, uint96 delegated, uint96 leaving,) = stake.delegationOf(provider.addr, owner);
        return int256(staked + delegated + leaving + dollar.balanceOf(owner) + vault.creditOf(owner));
    }

    /// @dev 64 by default, and 16,000 in the deep tier at full scale.
    function _games() internal view returns (uint256) {
        return vm.envOr("ASSAY_PROFIT_GAMES", uint256(64));
    }

    /// @dev The limit itself half of the time.
    function _upTo(uint96 limit) internal returns (uint96) {
        return _random(2) == 0 ? limit : uint96(_random(uint256(limit) + 1));
    }

    /// @dev The last index half of the time.
    function _recent(uint256 length) internal returns (uint256) {
        return _upTo(uint96(length - 1));
    }

    function _random(uint256 below) internal returns (uint256) {
        _seed = uint256(keccak256(abi.encode(_seed)));
        return _seed % below;
    }
}
