// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {JobCard, JobOutcome, JobState, Order} from "./AssayTypes.sol";

/// @title The interface that the contract at Order.callback implements
interface IAssayCallback {
    /// @notice Receives the outcome of a FINAL job. The router calls it with exactly Order.callbackGas, and never again
    /// after a successful call.
    /// @dev Accept calls only from a trusted router. If the call reverts, anyone may retry the delivery; no payment
    /// depends on it. Return data is ignored.
    /// @param orderHash the Order's digest
    /// @param outcome the outcome of the reported attempt; `paid` is before the fee
    /// @param ciphertextRoot the root of the encrypted result. outcome.resultHash is keccak256(ciphertextRoot ‖
    /// plaintextRoot). Both roots are 0 if there is no result.
    /// @param plaintextRoot the root against which parts of the result can be proved later
    function onAssayResult(
        uint64 jobId,
        bytes32 orderHash,
        JobOutcome calldata outcome,
        bytes32 ciphertextRoot,
        bytes32 plaintextRoot
    ) external;
}

/// @title The market views that the router uses
interface IReportedJobs {
    /// @notice Returns the Order's EIP-712 digest in the market's domain.
    function hashOrder(Order calldata order) external view returns (bytes32);
    /// @notice Returns the job id of an attempt at an Order.
    function jobIdOf(bytes32 orderHash, uint8 attempt) external pure returns (uint64);
    /// @notice Returns the job's state, which is the first word of the market's JobView.
    function job(uint64 jobId) external view returns (JobState state);
    /// @notice Returns whether the card and outcome match the reported job.
    function isReportedAs(uint64 jobId, JobCard calldata card, JobOutcome calldata outcome) external view returns (bool);
}

/// @title Delivers a job's outcome to the Order's callback contract
/// @notice Once a job is FINAL, anyone may deliver its outcome and pays the gas. No settlement or payment depends on a
/// delivery. The callback receives exactly the Order's callbackGas. If too little gas remains (EIP-150 withholds 1/64),
/// `deliver` reverts before the call, so a third party cannot make the callback run out of gas. At most 256 bytes of
/// revert data are copied. A failed delivery changes no state and can be retried; a successful one cannot be repeated.
/// The router holds no funds and has no privileges.
///
/// Constructor: `CallbackRouter(address market)`. Each market has its own router.
interface ICallbackRouter {
    /// @notice Identifies a job and supplies the data of which the market stores only a hash.
    struct Shown {
        Order order;
        uint8 attempt;
        bytes32 offerHash;
        JobCard card;
        JobOutcome outcome;
        bytes32 ciphertextRoot;
        bytes32 plaintextRoot;
    }

    /// @notice The market address is zero.
    error ZeroAddress();
    /// @notice The Order has no callback.
    error NoCallback();
    /// @notice The Order's callback gas exceeds the limit.
    error CallbackGasTooHigh(uint32 got, uint32 max);
    /// @notice The callback address has no code, so the result would be lost.
    error CallbackIsNoContract(address callback);
    /// @notice The result was already delivered.
    error AlreadyDelivered(uint64 jobId);
    /// @notice The job is not FINAL, so its result cannot be delivered.
    error NotFinal(uint64 jobId, JobState got);
    /// @notice The supplied JobCard or JobOutcome does not match the stored job, its Order or its Offer.
    error WrongJob(uint64 jobId);
    /// @notice The hash of the supplied ciphertext and plaintext roots differs from the reported resultHash.
    error WrongRoots(bytes32 got, bytes32 want);
    /// @notice Too little gas remains to give the callback its full callbackGas. Raise the transaction's gas limit.
    error NotEnoughGas(uint256 got, uint256 want);

    event ResultDelivered(uint64 indexed jobId, bytes32 indexed orderHash, address indexed callback);
    /// @notice The callback reverted. `reason` holds up to the first 256 bytes of its revert data.
    event DeliveryFailed(uint64 indexed jobId, bytes32 indexed orderHash, address indexed callback, bytes reason);

    /// @notice Returns the market whose jobs this router delivers.
    function market() external view returns (address);
    /// @notice Returns whether the job's outcome was delivered successfully.
    function isDelivered(uint64 jobId) external view returns (bool);

    /// @notice Delivers a final outcome to Order.callback. Anyone may call.
    /// @dev Reverts if the callback is not a contract, callbackGas exceeds 5,000,000, the job is not FINAL or was
    /// already delivered, `shown` does not match the job, too little gas remains, or the call is reentrant.
    /// @return delivered whether the callback succeeded; if false, no state changed
    function deliver(Shown calldata shown) external returns (bool delivered);
}
