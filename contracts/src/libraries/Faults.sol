// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IInsurancePool} from "../interfaces/IInsurancePool.sol";

/// @title Notifies the insurance pool of a fault
library Faults {
    /// @dev Far more gas than the pool needs. If the pool fails with this much, the sender's gas limit is not the
    /// cause.
    uint256 private constant AMPLE_GAS = 2_000_000;

    /// @notice Too little gas remained to notify the insurance pool. Raise the gas limit so that at least `want`
    /// remains.
    error NotEnoughGas(uint256 got, uint256 want);

    /// @dev Notifies the pool, unless `insurance` has no code. A failure of the pool is ignored, so that it cannot
    /// block a slash or a refund. However, a caller could void the consumer's insurance cover by supplying too little
    /// gas: the pool would fail, and the 1/64 that EIP-150 retains could finish the transaction. So this function
    /// reverts if the call started below AMPLE_GAS and failed with almost no gas left.
    function note(address insurance, uint64 jobId, address consumer, uint96 contributed) internal {
        if (insurance.code.length == 0) return;
        uint256 gasBefore = gasleft();
        try IInsurancePool(insurance).noteFault(jobId, consumer, contributed) {}
        catch {
            if (gasBefore < AMPLE_GAS && gasleft() <= gasBefore / 16) revert NotEnoughGas(gasBefore, AMPLE_GAS);
        }
    }
}
