package network.assay.oracle.models.checkpoint;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.models.llama.LogitDistance;
import network.assay.oracle.models.vllm.TokenEngine;

/**
 * The reference engine's logits at the start of the first calibration answers. They fit into the
 * manifest, so any node can compare its engine with them, without a second copy of the model and
 * without a download that could be withheld.
 */
public record ReferenceLogits(List<Sample> samples) {
  /** The entry of the manifest's calibration. */
  public static final String KEY = "referenceLogits";

  public static final int SAMPLES = 4;
  public static final int POSITIONS = 12;

  /** A logit takes four bytes: a token's id in 20 bits, and its distance below the top in 12. */
  private static final int GAP_BITS = 12;

  private static final int GAP_MAX = (1 << GAP_BITS) - 1;
  private static final float STEPS_PER_LOGIT = 64;

  /** The first tokens of an answer, each with the reference's 20 most likely tokens. */
  public record Sample(int[] answer, List<TopLogits> rows) {}

  /**
   * An engine's rows for the same positions.
   *
   * @param distance the mean, in logits
   */
  public record Comparison(double distance, List<TokenEngine.Row> rows) {}

  /** Evaluates the samples on an engine that reports {@code count} tokens for each position. */
  public Comparison compare(RenderingCodec codec, TokenEngine engine, int count) {
    List<Call> calls = CalibrationPrompts.all(codec, false, POSITIONS);
    List<TokenEngine.Row> rows =
        IntStream.range(0, samples.size())
            .boxed()
            // A reference server then needs one pass for all.
            .gather(
                Gatherers.mapConcurrent(
                    engine.model().isReference() ? SAMPLES : 1,
                    i ->
                        engine.prefill(
                            codec.enginePrompt(calls.get(i)),
                            samples.get(i).answer(),
                            count,
                            false)))
            .flatMap(List::stream)
            .toList();
    List<TopLogits> reference = samples.stream().flatMap(sample -> sample.rows().stream()).toList();
    return new Comparison(
        LogitDistance.mean(
            IntStream.range(0, rows.size())
                .mapToDouble(at -> LogitDistance.of(reference.get(at), rows.get(at).top(), 0))),
        rows);
  }

  public String encode() {
    int positions = samples.stream().mapToInt(sample -> sample.answer().length).sum();
    ByteBuffer out =
        ByteBuffer.allocate(samples.size() + positions * (1 + Sampling.TOP_K) * Integer.BYTES);
    for (Sample sample : samples) {
      out.put((byte) sample.answer().length);
      for (int at = 0; at < sample.answer().length; at++) {
        TopLogits top = sample.rows().get(at);
        out.putInt(sample.answer()[at]);
        for (int rank = 0; rank < Sampling.TOP_K; rank++) {
          out.putInt(
              (top.ids()[rank] << GAP_BITS)
                  | Math.min(
                      GAP_MAX,
                      Math.round((top.logits()[0] - top.logits()[rank]) * STEPS_PER_LOGIT)));
        }
      }
    }
    return Base64.getEncoder().encodeToString(out.array());
  }

  /** Reads an untrusted manifest. */
  public static ReferenceLogits of(Manifest manifest) {
    return read(manifest, KEY, SAMPLES, POSITIONS);
  }

  static ReferenceLogits read(Manifest manifest, String key, int samples, int positionsMax) {
    try {
      ByteBuffer in =
          ByteBuffer.wrap(Base64.getDecoder().decode(manifest.calibration().getOrDefault(key, "")));
      return new ReferenceLogits(
          Stream.generate(() -> sample(in, positionsMax)).limit(samples).toList());
    } catch (IllegalArgumentException | BufferUnderflowException e) {
      throw new ModelException(
          "The manifest of " + manifest.name() + " has no valid reference logits.", e);
    }
  }

  private static Sample sample(ByteBuffer in, int positionsMax) {
    Sample sample = new Sample(new int[Math.clamp(in.get(), 1, positionsMax)], new ArrayList<>());
    for (int at = 0; at < sample.answer().length; at++) {
      sample.answer()[at] = in.getInt();
      TopLogits top = new TopLogits(new int[Sampling.TOP_K], new float[Sampling.TOP_K]);
      for (int rank = 0; rank < Sampling.TOP_K; rank++) {
        int packed = in.getInt();
        top.ids()[rank] = packed >>> GAP_BITS;
        top.logits()[rank] = -(packed & GAP_MAX) / STEPS_PER_LOGIT;
      }
      sample.rows().add(top);
    }
    return sample;
  }
}
