package network.assay.coordinator.match;

import java.util.ArrayList;
import java.util.List;

/** The groups of offers with the same hardware and grades, which a search checks only once. */
final class Kind {
  final List<Group> groups = new ArrayList<>();

  /** The total number of offers in all groups. */
  int offers;

  /** Returns any member. All members give the same result for {@link Filter#OF_KIND}. */
  Slot any() {
    return groups.getFirst().members.getFirst();
  }
}
