package network.assay.contracts.service;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Passes on progress lines, and says that the work goes on whenever none has come for a few
 * seconds. A person can then tell a long step from a hung command. Thread-safe.
 */
public final class Heartbeat implements Consumer<String>, AutoCloseable {
  private static final Duration SILENCE_MAX = Duration.ofSeconds(5);
  private final Consumer<String> out;
  private final Duration silenceMax;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("heartbeat").factory());
  private long stepStartNs = System.nanoTime();
  private long lastLineNs = stepStartNs;
  private boolean paused;

  public Heartbeat(Consumer<String> out) {
    this(out, SILENCE_MAX);
  }

  public Heartbeat(Consumer<String> out, Duration silenceMax) {
    this.out = out;
    this.silenceMax = silenceMax;
    long periodNs = silenceMax.toNanos() / 5;
    var _ = timer.scheduleWithFixedDelay(this::beat, periodNs, periodNs, TimeUnit.NANOSECONDS);
  }

  @Override
  public synchronized void accept(String line) {
    stepStartNs = System.nanoTime();
    lastLineNs = stepStartNs;
    paused = false;
    out.accept(line);
  }

  /** Stays silent until the next line, for example while a question waits for its answer. */
  public synchronized void pause() {
    paused = true;
  }

  private synchronized void beat() {
    long nowNs = System.nanoTime();
    if (!paused && nowNs - lastLineNs >= silenceMax.toNanos()) {
      lastLineNs = nowNs;
      out.accept("  ... " + Duration.ofNanos(nowNs - stepStartNs).toSeconds() + " s");
    }
  }

  @Override
  public void close() {
    pause();
    timer.shutdownNow();
  }
}
