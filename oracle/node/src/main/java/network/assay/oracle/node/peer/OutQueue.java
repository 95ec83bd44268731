package network.assay.oracle.node.peer;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.wire.PeerMessage;

/**
 * What waits to be sent to one peer: bounded in messages and bytes. What decides heights goes
 * first: a committee that has more to say of its jobs than anybody hears would never come to an end
 * with them.
 */
final class OutQueue {
  static final int MESSAGES_MAX = 4_096;
  static final long BYTES_MAX = 32L * 1024 * 1024;

  /** Enough to fill a slow line; a peer answers each only after it is durable there. */
  private static final int UNDER_WAY_MAX = 32;

  /** The next word of a node that is not heard in time is longer, and not one more. */
  private static final int OBSERVATIONS_UNDER_WAY_MAX = 2;

  /** Messages that are sent in their order. */
  private static final class Lane {
    final Deque<PeerMessage> messages = new ArrayDeque<>();
    final int underWayMax;
    int underWay;

    Lane(int underWayMax) {
      this.underWayMax = underWayMax;
    }

    boolean mayGo() {
      return !messages.isEmpty() && underWay < underWayMax;
    }
  }

  private final Lane agreement = new Lane(UNDER_WAY_MAX);
  private final Lane evidence = new Lane(UNDER_WAY_MAX);
  private final Lane observations = new Lane(OBSERVATIONS_UNDER_WAY_MAX);

  /** The most urgent first; what is last is said again until its job is decided. */
  private final List<Lane> lanes = List.of(agreement, evidence, observations);

  private final Runnable onDrop;
  private int count;
  private long bytes;
  private boolean closed;

  OutQueue(Runnable onDrop) {
    this.onDrop = onDrop;
  }

  private Lane lane(PeerMessage message) {
    return switch (message.getBodyCase()) {
      case PROPOSAL, PREPARE, COMMIT, ROUND_CHANGE, DECISION, REPORT_SIGNATURE, RECALL, RECALLED ->
          agreement;
      case OBSERVATION_COMMITS, OBSERVATIONS -> observations;
      case CERTIFICATE, DRAW_REVEAL, OPENING, TELEMETRY_CONFLICT, BODY_NOT_SET -> evidence;
    };
  }

  /** When full, the oldest of what is least urgent goes. */
  synchronized void add(PeerMessage message) {
    lane(message).messages.addLast(message);
    count(message, 1);
    while (count > MESSAGES_MAX || (bytes > BYTES_MAX && count > 1)) {
      Lane least =
          lanes.reversed().stream().filter(l -> !l.messages.isEmpty()).findFirst().orElseThrow();
      count(least.messages.removeFirst(), -1);
      onDrop.run();
    }
    notifyAll();
  }

  private void count(PeerMessage message, int sign) {
    count += sign;
    bytes += (long) sign * message.getSerializedSize();
  }

  /** Puts back what could not be sent, unless newer messages took its place. */
  synchronized void putBack(PeerMessage message) {
    if (count >= MESSAGES_MAX || bytes + message.getSerializedSize() > BYTES_MAX) {
      onDrop.run();
      return;
    }
    lane(message).messages.addFirst(message);
    count(message, 1);
    notifyAll();
  }

  /**
   * Waits for a message that may go now; it is under way until {@link #arrived}.
   *
   * @throws InterruptedException when closed
   */
  synchronized PeerMessage take() throws InterruptedException {
    Optional<Lane> next = next();
    while (next.isEmpty() && !closed) {
      wait();
      next = next();
    }
    if (closed || next.isEmpty()) {
      throw new InterruptedException("closed");
    }
    PeerMessage message = next.get().messages.removeFirst();
    next.get().underWay++;
    count(message, -1);
    return message;
  }

  private Optional<Lane> next() {
    return lanes.stream().filter(Lane::mayGo).findFirst();
  }

  /** A message that was taken is under way no more, whatever became of it. */
  synchronized void arrived(PeerMessage message) {
    lane(message).underWay--;
    if (count > 0) {
      notifyAll();
    }
  }

  /** Whether no observations wait for others to arrive first. */
  synchronized boolean hasSaidAll() {
    return observations.messages.isEmpty();
  }

  synchronized int size() {
    return count;
  }

  synchronized void close() {
    closed = true;
    notifyAll();
  }
}
