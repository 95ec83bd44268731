package network.assay.testchain.bench.answers;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.answers.AnswerRule;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.oracle.inference.answers.Decision;
import network.assay.oracle.inference.answers.GreedyText;
import network.assay.oracle.inference.answers.NextTokens;
import network.assay.oracle.inference.answers.QuestionFormat;
import network.assay.testchain.bench.cheats.chain.BenchChain;
import network.assay.testchain.bench.cheats.chain.Keys;
import network.assay.testchain.bench.gas.GasChain;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.TestChain;

/** Derives the fees that keep an oracle busy for ten minutes from its time for single questions. */
final class SuppressionCost {
  private static final Duration SUPPRESSION = Duration.ofMinutes(10);
  private static final int ORACLES = 4;

  /** Choices that differ only in so many last bytes make the search read all their tokens. */
  private static final int DISTINCT_BYTES = 8;

  private final NextTokens.Source auditor;
  private final Consumer<String> progress;

  /** A question that a flood repeats, with the deployed router's fee in token base units. */
  private record Flood(String name, ModelQuestion question, long fee) {}

  SuppressionCost(NextTokens.Source auditor, Consumer<String> progress) {
    this.auditor = auditor;
    this.progress = progress;
  }

  Results measure(Path folder) {
    progress.accept("deploying the routers");
    Results results = Results.empty();
    long cheapest = Long.MAX_VALUE;
    for (Flood flood : floods(folder)) {
      progress.accept(flood.name);
      Duration time = timeOf(flood);
      long cost = flood.fee * SUPPRESSION.toNanos() / time.toNanos();
      results.figures().put(flood.name + ": oracle ms", time.toMillis());
      results.figures().put(flood.name + ": fee, micro-USD", flood.fee);
      results.figures().put(flood.name + ": 10 min, micro-USD", cost);
      cheapest = Math.min(cheapest, cost);
    }
    results.figures().put("cheapest 10 min of suppression, micro-USD", cheapest);
    return results;
  }

  private static List<Flood> floods(Path folder) {
    try (TestChain chain = TestChain.startUnsaved(folder, Keys.RELAYER.address());
        RpcEndpoints rpc =
            RpcEndpoints.open(RpcConfig.of(List.of(chain.rpc()), TestChain.CHAIN_ID))) {
      AssayContracts contracts =
          GasChain.deploy(rpc, Keys.RELAYER, folder, BenchChain.plan(Keys.committee(1, ORACLES)));
      List<Flood> floods = new ArrayList<>();
      for (AnswerCalls router : AnswerCalls.all(contracts)) {
        floods.add(flood(router, "short", ChoiceQuestion.all().getFirst().asWritten()));
        floods.add(flood(router, "long text", longText()));
        floods.add(flood(router, "long choices", longChoices()));
      }
      return floods;
    }
  }

  private static Flood flood(AnswerCalls router, String name, ModelQuestion question) {
    return new Flood(
        (router.isSecond() ? "second router, " : "first router, ") + name,
        question.under(new AnswerRule(router.isSecond(), 0)),
        router.feeOf(question).longValueExact());
  }

  private static ModelQuestion longText() {
    return ModelQuestion.text(Bytes32.ZERO, longPrompt(), ModelQuestion.TEXT_BYTES_MAX);
  }

  private static ModelQuestion longChoices() {
    String shared = digits(0, ModelQuestion.CHOICE_BYTES_MAX - DISTINCT_BYTES);
    return ModelQuestion.choice(
        Bytes32.ZERO,
        longPrompt(),
        IntStream.rangeClosed(1, ModelQuestion.CHOICES_MAX)
            .mapToObj(seed -> shared + digits(seed, DISTINCT_BYTES))
            .toList());
  }

  private static String longPrompt() {
    String request = "\n\nWrite a long story about this number.";
    return digits(-1, ModelQuestion.PROMPT_BYTES_MAX - request.length()) + request;
  }

  /** The fee counts bytes, and many tokenizers make a token of each digit. */
  private static String digits(int seed, int count) {
    return new Random(seed)
        .ints(count, 0, 10)
        .mapToObj(Integer::toString)
        .collect(Collectors.joining());
  }

  /** The work of an oracle that answers without a provider. A new id starts with an empty cache. */
  private Duration timeOf(Flood flood) {
    Bytes32 id = Keccak.hashUtf8(flood.name);
    long startNs = System.nanoTime();
    if (flood.question.kind() == ModelQuestion.Kind.TEXT) {
      QuestionFormat format = new QuestionFormat(flood.question);
      var _ = new GreedyText(format, auditor.nextTokens(format.call(id))).generate();
    } else {
      var _ = Decision.of(flood.question, format -> auditor.nextTokens(format.call(id)));
    }
    return Duration.ofNanos(System.nanoTime() - startNs);
  }
}
