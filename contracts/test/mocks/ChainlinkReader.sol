// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @dev Chainlink's interface. The reader below imports nothing of Assay.
interface AggregatorV3Interface {
    function decimals() external view returns (uint8);
    function description() external view returns (string memory);
    function version() external view returns (uint256);
    function getRoundData(uint80 roundId) external view returns (uint80, int256, uint256, uint256, uint80);
    function latestRoundData() external view returns (uint80, int256, uint256, uint256, uint80);
}

/// @title Reads a Chainlink feed with the checks that lending protocols commonly make
contract ChainlinkReader {
    error Unusable();

    /// @return the answer with 18 decimals
    function read(AggregatorV3Interface feed, uint256 heartbeatS) external view returns (int256) {
        (uint80 round, int256 answer, uint256 startedAt, uint256 updatedAt, uint80 answeredIn) = feed.latestRoundData();
        if (round == 0 || answeredIn < round || startedAt == 0 || startedAt > updatedAt) revert Unusable();
        if (block.timestamp - updatedAt > heartbeatS) revert Unusable();
        (, int256 again,,,) = feed.getRoundData(round);
        if (again != answer || feed.version() == 0 || bytes(feed.description()).length == 0) revert Unusable();
        return answer * int256(10 ** (18 - feed.decimals()));
    }
}
