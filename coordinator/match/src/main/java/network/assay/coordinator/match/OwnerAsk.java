package network.assay.coordinator.match;

import java.util.Set;
import network.assay.contracts.protocol.Address;

/**
 * Whose devices may do a job: what a consumer learnt about owners is his own.
 *
 * @param only the one owner; zero for any
 * @param not owners whose devices get nothing of it
 */
public record OwnerAsk(Address only, Set<Address> not) {
  /** A consumer who excludes more had better name whom he wants. */
  public static final int NOT_MAX = 200;

  public static final OwnerAsk ANY = new OwnerAsk(Address.ZERO, Set.of());

  public OwnerAsk {
    not = Set.copyOf(not);
    if (not.size() > NOT_MAX) {
      throw new IllegalArgumentException(
          "expected at most " + NOT_MAX + " excluded owners, got " + not.size());
    }
  }

  public boolean admits(Address owner) {
    return (only.isZero() || only.equals(owner)) && !not.contains(owner);
  }
}
