// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title The manifests of registered models
/// @notice The ModelRegistry holds a manifest's SHA-256 as an entry's `weightsHash`. This contract holds its bytes, so
/// that any node can read them with a plain call. It has no funds and no rights.
///
/// Constructor: `ModelCatalog(address registry)`.
interface IModelCatalog {
    /// @notice The manifest's SHA-256 is not the registry entry's weights hash.
    error WrongManifest(bytes32 got, bytes32 want);
    /// @notice The manifest does not fit into a contract's code.
    error ManifestTooLong(uint256 got, uint256 max);
    /// @notice This entry's manifest is already in the catalog.
    error AlreadyPublished(address registrar, bytes32 id);

    event ManifestPublished(address indexed registrar, bytes32 indexed id, uint32 index);

    function registry() external view returns (address);
    function count() external view returns (uint32);

    /// @notice An entry by its index from 0. `listed` is false once the governor has revoked it in the registry.
    function entryAt(uint32 index)
        external
        view
        returns (address registrar, bytes32 id, bool listed, bytes memory manifest);

    /// @notice Stores the manifest of a registry entry. Anyone may call it, once for each entry.
    function publish(address registrar, bytes32 id, bytes calldata manifest) external;
}
