// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {OracleRules} from "../OracleRules.sol";
import {Test} from "../Test.sol";

contract OracleRulesTest is Test {
    function test_theSearchForProfitDecidesAsJavaDoes() public view {
        for (uint256 i = 0; i < 120; ++i) {
            (OracleRules.Case memory given, uint8 kind, bool small) =
                abi.decode(vm.parseBytes(vm.readLine("vectors/oracle-rules.txt")), (OracleRules.Case, uint8, bool));
            (uint8 gotKind, bool gotSmall) = OracleRules.judge(given);
            assertEq(gotKind, kind);
            assertEq(gotSmall, small);
        }
    }
}
