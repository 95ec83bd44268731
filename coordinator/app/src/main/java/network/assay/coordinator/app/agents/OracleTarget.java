package network.assay.coordinator.app.agents;

import network.assay.contracts.protocol.Bytes32;

/**
 * The address of an oracle's gRPC endpoint.
 *
 * @param target host:port
 * @param pin SHA-256 of its TLS key, as on chain
 */
public record OracleTarget(String target, Bytes32 pin) {
  public OracleTarget {
    if (!target.matches("[^/\\s]+:[0-9]{1,5}")) {
      throw new IllegalArgumentException(
          "An oracle's address must be host:port, not \"" + target + "\".");
    }
  }
}
