package network.assay.coordinator.match;

import java.util.Set;
import network.assay.contracts.protocol.Address;

/**
 * A consumer's own restriction on the providers whose devices may run a job.
 *
 * @param only the only provider allowed, or zero for any
 * @param not the providers that are excluded
 */
public record OwnerAsk(Address only, Set<Address> not) {
  /** The limit on excluded providers. A consumer that needs more should set {@code only}. */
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
