// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {JobState, SkipReason} from "./AssayTypes.sol";

/// @title What every part of the JobMarket says: parameters, views, errors and events
interface IJobBook {
    /// @notice The market's numbers; none ever changes. In this order in the constructor.
    struct Params {
        /// @dev Stake locked at Accept, in 1/10,000 of the job's price, rounded up. May exceed 10,000.
        uint32 lockBps;
        /// @dev Stake taken for FRAUD, in 1/10,000 of the price, rounded up; at least lockBps. What exceeds the lock
        /// comes from free and unbonding stake as far as there is any.
        uint32 slashBps;
        /// @dev Stake taken where a running job's time ran out, in 1/10,000 of the price; never more than the lock.
        uint32 penaltyBps;
        /// @dev Fee out of the provider's pay, in 1/10,000, rounded down; at most 10,000.
        uint16 feeBps;
        /// @dev Least seconds from report to finality; > 0.
        uint32 challengeWindowS;
        /// @dev Most seconds from report to finality.
        uint32 challengeWindowMaxS;
        /// @dev Price in token base units up to which the least window holds; above it the window grows in proportion
        /// to the price, up to the most. > 0.
        uint96 challengeValue;
        /// @dev Grain of finality in seconds; at least challengeWindowMaxS.
        uint32 bucketS;
        /// @dev Seconds by which COMMITTED is extended, once; > 0.
        uint32 reportExtensionS;
        /// @dev Seconds after acceptUntil during which a job with attempts left can be ended by others only through
        /// `retry`.
        uint32 retryGraceS;
        /// @dev Bounds in seconds on each of an Order's acceptWindowS, runWindowS and reportWindowS.
        uint32 windowMinS;
        uint32 windowMaxS;
        /// @dev Seconds from funding to the latest allowed orderDeadline.
        uint32 orderWindowMaxS;
        /// @dev Greatest attemptsMax of an Order.
        uint8 attemptsMaxMax;
        /// @dev Greatest compensation for one job, token base units.
        uint96 compensationCap;
    }

    /// @notice What is stored of a job.
    struct JobView {
        JobState state; // with FINAL where it is that
        uint40 deadline; // of the state; after LockHeld, the end of the liability window
        uint64 epoch; // whose committee reports; 0 before RUNNING
        uint176 binding; // of the card; from REPORTED on of card and outcome
        bool retryable; // attempts left, and any offer may be joined
        bool extended; // COMMITTED had its one extension
        bool fraud; // reported as FRAUD
        bool slashed; // and slashed
    }

    /// @notice Only the governor may call this function.
    error NotGovernor(address got, address want);
    /// @notice Only the Settlement contract may call this function.
    error NotSettlement(address got, address want);
    /// @notice Only the consumer of the job may do this.
    error NotConsumer(address got, address want);
    /// @notice Only the Order's matcher may assign an Offer to it.
    error NotMatcher(address got, address want);
    /// @notice Only the OracleCommittee may announce a new epoch.
    error NotCommittee(address got, address want);
    /// @notice Only the governor or the guardian may pause new jobs.
    error MayNotPause(address got);
    /// @notice The guardian must wait after a pause for as long as a pause lasts.
    error PausedTooRecently(uint256 got, uint256 want);
    /// @notice The epoch is not later than the current one, or is too large.
    error WrongEpoch(uint64 got, uint64 want);
    /// @notice Only a registered device or its provider may call this function.
    error NotDeviceOwner(address got);
    /// @notice A contract or account is the zero address.
    error ZeroAddress();
    /// @notice The parameter `what` is outside its range.
    error ParamOutOfRange(string what, uint256 got, uint256 min, uint256 max);
    /// @notice New jobs are paused. Running jobs and exits continue. Try again later.
    error NewJobsArePaused();
    /// @notice This Order already opened job `jobId`. Sign a new Order with another salt.
    error OrderConsumed(uint64 jobId);
    /// @notice This payment lane is not supported here. A batch can be paid only from existing credit.
    error UnsupportedLane(uint8 got);
    /// @notice This market accepts only fixed-price offers. Use the RateMarket for metered offers.
    error UnsupportedUnit(uint8 got);
    /// @notice The verification grade must be from 1 (attested) to 5 (accepted).
    error UnknownGrade(uint8 got);
    /// @notice The Order names neither an offer nor a matcher.
    error NobodyMayJoin();
    /// @notice attemptsMax must be 1 to `max`.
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
    /// @notice This call is possible only after the deadline.
    error DeadlineNotPassed(uint256 got, uint256 want);
    /// @notice The job's state does not allow this call. State 0 means that the job does not exist.
    error WrongState(uint64 jobId, JobState got);
    /// @notice The card or outcome does not match the job, its Order or its Offer.
    error WrongBinding(uint64 jobId);
    /// @notice The Order has no valid ECDSA or ERC-1271 signature of `consumer`.
    error WrongConsumerSignature(address consumer);
    /// @notice The signature recovers to `got`. Check the key, the values, the contract and the chain.
    error WrongSigner(address got, address want);
    /// @notice The Order requires the Offer with hash `want`.
    error WrongOffer(bytes32 got, bytes32 want);
    /// @notice The Offer expired at `want` (chain time, seconds). Ask the provider for a new one.
    error OfferExpired(uint256 got, uint40 want);
    /// @notice The Offer's nonce is below the device's nonce floor. Ask for a new Offer.
    error OfferWithdrawn(uint64 got, uint64 floor);
    /// @notice The Offer's price exceeds the Order's priceMax or its amount.
    error PriceTooHigh(uint96 got, uint96 max);
    /// @notice The device's class is not the one that the Order or Offer names.
    error WrongDeviceClass(bytes32 got, bytes32 want);
    /// @notice The Order and the Offer have no region in common. Both arguments are bit sets.
    error NoCommonRegion(uint32 offered, uint32 ordered);
    /// @notice The device does not offer this grade. `grades` is the set that it offers.
    error GradeNotOffered(uint8 grade, uint8 grades);
    /// @notice The Order's runWindowS is outside the durations that the Offer allows, in seconds.
    error RunWindowNotOffered(uint32 got, uint32 min, uint32 max);
    /// @notice The device's cumulative volume would pass the offer's ceiling.
    error OfferVolumeExceeded(uint256 got, uint96 max);
    /// @notice The device would run more jobs at once than its Offer allows. Wait, or use another device.
    error DeviceBusy(uint256 got, uint16 max);
    /// @notice The device is not registered, or was deactivated.
    error DeviceNotActive(address device);
    /// @notice The signer is not the job's device.
    error WrongDevice(address signer, uint40 got, uint40 want);
    /// @notice The commitment is for another spec than the Order's.
    error WrongSpec(bytes32 got, bytes32 want);
    /// @notice The new nonce floor must be above the current one.
    error FloorNotRaised(uint64 got, uint64 floor);
    /// @notice The Order has used all its attempts, or names a single Offer. It can only be refunded.
    error NoAttemptLeft(uint64 jobId);
    /// @notice The job's last verdict is not FRAUD, so there is nothing to slash.
    error NotFraud(uint64 jobId);
    /// @notice The provider was already slashed for this job.
    error AlreadySlashed(uint64 jobId);
    /// @notice A dispute's deadline must lie after the challenge window.
    error ResolveTooEarly(uint40 got, uint40 challengeUntil);
    /// @notice This verdict code cannot be combined with this payment.
    error WrongRuling(uint8 code, uint96 paid);

    /// @notice Attempt `attempt` of an Order is paid. deadline = orderDeadline.
    event JobFunded(
        uint64 indexed jobId,
        bytes32 indexed orderHash,
        address indexed consumer,
        uint96 amount,
        uint8 attempt,
        uint40 deadline
    );
    /// @notice An offer was joined. What the amount exceeds the price went back (JobRefunded follows).
    event JobAssigned(
        uint64 indexed jobId,
        bytes32 indexed offerHash,
        address indexed device,
        address provider,
        uint40 deviceIndex,
        uint96 price,
        uint40 acceptUntil
    );
    /// @notice JobFunded, JobAssigned and JobAccepted in one, for a first attempt whose device had accepted before. The
    /// committee and the lock are those of JobAccepted: lock = ceil(price·lockBps/10,000).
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
    /// @notice `openBatch` left this order out: it was consumed before, is not paid for, or the device has no room.
    event OrderSkipped(uint64 indexed jobId);
    /// @notice The device accepted; `lock` of the provider's stake is locked; committee `epoch` answers for the job.
    event JobAccepted(
        uint64 indexed jobId, address indexed device, uint64 epoch, uint96 lock, uint40 runUntil, bytes32 inputRoot
    );
    /// @notice The provider posted the device's WorkCommit; commitHash is its digest.
    event WorkCommitted(
        uint64 indexed jobId,
        address indexed device,
        bytes32 commitHash,
        bytes32 workRoot,
        bytes32 plaintextRoot,
        bytes32 ciphertextRoot,
        uint40 reportUntil
    );
    /// @notice COMMITTED had its one extension.
    event ReportTimeExtended(uint64 indexed jobId, uint40 reportUntil);
    /// @notice A quorum's verdict was applied. paid is gross, the rest of the price is the consumer's; both wait in
    /// buckets until challengeUntil.
    event JobReported(uint64 indexed jobId, uint8 code, uint96 paid, uint40 challengeUntil, bytes32 resultHash);
    event VerdictSkipped(uint64 indexed jobId, SkipReason reason);
    /// @notice `amount` went from escrow to the consumer's credit at once; by `retry` straight on into the next attempt,
    /// whose JobFunded follows in the same transaction.
    event JobRefunded(uint64 indexed jobId, address indexed consumer, uint96 amount);
    /// @notice A default happened; `from` is the state that was left.
    event JobExpired(uint64 indexed jobId, JobState from);
    event JobCancelled(uint64 indexed jobId);
    /// @notice The device gave up.
    event JobFailed(uint64 indexed jobId, bytes32 reasonHash);
    /// @notice A running job's time ran out; `taken` left the provider's stake.
    event JobPenalised(uint64 indexed jobId, address indexed provider, uint96 taken);
    /// @notice The job ended without a verdict. Its stake lock stays, and FRAUD is accepted, up to and including
    /// `liableUntil`. A verdict that follows this event moves no money: the consumer has had its refund.
    event LockHeld(uint64 indexed jobId, uint40 liableUntil);
    /// @notice The liability window passed without a FRAUD verdict, and the stake lock was freed.
    event LockReleased(uint64 indexed jobId);
    event NonceFloorRaised(address indexed device, uint64 floor);
    /// @notice No new job before `until` has passed.
    event NewJobsPaused(uint40 until);
    event NewJobsResumed();
    /// @notice New jobs are answered for by this committee.
    event EpochTaken(uint64 epoch);

    function vault() external view returns (address);
    function stake() external view returns (address);
    function devices() external view returns (address);
    function committee() external view returns (address);
    function settlement() external view returns (address);
    function governor() external view returns (address);
    /// @notice May pause beside the governor; 0: nobody.
    function guardian() external view returns (address);
    /// @notice Seconds after a `fail` or a missed deadline during which a FRAUD verdict is still accepted; > 0.
    function liabilityWindowS() external view returns (uint32);
}
