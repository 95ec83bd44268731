// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {
    Accept,
    BatchItem,
    Fail,
    JobCard,
    JobOutcome,
    Offer,
    Order,
    Payment,
    ShownJob,
    WorkCommit
} from "./AssayTypes.sol";
import {IJobBook} from "./IJobBook.sol";

/// @title Opening, expiring and settling jobs
interface IJobEntry is IJobBook {
    /// @notice Creates a FUNDED job and moves the Order's amount into escrow. Anyone may call; the consumer authorises
    /// the payment.
    /// @dev Reverts if new jobs are paused, the Order is already used, expired or outside the market's limits, or the
    /// payment fails. An EIP3009 payment needs an authorisation whose nonce is the Order's digest. A PRIOR_BALANCE
    /// payment needs enough credit, and the consumer must be the caller or have signed the Order (ECDSA or ERC-1271).
    function fund(Order calldata order, Payment calldata payment) external returns (uint64 jobId);

    /// @notice Assigns an Offer to a funded job that has `amount` in escrow. Anyone may call if the Order specifies the
    /// Offer. Otherwise only the Order's matcher may call. The job becomes ASSIGNED for acceptWindowS and counts
    /// towards the device's volume and concurrency limits. The price stays in escrow, and the excess is credited to the
    /// consumer.
    /// @dev Reverts unless the job is FUNDED, holds `amount` and is within its deadline. Reverts unless the Order
    /// permits the Offer and a registered, active device signed the Offer. Also reverts if a check of the Offer's unit,
    /// expiry, nonce, price, class, regions, grade, run window, volume or concurrency fails.
    function join(
        Order calldata order,
        uint8 attempt,
        uint96 amount,
        Offer calldata offer,
        bytes calldata offerSignature
    ) external;

    /// @notice Combines `fund` and `join`, with the caller restriction of `join` and the reverts of both. The payment
    /// methods PRIOR_BALANCE and DEPOSIT collect only the price, so the balance need not cover the Order's amount.
    function open(Order calldata order, Payment calldata payment, Offer calldata offer, bytes calldata offerSignature)
        external
        returns (uint64 jobId);

    /// @notice Combines `open` and `accept`, with their caller restriction and reverts. The job becomes RUNNING
    /// (JobOpened). The Offer needs no signature, because the device's Accept covers its hash.
    function openAccepted(
        Order calldata order,
        Payment calldata payment,
        Offer calldata offer,
        bytes32 inputRoot,
        bytes calldata acceptSignature
    ) external returns (uint64 jobId);

    /// @notice Runs `openAccepted` for several prepaid Orders (lane PRIOR_BALANCE) and one Offer. The caller must be
    /// allowed to `join` every Order. An Order is skipped (OrderSkipped) if it was consumed, its consumer's signature
    /// or payment fails, or the device has reached its concurrency or volume limit.
    /// @dev Any other failed check of `openAccepted`, or another lane, reverts the whole batch.
    /// @return opened the number of jobs opened
    function openBatch(BatchItem[] calldata items, Offer calldata offer) external returns (uint256 opened);

    /// @notice Submits the device's Accept(jobId, orderHash, offerHash, inputRoot). Anyone may call. The job becomes
    /// RUNNING for runWindowS, the provider's stake is locked, and the current epoch is recorded.
    /// @dev Reverts unless the job is ASSIGNED and within its deadline, the card matches, the job's device signed and
    /// is still active, and the provider has enough free stake.
    function accept(
        Order calldata order,
        uint8 attempt,
        bytes32 offerHash,
        JobCard calldata card,
        bytes32 inputRoot,
        bytes calldata deviceSignature
    ) external;

    /// @notice Applies the timeout of each listed job. Anyone may call, even during a pause.
    /// FUNDED and ASSIGNED jobs become EXPIRED. A RUNNING job becomes REFUNDED, and its provider pays a penalty. A
    /// COMMITTED job is extended once, and becomes REFUNDED on its second timeout. Every job that ends is refunded. An
    /// accepted job keeps its remaining lock until liabilityWindowS after the deadline (LockHeld).
    /// @dev Reverts if any job is in another state, does not match its card, or is not past its deadline. For a
    /// retryable ASSIGNED job, callers other than the consumer must also wait retryGraceS.
    function expire(ShownJob[] calldata jobs) external;

    /// @notice Applies a report's verdicts (packed, 53 bytes each), each with its JobCard (packed, 89 bytes). Only
    /// Settlement may call, and Settlement checks both lengths. A valid verdict makes its job REPORTED. An invalid
    /// verdict emits VerdictSkipped and never reverts the call. After the job's deadline or refund, only a FRAUD
    /// verdict is accepted, and only up to `liableUntil`.
    /// @return applied bit k is set if verdict k was applied to a job that still had its escrow
    /// @return wrongCards bit k is set if verdict k was skipped because its card does not match the job
    function reportVerdicts(uint64 epoch, bytes calldata verdicts, bytes calldata cards)
        external
        returns (uint256 applied, uint256 wrongCards);

    /// @notice Moves `amount`, which Settlement has released to `account`, from the market's funds to that account's
    /// vault credit. Only Settlement may call.
    /// @dev Reverts if `account` is zero or `amount` exceeds the market's balance in the vault.
    function payOut(address account, uint256 amount) external;

    /// @notice Marks a FRAUD job as slashed. Only Settlement may call.
    /// @dev Reverts unless the job is REPORTED as FRAUD, matches the card and outcome, is past challengeUntil, and is
    /// not yet marked.
    function takeFraud(uint64 jobId, JobCard calldata card, JobOutcome calldata outcome) external;
}

/// @title Advancing and ending jobs, pausing, and views
interface IJobExits is IJobBook {
    /// @notice Returns the market's immutable parameters.
    function params() external view returns (Params memory);
    /// @notice Returns whether new jobs are paused.
    function newJobsPaused() external view returns (bool);
    /// @notice Returns the last second of the pause, or a past time if there is no pause.
    function pausedUntil() external view returns (uint40);
    /// @notice Returns the epoch whose committee is assigned to newly accepted jobs.
    function epoch() external view returns (uint64);

    /// @notice Returns the Order's EIP-712 digest in this contract's domain.
    function hashOrder(Order calldata order) external view returns (bytes32);
    /// @notice Returns the Offer's EIP-712 digest in this contract's domain.
    function hashOffer(Offer calldata offer) external view returns (bytes32);
    /// @notice Returns the Accept's EIP-712 digest in this contract's domain.
    function hashAccept(Accept calldata message) external view returns (bytes32);
    /// @notice Returns the WorkCommit's EIP-712 digest in this contract's domain.
    function hashWorkCommit(WorkCommit calldata message) external view returns (bytes32);
    /// @notice Returns the Fail's EIP-712 digest in this contract's domain.
    function hashFail(Fail calldata message) external view returns (bytes32);
    /// @notice Returns the job id of an attempt at an Order. Attempts start at 1.
    function jobIdOf(bytes32 orderHash, uint8 attempt) external pure returns (uint64);

    /// @notice Returns a job's stored data. The state is NONE for an unknown id.
    function job(uint64 jobId) external view returns (JobView memory);
    /// @notice Returns the last second at which a FRAUD verdict is accepted for the job. Returns 0 if the device has
    /// not accepted the job, the job has a verdict, or its locked stake was released.
    function liableUntil(uint64 jobId) external view returns (uint40);
    /// @notice Returns whether `card` matches the job's stored hash. Always false from REPORTED on.
    function isBoundTo(uint64 jobId, JobCard calldata card) external view returns (bool);
    /// @notice Returns whether `card` and `outcome` match the job's stored hash. Always false before REPORTED.
    function isReportedAs(uint64 jobId, JobCard calldata card, JobOutcome calldata outcome) external view returns (bool);
    /// @notice Returns the stake that a job of this price locks.
    function lockOf(uint96 price) external view returns (uint96);
    /// @notice Returns the seconds from report to finality for a job of this price.
    function challengeWindowOf(uint96 price) external view returns (uint32);
    /// @notice Returns the sum of the prices of all jobs ever assigned to the device. It never decreases.
    function volumeOf(address device) external view returns (uint96);
    /// @notice Returns the number of the device's assigned, unfinished jobs.
    function activeJobs(address device) external view returns (uint16);
    /// @notice Returns the device's nonce floor. Offers with a lower nonce are invalid.
    function nonceFloor(address device) external view returns (uint64);

    /// @notice Posts the device's WorkCommit on chain, for use if the oracles do not report. Anyone may call. The job
    /// becomes COMMITTED for reportWindowS.
    /// @dev Reverts unless the job is RUNNING and within its deadline, and `card` matches the job. Also reverts unless
    /// the job's device signed the message, and the message contains that device's address and the Order's specHash.
    function postCommit(
        Order calldata order,
        bytes32 offerHash,
        JobCard calldata card,
        WorkCommit calldata message,
        bytes calldata deviceSignature
    ) external;

    /// @notice Submits the device's signed report that it cannot finish the job. Anyone may call. The job becomes
    /// REFUNDED without a penalty, and the provider's stake stays locked for liabilityWindowS (LockHeld).
    /// @dev Reverts unless the job is RUNNING or COMMITTED and within its deadline, the card matches, and the job's
    /// device signed.
    function fail(uint64 jobId, JobCard calldata card, bytes32 reasonHash, bytes calldata deviceSignature) external;

    /// @notice Frees the stake locks of refunded jobs after their liability windows (LockReleased). Anyone may call,
    /// even during a pause. Jobs without such a lock are skipped.
    /// @dev Reverts if a job with such a lock does not match its card or is not past `liableUntil`.
    function releaseLocks(ShownJob[] calldata jobs) external;

    /// @notice Cancels a job and refunds its escrow. Only the consumer may call.
    /// @dev Reverts unless the job is FUNDED or ASSIGNED and within its deadline, and the card matches.
    function cancel(uint64 jobId, JobCard calldata card) external;

    /// @notice Expires an attempt that the device did not accept, and moves its escrow to the next attempt, which is
    /// FUNDED until orderDeadline. Anyone may call, even during a pause.
    /// @dev Reverts unless the job is ASSIGNED, retryable and past its deadline, the card matches, and orderDeadline
    /// has not passed.
    function retry(Order calldata order, uint8 attempt, bytes32 offerHash, JobCard calldata card)
        external
        returns (uint64 nextJobId);

    /// @notice Invalidates the device's Offers with a nonce below `floor`. Only the device or its provider may call.
    /// @dev Reverts if the device is not registered or `floor` is not above the current floor.
    function raiseNonceFloor(address device, uint64 floor) external;

    /// @notice Pauses new jobs for 7 days. Existing jobs, refunds and payouts are never paused. Only the governor or
    /// the guardian may call. The governor may renew a pause at any time.
    /// @dev Reverts for the guardian unless the last pause ended more than 7 days ago.
    function pauseNewJobs() external;
    /// @notice Ends the current pause, if any. Only the governor may call.
    function resumeNewJobs() external;
}

/// @title The lifecycle of a fixed-price job, from funding to verdict
/// @notice A job is one attempt at one Order. Its id is the low 63 bits of `uint256(keccak256(orderHash ‖
/// uint256(attempt)))`, so it is known before the transaction. A used id records that the Order was consumed. Ids with
/// bit 63 set belong to the market for metered jobs.
///
/// Every unfinished state has one deadline. Up to and including the deadline, only regular transitions are allowed.
/// After the deadline, only a timeout transition (`expire` or `retry`) is allowed, and anyone may trigger it. The one
/// exception is a FRAUD verdict, which a provider cannot avoid by ending the job: see `liableUntil`.
///
/// A job occupies one storage slot: state, flags, deadline, epoch and a *binding*. The binding is 176 bits of the hash
/// of the JobCard (packed, 89 bytes), or from REPORTED on, of the card and the JobOutcome (packed, 139 bytes). Callers
/// supply the card with each call. Finding two cards with the same binding takes about 2^88 hashes.
///
/// All job funds stay in this contract's vault ledger until they are claimed. Settlement decides who receives them.
///
/// Constructor: `JobMarket(address vault, address stake, address devices, address committee, address settlement,
/// address governor, address guardian, Params params, uint32 liabilityWindowS)`; guardian may be 0.
interface IJobMarket is IJobEntry, IJobExits {}
