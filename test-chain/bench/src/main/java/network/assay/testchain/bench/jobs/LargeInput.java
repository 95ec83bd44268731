package network.assay.testchain.bench.jobs;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.InputFiles;
import network.assay.coordinator.client.JobRequest;

/**
 * Sends one large input from the consumer through the coordinator to a container. All roles share
 * this JVM, so the growth of its live memory bounds that of each role.
 */
final class LargeInput {
  private static final long SAMPLE_PAUSE_MS = 2_000;

  private LargeInput() {}

  /**
   * One transfer.
   *
   * @param ms from reading the file to the accepted result, including the collections for sampling
   * @param growthBytes of the heap after a collection plus direct buffers, at its highest
   */
  record Measured(long ms, long growthBytes) {}

  static Measured transfer(ConsumerClient consumer, String image, Path file, long bytes)
      throws IOException {
    try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
      sparse.setLength(bytes);
    }
    long before = liveBytes();
    AtomicLong peak = new AtomicLong(before);
    long beganNs = System.nanoTime();
    try (ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor()) {
      var _ =
          sampler.scheduleWithFixedDelay(
              () -> peak.accumulateAndGet(liveBytes(), Math::max),
              SAMPLE_PAUSE_MS,
              SAMPLE_PAUSE_MS,
              TimeUnit.MILLISECONDS);
      InputFiles files = InputFiles.of(new TreeMap<>(Map.of("large", file)));
      JobRequest request = JobRequest.ofContainer(job(image, bytes), files, LiveJobs.CHEAP);
      ContainerStarts.finish(consumer, consumer.order(request).orderHash().hex());
    }
    return new Measured((System.nanoTime() - beganNs) / 1_000_000, peak.get() - before);
  }

  /** Reads the usage that the collector recorded. The current usage includes new garbage. */
  static long liveBytes() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .mapToLong(pool -> pool.getCollectionUsage().getUsed())
            .sum()
        + ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
            .mapToLong(BufferPoolMXBean::getMemoryUsed)
            .sum();
  }

  /** It succeeds only if the whole input arrived. */
  private static ContainerJob job(String image, long bytes) {
    String script = "test $(stat -c %s /assay/in/large) = " + bytes + " && echo >/assay/out/ok";
    return new ContainerJob(
        image,
        "",
        List.of("/bin/sh", "-c", script),
        new TreeMap<>(),
        List.of(new ContainerJob.Output("ok", 1, 1)),
        List.of(),
        new ContainerJob.Limits(1_000, 64L << 20, 32, 16L << 20, 100, 20_000, 1 << 16));
  }
}
