// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title A feed with the functions of Chainlink's AggregatorV3Interface, and a read that checks the age
interface IAggregatorFeed {
    /// @notice The feed has no value for `roundId`. Round 0 means that it never had one.
    error NoData(uint80 roundId);
    /// @notice The latest value is older than the reader accepts, in seconds.
    error StaleAnswer(uint256 ageS, uint256 maxAgeS);

    function decimals() external view returns (uint8);
    function description() external view returns (string memory);
    function version() external view returns (uint256);

    function getRoundData(uint80 round)
        external
        view
        returns (uint80 roundId, int256 answer, uint256 startedAt, uint256 updatedAt, uint80 answeredInRound);

    /// @notice The latest round that has a value, however old it is.
    function latestRoundData()
        external
        view
        returns (uint80 roundId, int256 answer, uint256 startedAt, uint256 updatedAt, uint80 answeredInRound);

    /// @notice The value of `latestRoundData`, for readers of Chainlink's older interface.
    function latestAnswer() external view returns (int256 answer);

    /// @notice The latest value. Reverts if its `updatedAt` is more than `maxAgeS` seconds ago.
    function freshAnswer(uint256 maxAgeS) external view returns (int256 answer);
}
