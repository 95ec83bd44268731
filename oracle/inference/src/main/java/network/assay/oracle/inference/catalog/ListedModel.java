package network.assay.oracle.inference.catalog;

import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.manifest.Manifest;

/** A model with a valid manifest and an unrevoked entry in the ModelRegistry. */
public record ListedModel(Bytes32 id, Address registrar, Manifest manifest) {}
