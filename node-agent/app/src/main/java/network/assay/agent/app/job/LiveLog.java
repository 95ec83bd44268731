package network.assay.agent.app.job;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import network.assay.agent.execute.Clock;
import network.assay.agent.execute.Coordinator;
import network.assay.agent.execute.LogLine;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.container.Counters;
import network.assay.contracts.protocol.JobIds;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a job's log to the coordinator in the background. If the coordinator is unreachable when
 * the job ends, the remaining lines are retried for five minutes.
 */
final class LiveLog implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LiveLog.class);
  private static final long PAUSE_MS = 250;

  private static final long RETRY_MS = 1_000;
  private static final int ATTEMPTS_AFTER_END = 300;
  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

  /** How long {@code close} waits for a rotating log, which can have thousands of unsent lines. */
  private static final Duration BACKLOG_TIMEOUT = Duration.ofSeconds(6);

  private static final String TOO_FAST =
      "assay: Lines are missing here. The log was too fast to send.";

  /**
   * The longest line that fits {@link LogLine#CHARS_MAX} after encryption, at 3 bytes a character.
   */
  private static final int SEALED_CHARS_MAX = 1_000;

  private final long jobId;
  private final Coordinator coordinator;
  private final Clock clock;
  private final Optional<UnaryOperator<String>> seal;
  private final AtomicReference<@Nullable Counters> used = new AtomicReference<>();
  private final Deque<LogLine> waiting = new ArrayDeque<>();
  private final CountDownLatch ended = new CountDownLatch(1);
  private final Thread sender;
  private final List<String> lastLines = new CopyOnWriteArrayList<>();
  private volatile long nextSeq;
  private volatile boolean rotates;
  private volatile boolean reachable;

  /**
   * Starts the sender thread.
   *
   * @param seal encrypts each line, if the coordinator must not read the log
   */
  LiveLog(long jobId, Coordinator coordinator, Clock clock, Optional<UnaryOperator<String>> seal) {
    this.seal = seal;
    this.jobId = jobId;
    this.coordinator = coordinator;
    this.clock = clock;
    this.sender = Thread.ofVirtual().name("agent-log-" + JobIds.text(jobId)).start(this::sendLoop);
  }

  /** Makes the log rotate: at the line limit it drops the oldest unsent lines, not the newest. */
  void rotate() {
    rotates = true;
  }

  /** Queues a line for sending. A line beyond the limit is dropped unless the log rotates. */
  void say(long seq, String kind, String text) {
    if (seq >= LogLine.LINES_MAX && !rotates) {
      return;
    }
    nextSeq = seq + 1;
    int charsMax = seal.isPresent() ? SEALED_CHARS_MAX : LogLine.CHARS_MAX;
    String cut = text.length() <= charsMax ? text : text.substring(0, charsMax);
    synchronized (waiting) {
      waiting.add(new LogLine(seq, clock.wallMs(), kind, cut));
      keepNewest(LogLine.LINES_MAX);
    }
  }

  /** Shrinks the queue to {@code count} lines, replacing the oldest ones with a single notice. */
  private void keepNewest(int count) {
    synchronized (waiting) {
      LogLine dropped = null;
      while (waiting.size() > count || (dropped != null && waiting.size() == count)) {
        dropped = waiting.remove();
      }
      if (dropped != null) {
        waiting.addFirst(new LogLine(dropped.seq(), dropped.atMs(), "stderr", TOO_FAST));
      }
    }
  }

  /** Encrypts a line if required. This happens on sending, so that dropped lines cost no CPU. */
  private LogLine sealed(LogLine line) {
    return seal.filter(_ -> !line.kind().equals("metric"))
        .map(sealing ->
            new LogLine(line.seq(), line.atMs(), line.kind(), sealing.apply(line.text())))
        .orElse(line);
  }

  /** Adds a line that is sent at the end of the log, after the job's own output. */
  void endWith(String text) {
    lastLines.add(text);
  }

  /** Records the job's resource usage so far. Only the newest value is sent. */
  void uses(Counters counters) {
    if (!counters.equals(Counters.unknown())) {
      used.set(counters);
    }
  }

  private void sendLoop() {
    int failedAfterEnd = 0;
    while (failedAfterEnd < ATTEMPTS_AFTER_END) {
      boolean over = ended.getCount() == 0;
      List<LogLine> next = next();
      if (next.isEmpty() && over) {
        return;
      }
      try {
        if (!send(next, over) && over) {
          failedAfterEnd++;
          Thread.sleep(RETRY_MS);
        }
        boolean _ = ended.await(PAUSE_MS, TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  private boolean send(List<LogLine> lines, boolean over) {
    try {
      Counters newest = used.getAndSet(null);
      if (newest != null && !over) {
        coordinator.uses(jobId, newest);
      }
      if (!lines.isEmpty()) {
        coordinator.log(jobId, lines.stream().map(this::sealed).toList());
        markSent(lines.getLast().seq());
      }
      reachable = true;
      return true;
    } catch (PortException e) {
      LOG.debug("log of {}: {}", JobIds.text(jobId), e.getMessage());
      reachable = false;
      return false;
    }
  }

  private List<LogLine> next() {
    synchronized (waiting) {
      return waiting.stream().limit(LogLine.AT_ONCE_MAX).toList();
    }
  }

  private void markSent(long lastSeq) {
    synchronized (waiting) {
      while (!waiting.isEmpty() && waiting.element().seq() <= lastSeq) {
        LogLine _ = waiting.remove();
      }
    }
  }

  /** Waits briefly for the last lines, so that they usually arrive before the result. */
  @Override
  public void close() {
    lastLines.forEach(text -> say(nextSeq, "stderr", text));
    ended.countDown();
    try {
      if (rotates && !sender.join(BACKLOG_TIMEOUT) && reachable) {
        keepNewest(LogLine.AT_ONCE_MAX);
      }
      boolean _ = sender.join(FLUSH_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
