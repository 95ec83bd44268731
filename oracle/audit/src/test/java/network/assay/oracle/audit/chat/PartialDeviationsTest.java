package network.assay.oracle.audit.chat;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.chat.request.SamplerOptions;
import network.assay.oracle.inference.workload.Sampler;
import network.assay.oracle.models.llama.Prediction;
import network.assay.oracle.models.vllm.Renderer;
import network.assay.oracle.models.vllm.TokenEngine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An exact sampler sees every logit, and the oracle only the 64 largest. */
class PartialDeviationsTest {
  private static final int VOCABULARY = 600;
  private static final int POSITIONS = 24;
  private static final int[] PROMPT = {1, 2, 3};

  private final Random random = new Random(1);

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private Sampling sampling() {
    Map<Integer, Float> bias = new HashMap<>();
    float amount = pick(List.of(-100f, 4f, 100f));
    random.ints(pick(List.of(0, 0, 5, 300)), 0, VOCABULARY).forEach(id -> bias.put(id, amount));
    return new Sampling(
        pick(List.of(0f, 0.6f, 1f, 2f)),
        pick(List.of(1f, 0.9f, 0.5f)),
        Keccak.hashUtf8("seed " + random.nextInt()),
        "",
        Sampler.VLLM_GPU,
        new SamplerOptions(
            pick(List.of(20, 3)),
            0,
            pick(List.of(0f, 0f, -2f, 2f)),
            pick(List.of(0f, -2f, 1.5f)),
            pick(List.of(1f, 0.5f, 2f)),
            bias,
            OptionalInt.empty()));
  }

  private static int draw(Sampling sampling, float[] logits, int position) {
    TopLogits top = TopLogits.of(logits, sampling.options().topK());
    if (sampling.temperature() == 0) {
      return top.ids()[0];
    }
    GumbelNoise noise =
        GumbelNoise.of(sampling.sampler(), sampling.callSeed(0), PROMPT.length, POSITIONS);
    double[] scaled =
        IntStream.range(0, top.size())
            .mapToDouble(rank -> (top.logits()[rank] - top.logits()[0]) / sampling.temperature())
            .toArray();
    double total = DoubleStream.of(scaled).map(Math::exp).sum();
    int kept = 0;
    for (double before = 0; kept < top.size() && before < sampling.topP() * total; kept++) {
      before += Math.exp(scaled[kept]);
    }
    return top.ids()[
        IntStream.range(0, kept)
            .boxed()
            .max(
                Comparator.comparingDouble(
                    rank -> scaled[rank] + noise.at(position, top.ids()[rank])))
            .orElseThrow()];
  }

  @Test
  void aRepetitionPenaltyDoesNotEnlargeAMargin() {
    assertThat(marginOfTheRunnerUp(0.5f)).isPositive().isEqualTo(marginOfTheRunnerUp(1));
  }

  private static double marginOfTheRunnerUp(float repetition) {
    var options = new SamplerOptions(20, 0, 0, 0, repetition, Map.of(), OptionalInt.empty());
    var greedy = new Sampling(0, 1, Keccak.hashUtf8("seed"), "", Sampler.VLLM_GPU, options);
    TopLogits top = TopLogits.of(new float[] {0, 8, 7, 1}, 4);
    var transcript = new Transcript(PROMPT, new int[] {2}, List.of(top), greedy.sampler());
    List<KnownLogits> rows = List.of(KnownLogits.free(new TokenEngine.Row(top, 7)));
    return new PartialDeviations(greedy, transcript).of(rows).margins()[0];
  }

  /** With {@code cheats}, each token is the least likely that the oracle knows. */
  private Deviations audit(Sampling sampling, double shareAllowed, boolean cheats) {
    int[] answer = new int[POSITIONS];
    List<TopLogits> claims = new ArrayList<>();
    List<TokenEngine.Row> rows = new ArrayList<>();
    List<Renderer.Mask> masks = new ArrayList<>();
    List<float[]> logits = new ArrayList<>();
    for (int at = 0; at < POSITIONS; at++) {
      float[] row = new float[VOCABULARY];
      IntStream.range(0, VOCABULARY).forEach(id -> row[id] = (float) (3 * random.nextGaussian()));
      List<Integer> allowed =
          IntStream.range(0, VOCABULARY)
              .filter(id -> id < 3 || random.nextDouble() < shareAllowed)
              .boxed()
              .toList();
      float[] masked = new float[VOCABULARY];
      Arrays.fill(masked, Float.NEGATIVE_INFINITY);
      allowed.forEach(id -> masked[id] = row[id]);
      claims.add(TopLogits.of(masked, Sampling.TOP_K));
      answer[at] =
          cheats
              ? claims.getLast().ids()[claims.getLast().size() - 1]
              : draw(sampling, sampling.penalties().apply(masked, PROMPT, answer, at), at);
      TopLogits top = TopLogits.of(row, Prediction.TOKENS);
      List<Integer> known = allowed.stream().filter(id -> top.rankOf(id) >= 0).toList();
      rows.add(new TokenEngine.Row(top, row[answer[at]]));
      masks.add(new Renderer.Mask(known, allowed.size(), known.isEmpty() ? allowed : List.of()));
      logits.add(row);
    }
    KnownLogits.Scorer scorer =
        (at, ids) ->
            TopLogits.sorted(
                ids.stream().collect(Collectors.toMap(id -> id, id -> logits.get(at)[id])));
    return new PartialDeviations(
            sampling, new Transcript(PROMPT, answer, claims, sampling.sampler()))
        .of(KnownLogits.constrained(rows, masks, scorer));
  }

  @ParameterizedTest
  @ValueSource(doubles = {1, 0.2, 0.02, 0})
  void noOptionOrGrammarMakesAnUnknownTokenCountAgainstAnHonestProvider(double shareAllowed) {
    for (int i = 0; i < 150; i++) {
      Sampling sampling = sampling();
      Deviations found = audit(sampling, shareAllowed, false);
      assertThat(
              DoubleStream.concat(
                      DoubleStream.of(found.margins()), DoubleStream.of(found.distances()))
                  .filter(value -> value > 0.01))
          .as("%s", sampling)
          .isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(doubles = {1, 0.2, 0.02, 0})
  void aProviderCannotChooseFreelyUnderAnyGrammar(double shareAllowed) {
    Deviations found =
        audit(new Sampling(0.7f, 1, Bytes32.ZERO, "", Sampler.VLLM_GPU), shareAllowed, true);
    assertThat(Judge.ofOneRun(new Bands(0.4, 0.4, true), found).finding().toString())
        .contains(Judge.WRONG_SAMPLING);
  }

  @Test
  void aBiasedTokenInThePlaceOfTheTwentiethIsNoDistance() {
    float[] logits = new float[VOCABULARY];
    IntStream.range(0, VOCABULARY).forEach(id -> logits[id] = -0.1f * id);
    int token = VOCABULARY - 1;
    TopLogits known = TopLogits.of(logits, Prediction.TOKENS);
    Map<Integer, Float> listed = known.first(Sampling.TOP_K - 1).select(_ -> true);
    listed.put(token, logits[token]);
    List<KnownLogits> rows = List.of(KnownLogits.free(new TokenEngine.Row(known, logits[token])));
    IntToDoubleFunction distanceIfDelivered =
        delivered ->
            new PartialDeviations(
                    sampling(),
                    new Transcript(
                        PROMPT,
                        new int[] {delivered},
                        List.of(TopLogits.sorted(listed)),
                        Sampler.VLLM_GPU))
                .of(rows)
                .distances()[0];

    assertThat(distanceIfDelivered.applyAsDouble(token)).isZero();
    assertThat(distanceIfDelivered.applyAsDouble(0)).isGreaterThan(1);
  }
}
