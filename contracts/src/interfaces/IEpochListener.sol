// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title Notifies a market of committee rotations, so that it need not query the epoch for every accepted job
interface IEpochListener {
    /// @notice Assigns new jobs to committee `epoch`. Reverts unless the caller is the OracleCommittee.
    /// @dev Called in the rotation's transaction, and when a listener is added. A revert aborts the rotation, because a
    /// market left on the old epoch would accept jobs that no committee can report. Epoch 1 is not announced: listeners
    /// start with it.
    function onEpoch(uint64 epoch) external;
}
