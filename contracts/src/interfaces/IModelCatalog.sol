// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

/// @title The manifests of registered models
/// @notice The ModelRegistry holds a manifest's SHA-256 as an entry's `weightsHash`. This contract holds the manifest
/// itself (the model's description), so that any node can read it with a plain call. It has no funds and no
/// privileges.
///
/// Constructor: `ModelCatalog(address registry)`.
interface IModelCatalog {
    /// @notice The manifest's SHA-256 is not the registry entry's weights hash.
    error WrongManifest(bytes32 got, bytes32 want);
    /// @notice The manifest exceeds `max` bytes, the limit for storing it as contract code.
    error ManifestTooLong(uint256 got, uint256 max);
    /// @notice This entry's manifest is already in the catalog.
    error AlreadyPublished(address registrar, bytes32 id);

    event ManifestPublished(address indexed registrar, bytes32 indexed id, uint32 index);

    /// @notice Returns the address of the ModelRegistry.
    function registry() external view returns (address);

    /// @notice Returns the number of published manifests.
    function count() external view returns (uint32);

    /// @notice Returns the entry at a zero-based index. `listed` is false once the governor has revoked the model in
    /// the registry. Reverts if the index is out of range.
    function entryAt(uint32 index)
        external
        view
        returns (address registrar, bytes32 id, bool listed, bytes memory manifest);

    /// @notice Stores the manifest of a registry entry. Anyone may call it. Reverts if the entry is unknown or already
    /// published, or if the manifest exceeds 24,000 bytes or does not hash to the entry's `weightsHash`.
    function publish(address registrar, bytes32 id, bytes calldata manifest) external;
}
