// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {InferenceCoalition} from "./InferenceCoalition.sol";

/// @title Searches for a coalition's profit on the inference market
contract InferenceProfitTest is InferenceCoalition {
    function test_aCoalitionGainsOnlyUnsampledForgeriesAndLosesOnAverage() public {
        Outcome memory sum;
        uint256 lucky = 0;
        // Forge slows down as games accumulate, so a long search is many short runs.
        uint256 first = vm.envOr("ASSAY_PROFIT_SEED", uint256(0));
        for (uint256 seed = first; seed < first + _games(); ++seed) {
            vm.resetGasMetering();
            Outcome memory game = this.play(seed);
            assertFalse(game.profit > int256(game.unsampled) || game.overRefunded, vm.toString(seed));
            (sum.profit, sum.forged, sum.calls) =
            (sum.profit + game.profit, sum.forged + game.forged, sum.calls + game.calls);
            if (game.profit > 0) ++lucky;
        }
        emit log_named_uint("calls", sum.calls);
        emit log_named_uint("forged", sum.forged);
        emit log_named_int("profit", sum.profit);
        emit log_named_uint("games with a profit", lucky);
        assertTrue(sum.forged > 0 && sum.profit < 0);
    }
}

/// @title The same search on the bytecode of release 0.2.0
contract ReleasedInferenceProfitTest is InferenceCoalition {
    function test_theSearchFindsTheSelfRefund() public {
        (strictOracles, auditFees) = (false, false);
        assertTrue(_firstTheft(500).overRefunded);
    }

    /// @dev Stricter oracles cannot prevent this: `commit` itself takes the fees from other consumers' pay.
    function test_theSearchFindsAuditFeesThatNoSessionPaid() public {
        Outcome memory theft = _firstTheft(500);
        assertTrue(theft.profit > 0 && !theft.overRefunded);
    }

    function test_todaysOraclesStopTheSelfRefund() public {
        auditFees = false;
        assertEq(_firstTheft(64).profit, 0);
    }

    function _firstTheft(uint256 games) private returns (Outcome memory none) {
        for (uint256 seed = 0; seed < games; ++seed) {
            vm.resetGasMetering();
            Outcome memory game = this.play(seed);
            if (game.profit > int256(game.unsampled)) {
                emit log_named_uint("game", seed);
                emit log_named_int("profit", game.profit);
                return game;
            }
        }
        return none;
    }

    function _released() internal pure override returns (bool) {
        return true;
    }
}
