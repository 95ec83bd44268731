package network.assay.oracle.node.peer;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;

/**
 * Maps TLS pins (hashes of TLS keys) to oracles, for all committees that this node has read from
 * the chain. Thread-safe.
 */
public final class Directory {
  private final Map<Bytes32, Address> byPin = new ConcurrentHashMap<>();
  private final Map<Address, Set<Bytes32>> pinsOf = new ConcurrentHashMap<>();
  private volatile Set<Address> removed = Set.of();

  /**
   * Sets the oracle keys that were removed on chain. Those oracles can no longer authenticate, and
   * other oracles may reuse their TLS pins.
   */
  public void removed(Set<Address> keys) {
    removed = keys;
    byPin.values().removeAll(keys);
    pinsOf.keySet().removeAll(keys);
  }

  /**
   * Adds a committee's pins. If two keys claim one pin, the first keeps it, so that no oracle can
   * impersonate another.
   */
  public void learn(Committee committee) {
    for (int i = 0; i < committee.n(); i++) {
      Address oracle = committee.keys().get(i);
      Bytes32 pin = committee.pins().get(i);
      if (!removed.contains(oracle) && oracle.equals(byPin.computeIfAbsent(pin, _ -> oracle))) {
        pinsOf.computeIfAbsent(oracle, _ -> ConcurrentHashMap.newKeySet()).add(pin);
      }
    }
  }

  public Optional<Address> oracleOf(Bytes32 pin) {
    return Optional.ofNullable(byPin.get(pin));
  }

  public boolean known(Bytes32 pin) {
    return byPin.containsKey(pin);
  }

  boolean knows(Address oracle) {
    return pinsOf.containsKey(oracle);
  }

  public boolean isPinOf(Address oracle, Bytes32 pin) {
    return pinsOf.getOrDefault(oracle, Set.of()).contains(pin);
  }
}
