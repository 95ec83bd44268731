package network.assay.agent.app.readings;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import network.assay.agent.execute.GpuErrors;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.protocol.TelemetrySample;
import network.assay.contracts.protocol.cache.LruCache;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.Senml;
import network.assay.contracts.protocol.telemetry.Series;
import network.assay.contracts.service.telemetry.BatchSender;
import network.assay.contracts.service.telemetry.BatchTransport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects GPU samples and sends each slot's readings when the slot has ended. */
public final class ReadingsPublisher {
  private static final Logger LOG = LoggerFactory.getLogger(ReadingsPublisher.class);
  private static final String GPU_CLASS = "gpu";

  private final Schedule schedule;
  private final LongFunction<List<DeviceClass>> classes;
  private final BatchSender sender;
  private final BatchSender.Prover prover;
  private final Supplier<BatchTransport> transport;
  private final LruCache<Long, Optional<DeviceClass>> classByHour = new LruCache<>(2);
  private GpuSamples samples = new GpuSamples();
  private long slot = -1;
  private volatile String problem = "";

  /**
   * @param classes reads the classes that are in force in an hour
   * @param transport opens a way to the oracles' current addresses
   */
  public ReadingsPublisher(
      Schedule schedule,
      LongFunction<List<DeviceClass>> classes,
      BatchSender sender,
      BatchSender.Prover prover,
      Supplier<BatchTransport> transport) {
    this.schedule = schedule;
    this.classes = classes;
    this.sender = sender;
    this.prover = prover;
    this.transport = transport;
  }

  Schedule schedule() {
    return schedule;
  }

  /**
   * Takes a sample. The first one of a new slot starts the last slot's delivery on the executor.
   */
  void add(
      long timeMs, List<TelemetrySample.Gpu> readings, List<GpuErrors> errors, Executor executor) {
    long current = schedule.slotAt(timeMs / 1_000);
    if (current > slot) {
      long ended = slot;
      GpuSamples finished = samples;
      if (current == ended + 1) { // otherwise its deadline has passed
        executor.execute(() -> publish(ended, finished));
      }
      slot = current;
      samples = new GpuSamples();
    }
    if (current == slot) {
      samples.add(timeMs, readings, errors);
    }
  }

  private void publish(long ended, GpuSamples finished) {
    try {
      report(ended, deliver(ended, finished));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      report(ended, String.valueOf(e.getMessage()));
    }
  }

  /** Returns why the readings were not delivered, or nothing. */
  private String deliver(long ended, GpuSamples finished) throws InterruptedException {
    Optional<DeviceClass> found = gpuClass(schedule.hourOf(ended));
    if (found.isEmpty()) {
      return "";
    }
    DeviceClass gpu = found.get();
    Map<String, Series> parts =
        finished.series(gpu, schedule.slotStartS(ended) * 1_000, schedule.periodMs(gpu));
    if (parts.isEmpty()) {
      return "";
    }
    var draft = new BatchSender.Draft(ended, gpu.fileHash(), Senml.write(gpu, parts), prover);
    try (BatchTransport oracles = transport.get()) {
      BatchSender.Outcome outcome = sender.send(draft, oracles);
      return outcome.delivered() ? "" : outcome.detail();
    }
  }

  private Optional<DeviceClass> gpuClass(long hour) {
    return classByHour.get(
        hour,
        () -> classes.apply(hour).stream().filter(c -> c.name().equals(GPU_CLASS)).findFirst());
  }

  private synchronized void report(long ended, String now) {
    if (!now.isEmpty() && !now.equals(problem)) {
      Instant start = Instant.ofEpochSecond(schedule.slotStartS(ended));
      LOG.warn("The GPU readings from {} were not delivered. {}", start, now);
    } else if (now.isEmpty() && !problem.isEmpty()) {
      LOG.info("GPU readings are delivered again.");
    }
    problem = now;
  }

  public HealthReading health() {
    String last = problem;
    return last.isEmpty()
        ? HealthReading.up("no batch of readings is outstanding")
        : HealthReading.degraded("The last GPU readings were not delivered. " + last);
  }
}
