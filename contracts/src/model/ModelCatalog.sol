// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IModelCatalog} from "../interfaces/IModelCatalog.sol";
import {IModelRegistry} from "../interfaces/IModelRegistry.sol";
import {CodeBlob} from "../libraries/CodeBlob.sol";

/// @title The manifests of registered models
/// @notice See IModelCatalog.
contract ModelCatalog is IModelCatalog {
    struct Entry {
        address registrar;
        bytes32 id;
        address blob;
    }

    uint256 private constant MANIFEST_BYTES_MAX = 24_000;

    address public immutable registry;

    Entry[] private _entries;
    mapping(address registrar => mapping(bytes32 id => bool)) private _published;

    constructor(address registry_) {
        registry = registry_;
    }

    function count() external view returns (uint32) {
        return uint32(_entries.length);
    }

    function entryAt(uint32 index) external view returns (address, bytes32, bool, bytes memory) {
        Entry memory entry = _entries[index];
        bool listed = IModelRegistry(registry).isListed(entry.registrar, entry.id);
        return (entry.registrar, entry.id, listed, CodeBlob.read(entry.blob, 0, entry.blob.code.length - 1));
    }

    function publish(address registrar, bytes32 id, bytes calldata manifest) external {
        if (manifest.length > MANIFEST_BYTES_MAX) revert ManifestTooLong(manifest.length, MANIFEST_BYTES_MAX);
        if (_published[registrar][id]) revert AlreadyPublished(registrar, id);
        bytes32 want = IModelRegistry(registry).modelOf(registrar, id).weightsHash;
        if (sha256(manifest) != want) revert WrongManifest(sha256(manifest), want);
        _published[registrar][id] = true;
        emit ManifestPublished(registrar, id, uint32(_entries.length));
        // CodeBlob needs room for its creation code before the content.
        _entries.push(Entry(registrar, id, CodeBlob.writeAfter(bytes.concat(bytes32(0), manifest), 32)));
    }
}
