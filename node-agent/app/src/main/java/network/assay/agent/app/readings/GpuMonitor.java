package network.assay.agent.app.readings;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import network.assay.agent.app.fault.FaultDetector;
import network.assay.agent.app.fault.GpuFaults;
import network.assay.agent.app.schedule.TaskGroup;
import network.assay.agent.execute.Gpu;
import network.assay.agent.execute.GpuErrors;
import network.assay.contracts.protocol.TelemetrySample;

/** Samples the GPUs, idle or busy, for fault detection and for the published readings. */
public final class GpuMonitor implements AutoCloseable {
  /** Five samples make a ten-second mean. Networks with shorter slots sample more often. */
  private static final long SAMPLE_MS = 2_000;

  private static final long SAMPLE_MIN_MS = 200;

  private final TaskGroup tasks = new TaskGroup("gpu-monitor");
  private final Gpu gpu;
  private final FaultDetector detector;
  private final Optional<ReadingsPublisher> publisher;
  private final LongSupplier chainTimeMs;

  /** Starts sampling, unless the machine has no GPU. */
  public GpuMonitor(
      Gpu gpu, GpuFaults faults, Optional<ReadingsPublisher> publisher, LongSupplier chainTimeMs) {
    this.gpu = gpu;
    this.detector = new FaultDetector(faults, gpu.uuids());
    this.publisher = publisher;
    this.chainTimeMs = chainTimeMs;
    long scaledMs = publisher.map(to -> to.schedule().scaleMs(SAMPLE_MS)).orElse(SAMPLE_MS);
    if (!gpu.read().isEmpty()) {
      Duration pause = Duration.ofMillis(Math.clamp(scaledMs, SAMPLE_MIN_MS, SAMPLE_MS));
      tasks.every("sample the GPUs", pause, this::sample);
      tasks.every("watch the GPU driver", Duration.ofSeconds(1), detector::tick);
    }
  }

  private void sample() {
    List<TelemetrySample.Gpu> readings = gpu.read();
    List<GpuErrors> errors = gpu.errors();
    detector.check(readings, errors, System.currentTimeMillis() / 1_000);
    publisher.ifPresent(to -> to.add(chainTimeMs.getAsLong(), readings, errors, tasks));
  }

  @Override
  public void close() {
    tasks.close();
  }
}
