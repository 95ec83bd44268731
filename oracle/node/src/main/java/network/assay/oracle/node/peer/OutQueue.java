package network.assay.oracle.node.peer;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.wire.PeerMessage;

/**
 * The outgoing queue for one peer, bounded in messages and bytes. Consensus votes have priority
 * over evidence and observations, because an overloaded committee would otherwise never decide its
 * jobs.
 */
final class OutQueue {
  static final int MESSAGES_MAX = 4_096;
  static final long BYTES_MAX = 32L * 1024 * 1024;

  /**
   * The limit on messages in flight. It is high because a peer responds only after a disk write.
   */
  private static final int UNDER_WAY_MAX = 32;

  /** A low limit on observation messages in flight, so that slow peers get larger batches. */
  private static final int OBSERVATIONS_UNDER_WAY_MAX = 2;

  /** A FIFO queue for one priority, with a limit on the messages in flight. */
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

  /** The queues by priority. Observations come last, because they are resent if they are lost. */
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

  /** Queues a message. If the queue is full, the oldest lowest-priority message is dropped. */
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

  /** Requeues an unsent message at the front, or drops it if the queue is full. */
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
   * Waits for a message that may be sent. It counts as in flight until {@link #arrived}.
   *
   * @throws InterruptedException if the queue is closed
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

  /** Marks a message as no longer in flight, whether or not it was delivered. */
  synchronized void arrived(PeerMessage message) {
    lane(message).underWay--;
    if (count > 0) {
      notifyAll();
    }
  }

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
