package network.assay.coordinator.client.service.internal;

import java.util.Comparator;
import java.util.List;

/**
 * Which of a service's machines to stop, and how many to order. A machine that must go is kept
 * until a healthy one has its place.
 *
 * @param staying those that have a place, whether or not they are healthy yet
 */
record Placement(List<Replica> staying, List<Replica> leaving, List<Replica> surplus, int missing) {
  private static final Comparator<Replica> HEALTHY_FIRST =
      Comparator.comparing(each -> !each.isHealthy());

  /**
   * Places the machines, which come in the order of their start.
   *
   * @param hasVolume if so, the newest stays, because it takes the volume from the others
   */
  static Placement of(List<Replica> running, int wanted, boolean hasVolume) {
    List<Replica> sorted =
        hasVolume ? running.reversed() : running.stream().sorted(HEALTHY_FIRST).toList();
    List<Replica> staying =
        sorted.stream().filter(each -> !each.isLeaving()).limit(wanted).toList();
    long unfilled = wanted - staying.stream().filter(Replica::isHealthy).count();
    List<Replica> leaving = sorted.stream().filter(Replica::isLeaving).limit(unfilled).toList();
    List<Replica> surplus =
        sorted.stream().filter(each -> !staying.contains(each) && !leaving.contains(each)).toList();
    return new Placement(staying, leaving, surplus, wanted - staying.size());
  }

  /** Whether only healthy machines of the wanted revision run. Some may still be missing. */
  boolean isSettled() {
    return !staying.isEmpty() && leaving.isEmpty() && staying.stream().allMatch(Replica::isHealthy);
  }
}
