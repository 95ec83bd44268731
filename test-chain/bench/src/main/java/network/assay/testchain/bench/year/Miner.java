package network.assay.testchain.bench.year;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.Waiting;

/** Makes the chain's blocks, at the pace that a part needs. */
final class Miner implements AutoCloseable {
  /** As on Base. */
  static final Duration FAST = Duration.ofMillis(200);

  static final Duration SLOW = Duration.ofSeconds(2);

  /** A role polls quickly until its last ten blocks were regular. */
  private static final int BLOCKS_TO_LEARN = 12;

  private final Anvil anvil;
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private Future<?> running = CompletableFuture.completedFuture(true);
  private Instant regularAt = Instant.now();

  Miner(Anvil anvil) {
    this.anvil = anvil;
    var _ = anvil.call("evm_setIntervalMining", 0);
  }

  void every(Duration interval) {
    every(interval, anvil::mine);
  }

  /** Makes the first block before it returns. */
  void every(Duration interval, Runnable makeBlock) {
    pause();
    makeBlock.run();
    Instant start = Instant.now();
    AtomicLong blocks = new AtomicLong();
    Runnable next =
        () -> {
          // A late block keeps its slot's time, as on a real chain. Otherwise roles would see no
          // regular pace.
          Instant slot = start.plus(interval.multipliedBy(blocks.incrementAndGet()));
          var _ = anvil.call("evm_setNextBlockTimestamp", slot.getEpochSecond());
          makeBlock.run();
        };
    running =
        thread.scheduleAtFixedRate(
            next, interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
    regularAt = start.plus(interval.multipliedBy(BLOCKS_TO_LEARN));
  }

  /** Waits until the roles can have learned the current pace. */
  void awaitRegular() {
    Waiting.pause(Duration.between(Instant.now(), regularAt));
  }

  /** Waits for a block that is being made. Fails if the blocks had stopped by themselves. */
  void pause() {
    if (running.state() == Future.State.FAILED) {
      throw new DevnetException(
          "The chain made no more blocks: " + running.exceptionNow().getMessage(),
          running.exceptionNow());
    }
    running.cancel(false);
    CompletableFuture.runAsync(() -> {}, thread).join();
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
