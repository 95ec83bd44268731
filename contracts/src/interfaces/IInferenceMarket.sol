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

/// @notice What a device answered and charged for one request.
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

/// @notice A Merkle tree of responses for which a device claims payment.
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

/// @notice The committee's finding that a response failed. Kinds: 1 sampled, 2 requested, 3 contradiction,
/// 4 unjudged, 5 invalid, 6 rounded up. The `promptTag` of a withheld response is 0.
struct AuditFailure {
    bytes32 window;
    bytes32 request;
    uint8 kind;
    uint32 promptTag;
}

/// @title Tokens of open-weight models, paid after random audits
/// @notice A consumer puts a budget into a session and signs requests off chain. The provider commits windows of
/// responses that 2f+1 oracles have certified, and those oracles re-run a secret sample. A failed audit refunds the
/// consumer and adds a penalty to the provider's debt. A window is paid only after it and all earlier ones are cleared
/// (IInferenceClearing), and the debt is paid. The rules are in docs/design/protocol/inference.md.
///
/// A module of the vault and a market of the StakeManager. Constructor: `InferenceMarket(Wiring, Params, Fees)`.
///
/// @dev Invariant: the vault's ledger of this module = session balances + held pay + reserves + unpaid fees.
interface IInferenceMarket {
    /// @notice The life of a session or a window. An open window is one whose pay is held.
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
        uint32 holdS; // the least time for which a window's pay is held
        uint32 answerS; // how long a device has to open responses after a demand
        uint32 voteS; // how long oracles wait for a silent certifier or a split vote
        uint32 noticeS; // how long after its end a session can still be charged
        uint32 sessionMaxS;
        uint32 suspensionS;
        uint16 feeBps;
        uint8 auditFactor; // the fee of a requested audit, in prices of the response
    }

    struct Fees {
        uint16 oracleBps;
        uint16 coordinatorBps;
        uint96 penaltyMin; // the smallest penalty that is worth a transaction
    }

    /// @notice A contract or account is the zero address.
    error ZeroAddress();
    /// @notice The parameter `what` is outside its range.
    error ParamOutOfRange(string what, uint256 got, uint256 min, uint256 max);
    /// @notice Sessions are paid from credit, by EIP-3009 or from a deposit address.
    error UnsupportedLane(uint8 got);
    /// @notice The consumer did not sign this session.
    error WrongConsumerSignature(address consumer);
    /// @notice Neither the session's signer nor its consumer signed the request to end it.
    error WrongCloseSignature(bytes32 session);
    /// @notice The spare is too small, the terms differ, or the session's signer did not sign them.
    error WrongFailover(bytes32 session);
    /// @notice The session or window is in another phase than this call needs.
    error WrongPhase(bytes32 id, Phase got, Phase want);
    /// @notice The device is not registered, or was deactivated.
    error DeviceNotActive(address device);
    /// @notice Only the device's provider, or the device while it is active, may call this function.
    error NotProvider(address got, address want);
    /// @notice The provider has not locked the standing bond.
    error NotBonded(address provider);
    /// @notice The provider has already locked the standing bond.
    error AlreadyBonded(address provider);
    /// @notice The provider is suspended up to and including `until`.
    error ProviderIsSuspended(address provider, uint40 until);
    /// @notice No session opens until the provider has paid its debt down to its bond.
    error DebtExceedsBond(address provider);
    /// @notice The window's audits are finished.
    error AlreadyCleared(bytes32 window);
    /// @notice A provider cannot leave while the pay of a window is held.
    error WindowsHeld(uint32 count);
    /// @notice The call is possible only after `until`.
    error NotYetDue(uint256 got, uint256 until);
    /// @notice The call was possible only up to and including `until`.
    error NoLongerDue(uint256 got, uint256 until);
    /// @notice The charges are not those of the window, or one names a session of another device or epoch.
    error WrongCharges();
    /// @notice The certificate needs exactly 2f+1 acknowledgements by the epoch's oracles, ascending by key.
    error WrongCertificate();
    /// @notice The seed is not in the window's certificate, or was already published.
    error WrongSeed();
    /// @notice The failure does not name a response that this window charged, or has an unknown kind.
    error WrongFailure();
    /// @notice A failure or contradiction was already applied to this request.
    error AlreadyFailed(bytes32 request);
    /// @notice The responses are equal, answer different requests, or were not signed by the session's device.
    error NoContradiction();
    /// @notice Only the governor may call this function.
    error NotGovernor(address got, address want);
    /// @notice Only the governor or the guardian may pause new sessions.
    error MayNotPause(address got);
    /// @notice The guardian must wait after a pause for as long as a pause lasts.
    error PausedTooRecently(uint256 got, uint256 want);
    /// @notice New sessions are paused. Open sessions, audits and refunds continue.
    error NewJobsArePaused();

    /// @notice No session opens up to and including `until`.
    event NewJobsPaused(uint40 until);
    event NewJobsResumed();
    event ProviderJoined(address indexed provider, uint96 bond);
    event ProviderLeft(address indexed provider, uint96 reserve);
    event DebtTakenFromBond(address indexed provider, uint96 taken);
    /// @notice `burned` of `amount` paid debt.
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
    /// @notice The arguments for `resolve`. A charge without a `SessionCharged` event was skipped.
    event WindowQueued(bytes32 indexed id, address indexed provider, InferenceWindow terms, bytes charges);
    event OpeningsDemanded(bytes32 indexed window, bytes32 seed, uint40 answerUntil);
    /// @notice `forfeit` = `refund` + `burned` + what was added to the provider's debt.
    event ResponseFailed(
        bytes32 indexed window,
        bytes32 indexed request,
        address indexed provider,
        uint8 kind,
        uint96 forfeit,
        uint96 refund,
        uint96 burned
    );
    /// @notice The audit fee of a failed response, or those of a window whose provider is still in debt.
    event AuditFeesBurned(bytes32 indexed window, uint96 amount);
    /// @notice Follows `WindowReleased`. `oracleFee` includes the audit fees.
    event WindowFees(
        bytes32 indexed id,
        address indexed device,
        address indexed coordinator,
        uint64 epoch,
        uint96 oracleFee,
        uint96 coordinatorFee
    );
    /// @notice `fee` is the network's, `burned` paid debt, and `retained` is always 0. With `WindowFees` and
    /// `AuditFeesBurned`, the amounts add up to what the window held.
    event WindowReleased(
        bytes32 indexed id, address indexed provider, uint96 fee, uint96 burned, uint96 retained, uint96 paid
    );

    function params() external view returns (Params memory);

    /// @notice The last second of the pause; in the past if there is none.
    function pausedUntil() external view returns (uint40);

    /// @notice Stops `open`, and nothing else, for seven days. Only the governor or, not twice in a row, the guardian.
    function pauseNewJobs() external;

    /// @notice Ends a pause. Only the governor.
    function resumeNewJobs() external;

    /// @return bonded whether the standing bond is locked
    /// @return reserve an optional prepayment of penalties
    /// @return reserveTarget always 0: no pay is withheld for the reserve
    /// @return debt forfeits that the next releases must pay
    /// @return windowsHeld committed and not yet released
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

    /// @notice The sequential test's statistic, in millionths of a natural logarithm.
    function scoreOf(address provider, bytes32 model) external view returns (uint256);

    function sessionOf(bytes32 id)
        external
        view
        returns (Phase phase, uint64 epoch, uint40 endsAt, uint96 balance, uint96 charged);

    /// @dev `reserve` is the window's cover: half the bond, or half the provider's own stake if that was less. It sets
    /// the audit rate and caps the forfeit. `holdUntil` moves on by holdS at a time until the window is cleared.
    function windowOf(bytes32 id)
        external
        view
        returns (Phase phase, uint40 committedAt, uint40 holdUntil, uint96 pay, uint96 reserve, bytes32 certificateHash);

    /// @notice The end of a window's hold, or the largest time while the window is not cleared.
    function releasableAfter(bytes32 id) external view returns (uint40);

    function demandsOf(bytes32 window) external view returns (bytes32[] memory seeds, uint40[] memory answerUntil);

    /// @notice The kind of failure that was applied to a request, or 0.
    function failureOf(bytes32 request) external view returns (uint8);

    /// @notice Locks the standing bond from the caller's free stake.
    function join() external;

    /// @notice Takes the caller's debt from its bond, frees the rest of the bond and credits its reserve.
    /// Requirements: no window is held, and the caller is not suspended.
    function exit() external;

    /// @notice Moves vault credit of the caller into its reserve.
    function fundReserve(uint96 amount) external;

    /// @notice Takes a session's budget into escrow. Anyone may send it; the payment binds the session's digest.
    function open(InferenceSession calldata session, Payment calldata payment) external returns (bytes32 id);

    /// @notice Like `open` from a deposit address, but also takes `spare` from it, for `failOver`. The spare is part of
    /// the session's balance, and is refunded with it. A device can rely only on the budget.
    function openWithSpare(InferenceSession calldata session, Payment calldata payment, uint96 spare)
        external
        returns (bytes32 id);

    /// @notice Opens `next` from the spare of an unsettled session. It has the same consumer, signer, model and expiry,
    /// and the following salt.
    /// @param signature the signer's, over `next`
    function failOver(InferenceSession calldata session, InferenceSession calldata next, bytes calldata signature)
        external
        returns (bytes32 id);

    /// @notice Ends a session now. The consumer may call it, and so may anyone with a `SessionClose` that the signer or
    /// the consumer signed.
    function end(InferenceSession calldata session, bytes calldata signature) external;

    /// @notice Sends what is left to the consumer's wallet, or to its vault credit if the token refuses.
    /// Requirements: noticeS have passed since the session ended.
    function close(bytes32 id) external;

    /// @notice Charges sessions for a certified window and holds the pay. A session that cannot pay in full, or
    /// whose notice is over, is skipped. Only the provider or the active device may call it, so nobody else picks the
    /// certificate.
    /// @param charges for each session its id and 12 bytes of amount
    /// @param signatures 65 bytes over `WindowAck(window, seedHash)` for each seed hash, ascending by oracle key
    function commit(
        InferenceWindow calldata window,
        bytes calldata charges,
        bytes32[] calldata seedHashes,
        bytes calldata signatures
    ) external returns (bytes32 id);

    /// @notice Publishes a certifying oracle's seed. The device has answerS to open what it selects.
    /// Requirements: the window is not cleared; once for each seed.
    function demand(bytes32 window, bytes32[] calldata seedHashes, bytes32 seed) external;

    /// @notice Applies a failure that 2f+1 oracles of the window's epoch signed, while the window's pay is held.
    /// A request fails once. Only a requested failure can still be rounded up, without a second refund.
    function fail(
        InferenceWindow calldata window,
        InferenceResponse calldata response,
        uint32 index,
        bytes32[] calldata path,
        AuditFailure calldata failure,
        uint256 bitmask,
        bytes calldata signatures
    ) external;

    /// @notice After clearance and the hold, burns the debt, and then pays the fees and the provider's vault credit.
    function release(bytes32 id) external;

    /// @notice Slashes the bond of a provider whose device signed two different responses to one request.
    /// Requirements: the provider is bonded, and the session's notice ended at most a day ago.
    function contradict(
        InferenceResponse calldata first,
        bytes calldata firstSignature,
        InferenceResponse calldata second,
        bytes calldata secondSignature
    ) external;
}
