// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {InferenceSession, InferenceWindow} from "./IInferenceMarket.sol";

/// @notice What the charged responses of a window add up to, as its certifiers counted them.
struct WindowUsage {
    bytes32 window;
    uint64 inputTokens;
    uint64 outputTokens;
    uint32 busyS;
}

/// @title Clearance, immediate refunds and fees of the inference market
/// @notice Call these functions at the InferenceMarket's address. The market of release 0.2.0 has none of them.
interface IInferenceClearing {
    /// @notice The list is empty, or is not the start of one provider's uncleared windows within one epoch.
    error WrongClearance();
    /// @notice The session's device did not sign this total.
    error WrongFinalSignature(bytes32 session);
    /// @notice The session is already settled.
    error AlreadySettled(bytes32 session);
    /// @notice The provider has no bond or no debt, or its own locked stake secures the debt.
    error NoDebtToCollect(address provider);
    /// @notice The epoch has less than one base unit of fees for each oracle.
    error NoOracleFees(uint64 epoch);

    /// @notice `pay` is what remains after refunds. The usage is zero if the governor cleared the window.
    event WindowCleared(
        bytes32 indexed id, address indexed device, uint96 pay, uint64 inputTokens, uint64 outputTokens, uint32 busyS
    );
    /// @notice The governor returned a window's remaining charge to a session's consumer.
    event ChargeRefunded(bytes32 indexed window, bytes32 indexed session, uint96 amount);
    event WindowRefunded(bytes32 indexed id, address indexed provider);
    event SessionSettled(bytes32 indexed id, address indexed consumer, uint96 total, uint96 refund, uint40 endsAt);
    /// @notice The device 0 stands for the governor's default.
    event CoordinatorNamed(address indexed device, address indexed coordinator);
    event OracleFeesPaid(uint64 indexed epoch, address indexed key, address indexed payee, uint96 amount);

    /// @notice The constructor's `Fees`.
    function fees() external view returns (uint16 oracleBps, uint16 coordinatorBps, uint96 penaltyMin);

    /// @notice A provider's oldest uncleared windows, in order; at most 32.
    function unclearedOf(address provider) external view returns (bytes32[] memory ids);

    /// @return epoch of the window's committee
    /// @return certifiers bit i is set if key i of that committee is in the window's certificate
    function certifiersOf(bytes32 window) external view returns (uint64 epoch, uint32 certifiers);

    function isSettled(bytes32 session) external view returns (bool);

    /// @notice Who gets the coordinator's fee for a device's next session, and whether that was named for this device.
    function coordinatorOf(address device) external view returns (address coordinator, bool named);

    /// @notice What a provider has locked: the bond, less what `collectDebt` took of it. 0 if it has not joined.
    function bondOf(address provider) external view returns (uint96);

    /// @notice Pays a provider's debt from its stake, up to its bond. Anyone may call it. Free stake pays if it is
    /// enough. The bond pays only if the provider's own stake, less what is unbonding, is below the debt.
    function collectDebt(address provider) external;

    /// @notice Released fees that `payOracles` has not paid yet.
    function oracleFeesOf(uint64 epoch) external view returns (uint96);

    /// @notice Records that the audits of a provider's oldest windows are finished. Anyone may send it.
    /// @param signatures of 2f+1 oracles of the windows' epoch over `Cleared(keccak256(abi.encode(windows)))`
    function clear(WindowUsage[] calldata windows, uint256 bitmask, bytes calldata signatures) external;

    /// @notice Clears or refunds a provider's oldest uncleared window. Only the governor, and only after the
    /// committee's overlap period. A plain timeout would let a cheat escape its forfeits by stalling.
    /// @param window with `charges`, as the event `WindowQueued` has them
    function resolve(InferenceWindow calldata window, bytes calldata charges, bool refund) external;

    /// @notice Refunds at once what a session will not be charged. The rest stays chargeable for holdS + noticeS, but
    /// no longer than after an expiry. Works once.
    /// @param closeSignature as for `end`
    /// @param finalSignature the device's, over `SessionFinal(session, total)`
    function settle(
        InferenceSession calldata session,
        bytes calldata closeSignature,
        uint96 total,
        bytes calldata finalSignature
    ) external;

    /// @notice Names who gets the coordinator's fee of a device. Only its provider or the active device, and at most
    /// once in holdS. It applies to sessions that open afterwards. The governor names the default, as the device 0.
    function nameCoordinator(address device, address coordinator) external;

    /// @notice Splits an epoch's fees equally among its keys that are not removed, as their operators' vault credit.
    function payOracles(uint64 epoch) external;
}
