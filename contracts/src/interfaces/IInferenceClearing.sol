// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {InferenceSession, InferenceWindow} from "./IInferenceMarket.sol";

/// @notice The total usage of a window's charged responses, as counted by the oracles that certified the window.
struct WindowUsage {
    bytes32 window;
    uint64 inputTokens;
    uint64 outputTokens;
    uint32 busyS;
}

/// @title Clearance, immediate refunds and fees of the inference market
/// @notice Call these functions at the InferenceMarket's address. The market of release 0.2.0 has none of them.
interface IInferenceClearing {
    /// @notice The list is empty, spans several epochs, or does not list one provider's oldest uncleared windows in
    /// order.
    error WrongClearance();
    /// @notice The session's device did not sign this total.
    error WrongFinalSignature(bytes32 session);
    /// @notice The session is already settled.
    error AlreadySettled(bytes32 session);
    /// @notice Nothing can be collected. Either the provider has no bond or no debt, or its free stake is too small and
    /// its own locked stake still secures the debt.
    error NoDebtToCollect(address provider);
    /// @notice The epoch has less than one base unit of fees for each oracle.
    error NoOracleFees(uint64 epoch);

    /// @notice A window's audits are finished. `pay` is the window's pay after refunds. The usage is zero if the
    /// governor cleared the window.
    event WindowCleared(
        bytes32 indexed id, address indexed device, uint96 pay, uint64 inputTokens, uint64 outputTokens, uint32 busyS
    );
    /// @notice The governor returned a window's remaining charge to a session's consumer.
    event ChargeRefunded(bytes32 indexed window, bytes32 indexed session, uint96 amount);
    event WindowRefunded(bytes32 indexed id, address indexed provider);
    event SessionSettled(bytes32 indexed id, address indexed consumer, uint96 total, uint96 refund, uint40 endsAt);
    /// @notice The payee of a device's coordinator fee was set. A `device` of address 0 means that the governor set the
    /// default coordinator.
    event CoordinatorNamed(address indexed device, address indexed coordinator);
    event OracleFeesPaid(uint64 indexed epoch, address indexed key, address indexed payee, uint96 amount);

    /// @notice Returns the `Fees` that were set at deployment.
    function fees() external view returns (uint16 oracleBps, uint16 coordinatorBps, uint96 penaltyMin);

    /// @notice Returns up to 32 of a provider's windows that are not cleared (audits unfinished), oldest first.
    function unclearedOf(address provider) external view returns (bytes32[] memory ids);

    /// @notice Returns the oracles that certified a window.
    /// @return epoch the epoch of the window's committee
    /// @return certifiers bit i is set if key i of that committee is in the window's certificate
    function certifiersOf(bytes32 window) external view returns (uint64 epoch, uint32 certifiers);

    /// @notice Returns whether `settle` was applied to the session.
    function isSettled(bytes32 session) external view returns (bool);

    /// @notice Returns the payee of the coordinator's fee for a device's next session. `named` is false if the device
    /// has no coordinator of its own, so that the default applies.
    function coordinatorOf(address device) external view returns (address coordinator, bool named);

    /// @notice Returns a provider's locked bond, less what `collectDebt` took from it, or 0 if it is not bonded.
    function bondOf(address provider) external view returns (uint96);

    /// @notice Pays a provider's debt from its stake, up to the amount of its bond. Anyone may call it. The provider's
    /// free stake is used if it covers the whole payment. Otherwise the bond is used, but only if the provider's own
    /// stake, excluding unbonding stake, is less than the payment. Reverts if neither source can be used, or if the
    /// provider has no debt or no bond.
    function collectDebt(address provider) external;

    /// @notice Returns an epoch's released oracle fees that `payOracles` has not paid yet.
    function oracleFeesOf(uint64 epoch) external view returns (uint96);

    /// @notice Records that the audits of a provider's oldest windows are finished. Anyone may call it. Reverts if the
    /// list is empty, does not list one provider's oldest uncleared windows in order, spans epochs, or lacks valid
    /// signatures.
    /// @param signatures signatures by 2f+1 oracles of the windows' epoch over
    /// `Cleared(keccak256(abi.encode(windows)))`
    function clear(WindowUsage[] calldata windows, uint256 bitmask, bytes calldata signatures) external;

    /// @notice Clears a provider's oldest uncleared window or, if `refund` is set, refunds its remaining charges to the
    /// consumers. Only the governor may call it. Reverts for any other window, if `charges` do not match, and until the
    /// committee's overlap period has passed since the commit.
    /// @dev An automatic timeout would let a cheating provider escape its penalties by stalling.
    /// @param window the terms from the `WindowQueued` event, which also carries `charges`
    function resolve(InferenceWindow calldata window, bytes calldata charges, bool refund) external;

    /// @notice Immediately refunds the part of a session's balance that is not needed to pay `total`. The rest stays
    /// chargeable for holdS + noticeS, but at most until noticeS after the expiry. The consumer or the session's signer
    /// may call it, and so may anyone with a `SessionClose` that either of them signed. Reverts if the session is not
    /// open, is already settled or is past its notice period, or if a signature is invalid.
    /// @param closeSignature the signature over `SessionClose`; not needed if the consumer or the signer calls
    /// @param finalSignature the device's signature over `SessionFinal(session, total)`
    function settle(
        InferenceSession calldata session,
        bytes calldata closeSignature,
        uint96 total,
        bytes calldata finalSignature
    ) external;

    /// @notice Sets the payee of the coordinator's fee for a device's future sessions. Only its provider or the active
    /// device may call it. Reverts within holdS of the device's last change. Device address 0 sets the default payee,
    /// which only the governor may do, at any time.
    function nameCoordinator(address device, address coordinator) external;

    /// @notice Splits an epoch's fees equally among the committee's oracle keys that are not removed, and credits their
    /// operators in the vault. A key without an operator is credited itself. If every key is removed, the network's fee
    /// receiver gets the fees. Anyone may call it. Reverts if a share would be zero.
    function payOracles(uint64 epoch) external;
}
