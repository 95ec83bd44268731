// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {JobState, SkipReason} from "./AssayTypes.sol";

/// @title Parameters, views, errors and events shared by all parts of the JobMarket
interface IJobBook {
    /// @notice The market's immutable parameters, in the order of the constructor's encoding.
    struct Params {
        /// @dev Stake locked when the device accepts a job, in basis points of the price, rounded up. May exceed
        /// 10,000.
        uint32 lockBps;
        /// @dev Stake slashed for FRAUD, in 1/10,000 of the price, rounded up; at least lockBps. The part above the
        /// lock is taken from free and unbonding stake, as far as available.
        uint32 slashBps;
        /// @dev Stake taken if a running job times out, in 1/10,000 of the price; never more than the lock.
        uint32 penaltyBps;
        /// @dev Fee deducted from the provider's pay, in basis points, rounded down; at most 10,000.
        uint16 feeBps;
        /// @dev Minimum seconds from report to finality; > 0.
        uint32 challengeWindowS;
        /// @dev Maximum seconds from report to finality.
        uint32 challengeWindowMaxS;
        /// @dev Price in token base units up to which the minimum window applies; > 0. Above it, the window grows in
        /// proportion to the price, up to the maximum.
        uint96 challengeValue;
        /// @dev Length in seconds of a settlement bucket, the period by which payouts are grouped; at least
        /// challengeWindowMaxS. Payouts become claimable at multiples of this length.
        uint32 bucketS;
        /// @dev Seconds added to a COMMITTED job's deadline on its first timeout; > 0.
        uint32 reportExtensionS;
        /// @dev Seconds after acceptUntil during which only the consumer may `expire` a retryable job. Other callers
        /// can only `retry` it.
        uint32 retryGraceS;
        /// @dev Bounds in seconds on each of an Order's acceptWindowS, runWindowS and reportWindowS.
        uint32 windowMinS;
        uint32 windowMaxS;
        /// @dev Seconds from funding to the latest allowed orderDeadline.
        uint32 orderWindowMaxS;
        /// @dev Upper limit on an Order's attemptsMax.
        uint8 attemptsMaxMax;
        /// @dev Maximum compensation to the consumer for one job, in token base units.
        uint96 compensationCap;
    }

    /// @notice A job's stored data.
    struct JobView {
        JobState state; // FINAL if the job is REPORTED and its challenge window has passed
        uint40 deadline; // the current state's deadline; after LockHeld, the end of the liability window
        uint64 epoch; // epoch of the committee that reports on the job; 0 before RUNNING
        uint176 binding; // truncated hash of the JobCard; from REPORTED on, of the JobCard and JobOutcome
        bool retryable; // the Order has attempts left and does not specify a single Offer
        bool extended; // the COMMITTED deadline was extended, which happens at most once
        bool fraud; // reported as FRAUD
        bool slashed; // the provider was slashed for that FRAUD
    }

    /// @notice The caller is not the governor.
    error NotGovernor(address got, address want);
    /// @notice The caller is not the Settlement contract.
    error NotSettlement(address got, address want);
    /// @notice The caller is not the job's consumer.
    error NotConsumer(address got, address want);
    /// @notice The caller is not the Order's matcher, the account that may choose its Offer.
    error NotMatcher(address got, address want);
    /// @notice The caller is not the OracleCommittee.
    error NotCommittee(address got, address want);
    /// @notice The caller is neither the governor nor the guardian, so it cannot pause new jobs.
    error MayNotPause(address got);
    /// @notice The guardian tried to pause within 7 days of the end of the last pause. It may pause after time `want`.
    error PausedTooRecently(uint256 got, uint256 want);
    /// @notice The epoch is not later than the current one, or is too large.
    error WrongEpoch(uint64 got, uint64 want);
    /// @notice The device is not registered, or the caller is neither the device nor its provider.
    error NotDeviceOwner(address got);
    /// @notice A required address is zero.
    error ZeroAddress();
    /// @notice The parameter `what` is outside its range.
    error ParamOutOfRange(string what, uint256 got, uint256 min, uint256 max);
    /// @notice New jobs are paused. Existing jobs, refunds and payouts continue. Try again later.
    error NewJobsArePaused();
    /// @notice This Order already opened job `jobId`. Sign a new Order with another salt.
    error OrderConsumed(uint64 jobId);
    /// @notice The Order's payment method (`lane`) is unknown, or is not PRIOR_BALANCE in a call of `openBatch`.
    error UnsupportedLane(uint8 got);
    /// @notice The Offer is not fixed-price. Use the RateMarket for metered offers.
    error UnsupportedUnit(uint8 got);
    /// @notice The Order's verification grade is outside the range 1 (attested) to 5 (accepted).
    error UnknownGrade(uint8 got);
    /// @notice The Order specifies neither an Offer nor a matcher (an account that may choose the Offer).
    error NobodyMayJoin();
    /// @notice The Order's attemptsMax is 0 or greater than `max`.
    error WrongAttempts(uint8 got, uint8 max);
    /// @notice The market's fee exceeds the Order's limit, in basis points. Sign a higher feeBpsMax.
    error FeeAboveBound(uint16 got, uint16 max);
    /// @notice The Order's amount or the Offer's price is zero.
    error ZeroAmount();
    /// @notice One of the Order's windows, in seconds, is outside of the market's bounds.
    error WindowOutOfRange(uint32 got, uint32 min, uint32 max);
    /// @notice The Order's deadline is later than `max` (chain time, seconds). Sign an earlier one.
    error DeadlineTooFar(uint40 got, uint256 max);
    /// @notice The deadline for this call has passed.
    error DeadlinePassed(uint256 got, uint40 want);
    /// @notice The deadline `want` has not passed yet.
    error DeadlineNotPassed(uint256 got, uint256 want);
    /// @notice The job's state does not allow this call. State 0 means that the job does not exist.
    error WrongState(uint64 jobId, JobState got);
    /// @notice The supplied JobCard or JobOutcome does not match the stored job, its Order or its Offer.
    error WrongBinding(uint64 jobId);
    /// @notice The Order has no valid ECDSA or ERC-1271 signature of `consumer`.
    error WrongConsumerSignature(address consumer);
    /// @notice The signer is `got` instead of `want`. Check the key, the signed values, the contract and the chain.
    error WrongSigner(address got, address want);
    /// @notice The supplied Offer is not the one that the Order specifies (hash `want`).
    error WrongOffer(bytes32 got, bytes32 want);
    /// @notice The Offer expired at `want` (chain time, seconds). Ask the provider for a new one.
    error OfferExpired(uint256 got, uint40 want);
    /// @notice The Offer was withdrawn: its nonce is below the device's minimum valid nonce. Request a new Offer.
    error OfferWithdrawn(uint64 got, uint64 floor);
    /// @notice The Offer's price exceeds the Order's priceMax or its amount.
    error PriceTooHigh(uint96 got, uint96 max);
    /// @notice The device's class is not the one that the Order or Offer names.
    error WrongDeviceClass(bytes32 got, bytes32 want);
    /// @notice The Order and the Offer have no region in common. Both arguments are bit sets.
    error NoCommonRegion(uint32 offered, uint32 ordered);
    /// @notice The Offer does not support the Order's verification grade. `grades` is the bit set of supported grades.
    error GradeNotOffered(uint8 grade, uint8 grades);
    /// @notice The Order's runWindowS is outside the durations that the Offer allows, in seconds.
    error RunWindowNotOffered(uint32 got, uint32 min, uint32 max);
    /// @notice The total price of all jobs ever assigned to the device would exceed the Offer's volumeMax.
    error OfferVolumeExceeded(uint256 got, uint96 max);
    /// @notice The device would run more jobs at once than its Offer allows. Wait, or use another device.
    error DeviceBusy(uint256 got, uint16 max);
    /// @notice The device is not registered, or was deactivated.
    error DeviceNotActive(address device);
    /// @notice The signer is not the job's device.
    error WrongDevice(address signer, uint40 got, uint40 want);
    /// @notice The WorkCommit's specHash differs from the Order's.
    error WrongSpec(bytes32 got, bytes32 want);
    /// @notice The new nonce floor (minimum valid Offer nonce) is not above the current floor.
    error FloorNotRaised(uint64 got, uint64 floor);
    /// @notice The job cannot be retried, only refunded: its Order has no attempts left or specifies a single Offer.
    error NoAttemptLeft(uint64 jobId);
    /// @notice The job's last verdict is not FRAUD, so there is nothing to slash.
    error NotFraud(uint64 jobId);
    /// @notice The provider was already slashed for this job.
    error AlreadySlashed(uint64 jobId);
    /// @notice The dispute's deadline is not later than the end of the challenge window.
    error ResolveTooEarly(uint40 got, uint40 challengeUntil);
    /// @notice The ruling's verdict code is unknown, or `paid` is not a valid amount for that code.
    error WrongRuling(uint8 code, uint96 paid);

    /// @notice A job was created for attempt number `attempt` of the Order, with `amount` in escrow. `deadline` is the
    /// Order's orderDeadline.
    event JobFunded(
        uint64 indexed jobId,
        bytes32 indexed orderHash,
        address indexed consumer,
        uint96 amount,
        uint8 attempt,
        uint40 deadline
    );
    /// @notice An Offer was assigned to the job. If the escrow exceeded the price, JobRefunded follows for the excess.
    event JobAssigned(
        uint64 indexed jobId,
        bytes32 indexed offerHash,
        address indexed device,
        address provider,
        uint40 deviceIndex,
        uint96 price,
        uint40 acceptUntil
    );
    /// @notice A job was funded, assigned and accepted in one call, as its Order's first attempt. This event replaces
    /// JobFunded, JobAssigned and JobAccepted. The committee of `epoch` reports on the job. The locked stake is
    /// ceil(price·lockBps/10,000).
    event JobOpened(
        uint64 indexed jobId,
        bytes32 indexed orderHash,
        address indexed consumer,
        bytes32 offerHash,
        address device,
        address provider,
        uint40 deviceIndex,
        uint96 price,
        uint64 epoch,
        uint40 runUntil,
        bytes32 inputRoot
    );
    /// @notice `openBatch` skipped an Order: it was already consumed, its consumer's signature or payment failed, or
    /// the device reached its concurrency or volume limit.
    event OrderSkipped(uint64 indexed jobId);
    /// @notice The device accepted the job, and `lock` of the provider's stake is locked. The committee of `epoch`
    /// reports on the job.
    event JobAccepted(
        uint64 indexed jobId, address indexed device, uint64 epoch, uint96 lock, uint40 runUntil, bytes32 inputRoot
    );
    /// @notice The device's WorkCommit was posted; commitHash is its digest.
    event WorkCommitted(
        uint64 indexed jobId,
        address indexed device,
        bytes32 commitHash,
        bytes32 workRoot,
        bytes32 plaintextRoot,
        bytes32 ciphertextRoot,
        uint40 reportUntil
    );
    /// @notice The deadline of a COMMITTED job was extended. This happens at most once.
    event ReportTimeExtended(uint64 indexed jobId, uint40 reportUntil);
    /// @notice The oracle committee's verdict was applied. `paid` is the provider's pay before the fee, and the rest of
    /// the price is the consumer's refund. Settlement holds both until at least challengeUntil.
    event JobReported(uint64 indexed jobId, uint8 code, uint96 paid, uint40 challengeUntil, bytes32 resultHash);
    event VerdictSkipped(uint64 indexed jobId, SkipReason reason);
    /// @notice `amount` moved from escrow to the consumer's credit. In `retry` it funds the next attempt instead, whose
    /// JobFunded follows in the same transaction.
    event JobRefunded(uint64 indexed jobId, address indexed consumer, uint96 amount);
    /// @notice The job timed out in state `from`.
    event JobExpired(uint64 indexed jobId, JobState from);
    event JobCancelled(uint64 indexed jobId);
    /// @notice The device reported that it cannot finish the job.
    event JobFailed(uint64 indexed jobId, bytes32 reasonHash);
    /// @notice A running job timed out, and `taken` was deducted from the provider's stake.
    event JobPenalised(uint64 indexed jobId, address indexed provider, uint96 taken);
    /// @notice The job ended without a verdict. Up to and including `liableUntil`, the provider's stake stays locked
    /// and a FRAUD verdict is still accepted. A FRAUD verdict then moves no escrow, because the consumer was already
    /// refunded.
    event LockHeld(uint64 indexed jobId, uint40 liableUntil);
    /// @notice The liability window passed without a FRAUD verdict, and the stake lock was freed.
    event LockReleased(uint64 indexed jobId);
    event NonceFloorRaised(address indexed device, uint64 floor);
    /// @notice New jobs are paused up to and including `until`.
    event NewJobsPaused(uint40 until);
    event NewJobsResumed();
    /// @notice The committee of `epoch` reports on jobs that are accepted from this event on.
    event EpochTaken(uint64 epoch);

    /// @notice Returns the TokenVault.
    function vault() external view returns (address);
    /// @notice Returns the StakeManager.
    function stake() external view returns (address);
    /// @notice Returns the DeviceRegistry.
    function devices() external view returns (address);
    /// @notice Returns the OracleCommittee, which announces new epochs.
    function committee() external view returns (address);
    /// @notice Returns the Settlement contract.
    function settlement() external view returns (address);
    /// @notice Returns the governor, which may pause and resume new jobs.
    function governor() external view returns (address);
    /// @notice Returns the guardian, which may also pause new jobs, or 0 if there is none.
    function guardian() external view returns (address);
    /// @notice Returns the liability window: the seconds after a `fail` call or a missed deadline during which a FRAUD
    /// verdict is still accepted. It is never 0.
    function liabilityWindowS() external view returns (uint32);
}
