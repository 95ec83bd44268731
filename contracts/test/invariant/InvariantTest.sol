// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {Test} from "../Test.sol";

/// @title Checks several invariants on the same call sequences
/// @dev With one seed, forge repeats the same sequences for every `invariant_` function of a contract. Each contract
/// therefore has one such function, which passes the names of its `holds_` functions to `check`.
abstract contract InvariantTest is Test {
    /// @dev Calls the named view function. If it reverts, the failure message has its name and its reason.
    function check(string memory name) internal view {
        (bool holds, bytes memory failure) =
            address(this).staticcall(abi.encodeWithSignature(string.concat(name, "()")));
        if (!holds) revert(string.concat(name, ": ", this.reasonOf(failure)));
    }

    /// @dev External, because only calldata can be sliced.
    function reasonOf(bytes calldata failure) external pure returns (string memory) {
        bool isAssertion = bytes4(failure) == bytes4(keccak256("CheatcodeError(string)"));
        return isAssertion ? abi.decode(failure[4:], (string)) : "reverted; -vvv shows where";
    }
}
