// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {DisputedJob} from "./IDisputable.sol";

/// @title The dispute functions that Settlement requires of a market
/// @notice `shown` is the encoded job data that the caller supplies. It begins with the job's id, and each market
/// defines the rest. For the JobMarket it is abi.encode(uint64 jobId, JobCard, JobOutcome).
interface ISettledMarket {
    /// @notice Returns the job and its verdict. Reverts if `shown` is malformed or does not match the stored job.
    function disputedJob(bytes calldata shown) external view returns (DisputedJob memory);

    /// @notice Returns the escrow and the stake that back a verdict on `price`.
    /// @return escrow `price`, or 0 if the job had been refunded before the verdict
    /// @return lock the provider's stake that is locked for the verdict: lockOf(price), less any earlier penalty
    function collateralOf(uint64 jobId, uint96 price) external view returns (uint96 escrow, uint96 lock);

    /// @notice Marks the job DISPUTED until resolveUntil. Only Settlement may call it. Reverts unless `shown` matches,
    /// the job is REPORTED (or CHECKPOINTED, if metered), and now ≤ challengeUntil < resolveUntil.
    /// @return job the job with the disputed verdict
    function openDispute(bytes calldata shown, uint40 resolveUntil) external returns (DisputedJob memory job);

    /// @notice Ends a dispute. If the code and pay are unchanged, or with `overdue`, the verdict is upheld and the job
    /// returns to its earlier state. Otherwise the job is REPORTED with the ruling, which is final immediately
    /// (challengeUntil = now − 1). If the ruling overturns the verdict to FRAUD, the job is marked as slashed, and the
    /// caller must slash the provider in the same call. An overturned FRAUD of a refunded job becomes FAILED,
    /// regardless of the ruling. Only Settlement may call it. Reverts unless `shown` matches, the job is DISPUTED, an
    /// overturning `code` is valid with `paid`, and, with `overdue`, now > resolveUntil.
    /// @return job the job with the resulting verdict
    function resolveDispute(bytes calldata shown, uint8 code, uint96 paid, bool overdue)
        external
        returns (DisputedJob memory job);
}

/// @title The verdict functions that Settlement requires of the metered market
interface IMeteredMarket is ISettledMarket {
    /// @notice The funds and the stake lock that one verdict adds to Settlement's buckets.
    struct Moved {
        address consumer;
        address provider;
        uint96 paid; // the provider's pay from this verdict alone, before the fee
        uint96 refunded;
        uint96 lock; // the provider's stake to unlock when the bucket is claimed
        uint96 value; // the amount at risk, which determines the challenge window
    }

    /// @notice Like IJobMarket.reportVerdicts, for job ids with bit 63 set. Each job's entry in `cards` has 89 bytes,
    /// whose meaning the market defines. Before returning, the market must move all pay and refunds to the
    /// *JobMarket's* ledger (vault.moveLedger), from which claims are paid. Reverts unless Settlement calls it.
    function reportVerdicts(uint64 epoch, bytes calldata verdicts, bytes calldata cards)
        external
        returns (Moved[] memory moved, uint256 wrongCards);

    /// @notice Marks a FRAUD verdict as slashed. The caller must then slash the provider as for a fixed-price job, with
    /// the lock from `collateralOf`. Only Settlement may call it. Reverts unless `shown` matches, the job is REPORTED
    /// as FRAUD, challengeUntil has passed, and the job has not been slashed.
    function takeFraud(bytes calldata shown) external returns (DisputedJob memory job);
}
