package network.assay.oracle.report.telemetry;

import network.assay.contracts.protocol.Bytes32;

/**
 * The status that an oracle announces to its peers for an unreported hour.
 *
 * @param list the hash of the oracle's signed list of accepted telemetry batches
 * @param manifest the hash of the manifest (selection of lists) that the oracle proposes or has
 *     adopted to skip the hour; zero if there is none
 */
public record HourStatus(long hour, Bytes32 list, Bytes32 manifest) {}
