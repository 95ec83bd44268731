// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {DeviceRegistration, Payment} from "./AssayTypes.sol";

/// @title Maps device keys to their providers
/// @notice A device key signs offers and work. The provider that registered it holds the stake and is paid. A key
/// belongs to one provider permanently and, once deactivated, takes no new jobs.
///
/// A platform is a piece of hardware, identified by the hash of a CPU's PPID, a chip id or a GPU's certificate. It has
/// one active key at a time. Providers' claims are first come, first served, but the attester's confirmation overrides
/// a claim. The attester can therefore remove a false claim in one transaction. No provider can claim the platform
/// again while the confirmed key is active and bound to it.
///
/// Constructor: `DeviceRegistry(address stake, address attester)`.
interface IDeviceRegistry {
    /// @notice The caller is not the device's provider.
    error NotProvider(address got, address want);
    /// @notice The device key is already registered, and cannot move to another provider.
    error DeviceTaken(address device, address provider);
    /// @notice No such key is registered.
    error UnknownDevice(address device);
    /// @notice The device is not active.
    error AlreadyDeactivated(address device);
    /// @notice The signature was not made with the device's key.
    error WrongDeviceSignature(address got, address want);
    /// @notice The registration's signature expired at `want`.
    error RegistrationExpired(uint256 got, uint40 want);
    /// @notice The device class is zero.
    error ZeroClass();
    /// @notice A contract or account is the zero address.
    error ZeroAddress();
    /// @notice The platform id is zero.
    error ZeroPlatform();
    /// @notice The caller is not the attester, the account that confirms a platform's device key.
    error NotAttester(address got, address want);
    /// @notice Another active key is bound to the platform, or this key is already bound to a confirmed platform.
    error PlatformTaken(bytes32 platformId, address device);

    /// @notice A device was registered. `index` counts from 1. `descriptorHash` identifies the device's off-chain
    /// description (hardware, region, endpoint).
    event DeviceRegistered(
        address indexed device,
        address indexed provider,
        uint40 indexed index,
        bytes32 deviceClass,
        bytes32 descriptorHash
    );
    /// @notice `device` became the platform's only active key. `confirmed` is false for a provider's unconfirmed claim.
    event PlatformBound(bytes32 indexed platformId, address indexed device, bool confirmed);
    event DeviceDeactivated(address indexed device, address indexed provider, uint40 indexed index);

    /// @notice Returns the number of devices ever registered, which is also the latest device's index.
    function deviceCount() external view returns (uint40);

    /// @notice Returns a device's record, or all zeros for an unknown device.
    function deviceOf(address device)
        external
        view
        returns (address provider, uint40 index, bool active, bytes32 deviceClass);

    /// @notice Returns the same as `deviceOf` from one storage slot, with the class truncated to its low 48 bits.
    /// @dev 48 bits are enough to check the class in an offer that the device signed, because the same provider chose
    /// both the registered class and the offer's class.
    function recordOf(address device)
        external
        view
        returns (address provider, uint40 index, bool active, uint48 classTag);

    /// @notice Returns the low 48 bits of `deviceClass`.
    function classTagOf(bytes32 deviceClass) external pure returns (uint48);

    /// @notice Returns the StakeManager that `registerWithStake` deposits into.
    function stake() external view returns (address);
    /// @notice Returns the account that may confirm a platform's device key.
    function attester() external view returns (address);
    /// @notice Returns the platform's active key and whether the attester confirmed it, or (0, false) if there is none.
    function deviceOnPlatform(bytes32 platformId) external view returns (address device, bool confirmed);
    /// @notice Returns the platform that a key was last bound to, or 0 if it was never bound.
    function platformOf(address device) external view returns (bytes32);

    /// @notice Returns the EIP-712 digest of `registration`, which the device signs.
    function hashRegistration(DeviceRegistration calldata registration) external view returns (bytes32);

    /// @notice Registers a device under a new index. Only `registration.provider` may call it.
    /// @dev Reverts if the registration has expired, the class is zero, the key is already registered, or the signature
    /// is not the device's (65 bytes, s in the lower half).
    function register(DeviceRegistration calldata registration, bytes calldata deviceSignature)
        external
        returns (uint40 index);

    /// @notice Calls `register`, then stakes `amount` from the caller's wallet with the caller's EIP-3009 signature for
    /// StakeDeposit(caller, amount, salt). Only `registration.provider` may call it.
    /// @dev Reverts if `register` or IStakeManager.stakeWithAuthorization reverts.
    function registerWithStake(
        DeviceRegistration calldata registration,
        bytes calldata deviceSignature,
        uint96 amount,
        uint64 salt,
        Payment calldata payment
    ) external returns (uint40 index);

    /// @notice Binds a hardware platform to a device key, without the attester's confirmation. Does nothing if the
    /// device is already the platform's active key. Only the device's provider may call it.
    /// @dev Reverts if `platformId` is zero, the device is inactive, another active key holds the platform, or the
    /// device holds another confirmed platform.
    function claimPlatform(address device, bytes32 platformId) external;

    /// @notice Binds a platform to a device as confirmed, replacing any earlier binding. Only the attester may call it.
    /// @dev Reverts if `platformId` is zero or the device is not active.
    function confirmPlatform(address device, bytes32 platformId) external;

    /// @notice Deactivates a device permanently. Jobs that it has accepted continue. Only its provider may call it.
    /// @dev Reverts if the device is unknown or already deactivated.
    function deactivate(address device) external;
}
