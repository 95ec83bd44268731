package network.assay.testchain.bench.gateway;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.Estimate;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.Progress;

/**
 * The CPU time and the delay of a long conversation's turn with a checkpoint. The peer is what
 * serves it without Assay: LiteLLM, and vLLM's stock renderer.
 */
public final class LongTurns {
  private static final int TIMED_TURNS = 11;
  private static final String PEER = "LiteLLM's and the stock renderer's";

  /** In percent of the peer's. */
  private static final Map<Shape, Integer> CPU_GOALS = Map.of(Shape.LONG, 70, Shape.LONGEST, 50);

  private static final int FIRST_TOKEN_GOAL = 50;

  private final Gateway gateway;
  private final Target proxy;
  private final RenderingTimes rendering;
  private final Progress progress;
  private final Results results = Results.empty();
  private long seeds;

  private record Target(int port, String model) {}

  LongTurns(Gateway gateway, int proxy, RenderingTimes rendering, Progress progress) {
    this.gateway = gateway;
    this.proxy = new Target(proxy, StandInCheckpoint.NAME);
    this.rendering = rendering;
    this.progress = progress;
  }

  /** Measures on a network of its own. */
  public static Results measure(Path folder, LocalModel model, Progress progress)
      throws IOException, InterruptedException {
    try (StandInCheckpoint checkpoint = StandInCheckpoint.prepare(folder, model, progress);
        Gateway gateway = new Gateway(folder, model, progress)) {
      int proxy = gateway.startWith(checkpoint);
      return new LongTurns(gateway, proxy, new RenderingTimes(checkpoint), progress).measure();
    }
  }

  Results measure() throws IOException, InterruptedException {
    progress.say("warming up");
    warmUp(proxy, 2_000);
    // LiteLLM treats all models alike.
    Target peer = new Target(gateway.processes.liteLlm(Gateway.FAST, gateway.engine), Gateway.FAST);
    warmUp(peer, 100);
    gateway.awaitReceipts();
    Meter cpu = new Meter(gateway::cpuUs).calibrated();
    compareCpu(Shape.LONG, cpu, peer);
    compareCpu(Shape.LONGEST, cpu, peer);
    compareDelay(Shape.LONGEST, peer);
    gateway.processes.kill("litellm");
    return results;
  }

  private void warmUp(Target target, int shortRequests) {
    new Load(target.port(), target.model()).run(shortRequests, 30, Costs.SHORT_PROMPT, 4);
    continued(new Shape(Shape.LONG.tokens(), 4, 25), target).run();
  }

  /** The roles' time includes the windows, the audits and the updates of the receipts. */
  private void compareCpu(Shape shape, Meter cpu, Target peer) {
    progress.say(shape.name());
    Runnable turns = continued(shape, proxy);
    gateway.awaitReceipts();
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
    Estimate liteLlm =
        gateway.processes.meter("litellm").aboveIdle(theirTurns).total().times(1.0 / shape.count());
    Estimate renderer = rendering.cpuUs(shape);
    reportPeers(shape.name(), Math.round(liteLlm.value()), Math.round(renderer.value()));
    Estimate theirs =
        new Estimate(liteLlm.value() + renderer.value(), liteLlm.noise() + renderer.noise());
    addGoal(
        "CPU of all roles for " + shape.name(),
        ours.over(theirs),
        Objects.requireNonNull(CPU_GOALS.get(shape)));
  }

  /** Both sides include the stand-in engine, which answers at once. */
  private void compareDelay(Shape shape, Target peer) {
    String name = "time to the first token of " + shape.name();
    progress.say(name);
    long liteLlmUs = medianUs(started(shape, peer)::streamedTurnUs);
    long rendererUs = medianUs(rendering.elapsedUs(shape));
    long oursUs = medianUs(started(shape, proxy)::streamedTurnUs);
    results.figures().put(name + ", µs", oursUs);
    long coldUs =
        medianUs(() ->
            new Conversation(proxy.port(), proxy.model(), shape.newHistory(seeds++))
                .streamedTurnUs());
    results.figures().put(name + ", with nothing cached, µs", coldUs);
    reportPeers(name, liteLlmUs, rendererUs);
    addGoal(name, Estimate.timed((double) oursUs / (liteLlmUs + rendererUs)), FIRST_TOKEN_GOAL);
  }

  private static long medianUs(LongSupplier turnUs) {
    return LongStream.generate(turnUs).limit(TIMED_TURNS).sorted().toArray()[TIMED_TURNS / 2];
  }

  private void addGoal(String name, Estimate ratio, int percent) {
    results.goals().add(Goal.atMost(name + ", over " + PEER, ratio.times(100), percent, "%"));
  }

  private void reportPeers(String name, long liteLlmUs, long rendererUs) {
    results.peers().put(Processes.liteLlmVersion() + ", " + name, liteLlmUs + " µs");
    results.peers().put("vLLM's stock renderer, " + name, rendererUs + " µs");
  }

  /** Sends each conversation's first turn, and returns the work of the further ones. */
  private Runnable continued(Shape shape, Target target) {
    List<Conversation> conversations =
        Stream.generate(() -> started(shape, target)).limit(shape.conversations()).toList();
    return () ->
        IntStream.range(0, shape.turns()).forEach(_ -> conversations.forEach(Conversation::turn));
  }

  private Conversation started(Shape shape, Target target) {
    Conversation conversation =
        new Conversation(target.port(), target.model(), shape.newHistory(seeds++));
    conversation.turn();
    return conversation;
  }
}
