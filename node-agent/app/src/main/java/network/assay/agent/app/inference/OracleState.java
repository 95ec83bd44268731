package network.assay.agent.app.inference;

import java.util.Optional;
import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Bytes32;

/**
 * What the agent knows about one oracle.
 *
 * @param beforeOutage its last answer in which no model was down
 * @param unreachable whether the last call got no answer
 */
record OracleState(
    Optional<OracleListing> latest, Optional<OracleListing> beforeOutage, boolean unreachable) {
  static final OracleState UNASKED = new OracleState(Optional.empty(), Optional.empty(), false);

  OracleState answered(OracleListing listing) {
    Optional<OracleListing> answer = Optional.of(listing);
    boolean isUp = listing.audited().getDownModelsCount() == 0;
    return new OracleState(answer, isUp ? answer : beforeOutage, false);
  }

  OracleState failed(PortException failure) {
    return new OracleState(latest, beforeOutage, AuditOracles.isUnreachable(failure));
  }

  Optional<OracleListing> since(long oldestMs) {
    return latest.filter(listing -> listing.readAtMs() >= oldestMs);
  }

  /** An oracle that lacked the model while it was up does not become a spare by stopping. */
  boolean isDownFor(Bytes32 model, long oldestMs) {
    return unreachable
        ? latest.map(last -> last.has(model) || last.isDownFor(model)).orElse(true)
        : since(oldestMs).filter(last -> last.isDownFor(model)).isPresent();
  }
}
