// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title The challenge window: seconds from a job's report until its verdict is final, scaled by the job's price
/// @notice The window is leastS for a price up to `value`. Above that it is leastS·price/value, capped at mostS. The
/// parameters must be non-zero, so the window is never 0.
library ChallengeWindow {
    function secondsFor(uint256 price, uint32 leastS, uint32 mostS, uint96 value) internal pure returns (uint32) {
        unchecked {
            if (price <= value) return leastS;
            uint256 grown = leastS * price / value; // below 2^128
            return grown < mostS ? uint32(grown) : mostS;
        }
    }
}
