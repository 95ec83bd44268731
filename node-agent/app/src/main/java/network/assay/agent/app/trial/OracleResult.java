package network.assay.agent.app.trial;

import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.inference.AuditRatio;

/**
 * What one oracle made of one answer.
 *
 * @param allowed empty if it gave no clear result
 * @param note why the answer did not pass, or why there is no result
 */
record OracleResult(
    Address oracle, Optional<Allowed> allowed, Optional<AuditRatio> ratio, String note) {
  static OracleResult missing(Address oracle, String why) {
    return new OracleResult(oracle, Optional.empty(), Optional.empty(), why);
  }
}
