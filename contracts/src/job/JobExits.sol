// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {JobBook} from "./JobBook.sol";
import {JobDisputes} from "./JobDisputes.sol";
import {JobRunning} from "./JobRunning.sol";
import {JobSwitches} from "./JobSwitches.sol";
import {JobViews} from "./JobViews.sol";

/// @title The JobMarket functions that do not fit into its code size limit of 24,576 bytes
/// @dev The JobMarket deploys this contract in its constructor, with the same wiring and parameters, and runs it by
/// delegatecall. It therefore uses the market's storage, address and EIP-712 domain (EIP712 recomputes the domain if
/// the address differs). Both contracts have JobBook's storage layout and add no variables. A direct call works on this
/// contract's own empty storage, and no other module authorises this address.
contract JobExits is JobRunning, JobViews, JobSwitches, JobDisputes {
    constructor(Wiring memory wiring, Params memory params_, uint32 liabilityWindowS_)
        JobBook(wiring, params_, liabilityWindowS_)
    {}
}
