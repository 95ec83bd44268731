// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {TestDollar} from "../../src/devnet/TestDollar.sol";

/// @title A token that calls somebody out of a transfer, as those of ERC-777 do
contract CallingDollar is TestDollar {
    bool public succeeded;
    address private _target;
    bytes private _data;
    bool private _beforeItMoves;

    /// @notice The next transfer makes this call, once, whatever comes of it.
    function callOnce(address target, bytes calldata data, bool beforeItMoves) external {
        (_target, _data, _beforeItMoves) = (target, data, beforeItMoves);
    }

    function _update(address from, address to, uint256 value) internal override {
        if (_beforeItMoves) _call();
        super._update(from, to, value);
        _call();
    }

    function _call() private {
        address target = _target;
        if (target == address(0)) return;
        _target = address(0);
        (succeeded,) = target.call(_data);
    }
}
