package network.assay.coordinator.app.store;

import network.assay.contracts.protocol.Address;

/** A transaction to be sent: its target address and its calldata. */
public record Call(Address to, byte[] data) {}
