package network.assay.contracts.service.network;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import network.assay.contracts.client.assay.CommitteeCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;

/**
 * Reads the TLS pins of the current committee, and of the previous one, which may still have jobs.
 */
public record CommitteePins(CommitteeCalls committee) implements Supplier<Map<Address, Bytes32>> {
  @Override
  public Map<Address, Bytes32> get() {
    Map<Address, Bytes32> pins = new HashMap<>();
    long current = committee.currentEpoch();
    for (long epoch = Math.max(1, current - 1); epoch <= current; epoch++) {
      Committee members = committee.committee(epoch);
      for (int i = 0; i < members.n(); i++) {
        pins.put(members.keys().get(i), members.pins().get(i));
      }
    }
    return pins;
  }
}
