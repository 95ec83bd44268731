// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {InferenceCoalition} from "./InferenceCoalition.sol";

/// @title Searches for a coalition's profit on the inference market of release 0.2.0
contract InferenceProfitTest is InferenceCoalition {
    uint256 private constant GAMES_MAX = 500;

    event log_named_uint(string name, uint256 value);

    function test_theSearchFindsTheSelfRefund() public {
        assertTrue(_firstProfit(Rules({failOnlyIfCharged: false, auditFees: false})).overRefunded);
    }

    /// @dev Stricter oracles cannot prevent this: `commit` itself takes the fees from other consumers' pay.
    function test_theSearchFindsAuditFeesThatNoSessionPaid() public {
        assertFalse(_firstProfit(Rules({failOnlyIfCharged: true, auditFees: true})).overRefunded);
    }

    /// @dev The control: without those two faults, the same moves gain nothing.
    function testFuzz_forgingGainsNothingElse(uint256 seed) public {
        Outcome memory outcome = this.play(seed, Rules({failOnlyIfCharged: true, auditFees: false}));
        assertFalse(outcome.profit > 0, "the coalition gains");
        assertFalse(outcome.overRefunded, "a refund exceeds its charge");
    }

    function _firstProfit(Rules memory rules) private returns (Outcome memory outcome) {
        vm.pauseGasMetering();
        uint256 start = vm.snapshotState();
        for (uint256 seed = 0; seed < GAMES_MAX; ++seed) {
            outcome = this.play(seed, rules);
            if (outcome.profit > 0) {
                emit log_named_uint("game", seed);
                emit log_named_uint("profit", uint256(outcome.profit));
                return outcome;
            }
            vm.revertToState(start);
        }
        revert("no game ends with a profit");
    }
}
