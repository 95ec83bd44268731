// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title Deploys contracts at addresses that do not depend on their code
/// @notice An address depends only on this factory, the caller and a salt. Contracts can therefore hold each other's
/// addresses as immutables, even circularly, and each is created and initialised in one transaction. The method is
/// CREATE3 (EIP-3171): CREATE2 deploys a fixed proxy at an address derived from the salt, and the proxy's first CREATE
/// deploys the contract.
///
/// Safety: the caller is part of the salt, so no other account can occupy a deployer's address. A deployment whose
/// constructor reverts leaves no state and can be retried.
interface IContractFactory {
    /// @notice `deployer` deployed the contract `made` with this salt.
    event ContractDeployed(address indexed deployer, bytes32 indexed salt, address made);

    /// @notice A contract already exists at the address for this deployer and salt. When resuming a deployment, skip
    /// this contract.
    error AlreadyDeployed(address made);
    /// @notice The constructor reverted without data, ran out of gas, or left no code.
    error CreationFailed(bytes32 salt);

    /// @notice Deploys `initCode` at `addressOf(msg.sender, salt)`. Anyone may call. The constructor receives no value,
    /// and its msg.sender is a proxy that must not be given any rights.
    /// @dev Reverts if the address already has code or the creation fails. The constructor's revert data is passed on
    /// unchanged.
    function deploy(bytes32 salt, bytes calldata initCode) external returns (address made);

    /// @notice Returns the address at which `deploy` creates the contract for this deployer and salt.
    function addressOf(address deployer, bytes32 salt) external view returns (address);
}
