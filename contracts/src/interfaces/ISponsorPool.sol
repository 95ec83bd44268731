// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title Budgets that sponsors give to a class of devices
/// @notice A tenth of each budget is a fee and goes to the FeeRouter. The rest funds a RewardDistributor of its own,
/// from which providers claim by the weekly roots. A budget is never refunded: what a week does not spend rolls forward.
///
/// For that distributor this contract takes the place of the FeeRouter and of the governor. So no root can pay more
/// than nine tenths of what sponsors gave.
///
/// A module of the vault, and so is its distributor. Constructor: `SponsorPool(address vault, address governor, address
/// feeRouter, address reports, address rewards, address distributor)`.
interface ISponsorPool {
    struct Sponsorship {
        address sponsor;
        /// @dev Token base units for rewards, after the fee.
        uint96 budget;
        uint64 firstWeek;
        uint16 weekCount;
        string className;
        /// @dev Who may earn from it. Empty: every provider.
        address[] providers;
    }

    /// @notice Only the governor may call this function.
    error NotGovernor(address got, address want);
    /// @notice Only the governor, or an account that may veto fee rewards at once, may veto.
    error MayNotVeto(address account);
    /// @notice A contract or account is the zero address.
    error ZeroAddress();
    /// @notice The amount is below the minimum, in token base units.
    error BudgetTooSmall(uint256 got, uint256 min);
    /// @notice No device class with this name is published.
    error UnknownClass(string name);
    /// @notice The number of weeks is 0 or too large, or the start is too many weeks ahead.
    error WrongWeekCount(uint256 got, uint256 max);
    /// @notice The sponsorship names too many providers.
    error TooManyProviders(uint256 got, uint256 max);

    event Sponsored(uint32 indexed id, address indexed sponsor, string className, uint256 budget, uint256 fee);

    function vault() external view returns (address);
    function governor() external view returns (address);
    function feeRouter() external view returns (address);
    function reports() external view returns (address);
    /// @notice The RewardDistributor of fee rewards.
    function rewards() external view returns (address);
    /// @notice The RewardDistributor of sponsored rewards.
    function distributor() external view returns (address);
    /// @notice The current week, which is the FeeRouter's epoch.
    function currentEpoch() external view returns (uint64);
    /// @notice What sponsors paid in a week, fees included.
    function feesOf(uint64 epoch) external view returns (uint256);
    function count() external view returns (uint32);
    function sponsorshipAt(uint32 id) external view returns (Sponsorship memory);

    /// @notice Takes `amount` of the caller's vault credit, at least 1,000,000 base units.
    /// @param firstWeek raised to the current week if that is later; at most 520 weeks ahead
    /// @param weekCount 1 to 520
    /// @param providers at most 64. Empty admits every provider, including one that invents sensors.
    function sponsor(
        string calldata className,
        uint96 amount,
        uint64 firstWeek,
        uint16 weekCount,
        address[] calldata providers
    ) external returns (uint32 id);

    /// @notice Discards the distributor's pending root. The governor, or the emergency role directly.
    function veto() external;

    /// @notice Replaces the distributor's publisher. Only the governor.
    function setPublisher(address publisher) external;
}
