package network.assay.testchain.devnet;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Assessment;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.verify.Finding;

/** Replaces a checkpoint's reference server, and finds every answer between the two ratio limits. */
final class StandInCheckpoint implements Auditor, RequestCodec {
  static final String NAME = "stand-in";
  static final RatioLimits LIMITS = new RatioLimits(0.1, 1.6, 5.5, true);

  static Manifest manifest(Map<String, Double> limits) {
    Map<String, Double> bands = new HashMap<>(limits);
    bands.put(Manifest.DISTANCE, 0.1);
    ModelFile file = new ModelFile("none", "1".repeat(64), 1);
    return new Manifest(
        NAME,
        "checkpoint",
        "BF16",
        20,
        new Manifest.Source("", "", List.of()),
        Map.of(Manifest.WEIGHTS, file, Manifest.TOKENIZER, file),
        Map.of(),
        bands,
        Map.of());
  }

  @Override
  public Finding audit(Call call, Answer answer) {
    return call.rules().tier() == InferenceTier.REDUCED
        ? Finding.accepted("the ratio")
        : Finding.rejected(Assessment.LESS_PRECISE, 3.0, 1.6);
  }

  @Override
  public Assessment assess(Call call, Answer answer) {
    return new Assessment(audit(call, answer), Optional.of(new Assessment.Ratio(3, 5)));
  }

  @Override
  public int rules() {
    return InferenceRules.RATIOS;
  }

  @Override
  public long promptTag(Call call) {
    return Integer.toUnsignedLong(Arrays.hashCode(call.body()));
  }

  @Override
  public RequestCodec codec() {
    return this;
  }

  @Override
  public Finding check(Call call, Answer answer) {
    return Finding.accepted("the exact checks");
  }

  @Override
  public Usage usageMax(byte[] requestBody) {
    throw new AssertionError("An oracle never prices a request.");
  }

  @Override
  public void testEngine() {}

  @Override
  public void close() {}
}
