package network.assay.contracts.service.telemetry;

import network.assay.contracts.protocol.Bytes32;

/** An oracle's response once a batch is on its disk. */
public record BatchReceipt(Bytes32 digest, Status status, Beacon beacon) {
  /** Sending a batch again is harmless, and it counts once. */
  public enum Status {
    ACCEPTED,
    DUPLICATE
  }
}
