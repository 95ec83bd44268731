package network.assay.testchain.bench.telemetry.traces;

import java.math.BigDecimal;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.DeviceClasses;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.Senml;
import network.assay.contracts.protocol.telemetry.Series;
import network.assay.contracts.protocol.telemetry.SignedBatch;
import network.assay.contracts.protocol.telemetry.score.Device;
import network.assay.contracts.protocol.telemetry.score.DeviceScore;
import network.assay.contracts.protocol.telemetry.score.HourMemory;
import network.assay.contracts.protocol.telemetry.score.HourScorer;
import network.assay.contracts.protocol.telemetry.score.HourScores;
import network.assay.contracts.protocol.telemetry.score.ProofJudge;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.Estimate;
import network.assay.testchain.bench.report.PartResults;
import network.assay.testchain.devnet.Progress;

/** Times the scoring of one hour of simulated GPUs on one thread, with one hour of look-back. */
public final class ScoringBench {
  private static final Schedule SCHEDULE = Schedule.DEFAULT;
  private static final DeviceClass GPU = DeviceClasses.builtIn("gpu").orElseThrow();
  private static final long HOUR = 500_000;

  private final Random random = new Random(1);
  private long elapsedNs;

  private ScoringBench() {}

  public static void measure(int devices, Progress progress, PartResults results) {
    progress.say("scoring two hours of %,d simulated devices".formatted(devices));
    ScoringBench bench = new ScoringBench();
    HourMemory before = bench.add(HOUR - 1, devices, List.of()).memory();
    bench.elapsedNs = 0;
    HourScorer scorer = bench.add(HOUR, devices, List.of(before));
    long startNs = System.nanoTime();
    HourScores scores = scorer.finish();
    var _ = scores.root();
    long elapsedMs = (bench.elapsedNs + System.nanoTime() - startNs) / 1_000_000;
    long active = scores.devices().stream().filter(DeviceScore::active).count();
    results.figure("scoring %,d device-hours, ms".formatted(devices), elapsedMs);
    results.goal(
        Goal.atLeast("simulated honest devices scored active", active, devices, "devices"));
    results.goal(
        Goal.atMost(
            "scoring, for each 10,000 device-hours",
            Estimate.timed(elapsedMs * 10_000.0 / devices),
            60_000,
            "ms"));
  }

  private HourScorer add(long hour, int devices, List<HourMemory> lookBack) {
    HourScorer scorer = new HourScorer(SCHEDULE, hour, List.of(GPU), lookBack, ProofJudge.NONE);
    for (int number = 0; number < devices; number++) {
      Device device =
          new Device(address("device " + number), address("provider " + number / 8), GPU.id());
      List<SignedBatch> batches =
          LongStream.rangeClosed(SCHEDULE.firstSlot(hour), SCHEDULE.lastSlot(hour))
              .mapToObj(slot -> batch(device.address(), slot))
              .toList();
      long startNs = System.nanoTime();
      scorer.add(device, batches);
      elapsedNs += System.nanoTime() - startNs;
    }
    return scorer;
  }

  private static Address address(String name) {
    return Address.of(Keccak.hashUtf8(name).toArray(), 0);
  }

  /** Scoring does not check signatures, which intake has done, so the batch carries none. */
  private SignedBatch batch(Address device, long slot) {
    Series.Builder series = Series.builder(GPU);
    for (long s = SCHEDULE.slotStartS(slot); s < SCHEDULE.slotEndS(slot); s += GPU.periodS()) {
      series.put(
          s * 1000,
          "DCGM_FI_DEV_POWER_USAGE",
          BigDecimal.valueOf(random.nextInt(300_000, 400_000), 3));
      series.put(
          s * 1000, "DCGM_FI_DEV_GPU_UTIL", BigDecimal.valueOf(random.nextInt(900, 1001), 1));
      series.put(s * 1000, "DCGM_FI_DEV_GPU_TEMP", BigDecimal.valueOf(random.nextInt(600, 650), 1));
      series.put(
          s * 1000, "DCGM_FI_DEV_FB_USED", BigDecimal.valueOf(random.nextInt(70_000, 71_000)));
      series.put(s * 1000, "DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION", BigDecimal.valueOf(s * 350_000));
    }
    byte[] payload = Senml.write(GPU, series.build());
    Bytes out = Bytes.start().u8(1).raw(device).raw(GPU.fileHash()).u64(slot).raw(Bytes32.ZERO);
    out.raw(Signature.NONE.toArray()).u32(payload.length).raw(payload).u32(0);
    return SignedBatch.decode(out.toArray());
  }
}
