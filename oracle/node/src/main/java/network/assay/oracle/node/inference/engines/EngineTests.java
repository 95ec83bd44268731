package network.assay.oracle.node.inference.engines;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tests one model's engine after an inconclusive run, and then until it passes. Thread-safe. */
final class EngineTests {
  private static final Logger LOG = LoggerFactory.getLogger(EngineTests.class);
  private static final Duration PAUSE_MIN = Duration.ofSeconds(2);

  /**
   * Anybody can cause an inconclusive check, so tests take at most a fifth of the engine's time.
   */
  private static final int PAUSE_FACTOR = 4;

  private static final Duration PAUSE_MAX = Duration.ofMinutes(5);

  private final Runnable test;
  private final InstantSource clock;
  private final ReentrantLock running = new ReentrantLock();
  private volatile boolean suspected;
  private volatile Instant dueAt = Instant.MIN;
  private volatile Optional<Outage> failed = Optional.empty();

  EngineTests(Runnable test, InstantSource clock) {
    this.test = test;
    this.clock = clock;
  }

  Optional<Outage> outage() {
    return failed;
  }

  void suspect(String cause) {
    LOG.info("The engine will be tested: {}", cause);
    suspected = true;
  }

  /** A restart can take minutes, so the engine counts as down until its next test passes. */
  void exited() {
    if (running.tryLock()) {
      try {
        fail(failed.map(Outage::cause).orElse("Its process has exited, and is restarting."));
      } finally {
        running.unlock();
      }
    }
  }

  void runIfDue() {
    if ((suspected || failed.isPresent())
        && !clock.instant().isBefore(dueAt)
        && running.tryLock()) {
      try {
        var _ = run();
      } finally {
        running.unlock();
      }
    }
  }

  /** Returns whether the engine passes. */
  boolean run() {
    running.lock();
    Instant start = clock.instant();
    suspected = false;
    try {
      test.run();
      pass();
      return true;
    } catch (RuntimeException e) {
      fail(String.valueOf(e.getMessage()));
      return false;
    } finally {
      dueAt = clock.instant().plus(pauseAfter(Duration.between(start, clock.instant())));
      running.unlock();
    }
  }

  private static Duration pauseAfter(Duration took) {
    return Duration.ofMillis(
        Math.clamp(PAUSE_FACTOR * took.toMillis(), PAUSE_MIN.toMillis(), PAUSE_MAX.toMillis()));
  }

  private void pass() {
    if (failed.isPresent()) {
      LOG.info("The engine passes its test again, so its model is listed and its audits go on.");
    }
    failed = Optional.empty();
  }

  private void fail(String cause) {
    if (failed.isEmpty()) {
      LOG.warn(
          "The engine fails its test, so its model is not listed and its audits wait: {}", cause);
    }
    failed = Optional.of(new Outage(failed.map(Outage::since).orElseGet(clock::instant), cause));
  }
}
