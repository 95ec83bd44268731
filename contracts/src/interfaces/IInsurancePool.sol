// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {JobState} from "./AssayTypes.sol";

/// @title The market view that the insurance pool reads
interface IJobStates {
    /// @notice Returns the job's state, which is the first word that every market's `job` returns.
    function job(uint64 jobId) external view returns (JobState state);
}

/// @notice The state of one consumer's insurance cover for one job.
enum CoverState {
    NONE,
    ACTIVE,
    FAULTED, // the provider's fault was reported, and the payout is due
    PAID,
    CLOSED // cancelled by the buyer (`takeBack`), or expired (`close`)
}

/// @title Insurance that compensates a consumer for a provider's fault
/// @notice A consumer buys cover for one job before it is accepted. If the job ends through the provider's fault (a
/// slashed fraud or a missed run deadline), the consumer receives the premium plus the part of the provider's slash or
/// penalty that went to this pool, up to the cover's limit. A payout never exceeds that sum. The pool can therefore
/// always pay, and a provider that insures an order to itself recovers only part of its loss.
///
/// If an accepted job ends without such a fault, the pool keeps the premium. Funds not reserved for open covers can
/// only be burned.
///
/// This contract is a module of the vault, and the `insurance` account of StakeManager and FeeRouter. Constructor:
/// `InsurancePool(address vault, address stake, address governor, address market, address rateMarket, address
/// settlement, uint32 termS)`. rateMarket may be 0.
interface IInsurancePool {
    /// @notice Only the governor may call this function.
    error NotGovernor(address got, address want);
    /// @notice The caller is not a market or the Settlement, so it may not report faults.
    error NotReporter(address got);
    /// @notice A contract or account is the zero address.
    error ZeroAddress();
    /// @notice The premium is zero.
    error ZeroAmount();
    /// @notice The cover's payout limit is below the premium.
    error LimitTooSmall(uint96 got, uint96 min);
    /// @notice The job's state does not allow this call.
    error WrongJobState(uint64 jobId, uint8 got);
    /// @notice The buyer's cover for the job is in state `got`, but this call requires `want`.
    error WrongCoverState(uint64 jobId, address buyer, CoverState got, CoverState want);
    /// @notice The cover has not expired yet.
    error TermNotOver(uint256 got, uint256 want);
    /// @notice All of the pool's funds are reserved.
    error NothingToBurn();

    event CoverBought(uint64 indexed jobId, address indexed buyer, uint96 premium, uint96 limit, uint40 until);
    /// @notice A provider's fault was recorded for a cover. `contributed` is the pool's share of the slash or penalty.
    event FaultNoted(uint64 indexed jobId, address indexed buyer, uint96 contributed);
    event CoverPaid(uint64 indexed jobId, address indexed buyer, uint96 amount);
    /// @notice A cover was closed. `refunded` is the whole premium after `takeBack`, and 0 after `close`.
    event CoverClosed(uint64 indexed jobId, address indexed buyer, uint96 refunded);
    event SurplusBurned(uint256 amount);

    /// @notice Returns the TokenVault.
    function vault() external view returns (address);
    /// @notice Returns the StakeManager.
    function stake() external view returns (address);
    /// @notice Returns the account that may burn the surplus.
    function governor() external view returns (address);
    /// @notice Returns the JobMarket.
    function market() external view returns (address);
    /// @notice Returns the RateMarket, or 0 if there is none.
    function rateMarket() external view returns (address);
    /// @notice Returns the Settlement.
    function settlement() external view returns (address);
    /// @notice Returns a cover's duration in seconds. It should exceed any job's duration, including the job's report
    /// and challenge windows.
    function termS() external view returns (uint32);
    /// @notice Returns the maximum amount owed to open covers.
    function reserved() external view returns (uint256);
    /// @notice Returns the buyer's cover for the job, or NONE and zeros if there is none.
    function coverOf(uint64 jobId, address buyer)
        external
        view
        returns (CoverState state, uint96 premium, uint96 limit, uint96 contributed, uint40 until);

    /// @notice Buys cover with the caller's vault credit. Anyone may call it, but only the job's consumer can receive a
    /// payout. Reverts unless the job is unknown, FUNDED or ASSIGNED, limit ≥ premium > 0, the caller has never bought
    /// cover for the job, and the caller's credit covers the premium.
    function buy(uint64 jobId, uint96 premium, uint96 limit) external;

    /// @notice Cancels the caller's own cover and refunds the premium. Reverts unless the cover is ACTIVE and the job
    /// is unknown, FUNDED, ASSIGNED, EXPIRED or CANCELLED.
    function takeBack(uint64 jobId) external;

    /// @notice Records that the job ended through its provider's fault. Reverts unless a market or the Settlement calls
    /// it. Does nothing if the consumer has no ACTIVE or FAULTED cover, so that it cannot block a slash.
    /// @param contributed the amount that the slash or penalty sent to insurance
    function noteFault(uint64 jobId, address consumer, uint96 contributed) external;

    /// @notice Credits the buyer with min(limit, premium + contributed) in the vault. Anyone may call it. Reverts
    /// unless the cover is FAULTED.
    function pay(uint64 jobId, address buyer) external returns (uint96 amount);

    /// @notice Closes an expired cover without a refund. Anyone may call it. Reverts unless the cover is ACTIVE and
    /// its `until` time has passed.
    function close(uint64 jobId, address buyer) external;

    /// @notice Burns all unreserved funds and returns the amount. Only the governor may call it. Reverts if there are
    /// none.
    function burnSurplus() external returns (uint256 amount);
}
