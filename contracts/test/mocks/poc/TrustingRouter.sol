// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IAssayCallback, JobOutcome} from "../../../src/interfaces/ICallbackRouter.sol";

/// @title The mistake: a delivery counts as done whatever gas the caller left for it
contract TrustingRouter {
    mapping(uint64 jobId => bool) public isDelivered;

    function deliver(address callee, uint64 jobId, uint256 gasOrdered) external returns (bool done) {
        require(!isDelivered[jobId], "delivered");
        isDelivered[jobId] = true;
        bytes memory message = abi.encodeCall(IAssayCallback.onAssayResult, (jobId, 0, JobOutcome(1, 0, 0, 0), 0, 0));
        assembly ("memory-safe") {
            done := call(gasOrdered, callee, 0, add(message, 32), mload(message), 0, 0)
        }
    }
}
