// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title The challenge window: seconds from a job's report until its verdict is final, scaled by the job's price
/// @notice The window is minS for a price up to `value`. Above that it is minS·price/value, capped at maxS. The
/// parameters must be non-zero, so the window is never 0.
library ChallengeWindow {
    function secondsFor(uint256 price, uint32 minS, uint32 maxS, uint96 value) internal pure returns (uint32) {
        unchecked {
            if (price <= value) return minS;
            uint256 scaledS = minS * price / value; // below 2^128
            return scaledS < maxS ? uint32(scaledS) : maxS;
        }
    }
}
