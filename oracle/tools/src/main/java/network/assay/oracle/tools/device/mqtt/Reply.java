package network.assay.oracle.tools.device.mqtt;

import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.telemetry.Delivery;

/**
 * What the bridge publishes after it has forwarded a message.
 *
 * @param message the Keccak-256 hash of the message's bytes
 */
record Reply(Bytes32 message, Delivery delivery) {}
