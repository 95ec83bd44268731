// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {JobCard, JobOutcome, Report} from "./AssayTypes.sol";

/// @title Turns a quorum's report into payments
/// @notice Pay, refunds, fees and stake locks wait in *buckets* of bucketS seconds. A bucket has index =
/// ceil(challengeUntil / bucketS) and is claimable when now > index·bucketS. No challenge window exceeds bucketS, so an
/// account has at most two pending buckets. A fee waits as long as the pay from which it is deducted, so that a dispute
/// can reverse both. The funds stay in the JobMarket's ledger until they are claimed.
///
/// Verdicts whose job id has bit 63 set go to the metered market, and all others to the JobMarket.
///
/// Constructor: `Settlement(address stake, address market, address committee, address feeReceiver, address
/// meteredMarket, address court)`. A zero meteredMarket disables metered jobs, and a zero court disables disputes. The
/// constructor reverts if the StakeManager or the JobMarket is not configured with this contract's address.
interface ISettlement {
    /// @notice The deployment is misconfigured: the contract `what` points to `got` instead of `want`.
    error WrongWiring(string what, address got, address want);
    /// @notice A contract or account is the zero address.
    error ZeroAddress();
    /// @notice The report was observed after this block's time: wait, and correct the oracles' clocks.
    error ReportFromTheFuture(uint40 got, uint256 max);
    /// @notice The report expired at `want` (chain time, seconds). The committee must sign the verdicts again.
    error ReportExpired(uint256 got, uint40 want);
    /// @notice The report's verdict count is not between 1 and 256.
    error WrongVerdictCount(uint256 got);
    /// @notice The verdicts' length does not match the report's count. Each verdict has 53 bytes.
    error WrongVerdictsLength(uint256 got, uint256 want);
    /// @notice These are not the verdicts whose hash the committee signed.
    error WrongVerdictsHash(bytes32 got, bytes32 want);
    /// @notice `cards` has the wrong length. Pass one packed JobCard of 89 bytes for each verdict, or none.
    error WrongCardsLength(uint256 got, uint256 want);
    /// @notice The account has no final earnings left to claim.
    error NothingToClaim(address account);
    /// @notice The amount would overflow or underflow the account's bucket.
    error BucketOutOfRange(address account, uint256 got, uint256 limit);
    /// @notice This is a metered job, and the Settlement serves no metered market.
    error NoMeteredMarket(uint64 jobId);
    /// @notice The encoded job (`shown`) is too short to contain a job id.
    error WrongShown(uint256 bytesGiven);

    /// @notice The report was accepted, and no verdict is waiting for a correct JobCard. `digest` is the Report's
    /// EIP-712 digest. Verdict k of this transaction's calldata has leaf k under evidenceRoot.
    event ReportAccepted(uint64 indexed epoch, uint64 indexed seq, bytes32 digest, bytes32 evidenceRoot, uint16 count);
    /// @notice The report was accepted, but some verdicts lack their correct JobCards: bit k of wrongCards marks
    /// verdict k. Anyone can settle them by submitting the same report with the correct cards.
    event ReportIncomplete(uint64 indexed epoch, uint64 indexed seq, bytes32 digest, uint256 wrongCards);
    /// @notice `amount` became the account's vault credit and `lock` of its stake was freed.
    event Claimed(address indexed account, uint256 amount, uint256 lock);
    /// @notice A provider was slashed for fraud. `taken` is the total, which includes `compensation`, `burned`,
    /// `insurance` and any challenger's reward.
    event JobSlashed(
        uint64 indexed jobId,
        address indexed provider,
        uint96 taken,
        uint96 compensation,
        uint96 burned,
        uint96 insurance
    );

    /// @notice Returns the StakeManager.
    function stake() external view returns (address);
    /// @notice Returns the JobMarket.
    function market() external view returns (address);
    /// @notice Returns the OracleCommittee, which verifies the signatures of reports.
    function committee() external view returns (address);
    /// @notice Returns the account that receives fees. It claims them from buckets like any other account.
    function feeReceiver() external view returns (address);
    /// @notice Returns the market for metered jobs, or 0 if there is none.
    function meteredMarket() external view returns (address);
    /// @notice Returns the length of a bucket in seconds.
    function bucketS() external view returns (uint32);
    /// @notice Returns the fee on a verdict's pay, in basis points.
    function feeBps() external view returns (uint16);

    /// @notice Returns the Report's EIP-712 digest.
    function hashReport(Report calldata report) external view returns (bytes32);
    /// @notice Returns the funds and the stake lock that `claim(account)` would release now.
    function claimableOf(address account) external view returns (uint256 amount, uint256 lock);
    /// @notice Returns the funds and the stake lock in the account's buckets that have not matured.
    function pendingOf(address account) external view returns (uint256 amount, uint256 lock);

    /// @notice Applies every applicable verdict whose JobCard is correct, and adds net pay, fees, refunds and locks to
    /// buckets. Anyone may submit a report, even repeatedly; each verdict applies only once.
    /// Without cards, the report is only recorded and its signers receive their participation points
    /// (ReportIncomplete).
    /// Reverts unless observedAt ≤ now ≤ validUntil and a quorum of report.epoch's committee has signed. `verdicts`
    /// must hold 1 to 256 verdicts of 53 bytes and match the report's hash. `cards` must be empty or hold 89 bytes for
    /// each verdict.
    function settle(
        Report calldata report,
        bytes calldata verdicts,
        bytes calldata cards,
        uint256 bitmask,
        bytes calldata signatures
    ) external;

    /// @notice Moves an account's matured buckets to its vault credit and frees their locks. Anyone may call it for any
    /// account. Reverts if nothing has matured.
    function claim(address account) external;

    /// @notice Slashes the provider of a job reported as FRAUD. Anyone may call it, and the caller receives nothing.
    /// Reverts if the card or outcome is wrong, the verdict is not FRAUD or is disputed, challengeUntil has not passed,
    /// or the job was already slashed.
    function slash(uint64 jobId, JobCard calldata card, JobOutcome calldata outcome) external;

    /// @notice Like `slash`, for a metered job. The slash is based on the amount that the FRAUD verdict moved. `shown`
    /// is abi.encode(uint64 jobId, JobCard card, RateOutcome outcome). Also reverts without a metered market.
    function slashMetered(bytes calldata shown) external;
}
