package network.assay.contracts.service.stats;

import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;

/** A device as the registry knew it at some block. */
public record RegisteredDevice(
    Address device, Address provider, Bytes32 deviceClass, boolean active) {}
