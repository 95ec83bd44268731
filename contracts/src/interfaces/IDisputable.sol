// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {JobState} from "./AssayTypes.sol";

/// @notice The data of a reported job that a court needs.
struct DisputedJob {
    uint64 jobId;
    JobState state; // REPORTED, DISPUTED, or FINAL
    uint8 code; // the current verdict
    uint96 paid; // gross pay under that verdict, in token base units
    uint96 price; // the most that any verdict may pay
    address consumer;
    address provider;
    uint40 deviceIndex;
    uint64 epoch; // the epoch of the committee that reported the verdict
    uint40 challengeUntil; // inclusive deadline for opening a dispute; > 0
}

/// @notice A court's decision. If `code` and `paid` equal the job's current values, the verdict is upheld.
struct Ruling {
    uint8 code;
    uint96 paid;
    address challenger; // receives the reward if the ruling is FRAUD; 0 for none
    uint96 rewardMax; // maximum reward; it is also limited to half of the slash left after compensation and burning
}

/// @title The settlement functions that a court calls
/// @notice `shown` is the encoded record of a reported job. The caller supplies it, because the job stores only a hash
/// of it (the binding). The court forwards these bytes unchanged and trusts only the settlement's response, so one
/// court serves every kind of job. Bytes that do not match the job cause a revert.
///
/// The court makes two assumptions. Safety requires that a DisputedJob describes the job correctly. Liveness requires
/// that `resolveDispute` does not revert for a ruling whose code and pay are valid for the job.
interface IDisputable {
    /// @notice The caller is not the dispute court.
    error NotCourt(address got, address want);

    /// @notice A dispute was opened. If it is unresolved after `resolveUntil`, anyone may call `expireDispute`.
    event DisputeOpened(uint64 indexed jobId, uint40 resolveUntil);
    /// @notice The dispute ended with this verdict.
    event DisputeResolved(uint64 indexed jobId, uint8 code, uint96 paid, bool upheld);

    /// @notice Returns the only account that may call `openDispute` and `resolveDispute`, or 0 if disputes are
    /// disabled.
    function court() external view returns (address);

    /// @notice Returns the job that `shown` describes. Reverts if there is no such job or it is not reported.
    function disputedJob(bytes calldata shown) external view returns (DisputedJob memory);

    /// @notice Marks a job DISPUTED until `resolveUntil`, and removes the provider's pay, the consumer's refund, the
    /// fee and the stake lock from the amounts that await finality. Only the court may call it.
    /// @dev Reverts unless the job is REPORTED (or CHECKPOINTED, if metered) and now ≤ challengeUntil < resolveUntil.
    function openDispute(bytes calldata shown, uint40 resolveUntil) external returns (DisputedJob memory);

    /// @notice Ends a dispute. Only the court may call it. An upheld verdict is restored with the same challengeUntil,
    /// so it is final at once if that time has passed. An overturning ruling sets the pay, refund and lock, and is
    /// final at once. A new FRAUD verdict is slashed in this transaction.
    /// @dev Reverts unless the job is DISPUTED and the ruling is valid for it: OK pays the price, PARTIAL pays less,
    /// and other codes pay nothing.
    /// @return rewarded the amount credited to the challenger
    function resolveDispute(bytes calldata shown, Ruling calldata ruling) external returns (uint96 rewarded);

    /// @notice Upholds the original verdict of a dispute that the court did not resolve in time. Anyone may call it.
    /// @dev Reverts unless the job is DISPUTED and resolveUntil has passed.
    function expireDispute(bytes calldata shown) external;
}
