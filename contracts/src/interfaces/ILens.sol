// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IJobBook} from "./IJobBook.sol";

/// @title Batched reads for clients, in one eth_call
/// @notice The Lens is read-only, holds no funds, and no contract depends on it. A list longer than PAGE_MAX reverts
/// instead of being truncated. All results of one call come from the same block.
///
/// Constructor: `Lens(address vault, address stake, address devices, address market, address settlement, address
/// committee)`.
interface ILens {
    struct ProviderView {
        address provider;
        uint96 staked;
        uint96 locked;
        uint96 unbonding;
        uint96 free; // stake available to lock for a new job
        AccountView account;
    }

    struct AccountView {
        address account;
        uint256 credit; // vault balance that the account can withdraw
        uint256 claimable; // final payouts that Settlement.claim turns into credit
        uint256 claimableLock;
        uint256 pending; // payouts that are not claimable yet
        uint256 pendingLock;
    }

    struct DeviceView {
        address device;
        address provider; // 0 if the device is not registered
        uint40 index;
        bool active;
        bytes32 deviceClass;
        uint16 activeJobs;
        uint64 nonceFloor;
    }

    struct OracleView {
        address key;
        bytes32 pin; // SHA-256 of the node's TLS SubjectPublicKeyInfo
        bool removed;
        uint64 points; // number of accepted reports that this oracle signed
    }

    struct CommitteeView {
        uint64 epoch;
        uint8 n;
        uint8 q;
        uint8 scheme;
        uint40 answersUntil;
        bytes32 digest;
        bool canReport; // enough keys remain for a quorum, and answersUntil has not passed
        OracleView[] oracles;
    }

    /// @notice The list argument is longer than PAGE_MAX.
    error PageTooLong(uint256 got, uint256 max);

    /// @notice Returns the maximum length of a list argument.
    function PAGE_MAX() external view returns (uint256);
    /// @notice Returns the market's `job` view for each id (state NONE if unknown). Reverts above PAGE_MAX ids.
    function jobs(uint64[] calldata jobIds) external view returns (IJobBook.JobView[] memory);
    /// @notice Returns each account's credit and settlement balances. Reverts above PAGE_MAX accounts.
    function accounts(address[] calldata accounts_) external view returns (AccountView[] memory);
    /// @notice Returns each provider's stake and balances. Reverts above PAGE_MAX providers.
    function providers(address[] calldata providers_) external view returns (ProviderView[] memory);
    /// @notice Returns each device's registration, active jobs and nonce floor. Reverts above PAGE_MAX devices.
    function devicesOf(address[] calldata devices_) external view returns (DeviceView[] memory);
    /// @notice Returns the committee of an epoch. Reverts if the epoch is unknown.
    /// @param epoch the epoch, or 0 for the current one
    function committeeAt(uint64 epoch) external view returns (CommitteeView memory);
    /// @notice Returns the committees whose reporting period (answersUntil) has not ended, oldest first. The last is
    /// the current committee. There are at most eight.
    function committees() external view returns (CommitteeView[] memory);
}
