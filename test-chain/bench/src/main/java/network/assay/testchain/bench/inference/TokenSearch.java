package network.assay.testchain.bench.inference;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import network.assay.oracle.audit.chat.Deviations;
import network.assay.oracle.audit.chat.RatioJudge;
import network.assay.oracle.inference.answers.NextTokens;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.models.llama.LogitDistance;
import network.assay.oracle.models.llama.Prediction;
import network.assay.oracle.models.vllm.EnginePrompt;
import network.assay.oracle.models.vllm.PassPrecision;
import network.assay.oracle.models.vllm.TokenEngine;

/**
 * A consumer that owns the provider's exact engine, and can force any answer with a grammar. At
 * each step it tries several likely tokens, and keeps the one after which the provider lies
 * furthest from the 32-bit pass. Every position then counts in full, which favours the consumer.
 */
record TokenSearch(TokenEngine provider, TokenEngine reference, RatioJudge judge) {
  private static final int CANDIDATES = 8;

  /** An answer, the distance at each of its positions, and the likely tokens after it. */
  private record Step(int[] answer, double[] distances, TopLogits next) {
    double lastDistance() {
      return distances[distances.length - 1];
    }
  }

  RatioJudge.Shares run(EnginePrompt prompt, int tokens) {
    Step best = evaluate(prompt, new int[0]);
    for (int step = 1; step < tokens; step++) {
      int[] start = best.answer();
      best =
          IntStream.of(best.next().ids())
              .limit(CANDIDATES)
              .boxed()
              .gather(
                  Gatherers.mapConcurrent(
                      CANDIDATES, token -> evaluate(prompt, NextTokens.append(start, token))))
              .max(Comparator.comparingDouble(Step::lastDistance))
              .orElseThrow();
    }
    double[] noise =
        reference
            .bothPasses(prompt, padded(best.answer()), Prediction.TOKENS, PassPrecision.BFLOAT16)
            .noise();
    return judge.measure(
        new Deviations(best.distances(), new double[tokens], new double[tokens]), noise);
  }

  private Step evaluate(EnginePrompt prompt, int[] answer) {
    List<TokenEngine.Row> claimed = provider.prefill(prompt, padded(answer), Sampling.TOP_K, false);
    List<TokenEngine.Row> exact =
        reference.prefill(prompt, padded(answer), Prediction.TOKENS, true);
    double[] distances = new double[exact.size()];
    Arrays.setAll(distances, at -> LogitDistance.of(claimed.get(at).top(), exact.get(at).top(), 0));
    return new Step(answer, distances, exact.getLast().top());
  }

  /** A prefill returns the rows that predict its tokens, so one more token gives the next row. */
  private static int[] padded(int[] answer) {
    return NextTokens.append(answer, 0);
  }
}
