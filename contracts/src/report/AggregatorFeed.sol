// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IAggregatorFeed} from "../interfaces/IAggregatorFeed.sol";

/// @title The reading functions that all feeds share
abstract contract AggregatorFeed is IAggregatorFeed {
    function version() external pure returns (uint256) {
        return 1;
    }

    function latestRoundData() external view returns (uint80, int256, uint256, uint256, uint80) {
        return getRoundData(_latestRound());
    }

    function latestAnswer() external view returns (int256 answer) {
        (, answer,,,) = getRoundData(_latestRound());
    }

    function freshAnswer(uint256 maxAgeS) external view returns (int256) {
        (, int256 answer,, uint256 updatedAt,) = getRoundData(_latestRound());
        uint256 ageS = block.timestamp - updatedAt;
        if (ageS > maxAgeS) revert StaleAnswer(ageS, maxAgeS);
        return answer;
    }

    function getRoundData(uint80 round) public view returns (uint80, int256, uint256, uint256, uint80) {
        (int256 answer, uint256 startedAt, uint256 updatedAt) = _round(round);
        if (updatedAt == 0) revert NoData(round);
        return (round, answer, startedAt, updatedAt, round);
    }

    function _latestRound() internal view virtual returns (uint80);

    /// @dev `updatedAt` is 0 for a round without a value.
    function _round(uint80 round) internal view virtual returns (int256 answer, uint256 startedAt, uint256 updatedAt);
}
