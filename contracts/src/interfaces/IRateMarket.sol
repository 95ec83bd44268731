// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {Accept, JobCard, JobState, Offer, Order, Payment, ShownJob, SkipReason} from "./AssayTypes.sol";

/// @notice The consumer's signed total owed for one metered job. The verifyingContract is the RateMarket.
/// `Voucher(uint64 jobId,address acceptor,uint96 cumulative)`.
struct VoucherClaim {
    uint64 jobId;
    JobCard card; // the job's fixed data; card.provider is the Voucher's `acceptor`
    uint96 cumulative; // total owed since the job began, in token base units
    bytes signature; // ECDSA, or the format of the consumer's ERC-1271 wallet
}

/// @notice The outcome of a verdict on a metered job. Only its hash is stored, so a dispute must supply the outcome.
struct RateOutcome {
    uint8 code;
    uint96 paid; // the provider's pay from this verdict alone, before the fee
    uint96 price; // the amount that this verdict moved: pay plus refund
    bytes32 resultHash;
    uint40 challengeUntil;
    bool last; // true if the verdict ends the job; false for a CHECKPOINT
}

/// @title Types, errors, events and getters shared by the RateMarket's interfaces
interface IRateBook {
    struct Wiring {
        address vault;
        address stake;
        address devices;
        address committee;
        address market; // the JobMarket, whose vault ledger holds verdicts' funds until they are claimed
        address settlement;
        address feeReceiver;
        address governor;
        address guardian; // may pause new jobs; 0 if there is no guardian
    }

    /// @notice The market's immutable parameters.
    struct Params {
        /// @dev The fee on voucher payments, in basis points, rounded down. Settlement charges its own fee on verdicts.
        uint16 feeBps;
        /// @dev Seconds until a consumer's stop takes effect; > 0. Must exceed the time to submit a voucher on chain.
        uint32 noticeS;
        /// @dev Minimum seconds after runUntil in which vouchers and verdicts are accepted; > 0. The window grows with
        /// the job's funds, up to closeWindowMaxS. ChallengeWindow computes it, with closeValue as the scale.
        uint32 closeWindowS;
        uint32 closeWindowMaxS;
        uint96 closeValue;
        /// @dev windowMinS and windowMaxS are the minimum and maximum duration of a job, in seconds.
        uint32 windowMinS;
        uint32 windowMaxS;
        /// @dev Seconds from opening to the latest allowed orderDeadline.
        uint32 orderWindowMaxS;
    }

    struct RateView {
        JobState state; // RUNNING, CHECKPOINTED, REPORTED, DISPUTED, FINAL or REFUNDED
        bool session;
        bool stopping;
        uint40 startedAt;
        uint40 runUntil;
        uint40 closesAt; // anyone may close the job after this time
        uint64 epoch;
        uint96 funded; // total funding minus refunds
        uint96 paid; // total paid through vouchers and verdicts, including fees
        uint96 locked; // stake still locked by this job
    }

    /// @notice Only the governor may call this function.
    error NotGovernor(address got, address want);
    /// @notice Only the Settlement contract may call this function.
    error NotSettlement(address got, address want);
    /// @notice Only the governor or the guardian may pause new jobs.
    error MayNotPause(address got);
    /// @notice Only the Order's matcher may assign an Offer to it.
    error NotMatcher(address got, address want);
    /// @notice Only the job's consumer or provider may call this function.
    error NotParty(address got);
    /// @notice Only a registered device or its provider may call this function.
    error NotDeviceOwner(address got);
    /// @notice A contract or account is the zero address.
    error ZeroAddress();
    /// @notice The amount or price is zero.
    error ZeroAmount();
    /// @notice The parameter `what` is outside its range.
    error ParamOutOfRange(string what, uint256 got, uint256 min, uint256 max);
    /// @notice New jobs are paused. Running jobs and exits continue. Try again later.
    error NewJobsArePaused();
    /// @notice The guardian tried to pause within seven days of the previous pause's end. Retry after `want`.
    error PausedTooRecently(uint256 got, uint256 want);
    /// @notice This Order already opened job `jobId`. Sign a new Order with another salt.
    error OrderConsumed(uint64 jobId);
    /// @notice This payment method (lane) is not supported.
    error UnsupportedLane(uint8 got);
    /// @notice The Offer's unit is neither RATE (priced per second) nor REQUEST (priced per request).
    error UnsupportedUnit(uint8 got);
    /// @notice The Order names a callback, which metered jobs do not support.
    error UnsupportedCallback(address got);
    /// @notice The Order names neither an offer nor a matcher.
    error NobodyMayJoin();
    /// @notice The market's fee exceeds the Order's limit, in basis points. Sign a higher feeBpsMax.
    error FeeAboveBound(uint16 got, uint16 max);
    /// @notice The Order's deadline is later than `max` (chain time, seconds). Sign an earlier one.
    error DeadlineTooFar(uint40 got, uint256 max);
    /// @notice The deadline for this call has passed.
    error DeadlinePassed(uint256 got, uint256 want);
    /// @notice The call is too early. Retry after `want` (chain time, seconds).
    error DeadlineNotPassed(uint256 got, uint256 want);
    /// @notice The job's state does not allow this call. State 0 means that the job does not exist.
    error WrongState(uint64 jobId, JobState got);
    /// @notice The supplied JobCard or outcome does not match the hash stored for the job.
    error WrongBinding(uint64 jobId);
    /// @notice The consumer's signature is invalid.
    error WrongConsumerSignature(address consumer);
    /// @notice The Accept is not signed by the offer's device.
    error WrongSigner(address got, address want);
    /// @notice The supplied Offer is not the one that the Order names by its hash, `want`.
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
    /// @notice The Offer does not include the Order's verification grade. `grades` is the offered bit set.
    error GradeNotOffered(uint8 grade, uint8 grades);
    /// @notice The job's duration, in seconds, is outside the bounds of the Offer or the market.
    error DurationOutOfRange(uint256 got, uint256 min, uint256 max);
    /// @notice The device's cumulative escrow would exceed the Offer's volumeMax.
    error OfferVolumeExceeded(uint256 got, uint96 max);
    /// @notice The device would run more jobs at once than its Offer allows. Wait, or use another device.
    error DeviceBusy(uint256 got, uint16 max);
    /// @notice The device is not registered, or was deactivated.
    error DeviceNotActive(address device);
    /// @notice The new nonce floor (the lowest valid Offer nonce) is not above the current floor.
    error FloorNotRaised(uint64 got, uint64 floor);
    /// @notice The voucher pays nothing: its card, signature or acceptor does not match the job, its amount was already
    /// paid, or the job has ended.
    error NothingToClaim(uint64 jobId, uint96 got, uint96 paid);
    /// @notice The job is already stopping.
    error AlreadyStopping(uint64 jobId);
    /// @notice The top-up's `funded` differs from the job's current funding. Sign it again with `want`.
    error WrongFunded(uint96 got, uint96 want);
    /// @notice The job's last verdict is not FRAUD, so there is nothing to slash.
    error NotFraud(uint64 jobId);
    /// @notice The provider was already slashed for this job.
    error AlreadySlashed(uint64 jobId);
    /// @notice The ruling's verdict code is unknown, or does not allow the amount `paid`.
    error WrongRuling(uint8 code, uint96 paid);
    /// @notice `shown` does not have the length of abi.encode(jobId, JobCard, RateOutcome).
    error WrongShownBytes(uint256 got, uint256 want);
    /// @notice The dispute's deadline is not after the end of the challenge window.
    error ResolveTooEarly(uint40 got, uint40 challengeUntil);

    /// @notice A job was opened. `price` is per unit, and `lock` is the provider's stake that was locked.
    event RateJobOpened(
        uint64 indexed jobId,
        bytes32 indexed orderHash,
        address indexed consumer,
        bytes32 offerHash,
        address device,
        address provider,
        uint40 deviceIndex,
        uint8 unit,
        uint96 price,
        uint96 funded,
        uint96 lock,
        uint64 epoch,
        uint40 runUntil,
        bytes32 inputRoot
    );
    event ToppedUp(uint64 indexed jobId, uint96 amount, uint96 funded, uint40 runUntil);
    /// @notice A voucher was paid. `amount` is the provider's pay plus `fee`, and `paid` is the job's total.
    event VoucherPaid(uint64 indexed jobId, address indexed acceptor, uint96 amount, uint96 fee, uint96 paid);
    /// @notice A batch skipped a voucher: its card or signature is wrong, the job has ended, or it pays nothing new.
    event VoucherSkipped(uint64 indexed jobId);
    event JobStopping(uint64 indexed jobId, address indexed by, uint40 runUntil);
    /// @notice A verdict was applied. The amount open to dispute is `paid` + `refunded`. If the job emitted LockHeld
    /// earlier, `close` has already paid the refund.
    event RateVerdict(
        uint64 indexed jobId,
        uint8 code,
        uint96 paid,
        uint96 refunded,
        uint40 challengeUntil,
        bytes32 resultHash,
        uint96 cumulative
    );
    event VerdictSkipped(uint64 indexed jobId, SkipReason reason);
    event RateJobClosed(uint64 indexed jobId, uint96 paid);
    event JobRefunded(uint64 indexed jobId, address indexed consumer, uint96 amount);
    /// @notice After a FRAUD verdict, the stake locked for the job's other funds, such as voucher payments, was
    /// slashed. Half is burned, and half goes to insurance. Settlement separately slashes the stake for the amount that
    /// the verdict moved.
    event RateJobSlashed(uint64 indexed jobId, address indexed provider, uint96 taken);
    /// @notice The job was closed without a final verdict. The provider's stake stays locked, and a FRAUD verdict is
    /// accepted, up to and including `liableUntil`. A later FRAUD verdict moves no escrow, because the consumer was
    /// already refunded.
    event LockHeld(uint64 indexed jobId, uint40 liableUntil);
    /// @notice The liability window passed without a FRAUD verdict, and the stake lock was freed.
    event LockReleased(uint64 indexed jobId);
    event NonceFloorRaised(address indexed device, uint64 floor);
    event NewJobsPaused(uint40 until);
    event NewJobsResumed();

    /// @notice Returns the TokenVault.
    function vault() external view returns (address);
    /// @notice Returns the StakeManager.
    function stake() external view returns (address);
    /// @notice Returns the DeviceRegistry.
    function devices() external view returns (address);
    /// @notice Returns the OracleCommittee.
    function committee() external view returns (address);
    /// @notice Returns the JobMarket, whose ledger holds the funds of verdicts until they are claimed.
    function market() external view returns (address);
    /// @notice Returns the Settlement, the only caller that may apply verdicts and disputes.
    function settlement() external view returns (address);
    /// @notice Returns the account that is credited with voucher fees.
    function feeReceiver() external view returns (address);
    /// @notice Returns the account that may pause and resume new jobs.
    function governor() external view returns (address);
    /// @notice Returns the account that may pause new jobs besides the governor, or 0 if there is none.
    function guardian() external view returns (address);
    /// @notice Returns the last second of the latest pause, or 0 if there has been none.
    function pausedUntil() external view returns (uint40);
}

/// @title Opening, top-ups, vouchers and views of the RateMarket
interface IRateEntry is IRateBook {
    /// @notice Returns the market's parameters.
    function params() external view returns (Params memory);

    /// @notice Returns the Order's EIP-712 digest in this market's domain.
    function hashOrder(Order calldata order) external view returns (bytes32);
    /// @notice Returns the Offer's EIP-712 digest in this market's domain.
    function hashOffer(Offer calldata offer) external view returns (bytes32);
    /// @notice Returns the Accept's EIP-712 digest in this market's domain.
    function hashAccept(Accept calldata message) external view returns (bytes32);
    /// @notice Returns the Voucher's EIP-712 digest in this market's domain.
    function hashVoucher(uint64 jobId, address acceptor, uint96 cumulative) external view returns (bytes32);
    /// @notice Returns the digest of `TopUp(uint64 jobId,uint96 funded,uint96 amount)`. `funded` excludes the top-up.
    function hashTopUp(uint64 jobId, uint96 funded, uint96 amount) external view returns (bytes32);
    /// @notice Returns the id of the job that the Order with this digest opens.
    function jobIdOf(bytes32 orderHash) external pure returns (uint64);
    /// @notice Returns the job's state and amounts, or zeros for an unknown job.
    function job(uint64 jobId) external view returns (RateView memory);
    /// @notice Returns whether the job exists and `card` matches the JobCard hash stored for it.
    function isBoundTo(uint64 jobId, JobCard calldata card) external view returns (bool);
    /// @notice Returns the device's lowest valid Offer nonce, unfinished job count and cumulative volume in this
    /// market. The volume includes top-ups of RATE jobs, but not of sessions.
    function deviceOf(address device) external view returns (uint64 nonceFloor, uint32 active, uint96 volume);

    /// @notice Escrows all of Order.amount and starts the job (RUNNING) with the device's Accept. Anyone may call it if
    /// the Order names an Offer; otherwise only Order.matcher may.
    /// Reverts under the conditions of JobMarket.open, with these differences. The unit must be RATE or REQUEST, the
    /// callback must be 0, and the price must be positive and at most the amount. The Order's attemptsMax and its
    /// accept and report windows are ignored. The grade need only be included in the Offer. The duration (amount /
    /// price for RATE, runWindowS for REQUEST) must be within the bounds of the Offer and the market. A RATE job
    /// requires enough free stake.
    function open(
        Order calldata order,
        Payment calldata payment,
        Offer calldata offer,
        bytes32 inputRoot,
        bytes calldata acceptSignature
    ) external returns (uint64 jobId);

    /// @notice Adds `amount` to a running job. Anyone may call it with the consumer's payment. The consumer authorises
    /// the payment as for `open`, but over a TopUp message instead of an Order. Payment lane PERMIT2 cannot be used,
    /// because its witness must be an Order.
    /// Reverts if the card is wrong, the job is not running, is stopping or is past runUntil, `amount` is 0, or the
    /// payment fails. Reverts unless `funded` is the job's current value, which prevents replay.
    /// For RATE, also reverts if the total duration exceeds the Offer's durationMaxS or windowMaxS, the device's volume
    /// plus `amount` exceeds the Offer's volumeMax, or the provider lacks free stake.
    function topUp(
        uint64 jobId,
        JobCard calldata card,
        uint96 funded,
        uint96 amount,
        uint8 lane,
        Payment calldata payment
    ) external;

    /// @notice Redeems a voucher, up to the remaining escrow, and immediately credits the provider less the fee. Anyone
    /// may call it. Reverts with NothingToClaim if the voucher pays nothing.
    function claim(VoucherClaim calldata voucher) external;

    /// @notice Redeems several vouchers and returns how many were paid. Anyone may call it. A voucher that pays nothing
    /// is skipped instead of reverting.
    function claimBatch(VoucherClaim[] calldata vouchers) external returns (uint256 paid);
}

/// @title Stopping, closing and pausing in the RateMarket
interface IRateExits is IRateBook {
    /// @notice Shortens runUntil: to noticeS from now if the consumer calls, or to now if the provider calls. Earnings
    /// stay claimable until closesAt. Reverts for any other caller, if the card is wrong or the job is not running, or
    /// if the consumer calls when the job is already stopping.
    function stop(uint64 jobId, JobCard calldata card) external;

    /// @notice Ends jobs as REFUNDED and credits the remaining escrow to their consumers. A RATE job's stake stays
    /// locked until `liableUntil`. Anyone may call it after closesAt; a session's provider may at any time. Never
    /// paused. Reverts if a card is wrong, a job is not running, or the call is too early.
    function close(ShownJob[] calldata jobs) external;

    /// @notice Frees the stake locks of refunded jobs after their liability windows, and emits LockReleased for each.
    /// Anyone may call it. Never paused. Skips a job that holds no such lock. For any other job, reverts if now ≤
    /// liableUntil or the card is wrong.
    function releaseLocks(ShownJob[] calldata jobs) external;

    /// @notice Returns the last second at which a FRAUD verdict is accepted. That is the JobMarket's liabilityWindowS
    /// after closesAt, or after the end of a checkpoint's dispute if that is later. Returns 0 for a session, after the
    /// job's last verdict, and after its stake lock is released.
    function liableUntil(uint64 jobId) external view returns (uint40);

    /// @notice Invalidates the device's Offers with a nonce below `floor` in this market. Only a registered device or
    /// its provider may call it. Reverts unless `floor` is above the current floor.
    function raiseNonceFloor(address device, uint64 floor) external;

    /// @notice Blocks `open` for seven days. Only the governor or the guardian may call it. For the guardian, it
    /// reverts until seven days after the previous pause ended.
    function pauseNewJobs() external;
    /// @notice Ends the current pause, if any. Reverts unless the governor calls it.
    function resumeNewJobs() external;
}

/// @title Jobs that are paid by the unit: by the second (RATE), or by the request (sessions)
/// @notice A job joins one Order with one Offer of unit 1 (RATE, price per second) or 2 (REQUEST, price per request).
/// It is opened in one transaction with the device's Accept, so its first state is RUNNING. Its id has bit 63 set. The
/// escrow is *funded − paid*, and is reserved for one provider, the *acceptor*, until the job ends: neither another
/// session nor a withdrawal by the consumer can use it.
///
/// Funds leave the escrow in three ways:
/// - A consumer's *voucher* states a cumulative amount. Anyone may submit it, and the provider is paid immediately.
/// - The committee's *verdicts* apply to RATE jobs only. CHECKPOINT pays up to its cumulativePaid. Any other code ends
/// the job, and OK or PARTIAL also pays up to its cumulativePaid. All verdicts await finality in Settlement's buckets
/// and can be disputed.
/// - The remainder is refunded to the consumer when the job ends.
///
/// A RATE job runs until its funds are spent: runUntil = start + funded / price, so each top-up extends it. A session
/// runs for Order.runWindowS. The consumer may stop either with a notice of noticeS, and the provider immediately.
/// After runUntil, vouchers and verdicts are accepted for a window that grows with the funds. Then anyone may close the
/// job, which refunds the remainder.
///
/// A RATE job locks stake for its whole escrow, like a fixed-price job. A session locks none, because it pays only
/// amounts that the consumer has signed.
///
/// In a JobCard, `amount` is the price of one unit; `terms`, consumer, provider and deviceIndex are as in JobMarket.
///
/// Constructor: `RateMarket(Wiring wiring, Params params)`.
interface IRateMarket is IRateEntry, IRateExits {}
