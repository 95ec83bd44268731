// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title A feed with the functions of Chainlink's AggregatorV3Interface, and a read that checks the age
interface IAggregatorFeed {
    /// @notice The feed has no value for `roundId`. A `roundId` of 0 can mean that the feed has never had a value.
    error NoData(uint80 roundId);
    /// @notice The latest value is `ageS` seconds old, which exceeds the caller's limit `maxAgeS`.
    error StaleAnswer(uint256 ageS, uint256 maxAgeS);

    /// @notice The number of decimals in the feed's values.
    function decimals() external view returns (uint8);
    /// @notice The feed's name.
    function description() external view returns (string memory);
    /// @notice The version of the feed's implementation, which is 1.
    function version() external view returns (uint256);

    /// @notice The value and timestamps of `round`. Both returned ids equal `round`. Reverts if the round has no value.
    function getRoundData(uint80 round)
        external
        view
        returns (uint80 roundId, int256 answer, uint256 startedAt, uint256 updatedAt, uint80 answeredInRound);

    /// @notice The latest round that has a value, however old it is. Reverts if the feed has never had a value.
    function latestRoundData()
        external
        view
        returns (uint80 roundId, int256 answer, uint256 startedAt, uint256 updatedAt, uint80 answeredInRound);

    /// @notice The value of `latestRoundData`, for readers of Chainlink's older interface. Reverts if there is none.
    function latestAnswer() external view returns (int256 answer);

    /// @notice The latest value. Reverts if there is none, or if its `updatedAt` is more than `maxAgeS` seconds ago.
    function freshAnswer(uint256 maxAgeS) external view returns (int256 answer);
}
