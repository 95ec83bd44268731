package network.assay.coordinator.match;

import java.util.ArrayList;
import java.util.List;

/**
 * A collection of the offer groups that have the same hardware and verification grades. A search
 * checks those properties once for the whole collection.
 */
final class Kind {
  final List<Group> groups = new ArrayList<>();

  /** The total number of offers in all groups. */
  int offers;

  /**
   * Returns an arbitrary offer of this kind. All its offers give the same result for the conditions
   * in {@link Filter#OF_KIND}.
   */
  Slot any() {
    return groups.getFirst().members.getFirst();
  }
}
