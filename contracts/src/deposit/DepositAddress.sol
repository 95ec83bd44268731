// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";
import {Address} from "@openzeppelin/contracts/utils/Address.sol";

/// @title The code that is cloned to a deposit address on first use; only the factory controls it
/// @dev Holds no state and grants no approvals. A token that re-enters during a transfer is subject to the factory's
/// checks like any other caller.
contract DepositAddress {
    using SafeERC20 for IERC20;

    /// @notice The caller is not the DepositFactory, which alone may transfer this deposit.
    error NotFactory(address got, address want);

    /// @notice Returns the DepositFactory, the only account that may call `send`.
    address public immutable factory;

    constructor() {
        factory = msg.sender;
    }

    /// @notice Sends `amount` of `token` (0: the native currency) to `to`. Only the factory may call.
    /// @dev Reverts if the transfer fails.
    function send(address token, address to, uint256 amount) external {
        if (msg.sender != factory) revert NotFactory(msg.sender, factory);
        if (token == address(0)) Address.sendValue(payable(to), amount);
        else IERC20(token).safeTransfer(to, amount);
    }
}
