package network.assay.oracle.report;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedCollection;
import java.util.SequencedSet;
import network.assay.contracts.protocol.consensus.ListedEntry;
import network.assay.contracts.protocol.consensus.ObservationList;

/**
 * Entries waiting to be broadcast. After each broadcast the node pauses briefly, so that under load
 * one signature covers many jobs. A full list is sent without waiting.
 */
final class Outbox<E extends ListedEntry> {
  /**
   * Limit on resent entries, summed over one broadcast from each member. At ten broadcasts per
   * second, this limit leaves members time to process new entries.
   */
  private static final int REPEATED_MAX = 1_664;

  private final CommitteeView view;
  private final Signatures signatures;
  private final Deque<E> fresh = new ArrayDeque<>();
  private final SequencedSet<Listed<E>> repeated = new LinkedHashSet<>();
  private boolean paused;

  Outbox(CommitteeView view, Signatures signatures) {
    this.view = view;
    this.signatures = signatures;
  }

  /** Queues a new entry for this node to sign. */
  void add(E entry) {
    fresh.addLast(entry);
  }

  /** Queues an entry that any member has already signed, to be resent. */
  void repeat(Listed<E> entry) {
    repeated.addLast(entry);
  }

  /** Whether a broadcast is due. */
  boolean isDue() {
    boolean full = fresh.size() >= ObservationList.COUNT_MAX;
    return full || (!paused && !(fresh.isEmpty() && repeated.isEmpty()));
  }

  /** Signs and returns the next list of new entries, or an empty list if none are queued. */
  List<Listed<E>> takeSigned() {
    List<E> entries = take(fresh, ObservationList.COUNT_MAX);
    return entries.isEmpty()
        ? List.of()
        : Listed.sign(view.epoch(), entries, list -> signatures.sign(list));
  }

  List<Listed<E>> takeRepeated() {
    return take(repeated, Math.min(ObservationList.COUNT_MAX * 2, REPEATED_MAX / view.n()));
  }

  private static <T> List<T> take(SequencedCollection<T> from, int limit) {
    List<T> taken = new ArrayList<>();
    while (taken.size() < limit && !from.isEmpty()) {
      taken.add(from.removeFirst());
    }
    return taken;
  }

  void pause() {
    paused = true;
  }

  void resume() {
    paused = false;
  }
}
