// SPDX-License-Identifier: Apache-2.0
pragma solidity 0.8.39;

import {IModelCatalog} from "../../src/interfaces/IModelCatalog.sol";
import {IModelRegistry} from "../../src/interfaces/IModelRegistry.sol";
import {Test} from "../Test.sol";

contract ModelCatalogTest is Test {
    bytes private constant MANIFEST = '{"format":"assay-model/1","name":"a model with a name of some length"}';

    IModelRegistry private registry;
    IModelCatalog private catalog;
    bytes32 private id;

    /// @dev This contract is the governor, whose entries need no deposit.
    function setUp() public {
        registry = IModelRegistry(
            deploy("ModelRegistry.sol:ModelRegistry", abi.encode(makeAddr("vault"), this, 1, 1, address(0)))
        );
        catalog = IModelCatalog(deploy("ModelCatalog.sol:ModelCatalog", abi.encode(registry)));
        id = registry.register("family", sha256(MANIFEST), "tokenizer", "Q8_0", 1, 1);
    }

    function test_aPublishedManifestIsReadBackUntilAndAfterItsRevocation() public {
        catalog.publish(address(this), id, MANIFEST);
        assertEq(catalog.count(), 1);
        (address registrar, bytes32 found, bool listed, bytes memory manifest) = catalog.entryAt(0);
        assertEq(registrar, address(this));
        assertEq(found, id);
        assertEq(manifest, MANIFEST);
        assertTrue(listed);
        registry.revoke(address(this), id, "reason");
        (,, listed,) = catalog.entryAt(0);
        assertFalse(listed);
    }

    function test_onlyTheRegisteredBytesArePublishedAndOnlyOnce() public {
        vm.expectPartialRevert(IModelCatalog.WrongManifest.selector);
        catalog.publish(address(this), id, "{}");
        vm.expectPartialRevert(IModelCatalog.ManifestTooLong.selector);
        catalog.publish(address(this), id, new bytes(24_001));
        vm.expectPartialRevert(IModelRegistry.UnknownModel.selector);
        catalog.publish(address(1), id, MANIFEST);
        catalog.publish(address(this), id, MANIFEST);
        vm.expectPartialRevert(IModelCatalog.AlreadyPublished.selector);
        catalog.publish(address(this), id, MANIFEST);
    }
}
