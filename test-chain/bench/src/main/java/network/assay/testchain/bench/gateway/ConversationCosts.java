package network.assay.testchain.bench.gateway;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.Estimate;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.Progress;

/** What conversations cost their consumer, and the roles between it and a stand-in engine. */
public final class ConversationCosts {
  private static final int CONVERSATIONS = 30;
  private static final int TURNS = 20;
  private static final int QUESTION_TOKENS = 186;
  private static final int ANSWER_TOKENS = 4;

  /** A third of the 84 ms that release 0.3.0 needs on the reference machine. */
  private static final long LONG_TURN_GOAL_US = 28_000;

  /** A conversation whose turns each add 200 tokens to a history of earlier ones. */
  private record LongTurns(
      String name, int earlierTurns, int tokensPerTurn, int conversations, int turns) {}

  /** Its history is one long turn, as in the measurement from which the goal is derived. */
  private static final LongTurns LONG =
      new LongTurns("a turn after 20,000 tokens", 1, 19_000, 30, 10);

  /** A chat template's cost grows with the number of messages. */
  private static final LongTurns MANY =
      new LongTurns("a turn after 20,000 tokens in 95 turns", 95, 200, 10, 10);

  private static final LongTurns LONGEST =
      new LongTurns("a turn after 200,000 tokens", 10, 19_900, 2, 10);

  private final Gateway gateway;
  private final Progress progress;
  private final Results results = Results.empty();
  private long seeds;

  private ConversationCosts(Gateway gateway, Progress progress) {
    this.gateway = gateway;
    this.progress = progress;
  }

  public static Results measure(Path folder, LocalModel model, Progress progress)
      throws IOException, InterruptedException {
    try (Gateway gateway = new Gateway(folder, model, progress)) {
      ConversationCosts run = new ConversationCosts(gateway, progress);
      int proxy = gateway.start();
      run.price(proxy);
      run.longTurns(proxy);
      gateway.stop("proxy");
      progress.say("waiting for the refunds");
      run.results
          .goals()
          .add(
              Goal.atMost(
                  "difference between the wallet's payments and the receipts",
                  Math.abs(gateway.unreceipted()),
                  0,
                  "base units"));
      run.results.figures().put("paid, base units", gateway.paid());
      run.peer();
      return run.results;
    }
  }

  /** Twenty equal turns repeat nine tenths of their input. */
  private void price(int proxy) throws IOException {
    progress.say(CONVERSATIONS + " conversations of " + TURNS + " turns");
    for (int number = 0; number < CONVERSATIONS; number++) {
      Conversation conversation = new Conversation(proxy, seeds++);
      IntStream.range(0, TURNS).forEach(_ -> conversation.turn(QUESTION_TOKENS, ANSWER_TOKENS));
    }
    gateway.awaitReceipts();
    long input = 0;
    long cached = 0;
    long fullCost = 0;
    long discount = 0;
    for (InferenceReceipt receipt : gateway.receipts()) {
      long tokens = receipt.response().message().inputTokens();
      input += tokens;
      cached += receipt.cachedTokens().orElseThrow();
      fullCost += receipt.session().prices().amount(tokens, 0).longValueExact();
      discount += receipt.discount().longValueExact();
    }
    results.figures().put("input tokens", input);
    results.figures().put("input tokens billed as cached", cached);
    results
        .goals()
        .add(
            Goal.atMost(
                "input cost, over that without a discount",
                Math.ceilDiv(1_000 * (fullCost - discount), fullCost),
                250,
                "per mille"));
  }

  private void longTurns(int proxy) {
    progress.say("warming up");
    new Load(proxy, Gateway.FAST).run(3_000, 30, Costs.SHORT_PROMPT, ANSWER_TOKENS);
    continued(LONG, proxy).run();
    gateway.awaitReceipts();
    Meter cpu = new Meter(gateway::cpuUs).calibrated();
    progress.say("long turns");
    cpu.report(
        results,
        "a first turn of 20,000 tokens",
        50,
        () -> {
          IntStream.range(0, 50).forEach(_ -> started(proxy, LONG));
          gateway.awaitReceipts();
        });
    for (LongTurns load : List.of(LONG, MANY, LONGEST)) {
      Runnable turns = continued(load, proxy);
      gateway.awaitReceipts();
      Estimate each =
          cpu.report(
              results,
              load.name(),
              load.conversations() * load.turns(),
              () -> {
                turns.run();
                gateway.awaitReceipts();
              });
      if (load.equals(LONG)) {
        results
            .goals()
            .add(Goal.atMost("CPU of all roles for " + load.name(), each, LONG_TURN_GOAL_US, "µs"));
      }
    }
  }

  private void peer() throws IOException, InterruptedException {
    progress.say("LiteLLM");
    int port = gateway.processes.liteLlm(Gateway.FAST, gateway.engine);
    new Load(port, Gateway.FAST).run(100, 4, Costs.SHORT_PROMPT, ANSWER_TOKENS);
    for (LongTurns load : List.of(LONG, MANY, LONGEST)) {
      Runnable turns = continued(load, port);
      double usedUs = gateway.processes.meter("litellm").aboveIdle(turns).total().value();
      results
          .peers()
          .put(
              Processes.liteLlmVersion() + ", " + load.name(),
              Math.round(usedUs / load.conversations() / load.turns()) + " µs");
    }
  }

  /** Sends each conversation's first turn, and returns the work of the further ones. */
  private Runnable continued(LongTurns load, int port) {
    List<Conversation> conversations =
        Stream.generate(() -> started(port, load)).limit(load.conversations()).toList();
    return () ->
        IntStream.range(0, load.turns())
            .forEach(_ -> conversations.forEach(each -> each.turn(QUESTION_TOKENS, ANSWER_TOKENS)));
  }

  private Conversation started(int port, LongTurns load) {
    Conversation conversation =
        new Conversation(port, seeds++).withHistory(load.earlierTurns(), load.tokensPerTurn());
    conversation.turn(QUESTION_TOKENS, ANSWER_TOKENS);
    return conversation;
  }
}
