package network.assay.testchain.bench.gateway;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.Estimate;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.Progress;

/** The CPU time and the delay of a long conversation's turn, beside LiteLLM's. */
public final class LongTurns {
  private static final int FIRST_TURNS = 50;
  private static final int TIMED_TURNS = 11;
  private static final int SHORT_REQUESTS = 4_000;

  /** Conversations whose turns each add 200 tokens to a history of earlier ones. */
  private record Shape(
      String name, int earlierTurns, int tokensPerTurn, int conversations, int turns) {
    int count() {
      return conversations * turns;
    }
  }

  /** Its history is one long turn. */
  private static final Shape LONG = new Shape("a turn after 20,000 tokens", 1, 19_000, 30, 10);

  /** A chat template's cost grows with the number of messages. */
  private static final Shape MANY =
      new Shape("a turn after 20,000 tokens in 95 turns", 95, 200, 40, 10);

  private static final Shape LONGEST = new Shape("a turn after 200,000 tokens", 10, 19_900, 2, 50);

  /** In percent of LiteLLM's CPU time. */
  private static final Map<Shape, Integer> GOALS = Map.of(MANY, 100, LONGEST, 150);

  private final Gateway gateway;
  private final int proxy;
  private final Progress progress;
  private final Results results = Results.empty();
  private long seeds;

  LongTurns(Gateway gateway, int proxy, Progress progress) {
    this.gateway = gateway;
    this.proxy = proxy;
    this.progress = progress;
  }

  /** Measures only the turns that have a goal, on a network of their own. */
  public static Results measure(Path folder, LocalModel model, Progress progress)
      throws IOException, InterruptedException {
    try (Gateway gateway = new Gateway(folder, model, progress)) {
      LongTurns run = new LongTurns(gateway, gateway.start(), progress);
      var _ = run.compare(List.of(MANY, LONGEST));
      return run.results;
    }
  }

  Results measureAll() throws IOException, InterruptedException {
    Meter cpu = compare(List.of(LONG, MANY, LONGEST));
    gateway.awaitReceipts();
    cpu.report(
        results,
        "a first turn of 20,000 tokens",
        FIRST_TURNS,
        () -> {
          IntStream.range(0, FIRST_TURNS).forEach(_ -> started(proxy, LONG));
          gateway.awaitReceipts();
        });
    return results;
  }

  /** Returns the calibrated meter of the roles. */
  private Meter compare(List<Shape> shapes) throws IOException, InterruptedException {
    progress.say("warming up");
    warmUp(proxy, 2_000);
    Map<Shape, Runnable> turns = new LinkedHashMap<>();
    shapes.forEach(shape -> turns.put(shape, continued(shape, proxy)));
    int peer = gateway.processes.liteLlm(Gateway.FAST, gateway.engine);
    warmUp(peer, 100);
    gateway.awaitReceipts();
    Meter cpu = new Meter(gateway::cpuUs).calibrated();
    turns.forEach((shape, work) -> compareCpu(shape, cpu, work, peer));
    compareShortRequests(cpu, peer);
    progress.say("the time to the first token");
    shapes.forEach(shape -> compareDelay(shape, peer));
    gateway.processes.kill("litellm");
    return cpu;
  }

  private void warmUp(int port, int shortRequests) {
    sendShort(port, shortRequests);
    continued(new Shape("", MANY.earlierTurns(), MANY.tokensPerTurn(), 4, 25), port).run();
  }

  private void compareCpu(Shape shape, Meter cpu, Runnable turns, int peer) {
    progress.say(shape.name());
    Estimate ours =
        cpu.report(
            results,
            shape.name(),
            shape.count(),
            () -> {
              turns.run();
              gateway.awaitReceipts();
            });
    Runnable theirTurns = continued(shape, peer);
    Estimate theirs =
        gateway.processes.meter("litellm").aboveIdle(theirTurns).total().times(1.0 / shape.count());
    reportPeer(shape.name(), Math.round(theirs.value()));
    Integer goal = GOALS.get(shape);
    if (goal != null) {
      String name = "CPU of all roles for " + shape.name() + ", over LiteLLM's";
      results.goals().add(Goal.atMost(name, ours.over(theirs).times(100), goal, "%"));
    }
  }

  /**
   * What a turn would cost without any history. {@link Costs} measures it after a longer warm-up.
   */
  private void compareShortRequests(Meter cpu, int peer) {
    String name = "a short request";
    progress.say(name);
    Estimate _ =
        cpu.report(
            results,
            name,
            SHORT_REQUESTS,
            () -> {
              sendShort(proxy, SHORT_REQUESTS);
              gateway.awaitReceipts();
            });
    int count = SHORT_REQUESTS / 20;
    Meter.Reading theirs =
        gateway.processes.meter("litellm").aboveIdle(() -> sendShort(peer, count));
    reportPeer(name, Math.round(theirs.total().value() / count));
  }

  private static void sendShort(int port, int count) {
    new Load(port, Gateway.FAST).run(count, 30, Costs.SHORT_PROMPT, 4);
  }

  private void compareDelay(Shape shape, int peer) {
    String name = shape.name() + ", added time to the first token";
    long directUs = firstTokenUs(shape, gateway.engine);
    results.figures().put(name + ", µs", firstTokenUs(shape, proxy) - directUs);
    reportPeer(name, firstTokenUs(shape, peer) - directUs);
  }

  /** The median of one conversation's streamed turns. */
  private long firstTokenUs(Shape shape, int port) {
    return LongStream.generate(started(port, shape)::streamedTurnUs)
        .limit(TIMED_TURNS)
        .sorted()
        .toArray()[TIMED_TURNS / 2];
  }

  private void reportPeer(String name, long timeUs) {
    results.peers().put(Processes.liteLlmVersion() + ", " + name, timeUs + " µs");
  }

  /** Sends each conversation's first turn, and returns the work of the further ones. */
  private Runnable continued(Shape shape, int port) {
    List<Conversation> conversations =
        Stream.generate(() -> started(port, shape)).limit(shape.conversations()).toList();
    return () ->
        IntStream.range(0, shape.turns()).forEach(_ -> conversations.forEach(Conversation::turn));
  }

  private Conversation started(int port, Shape shape) {
    Conversation conversation =
        new Conversation(port, seeds++).withHistory(shape.earlierTurns(), shape.tokensPerTurn());
    conversation.turn();
    return conversation;
  }
}
