// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {ReportWorld} from "../ReportWorld.sol";

/// @title What an hourly report costs as a whole transaction, with 13 oracles and four feeds
/// forge-config: default.isolate = true
contract ReportGasTest is ReportWorld {
    event log_named_uint(string name, uint256 value);

    function committeeSize() internal pure override returns (uint256) {
        return 13;
    }

    function test_gas_hourlyReport() public {
        _measure("first hourly report (goal 250,000)");
        _measure("later hourly report (goal 250,000)");
    }

    function _measure(string memory name) private {
        _post(_nextReport(2_500_000));
        uint256 gas = vm.lastCallGas().gasTotalUsed;
        emit log_named_uint(name, gas);
        assertLe(gas, 250_000, name);
    }
}
