package network.assay.coordinator.client;

import java.util.Set;
import java.util.TreeSet;
import network.assay.contracts.protocol.Address;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Restricts which providers' devices may run a job.
 *
 * @param only the only allowed provider; zero for any
 * @param not the excluded providers
 */
public record OwnerWish(Address only, Set<Address> not) {
  private static final int NOT_MAX = 200;

  public static final OwnerWish ANY = new OwnerWish(Address.ZERO, Set.of());

  public OwnerWish {
    not = Set.copyOf(not);
    if (not.size() > NOT_MAX) {
      throw new ConsumerException(
          "TOO_MANY_OWNERS",
          "At most %d owners can be excluded, not %d. List the allowed owners instead."
              .formatted(NOT_MAX, not.size()));
    }
  }

  void putInto(ObjectNode hardware) {
    if (!only.isZero()) {
      hardware.put("owner", only.hex());
    }
    if (!not.isEmpty()) {
      ArrayNode excluded = hardware.putArray("notOwners");
      new TreeSet<>(not).forEach(owner -> excluded.add(owner.hex()));
    }
  }
}
