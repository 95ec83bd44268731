// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {RewardDistributor} from "./RewardDistributor.sol";

/// @title The RewardDistributor for sponsored rewards. The SponsorPool acts as its governor and its fee router.
contract SponsorDistributor is RewardDistributor {
    constructor(address vault_, address pool, address publisher_, uint32 rootDelayS_)
        RewardDistributor(vault_, pool, pool, publisher_, EMISSION_BPS_MAX, rootDelayS_)
    {}
}
