package network.assay.testchain.bench.busy;

import java.net.http.HttpClient;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import network.assay.testchain.bench.report.Sleep;
import network.assay.testchain.devnet.Progress;

/** Coding agents that start together. A turn that is due waits for its predecessor's end. */
final class Traffic implements AutoCloseable {
  /** Longer than the ten minutes for which a proxy lets a request wait. */
  private static final Duration OVERTIME = Duration.ofMinutes(12);

  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(30);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Queue<Turn> ended = new ConcurrentLinkedQueue<>();
  private final Instant start = Instant.now();
  private final int turns;
  private final Duration interval;
  private final Progress progress;
  private volatile boolean isSecondHalfStreaming;
  private Instant nextProgress = start.plus(PROGRESS_INTERVAL);

  Traffic(List<CodingAgent> agents, int turns, Duration interval, Progress progress) {
    this.turns = turns;
    this.interval = interval;
    this.progress = progress;
    agents.forEach(agent -> threads.execute(() -> converse(agent)));
    threads.shutdown();
  }

  private void converse(CodingAgent agent) {
    try {
      for (int turn = 0; turn < turns; turn++) {
        Thread.sleep(Duration.between(Instant.now(), due(turn)));
        Runnable onFirstToken = turn < turns / 2 ? () -> {} : () -> isSecondHalfStreaming = true;
        ended.add(agent.send(http, onFirstToken));
      }
    } catch (InterruptedException _) {
      // The run is over, and the missing turns count as failed.
    }
  }

  private Instant due(int turn) {
    return start.plus(interval.multipliedBy(turn));
  }

  /** Returns while the middle turn's first answers stream. Other requests may still wait. */
  void awaitMiddle() {
    await(() -> isSecondHalfStreaming);
    Sleep.millis(2_000);
  }

  List<Turn> awaitEnd() {
    await(() -> false);
    return List.copyOf(ended);
  }

  private void await(BooleanSupplier condition) {
    Instant deadline = due(turns).plus(OVERTIME);
    while (!condition.getAsBoolean()
        && !threads.isTerminated()
        && Instant.now().isBefore(deadline)) {
      Sleep.millis(200);
      if (Instant.now().isAfter(nextProgress)) {
        nextProgress = Instant.now().plus(PROGRESS_INTERVAL);
        printProgress();
      }
    }
  }

  private void printProgress() {
    List<String> failures = ended.stream().flatMap(turn -> turn.failure().stream()).toList();
    progress.say(
        "%,d turns have ended, and %,d of them failed.%s"
            .formatted(
                ended.size(),
                failures.size(),
                failures.isEmpty() ? "" : " The last: " + failures.getLast()));
  }

  @Override
  public void close() {
    threads.shutdownNow();
    http.shutdownNow();
  }
}
