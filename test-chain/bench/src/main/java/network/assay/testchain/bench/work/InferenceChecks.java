package network.assay.testchain.bench.work;

import ai.onnxruntime.OrtException;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import network.assay.oracle.replay.BandMeasurement;
import network.assay.oracle.replay.BandTally;
import network.assay.oracle.replay.ModelRegistry;
import network.assay.testchain.bench.report.BenchReport.Goal;

/**
 * What oracles say to embeddings that were computed honestly, as other machines would, and to
 * dishonest ones; whatever rows they draw (docs/reference/built-in-workloads.md).
 */
final class InferenceChecks {
  private static final long SEED = 20_261_218;
  private static final int TOLD_EACH = 500;

  private final int texts;
  private final Consumer<String> progress;

  InferenceChecks(int texts, Consumer<String> progress) {
    this.texts = texts;
    this.progress = progress;
  }

  void measure(Map<String, Long> figures, List<Goal> goals) {
    try (BandMeasurement measurement =
        new BandMeasurement(
            SEED, ModelRegistry.MINI_LM_FP32, Optional.of(ModelRegistry.MINI_LM_INT8))) {
      long start = System.nanoTime();
      for (int done = 0; done < texts; done++) {
        if (done % TOLD_EACH == 0) {
          progress.accept("judging texts: " + done + " of " + texts);
        }
        measurement.next();
      }
      figures.put("inference_texts", (long) texts);
      figures.put("inference_ms", (System.nanoTime() - start) / 1_000_000);
      Map<String, BandTally> honest = measurement.honest();
      Map<String, BandTally> dishonest = measurement.dishonest();
      figures.put("inference_honest_runs", sum(honest, BandTally::texts));
      figures.put("inference_dishonest_runs", sum(dishonest, BandTally::texts));
      none("honest runs that some draw rejects", sum(honest, BandTally::rejectable), goals);
      none("honest runs that some draw leaves open", sum(honest, BandTally::unclear), goals);
      none("dishonest runs that some draw accepts", sum(dishonest, BandTally::acceptable), goals);
    } catch (OrtException | InvalidProtocolBufferException e) {
      throw new IllegalStateException("the models do not run here: " + e.getMessage(), e);
    }
  }

  private void none(String what, long count, List<Goal> goals) {
    goals.add(Goal.atMost(what + ", " + texts + " texts", count, 0, "runs"));
  }

  private static long sum(Map<String, BandTally> tallies, ToIntFunction<BandTally> what) {
    return tallies.values().stream().mapToInt(what).sum();
  }
}
