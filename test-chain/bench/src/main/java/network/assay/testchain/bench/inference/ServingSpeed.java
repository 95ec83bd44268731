package network.assay.testchain.bench.inference;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import network.assay.testchain.bench.inference.OpenAiLoad.Round;
import network.assay.testchain.bench.inference.OpenAiLoad.Sample;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.Estimate;
import network.assay.testchain.bench.report.Results;

/**
 * Throughput and time to the first token through proxy, coordinator and agent, beside the bare
 * engine. Both get the same prompts in alternating rounds, so that both meet the same machine.
 */
final class ServingSpeed {
  static final int ROUNDS = 6;
  private static final int WARM_UP_PER_ROUND = 4;
  private static final int TOOL_CALLS_PER_ROUND = 4;

  /** Single requests that went to the network and to the bare engine in turn. */
  private record Turns(List<Round> ours, List<Round> theirs) {
    static Turns take(IntFunction<Sample> network, IntFunction<Sample> bare, int count)
        throws InterruptedException {
      Turns turns = new Turns(new ArrayList<>(), new ArrayList<>());
      for (int number = 0; number < count; number++) {
        turns.ours.add(OpenAiLoad.run(number, 1, 1, network));
        turns.theirs.add(OpenAiLoad.run(number, 1, 1, bare));
      }
      return turns;
    }
  }

  private ServingSpeed() {}

  static Results measure(String prefix, OpenAiLoad network, OpenAiLoad bare, int rounds)
      throws InterruptedException {
    var _ = OpenAiLoad.run(1_000, WARM_UP_PER_ROUND * rounds, 4, network::chat);
    var _ = OpenAiLoad.run(1_000, 4, 4, bare::chat);
    Results results = Results.empty();
    compare(prefix, network, bare, 1, 4, rounds, results);
    compare(prefix, network, bare, 4, 8, rounds, results);
    return results;
  }

  /**
   * Single requests with a grammar and a narrow sampler, for which llama-server reports raw logits.
   * A bare engine may ignore the tools, so the sizes of both sides' work are reported too.
   */
  static Results toolCalls(String prefix, OpenAiLoad network, OpenAiLoad bare, int rounds)
      throws InterruptedException {
    var _ = OpenAiLoad.run(1_000, WARM_UP_PER_ROUND, 1, network::toolCall);
    var _ = OpenAiLoad.run(1_000, WARM_UP_PER_ROUND, 1, bare::toolCall);
    Turns turns = Turns.take(network::toolCall, bare::toolCall, TOOL_CALLS_PER_ROUND * rounds);
    Estimate perMille = perMille(turns.ours(), turns.theirs());
    String name = prefix + "tool calls: throughput beside the bare engine";
    Results results = Results.empty();
    results.figure(name + ", per mille", perMille);
    results
        .figures()
        .put(prefix + "tool calls: prompt tokens, mean", mean(turns.ours(), Sample::inputTokens));
    results
        .figures()
        .put(prefix + "tool calls: answer tokens, mean", mean(turns.ours(), Sample::outputTokens));
    results
        .peers()
        .put(
            prefix + "tool calls: bare engine",
            "%d prompt tokens and %d answer tokens on average, in this run"
                .formatted(
                    mean(turns.theirs(), Sample::inputTokens),
                    mean(turns.theirs(), Sample::outputTokens)));
    return results;
  }

  /** The throughput of single requests, which take turns. */
  static Estimate perMille(IntFunction<Sample> network, IntFunction<Sample> bare, int rounds)
      throws InterruptedException {
    Turns turns = Turns.take(network, bare, rounds);
    return perMille(turns.ours(), turns.theirs());
  }

  /** Compares the times for a token, of rounds that had the same prompts. */
  private static Estimate perMille(List<Round> ours, List<Round> theirs) {
    return Estimate.ratio(timesPerToken(theirs), timesPerToken(ours)).times(1_000);
  }

  private static double[] timesPerToken(List<Round> rounds) {
    return rounds.stream().mapToDouble(round -> 1 / tokensPerS(List.of(round))).toArray();
  }

  private static void compare(
      String prefix,
      OpenAiLoad network,
      OpenAiLoad bare,
      int concurrency,
      int perRound,
      int rounds,
      Results results)
      throws InterruptedException {
    List<Round> ours = new ArrayList<>();
    List<Round> theirs = new ArrayList<>();
    for (int turn = 0; turn < 2 * rounds; turn++) {
      boolean bareNext = (turn + 1) / 2 % 2 == 0;
      int first = 100 * concurrency + turn / 2 * perRound;
      (bareNext ? theirs : ours)
          .add(OpenAiLoad.run(first, perRound, concurrency, bareNext ? bare::chat : network::chat));
    }
    Estimate later =
        Estimate.mean(
            IntStream.range(0, rounds)
                .mapToDouble(round ->
                    (double)
                        (firstTokenMs(List.of(ours.get(round)))
                            - firstTokenMs(List.of(theirs.get(round)))))
                .toArray());
    String load = prefix + concurrency + " concurrent: ";
    results.figures().put(load + "tokens a minute", Math.round(60 * tokensPerS(ours)));
    results.figures().put(load + "first token, median ms", firstTokenMs(ours));
    results
        .peers()
        .put(
            load + (prefix.isEmpty() ? "bare llama-server" : "bare engine"),
            Math.round(60 * tokensPerS(theirs))
                + " tokens a minute, first token after "
                + firstTokenMs(theirs)
                + " ms, in this run");
    results
        .goals()
        .add(
            Goal.atLeast(
                load + "throughput beside the bare engine",
                perMille(ours, theirs),
                970,
                "per mille"));
    results
        .goals()
        .add(
            Goal.atMost(
                load + "first token later than the bare engine's",
                new Estimate(Math.max(0, later.value()), later.noise()),
                50,
                "ms"));
  }

  private static long mean(List<Round> rounds, ToLongFunction<Sample> tokens) {
    return Math.round(
        rounds.stream()
            .flatMap(round -> round.samples().stream())
            .mapToLong(tokens)
            .average()
            .orElseThrow());
  }

  private static double tokensPerS(List<Round> rounds) {
    long tokens =
        rounds.stream()
            .flatMap(round -> round.samples().stream())
            .mapToLong(Sample::outputTokens)
            .sum();
    return tokens * 1e9 / rounds.stream().mapToLong(Round::wallNs).sum();
  }

  private static long firstTokenMs(List<Round> rounds) {
    long[] sorted =
        rounds.stream()
            .flatMap(round -> round.samples().stream())
            .mapToLong(Sample::firstTokenNs)
            .sorted()
            .toArray();
    return sorted[sorted.length / 2] / 1_000_000;
  }
}
