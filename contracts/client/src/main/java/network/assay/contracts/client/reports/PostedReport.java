package network.assay.contracts.client.reports;

import network.assay.contracts.protocol.Bytes32;

/**
 * A report that is on chain.
 *
 * @param round its number, from 1
 */
public record PostedReport(long round, Bytes32 digest, NetworkReport report) {
  public long hour() {
    return report.hour();
  }
}
