// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {SafeCast} from "@openzeppelin/contracts/utils/math/SafeCast.sol";

/// @title Share accounting for pooled tokens, in one storage slot per pool
/// @notice For a pool of S shares and T tokens, shares = amount · (S + 1000) / (T + 1) and tokens = shares · (T + 1) /
/// (S + 1000). Both round down, so all shares together are never worth more than T. The 1,000 virtual shares make an
/// inflation attack expensive: a first depositor that raises the share price loses half of the tokens spent on it.
///
/// A pool that a slash empties starts a new generation. Shares of an older generation are worthless.
library SharePool {
    uint256 private constant VIRTUAL_SHARES = 1_000;

    /// @dev Above this number of shares per token, a pool's balance counts as dust. A share is then worth less than
    /// 2^-24 of its initial price.
    uint256 private constant DUST_RATIO = VIRTUAL_SHARES << 24;

    struct Pool {
        uint96 tokens;
        uint128 shares;
        uint32 generation;
    }

    struct Holding {
        uint128 shares;
        uint32 generation;
    }

    /// @notice Adds `amount` tokens and returns the shares minted, which are 0 if the amount is too small for one
    /// share.
    function mint(Pool memory pool, uint96 amount) internal pure returns (uint128 shares) {
        shares =
            SafeCast.toUint128(Math.mulDiv(amount, uint256(pool.shares) + VIRTUAL_SHARES, uint256(pool.tokens) + 1));
        pool.tokens += amount;
        pool.shares += shares;
    }

    /// @notice Burns `shares` and returns the tokens removed from the pool.
    function burn(Pool memory pool, uint128 shares) internal pure returns (uint96 amount) {
        amount = worth(pool, shares);
        pool.tokens -= amount;
        pool.shares -= shares;
    }

    /// @notice Removes `amount` tokens without burning shares, so that all holders lose in proportion.
    function cut(Pool memory pool, uint96 amount) internal pure {
        pool.tokens -= amount;
        if (pool.tokens == 0 && pool.shares != 0) _startNewGeneration(pool);
    }

    /// @notice Empties the pool if a slash left only dust, and returns that dust. Otherwise later deposits could
    /// overflow the 128-bit share count.
    function sweep(Pool memory pool) internal pure returns (uint96 dust) {
        if (pool.shares <= pool.tokens * DUST_RATIO) return 0;
        dust = pool.tokens;
        _startNewGeneration(pool);
    }

    function worth(Pool memory pool, uint128 shares) internal pure returns (uint96) {
        return uint96(Math.mulDiv(shares, uint256(pool.tokens) + 1, uint256(pool.shares) + VIRTUAL_SHARES));
    }

    function sharesOf(Pool memory pool, Holding memory holding) internal pure returns (uint128) {
        return holding.generation == pool.generation ? holding.shares : 0;
    }

    function _startNewGeneration(Pool memory pool) private pure {
        pool.tokens = 0;
        pool.shares = 0;
        pool.generation += 1;
    }
}
