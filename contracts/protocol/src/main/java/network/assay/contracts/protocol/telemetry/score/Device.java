package network.assay.contracts.protocol.telemetry.score;

import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;

/** A registered device. {@code registeredClass} is its class in the device registry. */
public record Device(Address address, Address provider, Bytes32 registeredClass) {}
