package network.assay.oracle.node.keeper;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.assay.OracleParams;
import network.assay.contracts.client.assay.OracleStakeCalls;
import network.assay.contracts.protocol.Address;
import network.assay.oracle.verify.Check;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes committee keys that have less than the minimum stake. Removal is permanent, so a key gets
 * the grace period after every rotation, and none is removed unless a bonded quorum remains.
 */
record UnbondedKeysDuty(OracleStakeCalls stake, Members members, Address self) implements Duty {
  private static final Logger LOG = LoggerFactory.getLogger(UnbondedKeysDuty.class);
  private static final long IDLE_S = 86_400;

  @Override
  public String name() {
    return "unbonded-keys";
  }

  @Override
  public boolean isRecurring() {
    return true;
  }

  /** A seated key's stake falls only by a penalty, at the end of a dispute. */
  @Override
  public Optional<Check> after(AssayEvent event) {
    return event instanceof AssayEvent.CommitteeRotated
            || event instanceof AssayEvent.DisputeResolved
        ? Optional.of(Check.NETWORK_NOW)
        : Optional.empty();
  }

  @Override
  public Plan plan(String subject, long nowS) {
    OracleParams params = stake.params();
    long graceEndS = members.seatedAtS() + params.bondGraceS();
    if (nowS < graceEndS) {
      return Plan.waitUntil(graceEndS);
    }
    List<Address> keys = members.keys();
    List<Address> unbonded =
        keys.stream()
            .filter(key -> stake.bond(key).active().compareTo(params.bondMin()) < 0)
            .toList();
    if (!unbonded.isEmpty() && keys.size() - unbonded.size() < members.quorum()) {
      LOG.warn("The keys {} lack stake, but stay seated: no quorum would be left.", unbonded);
      return Plan.waitUntil(nowS + IDLE_S);
    }
    List<Call> calls =
        unbonded.stream()
            .filter(key -> !key.equals(self))
            .map(key -> Call.required("drop-" + key, id -> stake.dropUnbonded(id, key)))
            .toList();
    return new Plan(calls, nowS + IDLE_S);
  }
}
