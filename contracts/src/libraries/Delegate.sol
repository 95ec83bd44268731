// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title Forwards a call to a second contract that holds the code that exceeds the contract size limit
library Delegate {
    /// @notice Runs the current calldata by delegatecall, and ends the current call with its result.
    function run(address code) internal {
        assembly ("memory-safe") {
            let free := mload(0x40)
            calldatacopy(free, 0, calldatasize())
            let success := delegatecall(gas(), code, free, calldatasize(), 0, 0)
            returndatacopy(free, 0, returndatasize())
            if iszero(success) { revert(free, returndatasize()) }
            return(free, returndatasize())
        }
    }
}
