// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title Budgets that sponsors give to a class of devices
/// @notice A tenth of each sponsor's payment is a fee and goes to the FeeRouter. The rest is the budget. It funds a
/// dedicated RewardDistributor, from which providers claim against weekly Merkle roots. A budget is never refunded. Any
/// amount that is not spent in one week carries over to the next.
///
/// This contract acts as that distributor's fee router and governor, and reports sponsors' payments as fees. So no root
/// can pay more than nine tenths of what sponsors paid.
///
/// This contract and its distributor are TokenVault modules. Constructor: `SponsorPool(address vault, address governor,
/// address feeRouter, address reports, address rewards, address distributor)`.
interface ISponsorPool {
    struct Sponsorship {
        address sponsor;
        /// @dev Token base units for rewards, after the fee.
        uint96 budget;
        uint64 firstWeek;
        uint16 weekCount;
        string className;
        /// @dev The eligible providers. If it is empty, every provider is eligible.
        address[] providers;
    }

    /// @notice The caller is not the governor.
    error NotGovernor(address got, address want);
    /// @notice The caller is neither the governor nor an account that may call `veto` on `rewards` without delay.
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

    /// @notice The TokenVault that holds the funds.
    function vault() external view returns (address);
    /// @notice The access manager, which may veto a root and replace the publisher.
    function governor() external view returns (address);
    /// @notice The FeeRouter, which receives the fee and defines the weeks.
    function feeRouter() external view returns (address);
    /// @notice The NetworkReports contract that lists the device classes.
    function reports() external view returns (address);
    /// @notice The RewardDistributor for rewards bounded by job fees. An account that may veto its roots without delay
    /// may also veto sponsored roots.
    function rewards() external view returns (address);
    /// @notice The RewardDistributor of sponsored rewards.
    function distributor() external view returns (address);
    /// @notice The current week, which is the FeeRouter's epoch.
    function currentEpoch() external view returns (uint64);
    /// @notice The total that sponsors paid in week `epoch`, including fees, in token base units.
    function feesOf(uint64 epoch) external view returns (uint256);
    /// @notice The number of sponsorships. Ids count from 0.
    function count() external view returns (uint32);
    /// @notice The sponsorship with this id. Reverts if there is none.
    function sponsorshipAt(uint32 id) external view returns (Sponsorship memory);

    /// @notice Creates a sponsorship from `amount` of the caller's vault credit and returns its id. Anyone may call.
    /// Reverts if `amount` is below 1,000,000 base units or above the caller's credit, the class is unknown, or a limit
    /// below is violated.
    /// @param firstWeek the first sponsored week, at most 520 weeks ahead; a past week is replaced by the current week
    /// @param weekCount the number of sponsored weeks, 1 to 520
    /// @param providers the eligible providers, at most 64. An empty list admits every provider, including one that
    /// fabricates sensor readings.
    function sponsor(
        string calldata className,
        uint96 amount,
        uint64 firstWeek,
        uint16 weekCount,
        address[] calldata providers
    ) external returns (uint32 id);

    /// @notice Discards the distributor's pending root. The caller must be the governor, or an account that may call
    /// `veto` on `rewards` without delay (the emergency role). Reverts if no root is in its veto period.
    function veto() external;

    /// @notice Replaces the distributor's publisher. Only the governor may call. Reverts if the address is zero.
    function setPublisher(address publisher) external;
}
