package network.assay.oracle.models.checkpoint;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Sampler;
import network.assay.oracle.models.llama.LogitDistance;
import network.assay.oracle.models.vllm.EnginePrompt;
import network.assay.oracle.models.vllm.Generation;
import network.assay.oracle.models.vllm.TokenEngine;

/**
 * The 32-bit logits of one answer to a {@link LongPrompt}. They are in the manifest, so a provider
 * can measure its ratio, and an oracle its reference server, without anything else.
 *
 * @param noise the mean distance of the calibration's BF16 pass on this answer
 */
public record LongSample(int lines, ReferenceLogits.Sample sample, double noise) {
  public static final int POSITIONS = 64;

  private static final String LOGITS = "longLogits";
  private static final String LINES = "longLines";
  private static final String NOISE = "longNoise";

  /** Reads an untrusted manifest. */
  public static LongSample of(Manifest manifest) {
    try {
      return new LongSample(
          Integer.parseInt(manifest.calibration().getOrDefault(LINES, "")),
          ReferenceLogits.read(manifest, LOGITS, 1, POSITIONS).samples().getFirst(),
          noiseOf(manifest.calibration()));
    } catch (NumberFormatException e) {
      throw new ModelException(
          "The manifest of " + manifest.name() + " has no valid long sample.", e);
    }
  }

  /**
   * The noise among a manifest's entries. NaN, which fails every comparison, if it is not valid.
   */
  public static double noiseOf(Map<String, String> entries) {
    String text = entries.getOrDefault(NOISE, "");
    return text.matches("\\d{1,9}\\.\\d{1,20}(E-\\d)?") ? Double.parseDouble(text) : Double.NaN;
  }

  /** The entries of a manifest's {@code calibration}. */
  public Map<String, String> toEntries() {
    return Map.of(
        LINES, Integer.toString(lines),
        LOGITS, new ReferenceLogits(List.of(sample)).encode(),
        NOISE, Double.toString(noise));
  }

  public Call call() {
    return LongPrompt.of(lines, POSITIONS);
  }

  /** The mean distance of an engine's rows for the sample's answer. */
  public double distanceOf(List<TopLogits> rows) {
    return LogitDistance.mean(
        IntStream.range(0, rows.size())
            .mapToDouble(at ->
                LogitDistance.of(rows.get(at).first(Sampling.TOP_K), sample.rows().get(at), 0)));
  }

  /**
   * An engine's logits while it generates the sample's answer, so they come from its decoding
   * kernels and its cache. Where it picks another token, and once in the middle, it starts again
   * behind the sample's own tokens, which is a hit in its prefix cache.
   */
  public List<TopLogits> generatedBy(TokenEngine engine, RenderingCodec codec, Bytes32 cacheKey) {
    int[] answer = sample.answer();
    EnginePrompt prompt = codec.enginePrompt(call());
    Sampling greedy = Sampling.of(codec.prompt(call()), Bytes32.ZERO, Sampler.VLLM_GPU);
    List<TopLogits> rows = new ArrayList<>();
    while (rows.size() < answer.length) {
      int start = rows.size();
      int end = start < answer.length / 2 ? answer.length / 2 : answer.length;
      engine.generate(
          new Generation(
              prompt.followedBy(Arrays.copyOf(answer, start)), end - start, greedy, cacheKey),
          List.of(),
          token -> {
            rows.add(token.top());
            return rows.size() < end && token.id() == answer[rows.size() - 1];
          });
      if (rows.size() == start) {
        throw new ModelException("vLLM generated no token for a long prompt.");
      }
    }
    return rows;
  }
}
