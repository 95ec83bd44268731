package network.assay.testchain.acceptance.trial;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Assessment;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.Sampler;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.verify.Finding;

/** A checkpoint without files. An answer's output states its ratio, and a token is four bytes. */
final class StandInModel implements RequestCodec {
  static final String NAME = "stand-in";
  static final int CONTEXT_TOKENS = 2_048;
  static final RatioLimits LIMITS = new RatioLimits(0.1, 1.6, 5.5, true);

  /** Its ratio is below both limits, but the sampling check fails. */
  static final double FORGED = 0.5;

  private static final byte[] TRANSCRIPT =
      new Transcript(
              new int[] {1},
              new int[] {2},
              List.of(new TopLogits(new int[] {2, 3}, new float[] {0, -1})),
              Sampler.VLLM_GPU)
          .encode();

  static Manifest manifest() {
    Map<String, Double> bands = new HashMap<>(LIMITS.toBands());
    bands.put(Manifest.DISTANCE, 0.3);
    var file = new ModelFile("none", "ab".repeat(32), 1);
    return new Manifest(
        NAME,
        ModelKind.CHECKPOINT.id(),
        "bf16",
        8_192,
        new Manifest.Source("", "", List.of()),
        Map.of(Manifest.WEIGHTS, file, Manifest.TOKENIZER, file),
        Map.of(),
        bands,
        Map.of());
  }

  @Override
  public Usage usageMax(byte[] requestBody) {
    return new Usage(requestBody.length / 4, 128);
  }

  @Override
  public Finding check(Call call, Answer answer) {
    return Finding.accepted("exact checks");
  }

  @Override
  public void close() {}

  /** An engine whose answers all have this ratio and length. */
  record Provider(double ratio, int answerTokens) implements Engine {
    @Override
    public RequestCodec codec() {
      return new StandInModel();
    }

    @Override
    public Answer answer(Call call, Consumer<String> deltas, BooleanSupplier cancelled) {
      return new Answer(
          Double.toString(ratio).getBytes(UTF_8),
          TRANSCRIPT,
          new Usage(codec().inputTokens(call.body()), answerTokens));
    }

    @Override
    public String hardware() {
      return "stand-in";
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void close() {}
  }

  /** An oracle's reference server, which multiplies each ratio by {@code bias}. */
  record Reference(double bias, BooleanSupplier readsLogits) implements Auditor {
    @Override
    public Assessment assess(Call call, Answer answer) {
      double stated = Double.parseDouble(new String(answer.output(), UTF_8));
      boolean isAltered =
          readsLogits.getAsBoolean() && !Arrays.equals(answer.transcript(), TRANSCRIPT);
      double ratio = bias * (isAltered ? 20 : stated);
      Finding finding =
          stated == FORGED
              ? Finding.rejected("WRONG_SAMPLING", "other tokens", "the model's")
              : judge(ratio);
      return new Assessment(
          finding, Optional.of(new Assessment.Ratio(ratio, (int) answer.usage().outputTokens())));
    }

    private static Finding judge(double ratio) {
      if (ratio <= LIMITS.full()) {
        return Finding.accepted("the ratio");
      }
      return Finding.rejected(
          ratio <= LIMITS.reduced() ? Assessment.LESS_PRECISE : "WRONG_LOGITS",
          ratio,
          LIMITS.full());
    }

    @Override
    public Finding audit(Call call, Answer answer) {
      return assess(call, answer).finding();
    }

    @Override
    public int rules() {
      return InferenceRules.RATIOS;
    }

    @Override
    public OptionalInt contextTokens() {
      return OptionalInt.of(CONTEXT_TOKENS);
    }

    @Override
    public RequestCodec codec() {
      return new StandInModel();
    }

    @Override
    public void testEngine() {}

    @Override
    public long promptTag(Call call) {
      return 1;
    }

    @Override
    public void close() {}
  }
}
