// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title Sets up the governance roles and their delays atomically, in its constructor
/// @notice | role | permissions | delay |
/// | --- | --- | --- |
/// | proposers, through the timelock, executed by anyone | everything that `governor` may do: modules, reporters,
/// listeners, guardians, models, roles | timelockDelayS |
/// | rotator | OracleCommittee.rotate and rotateScheme, through the manager | rotationDelayS |
/// | emergency | OracleCommittee.removeKey and RewardDistributor.veto, through the manager; and cancels the rotator's
/// scheduled calls | none |
/// | keeper of the Guardian | pauses new jobs | none |
///
/// Contracts take `manager` as their governor. `manager` and `timelock` are the first and second contracts that this
/// contract creates, so their addresses are predictable. After construction, only the timelock holds the admin role.
/// The deployer never holds it. This contract renounces it and has no state-changing functions.
///
/// Constructor: `Governance(Params params)`.
interface IGovernance {
    struct Params {
        /// @dev Delay of a proposal, in seconds; > 0. It must exceed the time that users need to withdraw their credit
        /// or wind down their activity.
        uint32 timelockDelayS;
        /// @dev Delay in seconds before a committee rotation scheduled by the rotator can be executed; > 0.
        uint32 rotationDelayS;
        /// @dev Accounts that may schedule and cancel timelock proposals; at least one.
        address[] proposers;
        /// @dev The account that may schedule committee rotations. If 0, only the timelock may rotate.
        address rotator;
        /// @dev The account that may remove an oracle's key or veto a reward Merkle root without delay. If 0, only the
        /// timelock may do so.
        address emergency;
        /// @dev The OracleCommittee.
        address committee;
        /// @dev The RewardDistributor.
        address rewards;
    }

    /// @notice The timelock delay or the rotation delay is zero.
    error ZeroDelay();
    /// @notice The list of proposers is empty.
    error NoProposer();
    /// @notice A contract or account is the zero address.
    error ZeroAddress();
    /// @notice This account would keep administrator rights after the setup.
    error StillAdmin(address account);

    /// @notice Returns the id of the role that may rotate the committee and its signature scheme.
    function ROTATOR_ROLE() external view returns (uint64);
    /// @notice Returns the id of the role that may remove oracle keys, veto reward roots and cancel scheduled
    /// rotations.
    function EMERGENCY_ROLE() external view returns (uint64);
    /// @notice Returns the OpenZeppelin AccessManager that is the `governor` of all contracts.
    function manager() external view returns (address);
    /// @notice Returns the OpenZeppelin TimelockController that is the manager's only admin.
    function timelock() external view returns (address);
}
