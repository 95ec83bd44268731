// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title Emergency pause of new jobs
/// @notice The keeper, an account appointed by governance, can pause a market's new jobs immediately. The pause expires
/// after a duration that the market defines. The keeper cannot pause that market again until it has been open for the
/// same duration. Only governance can extend a pause or end it early. Exits are never paused. The keeper cannot move
/// funds or change parameters.
///
/// Constructor: `Guardian(address governor, address keeper, address[] markets)`.
interface IGuardian {
    /// @notice A contract or account is the zero address.
    error ZeroAddress();
    /// @notice The caller is not the governor.
    error NotGovernor(address got, address want);
    /// @notice The caller is not the keeper, the account that may pause new jobs.
    error NotKeeper(address got, address want);
    /// @notice The market is not in the list of markets that the keeper may pause.
    error UnknownMarket(address got);
    /// @notice The address is already the keeper, is already listed (when adding), or is not listed (when removing).
    error NothingToChange(address got);
    /// @notice The list of markets is full.
    error TooManyMarkets(uint256 got, uint256 max);

    event KeeperChanged(address indexed keeper);
    event MarketChanged(address indexed market, bool known);
    event NewJobsStopped(address indexed market);

    /// @notice Returns the account that may change the keeper and the list of markets.
    function governor() external view returns (address);
    /// @notice Returns the account that may pause new jobs, or 0 if there is none.
    function keeper() external view returns (address);
    /// @notice Returns whether `market` is in the list of markets that the keeper may pause.
    function isMarket(address market) external view returns (bool);
    /// @notice Returns the markets that the keeper may pause.
    function markets() external view returns (address[] memory);

    /// @notice Pauses new jobs in one market. Only the keeper may call it.
    /// @dev Reverts if the market is not listed, was paused too recently, or has another guardian.
    function stop(address market) external;
    /// @notice Pauses new jobs in every listed market, skipping those that revert. Only the keeper may call it.
    /// @return stopped the number of markets paused
    function stopAll() external returns (uint256 stopped);
    /// @notice Sets the keeper; 0 means no keeper. Only the governor may call it. Reverts if the keeper is unchanged.
    function setKeeper(address keeper) external;
    /// @notice Adds a market to the list if `known` is true, and removes it otherwise. Only the governor may call it.
    /// @dev Reverts if nothing would change, the market is the zero address, or the list would exceed 8 markets.
    function setMarket(address market, bool known) external;
}
