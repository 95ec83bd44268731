package network.assay.oracle.node.measure;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.telemetry.Measurement;
import network.assay.contracts.protocol.telemetry.internal.TrafficLimits;
import network.assay.contracts.service.measure.TestMessage;
import network.assay.oracle.verify.attest.Hashes;

/**
 * Counts the chunks that one device moves in one direction before a deadline. The time is fixed and
 * not the size: keys that finished one after another would each seem to have most of the link.
 */
final class Transfer {
  private static final int WINDOW_START = 4;

  /** Enough for the highest rate at a round trip of 250 ms. */
  private static final int WINDOW_MAX = 2_048;

  /** The window stops growing once chunks wait this long in a queue. */
  private static final long QUEUE_NANOS = Duration.ofMillis(50).toNanos();

  private final DeviceSocket socket;
  private final long deadlineNanos;
  private final Semaphore free = new Semaphore(WINDOW_START);
  private int window = WINDOW_START;
  private long fastestNanos = Long.MAX_VALUE;
  private long counted;

  Transfer(DeviceSocket socket, long deadlineNanos) {
    this.socket = socket;
    this.deadlineNanos = deadlineNanos;
  }

  /** Returns the rate in kbit/s, once the chunks that are under way have left the link. */
  long run(Function<Bytes32, TestMessage.Chunk> chunks, long durationMs) {
    CompletableFuture<?> last = CompletableFuture.completedFuture(true);
    for (long left = TrafficLimits.transferChunks(durationMs); left > 0 && awaitRoom(); left--) {
      TestMessage.Chunk chunk = chunks.apply(DeviceSocket.randomSeed());
      // Only a hash waits for the answer, so a large window takes little memory.
      byte[] expected = Hashes.sha256(chunk.answer());
      long sentNanos = System.nanoTime();
      last =
          socket
              .ask(chunk)
              .thenAccept(answer -> {
                if (Arrays.equals(Hashes.sha256(answer), expected)) {
                  count(sentNanos);
                }
              });
    }
    last.join();
    return rateKbit(durationMs);
  }

  private boolean awaitRoom() {
    try {
      long leftNanos = deadlineNanos - System.nanoTime();
      return leftNanos > 0 && free.tryAcquire(leftNanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private synchronized void count(long sentNanos) {
    long nowNanos = System.nanoTime();
    if (nowNanos - deadlineNanos > 0) {
      return;
    }
    counted++;
    free.release();
    fastestNanos = Math.min(fastestNanos, nowNanos - sentNanos);
    if (window < WINDOW_MAX && nowNanos - sentNanos - fastestNanos < QUEUE_NANOS) {
      window++;
      free.release();
    }
  }

  private synchronized long rateKbit(long durationMs) {
    return Math.min(
        Measurement.RATE_MAX_KBIT, counted * ContentRoot.CHUNK_BYTES * Byte.SIZE / durationMs);
  }
}
