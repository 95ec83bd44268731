// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title Distributes protocol fees
/// @notice Settlement credits this contract with every report's fees. `route` splits the accrued fees among oracle pay,
/// insurance and the treasury, and records the total for each epoch. Routed fees were charged on verified work and
/// cannot be refunded. RewardDistributor limits its rewards to a fraction of these fees.
///
/// This contract is a module of the vault. Constructor: `FeeRouter(address vault, address governor, address oraclePay,
/// address insurance, address treasury, uint32 epochS, Split split)`.
interface IFeeRouter {
    /// @notice Shares in basis points, which add up to 10,000.
    struct Split {
        uint16 oracleBps; // at least ORACLE_BPS_MIN
        uint16 insuranceBps;
        uint16 treasuryBps; // at most TREASURY_BPS_MAX
    }

    /// @notice Only the governor may call this function.
    error NotGovernor(address got, address want);
    /// @notice A contract or account is the zero address.
    error ZeroAddress();
    /// @notice The epoch length is zero.
    error ZeroEpoch();
    /// @notice The shares do not add up to 10,000 basis points.
    error WrongSum(uint256 got, uint256 want);
    /// @notice A share is outside its fixed bounds, in basis points.
    error ShareOutOfRange(string what, uint16 got, uint16 min, uint16 max);
    /// @notice No fees have accrued since the last call.
    error NothingToRoute();

    event FeesRouted(uint64 indexed epoch, uint256 toOracles, uint256 toInsurance, uint256 toTreasury);
    event SplitSet(uint16 oracleBps, uint16 insuranceBps, uint16 treasuryBps);

    /// @notice Returns the TokenVault.
    function vault() external view returns (address);
    /// @notice Returns the account that may change the split.
    function governor() external view returns (address);
    /// @notice Returns the account that is credited with the oracles' share.
    function oraclePay() external view returns (address);
    /// @notice Returns the account that is credited with the insurance share.
    function insurance() external view returns (address);
    /// @notice Returns the account that is credited with the treasury's share.
    function treasury() external view returns (address);
    /// @notice Returns the length of a fee epoch in seconds; epoch = now / epochS.
    function epochS() external view returns (uint32);
    /// @notice Returns the current fee epoch.
    function currentEpoch() external view returns (uint64);
    /// @notice Returns the current shares.
    function split() external view returns (Split memory);
    /// @notice Returns the fees routed in an epoch. The value is final once the epoch has ended.
    function feesOf(uint64 epoch) external view returns (uint256);

    /// @notice Splits all of this contract's credit and returns the amount. The rounding remainder goes to insurance.
    /// Anyone may call it. Reverts if there is no credit.
    function route() external returns (uint256 amount);

    /// @notice Sets the shares for all fees that have not been routed yet. Only the governor may call it. Reverts if
    /// the shares do not add up to 10,000 or one is outside its bounds.
    function setSplit(Split calldata split_) external;
}
