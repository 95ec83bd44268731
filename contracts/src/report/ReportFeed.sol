// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {INetworkReports} from "../interfaces/INetworkReports.sol";
import {AggregatorFeed} from "./AggregatorFeed.sol";
import {Clones} from "@openzeppelin/contracts/proxy/Clones.sol";

/// @title One feed of NetworkReports
/// @notice Each feed is a minimal proxy of this contract, with the feed's index appended to its code. Each round is one
/// hourly report. `startedAt` and `updatedAt` are the start and the end of the reported hour.
contract ReportFeed is AggregatorFeed {
    /// @notice The NetworkReports contract that deployed this feed and stores its values.
    INetworkReports public immutable reports = INetworkReports(msg.sender);

    function decimals() external view returns (uint8) {
        return reports.feedAt(_index()).decimals;
    }

    function description() external view returns (string memory) {
        return reports.feedAt(_index()).name;
    }

    function _latestRound() internal view override returns (uint80) {
        return reports.feedAt(_index()).latestRound;
    }

    function _round(uint80 round) internal view override returns (int256, uint256, uint256) {
        return reports.valueAt(_index(), round);
    }

    function _index() private view returns (uint8) {
        return uint8(Clones.fetchCloneArgs(address(this))[0]);
    }
}
