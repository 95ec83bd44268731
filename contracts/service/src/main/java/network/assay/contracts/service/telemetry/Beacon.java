package network.assay.contracts.service.telemetry;

import network.assay.contracts.protocol.Bytes32;

/**
 * A recent block hash for a device to sign, and the chain's clock.
 *
 * @param block the first block of the current slot, so that honest oracles name the same one
 * @param hash of that block
 * @param timeS the timestamp of the newest block
 * @param slot the slot of that timestamp
 */
public record Beacon(long block, Bytes32 hash, long timeS, long slot, long slotS, long hourS) {}
