// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {Payment} from "./AssayTypes.sol";

/// @notice A budget for requests to one model on one device. Prices are token base units per million tokens.
struct InferenceSession {
    address consumer;
    address signer;
    address device;
    bytes32 model;
    uint64 inputPrice;
    uint64 outputPrice;
    uint96 budget;
    uint8 lane;
    uint40 expiry;
    uint64 salt;
}

/// @notice A device's response to one request, and the amount that it charged.
struct InferenceResponse {
    bytes32 request;
    bytes32 session;
    bytes32 outputHash;
    bytes32 transcriptHash;
    uint32 inputTokens;
    uint32 outputTokens;
    uint96 amount;
    uint96 auditFee;
}

/// @notice A batch of responses, committed as a Merkle root, for which a device claims payment.
struct InferenceWindow {
    address device;
    bytes32 model;
    uint64 epoch;
    bytes32 root;
    uint32 count;
    bytes32 chargesHash;
    uint96 auditFees;
    uint96 amountLargest;
    bytes32 attestation;
}

/// @notice The committee's finding that a response failed. `promptTag` is 0 if the device withheld the response from
/// the audit. `kind` is one of:
/// - 1 sampled: the response failed a random audit or was withheld from it;
/// - 2 requested: the response failed a requested audit or was withheld from it;
/// - 3 contradiction: the signed token counts differ from the signed transcript;
/// - 4 unjudged: the oracles reached no verdict, so the price is refunded without a penalty;
/// - 5 invalid: an exact check failed after a complaint;
/// - 6 rounded up: costs `penaltyMin`, and randomly replaces a kind 1 or 2 whose penalty is below that amount.
struct AuditFailure {
    bytes32 window;
    bytes32 request;
    uint8 kind;
    uint32 promptTag;
}

/// @title A market for inference with open-weight models, paid after random audits
/// @notice A consumer puts a budget into a session and signs requests off chain. The provider commits windows (batches)
/// of responses that 2f+1 oracles have certified, and those oracles re-run a secret sample. A failed audit refunds the
/// consumer and adds a penalty to the provider's debt. A window is paid only after the audits of that window and all
/// earlier ones are finished (see IInferenceClearing). The provider's debt is deducted from the pay first. The rules
/// are in docs/design/protocol/inference.md.
///
/// A module of the vault and a market of the StakeManager. Constructor: `InferenceMarket(Wiring, Params, Fees)`.
///
/// @dev Invariant: the vault's ledger of this module = session balances + held pay + reserves + unpaid fees.
interface IInferenceMarket {
    /// @notice The phase of a session or a window. A window is OPEN while the market holds its pay.
    enum Phase {
        NONE,
        OPEN,
        CLOSED
    }

    struct Wiring {
        address vault;
        address stake;
        address devices;
        address committee;
        address feeReceiver;
        address oraclePay;
        address governor;
        address guardian; // may be 0
    }

    struct Params {
        uint96 bond; // stake that a provider locks to sell
        uint32 holdS; // the minimum time for which a window's pay is held
        uint32 answerS; // how long a device has to reveal sampled responses after `demand`
        uint32 voteS; // how long oracles wait for an unresponsive certifier or a split vote
        uint32 noticeS; // how long after its end a session can still be charged
        uint32 sessionMaxS;
        uint32 suspensionS;
        uint16 feeBps;
        uint8 auditFactor; // the fee of a requested audit, as a multiple of the response's price
    }

    struct Fees {
        uint16 oracleBps;
        uint16 coordinatorBps;
        uint96 penaltyMin; // the penalty for a "rounded up" failure; large enough to justify a transaction
    }

    /// @notice A contract or account is the zero address.
    error ZeroAddress();
    /// @notice The parameter `what` is outside its range.
    error ParamOutOfRange(string what, uint256 got, uint256 min, uint256 max);
    /// @notice The payment method (`lane`) is unsupported. `open` accepts vault credit, EIP-3009 or a deposit address.
    /// `openWithSpare` accepts only a deposit address.
    error UnsupportedLane(uint8 got);
    /// @notice The consumer did not sign this session.
    error WrongConsumerSignature(address consumer);
    /// @notice Neither the session's signer nor its consumer signed the request to end it.
    error WrongCloseSignature(bytes32 session);
    /// @notice The failover is invalid: the old session is settled or has too few spare funds, the new terms do not
    /// match the old ones, or the session's signer did not authorize the new terms.
    error WrongFailover(bytes32 session);
    /// @notice The session or window is not in the phase that this call requires.
    error WrongPhase(bytes32 id, Phase got, Phase want);
    /// @notice The device is not registered, or was deactivated.
    error DeviceNotActive(address device);
    /// @notice The caller is neither the device's provider nor the active device itself.
    error NotProvider(address got, address want);
    /// @notice The provider has not locked its bond with `join`.
    error NotBonded(address provider);
    /// @notice The provider has already locked its bond.
    error AlreadyBonded(address provider);
    /// @notice The provider is suspended up to and including `until`.
    error ProviderIsSuspended(address provider, uint40 until);
    /// @notice The provider's debt exceeds its bond, so no session can be opened with it.
    error DebtExceedsBond(address provider);
    /// @notice The window is already cleared: its audits are finished.
    error AlreadyCleared(bytes32 window);
    /// @notice The provider cannot exit, because the market still holds the pay for `count` of its windows.
    error WindowsHeld(uint32 count);
    /// @notice The call is too early. It is allowed only after `until`.
    error NotYetDue(uint256 got, uint256 until);
    /// @notice The call is too late. It was allowed only up to and including `until`.
    error NoLongerDue(uint256 got, uint256 until);
    /// @notice The charges are malformed, do not match the window's `chargesHash`, or include a session of another
    /// device or epoch.
    error WrongCharges();
    /// @notice The certificate does not consist of exactly 2f+1 signatures in ascending key order, or a signer is
    /// removed or is not in the epoch's committee.
    error WrongCertificate();
    /// @notice The seed is not in the window's certificate, or was already published.
    error WrongSeed();
    /// @notice The failure does not name a response that this window charged, or has an unknown kind.
    error WrongFailure();
    /// @notice A failure or contradiction was already applied to this request.
    error AlreadyFailed(bytes32 request);
    /// @notice The responses are equal, answer different requests, or were not signed by the session's device.
    error NoContradiction();
    /// @notice The caller is not the governor.
    error NotGovernor(address got, address want);
    /// @notice The caller is neither the governor nor the guardian, so it cannot pause new sessions.
    error MayNotPause(address got);
    /// @notice The guardian cannot pause again yet, because seven days have not passed since the last pause ended.
    error PausedTooRecently(uint256 got, uint256 want);
    /// @notice New sessions are paused. Open sessions, audits and refunds continue.
    error NewJobsArePaused();

    /// @notice New sessions are paused up to and including `until`.
    event NewJobsPaused(uint40 until);
    event NewJobsResumed();
    event ProviderJoined(address indexed provider, uint96 bond);
    event ProviderLeft(address indexed provider, uint96 reserve);
    event DebtTakenFromBond(address indexed provider, uint96 taken);
    /// @notice `burned` is the part of `amount` that paid debt. The rest was added to the reserve.
    event ReserveFunded(address indexed provider, uint96 amount, uint96 burned);
    event ProviderSuspended(address indexed provider, uint40 until);
    event BondSlashed(address indexed provider, bytes32 indexed request, uint96 taken);
    event SessionOpened(bytes32 indexed id, address indexed consumer, address indexed device, InferenceSession terms);
    event SpareAdded(bytes32 indexed id, uint96 amount);
    event SpareMoved(bytes32 indexed from, bytes32 indexed to, uint96 amount);
    event SessionEnded(bytes32 indexed id, uint40 endsAt);
    event SessionCharged(bytes32 indexed id, bytes32 indexed window, uint96 amount);
    event SessionClosed(bytes32 indexed id, address indexed consumer, uint96 refund);
    event WindowCommitted(
        bytes32 indexed id,
        address indexed device,
        bytes32 indexed model,
        uint32 count,
        uint96 pay,
        uint40 holdUntil,
        bytes32[] seedHashes
    );
    /// @notice A window was queued for clearance. `terms` and `charges` are the arguments for `resolve`. An entry of
    /// `charges` without a matching `SessionCharged` event was not charged.
    event WindowQueued(bytes32 indexed id, address indexed provider, InferenceWindow terms, bytes charges);
    event OpeningsDemanded(bytes32 indexed window, bytes32 seed, uint40 answerUntil);
    /// @notice A response failed its audit. `forfeit` is the provider's total loss: the consumer's `refund`, the amount
    /// `burned` from the provider's reserve, and the amount added to the provider's debt.
    event ResponseFailed(
        bytes32 indexed window,
        bytes32 indexed request,
        address indexed provider,
        uint8 kind,
        uint96 forfeit,
        uint96 refund,
        uint96 burned
    );
    /// @notice Audit fees were burned: either the fee of a failed response, or all fees of a released window whose
    /// provider is still in debt.
    event AuditFeesBurned(bytes32 indexed window, uint96 amount);
    /// @notice Reports the oracles' and the coordinator's fees, directly after `WindowReleased`. `oracleFee` includes
    /// the audit fees.
    event WindowFees(
        bytes32 indexed id,
        address indexed device,
        address indexed coordinator,
        uint64 epoch,
        uint96 oracleFee,
        uint96 coordinatorFee
    );
    /// @notice `fee` is the network's fee, `burned` is the pay that was burned to repay debt, and `retained` is always
    /// 0. Together with `WindowFees` and `AuditFeesBurned`, the amounts add up to what the window held.
    event WindowReleased(
        bytes32 indexed id, address indexed provider, uint96 fee, uint96 burned, uint96 retained, uint96 paid
    );

    /// @notice Returns the parameters that were set at deployment.
    function params() external view returns (Params memory);

    /// @notice Returns the last second of the pause, or a past time if the market is not paused.
    function pausedUntil() external view returns (uint40);

    /// @notice Blocks new sessions (`open`, `openWithSpare` and `failOver`), and nothing else, for seven days. Only the
    /// governor or the guardian may call it. Reverts for the guardian until seven days after the last pause ended.
    function pauseNewJobs() external;

    /// @notice Ends the pause, if there is one. Reverts unless the caller is the governor.
    function resumeNewJobs() external;

    /// @notice Returns a provider's account.
    /// @return bonded whether the provider's bond is locked
    /// @return reserve an optional prepayment of penalties
    /// @return reserveTarget always 0: no pay is withheld for the reserve
    /// @return debt unpaid penalties, which are deducted from the pay of later windows
    /// @return windowsHeld the number of committed windows that are neither released nor refunded
    /// @return suspendedUntil no session opens up to and including this time
    function accountOf(address provider)
        external
        view
        returns (
            bool bonded,
            uint96 reserve,
            uint96 reserveTarget,
            uint96 debt,
            uint32 windowsHeld,
            uint40 suspendedUntil
        );

    /// @notice Returns a provider's failure score for a model. Each withheld or invalid response adds 4,605,170
    /// (10^6 · ln 100). Each committed response in a charged window subtracts 2,970, down to 0. When the score reaches
    /// 6 × 4,605,170, the provider is suspended and the score resets to 0.
    function scoreOf(address provider, bytes32 model) external view returns (uint256);

    /// @notice Returns a session's state. `balance` is still in escrow, and `charged` is the total that windows have
    /// charged. All values are zero for an unknown id.
    function sessionOf(bytes32 id)
        external
        view
        returns (Phase phase, uint64 epoch, uint40 endsAt, uint96 balance, uint96 charged);

    /// @notice Returns a window's state. `pay` excludes the audit fees. All values are zero for an unknown id.
    /// @dev `reserve` is the stake that backs the window: half the bond, or half the provider's own stake if that was
    /// less at the commit. This amount sets the audit rate and caps the provider's loss for a failed response.
    /// `holdUntil` advances in steps of holdS until the window is cleared.
    function windowOf(bytes32 id)
        external
        view
        returns (Phase phase, uint40 committedAt, uint40 holdUntil, uint96 pay, uint96 reserve, bytes32 certificateHash);

    /// @notice Returns the time after which a window's pay can be released, or `type(uint40).max` while the window is
    /// not cleared.
    function releasableAfter(bytes32 id) external view returns (uint40);

    /// @notice Returns the seeds that `demand` published for a window, and the device's deadline for each.
    function demandsOf(bytes32 window) external view returns (bytes32[] memory seeds, uint40[] memory answerUntil);

    /// @notice Returns the kind of failure that was applied to a request, or 0 if there is none.
    function failureOf(bytes32 request) external view returns (uint8);

    /// @notice Locks the bond that is required for selling, from the calling provider's free stake. Reverts if the
    /// caller is already bonded, is suspended, or has too little free stake.
    function join() external;

    /// @notice Pays as much of the calling provider's debt as its bond covers, and unlocks the rest of the bond. Moves
    /// the provider's reserve to its vault credit. Reverts if the provider is suspended or the market still holds the
    /// pay for one of its windows.
    function exit() external;

    /// @notice Takes `amount` from the caller's vault credit, burns as much as repays the caller's debt, and adds the
    /// rest to its reserve. Anyone may call it. Reverts if the credit is too small.
    function fundReserve(uint96 amount) external;

    /// @notice Opens a session and takes its budget into escrow. Anyone may call it, because the payment is bound to
    /// the session's digest. Reverts if:
    /// - new sessions are paused, or the session already exists;
    /// - the consumer, the signer or the budget is zero, or the expiry is past or more than sessionMaxS ahead;
    /// - the device is inactive, or its provider is suspended, is not bonded or owes more than its bond;
    /// - the `lane` is unsupported, the consumer did not authorize the payment, or the payment fails.
    function open(InferenceSession calldata session, Payment calldata payment) external returns (bytes32 id);

    /// @notice Like `open`, but also takes `spare` from the deposit address, as extra funds from which `failOver` can
    /// open a replacement session. The spare is part of the session's balance and is refunded with it. A device can
    /// rely only on the budget, because `failOver` may move the spare. Anyone may call it. Reverts as `open` does, and
    /// if the payment method (`lane`) is not DEPOSIT.
    function openWithSpare(InferenceSession calldata session, Payment calldata payment, uint96 spare)
        external
        returns (bytes32 id);

    /// @notice Opens the session `next` and funds it from the spare funds of `session` (see `openWithSpare`). The
    /// session's signer may call it, and so may anyone with the signer's signature. Reverts if `session` is settled,
    /// its spare is below the budget of `next`, or `next` fails the checks of `open` other than those of the payment.
    /// Also reverts unless `next` has the same consumer, signer, model and expiry, and a salt that is greater by 1.
    /// @param signature the signer's signature over `next`
    function failOver(InferenceSession calldata session, InferenceSession calldata next, bytes calldata signature)
        external
        returns (bytes32 id);

    /// @notice Ends a session immediately. The provider can still charge the session for noticeS seconds. The consumer
    /// or the signer may call it, and so may anyone with a `SessionClose` that either of them signed. Does nothing if
    /// the session is settled or has already ended. Reverts if the session is not open or the call is not authorized.
    function end(InferenceSession calldata session, bytes calldata signature) external;

    /// @notice Closes a session and refunds its balance to the consumer's wallet, or to the consumer's vault credit if
    /// the transfer fails. Anyone may call it. Reverts unless the session is open and ended more than noticeS ago.
    function close(bytes32 id) external;

    /// @notice Charges sessions for a certified window and holds the pay. A session is skipped if it is not open,
    /// cannot pay in full, or is past its notice period. Only the provider or the active device may call it, so that no
    /// third party chooses the certificate. Reverts if the window already exists, the provider is not bonded, the
    /// charges or the certificate are invalid, or the epoch's `answersUntil` has passed.
    /// @param charges packed entries of a session id (32 bytes) and an amount (12 bytes)
    /// @param signatures 65 bytes over `WindowAck(window, seedHash)` for each seed hash, ascending by oracle key
    function commit(
        InferenceWindow calldata window,
        bytes calldata charges,
        bytes32[] calldata seedHashes,
        bytes calldata signatures
    ) external returns (bytes32 id);

    /// @notice Publishes a certifying oracle's seed. The device then has answerS seconds to reveal the responses that
    /// the seed selects for audit. Anyone with the seed may call it. Reverts if the window's pay is not held or its
    /// audits are finished (cleared), if `seedHashes` or the seed do not match its certificate, or if the seed was
    /// already published.
    function demand(bytes32 window, bytes32[] calldata seedHashes, bytes32 seed) external;

    /// @notice Applies a failure that 2f+1 oracles of the window's epoch signed: refunds the response's price and
    /// charges the provider the penalty for that kind of failure. A contradiction also slashes the bond and suspends
    /// the provider. Anyone may call it. Reverts if the window is not held, the window did not charge the response, the
    /// kind is unknown, or the signatures are invalid.
    /// @dev Also reverts if the request has already failed. The one exception is that kind 6 (rounded up) may follow
    /// kind 2 (requested), without a second refund.
    function fail(
        InferenceWindow calldata window,
        InferenceResponse calldata response,
        uint32 index,
        bytes32[] calldata path,
        AuditFailure calldata failure,
        uint256 bitmask,
        bytes calldata signatures
    ) external;

    /// @notice Releases a window's pay. As much of the pay as is needed to repay the provider's debt is burned first.
    /// The rest is credited in the vault to the provider, less the fees. Anyone may call it. Reverts unless the window
    /// is held, is cleared, and was committed more than holdS ago.
    function release(bytes32 id) external;

    /// @notice Slashes the bond of a provider whose device signed two different responses to one request, and suspends
    /// the provider. Anyone may call it. Reverts if:
    /// - the responses are equal, answer different requests, or were not both signed by the session's device;
    /// - a contradiction was already proved here for this device and request;
    /// - the provider is not bonded, or the notice period of `first.session` ended over a day ago.
    function contradict(
        InferenceResponse calldata first,
        bytes calldata firstSignature,
        InferenceResponse calldata second,
        bytes calldata secondSignature
    ) external;
}
