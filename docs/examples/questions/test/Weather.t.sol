// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.20;

import {TestToken} from "../contracts/TestToken.sol";
import {Weather} from "../contracts/Weather.sol";
import {AnswerStatus} from "assay-answers/IAnswerRouter.sol";
import {MockAnswerRouterV2} from "assay-answers/MockAnswerRouterV2.sol";

/// @dev With forge-std, inherit from its `Test` instead.
interface Vm {
    function warp(uint256 timestamp) external;
}

contract WeatherTest {
    Vm private constant vm = Vm(address(uint160(uint256(keccak256("hevm cheat code")))));
    uint256 private constant FEE = 60_000;

    TestToken private token;
    MockAnswerRouterV2 private mock;
    Weather private weather;
    bytes32 private id;

    function setUp() public {
        token = new TestToken();
        mock = new MockAnswerRouterV2(address(token), FEE);
        weather = new Weather(mock);
        token.mint(address(weather), FEE);
        id = weather.check(bytes32(0), "The streets are wet.");
    }

    function test_yesMeansRain() public {
        mock.answer(id, AnswerStatus.DECIDED, 1, "");
        assert(weather.rained());
    }

    function test_aRefundReachesTheReceiver() public {
        vm.warp(block.timestamp + 601);
        mock.refund(id);
        assert(weather.lastStatus() == AnswerStatus.REFUNDED);
        assert(token.balanceOf(address(weather)) == FEE);
    }

    function test_aFailedCallbackIsRepeated() public {
        weather.setPaused(true);
        mock.answer(id, AnswerStatus.DECIDED, 1, "");
        assert(mock.isCallbackDue(id));
        weather.setPaused(false);
        mock.repeatCallback(id);
        assert(weather.rained());
    }
}
