// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {TestDollar} from "../../src/devnet/TestDollar.sol";

/// @title A token that takes one unit of every transfer
contract FeeDollar is TestDollar {
    function _update(address from, address to, uint256 value) internal override {
        super._update(from, to, value);
        if (from != address(0) && to != address(0)) super._update(to, address(0xfee), 1);
    }
}
