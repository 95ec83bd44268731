package network.assay.testchain.bench.telemetry.intake;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import network.assay.contracts.service.telemetry.BatchReceipt;
import network.assay.contracts.service.telemetry.TelemetryHttp;
import network.assay.oracle.node.metrics.Metrics;
import network.assay.oracle.node.telemetry.Intake;
import network.assay.oracle.node.telemetry.TelemetryStore;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.Estimate;
import network.assay.testchain.bench.report.PartResults;
import network.assay.testchain.devnet.Progress;

/**
 * Feeds the node's intake and its SQLite file, with every commit synced to disk. CPU time is the
 * whole process's, so it includes the writer and garbage collection. HTTP is not included.
 */
public final class IntakeBench {
  private static final int SENDERS = 256;
  private static final long NANOS_PER_S = 1_000_000_000;

  private record Cost(long batches, long bytes, long diskBytes, long cpuNanos, long wallNanos) {}

  private IntakeBench() {}

  /** Compares 1,000 and 10,000 devices, or a fifth of each if {@code quick}. */
  public static void measure(boolean quick, Path folder, Progress progress, PartResults results)
      throws IOException {
    int few = quick ? 200 : 1_000;
    int batches = few * (quick ? 20 : 30);
    progress.say("intake: warming up");
    Cost _ = run(few, Math.max(batches, 10_000), folder.resolve("warm-up"));
    Cost small = report(few, batches, folder, progress, results);
    Cost large = report(10 * few, batches, folder, progress, results);
    results.figure("intake: bytes in a batch", large.bytes() / large.batches());
    results.figure("intake: bytes on disk for a batch", large.diskBytes() / large.batches());
    results.goal(
        Goal.atMost(
            "intake: CPU time for a batch with ten times the devices",
            Estimate.timed(100.0 * large.cpuNanos() / small.cpuNanos()),
            125,
            "%"));
  }

  private static Cost report(
      int devices, int batches, Path folder, Progress progress, PartResults results)
      throws IOException {
    String name = "intake, %,d devices: ".formatted(devices);
    progress.say(name + "%,d batches".formatted(batches));
    Cost cost = run(devices, batches, folder.resolve("devices-" + devices));
    results.figure(name + "batches a second", cost.batches() * NANOS_PER_S / cost.wallNanos());
    results.goal(
        Goal.atLeast(
            name + "verified and stored on one core",
            Estimate.timed((double) cost.batches() * NANOS_PER_S / cost.cpuNanos()),
            2_000,
            "batches/s"));
    return cost;
  }

  private static Cost run(int devices, int batches, Path folder) throws IOException {
    Fleet fleet = new Fleet(devices);
    long bytes = 0;
    long cpuNanos = 0;
    long wallNanos = 0;
    try (TelemetryStore store = new TelemetryStore(folder, fleet);
        Intake intake = new Intake(fleet, store, new Metrics())) {
      for (int sent = 0; sent < batches; sent += devices) {
        List<byte[]> slot = fleet.nextSlot();
        bytes += slot.stream().mapToLong(envelope -> envelope.length).sum();
        cpuNanos -= cpuNanos();
        wallNanos -= System.nanoTime();
        send(slot, intake);
        cpuNanos += cpuNanos();
        wallNanos += System.nanoTime();
      }
    }
    long diskBytes = Files.size(folder.resolve("telemetry.db"));
    return new Cost(batches, bytes, diskBytes, cpuNanos, wallNanos);
  }

  private static void send(List<byte[]> slot, Intake intake) {
    Queue<byte[]> waiting = new ConcurrentLinkedQueue<>(slot);
    var _ =
        TelemetryHttp.askAll(
            IntStream.range(0, SENDERS).boxed().toList(),
            _ -> {
              for (byte[] envelope = waiting.poll(); envelope != null; envelope = waiting.poll()) {
                if (intake.accept(envelope).status() != BatchReceipt.Status.ACCEPTED) {
                  throw new IllegalStateException("A new batch was taken for a duplicate.");
                }
              }
              return Optional.empty();
            });
  }

  private static long cpuNanos() {
    return ProcessHandle.current().info().totalCpuDuration().map(Duration::toNanos).orElseThrow();
  }
}
