// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IInsurancePool} from "../interfaces/IInsurancePool.sol";

/// @title Telling the insurance of a fault
library Faults {
    /// @dev Far more than the pool needs. An insurance contract that uses up this much is at fault itself.
    uint256 private constant AMPLE_GAS = 2_000_000;

    /// @notice At least `want` gas must remain at this point. Raise the gas limit.
    error NotEnoughGas(uint256 got, uint256 want);

    /// @dev Insurance may be a plain account, and whatever it is, it stops no slash and no refund. But the caller must
    /// not be able to void a cover by sending too little gas: the 64th that EIP-150 keeps back is enough to finish.
    function note(address insurance, uint64 jobId, address consumer, uint96 contributed) internal {
        if (insurance.code.length == 0) return;
        uint256 before = gasleft();
        try IInsurancePool(insurance).noteFault(jobId, consumer, contributed) {}
        catch {
            if (before < AMPLE_GAS && gasleft() <= before / 16) revert NotEnoughGas(before, AMPLE_GAS);
        }
    }
}
