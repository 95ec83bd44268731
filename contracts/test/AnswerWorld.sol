// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {AnswerStatus, Question} from "../src/answer/kit/IAnswerRouter.sol";
import {Questions} from "../src/answer/kit/Questions.sol";
import {IAnswerDelivery} from "../src/interfaces/IAnswerDelivery.sol";
import {IOracleStake} from "../src/interfaces/IOracleStake.sol";
import {World} from "./World.sol";

/// @title The world with an AnswerRouter, which the consumer has approved
abstract contract AnswerWorld is World {
    bytes32 internal constant MODEL = keccak256("a model");
    uint32 internal constant PROVIDER_FEE = 30_000;
    uint32 internal constant TIMEOUT_S = 600;

    IAnswerDelivery internal router;

    function setUp() public virtual override {
        super.setUp();
        IOracleStake.Params memory staking = IOracleStake.Params(50e6, 4e6, 6 days, 1 days, 1 hours, 1 days);
        address oracleStake =
            deploy("OracleStake.sol:OracleStake", abi.encode(vault, committee, insurance, court, staking));
        IAnswerDelivery.Terms memory terms = IAnswerDelivery.Terms(10_000, 10, 100_000, PROVIDER_FEE, TIMEOUT_S);
        router = IAnswerDelivery(deploy(_artifact(), abi.encode(dollar, committee, oracleStake, governor.addr, terms)));
        vm.prank(consumer.addr);
        dollar.approve(address(router), type(uint256).max);
    }

    /// @dev The router under test.
    function _artifact() internal pure virtual returns (string memory) {
        return "AnswerRouter.sol:AnswerRouter";
    }

    function _yesOrNo() internal pure returns (Question memory) {
        return Questions.yesOrNo(MODEL, "Is it wet?");
    }

    function _ask(Question memory question) internal returns (bytes32) {
        vm.prank(consumer.addr);
        return router.ask(question);
    }

    function _decided(bytes32 id, int256 number) internal view returns (IAnswerDelivery.Outcome memory) {
        return IAnswerDelivery.Outcome(id, AnswerStatus.DECIDED, number, "", matcher.addr);
    }

    function _signed(IAnswerDelivery.Outcome memory outcome) internal view returns (bytes memory) {
        return _quorum(router.digestOf(outcome), _firstQuorum());
    }

    function _deliver(IAnswerDelivery.Outcome memory outcome) internal {
        router.deliver(outcome, _firstQuorum(), _signed(outcome));
    }

    function _status(bytes32 id) internal view returns (uint256) {
        return uint256(router.answerOf(id).status);
    }
}
