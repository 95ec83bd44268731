package network.assay.agent.app.job;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * Decides which jobs have room on a machine, and which interruptible rentals must yield. No I/O.
 *
 * @param tenants the accepted jobs that have not ended, the oldest first
 */
record Occupancy(int slots, int cards, List<Tenant> tenants) {
  /** A job, which needs one slot and this many GPUs. */
  record Tenant(long jobId, boolean interruptible, int cards) {}

  boolean hasInterruptible() {
    return tenants.stream().anyMatch(Tenant::interruptible);
  }

  boolean hasRoom(int wantedCards) {
    return fits(wantedCards, tenants);
  }

  boolean hasRoomAfterEvictions(int wantedCards) {
    return fits(wantedCards, ofKind(false));
  }

  double gpuLoad() {
    return cards == 0 ? 0 : (double) ofKind(false).stream().mapToInt(Tenant::cards).sum() / cards;
  }

  /** Whether earlier jobs leave too little for this one. */
  boolean lacksRoom(long jobId) {
    List<Tenant> earlier = tenants.stream().takeWhile(each -> each.jobId() != jobId).toList();
    return earlier.size() < tenants.size() && !fits(tenants.get(earlier.size()).cards(), earlier);
  }

  /** The same without those of the ordinary jobs that wait for room. */
  Occupancy withoutWaiting(LongPredicate which) {
    List<Tenant> others = new ArrayList<>(tenants);
    others.removeIf(
        each -> !each.interruptible() && lacksRoom(each.jobId()) && which.test(each.jobId()));
    return new Occupancy(slots, cards, others);
  }

  /**
   * The interruptible rentals that must end. Ordinary jobs get their room first, and the oldest
   * interruptible ones keep what is left, so none ends unless that helps.
   */
  Set<Long> victims() {
    if (ofKind(false).stream().noneMatch(each -> lacksRoom(each.jobId()))) {
      return Set.of();
    }
    List<Tenant> staying = new ArrayList<>();
    for (Tenant ordinary : ofKind(false)) {
      if (fits(ordinary.cards(), staying)) {
        staying.add(ordinary);
      }
    }
    Set<Long> victims = new HashSet<>();
    for (Tenant rental : ofKind(true)) {
      if (fits(rental.cards(), staying)) {
        staying.add(rental);
      } else {
        victims.add(rental.jobId());
      }
    }
    return victims;
  }

  private List<Tenant> ofKind(boolean interruptible) {
    return tenants.stream().filter(each -> each.interruptible() == interruptible).toList();
  }

  private boolean fits(int wantedCards, List<Tenant> others) {
    int freeCards = Math.max(0, cards - others.stream().mapToInt(Tenant::cards).sum());
    return others.size() < slots && wantedCards <= freeCards;
  }
}
