package network.assay.oracle.report;

import java.util.List;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.consensus.Outcome;
import network.assay.contracts.protocol.consensus.Prepare;

/**
 * A value with 2f+1 PREPAREs of one round, on which a node locks. Unverified until checked by
 * {@link Certificates}.
 *
 * @param prepares at most one per member
 */
public record PreparedCertificate(Outcome outcome, List<Signed<Prepare>> prepares) {
  public PreparedCertificate {
    prepares = List.copyOf(prepares);
    if (prepares.isEmpty() || prepares.size() > Committee.SIZE_MAX) {
      throw new IllegalArgumentException(
          "prepares: expected 1 to " + Committee.SIZE_MAX + ", got " + prepares.size());
    }
  }

  /** Returns the round of the first PREPARE. In a valid certificate, all have the same round. */
  public long round() {
    return prepares.getFirst().body().round();
  }
}
