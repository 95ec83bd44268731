package network.assay.testchain.bench.rpc;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.FastBlocks;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.RoleEndpoints;
import network.assay.testchain.devnet.TestChain;
import network.assay.testchain.devnet.TokenSales;
import network.assay.testchain.devnet.Waiting;

/** Runs a whole idle network on a chain with 12 s blocks, each role behind its own free plan. */
final class RpcBench {
  private static final long BLOCK_S = 12;
  private static final long CALLS_A_DAY_MAX = 20_000;

  /** The roles start on a fast chain, and need ten blocks to learn its new interval. */
  private static final int WARM_UP_BLOCKS = 12;

  /** An agent needs 8 s to recognise a fast chain, and 30 s more to become idle. */
  private static final Duration FAST_WARM_UP = Duration.ofSeconds(45);

  private static final Duration FAST_PERIOD = Duration.ofSeconds(60);
  private static final List<String> ROLES = List.of("oracle", "coordinator", "agent");

  /** A block, and when the benchmark first saw it. */
  private record Block(String hash, long seenNs) {}

  /** What one process did. A block whose events it never read counts as the whole run. */
  private record Usage(Map<String, Long> calls, List<Long> reactionsMs) {
    long total() {
      return calls.values().stream().mapToLong(Long::longValue).sum();
    }
  }

  private final Progress progress;
  private final Map<String, MeteredEndpoint> endpoints = new TreeMap<>();
  private final Map<String, Long> figures = new LinkedHashMap<>();
  private final List<Goal> goals = new ArrayList<>();
  private String chainVersion = "";

  RpcBench(Progress progress) {
    this.progress = progress;
  }

  void measureIdleAgent(Path folder, Duration period) throws IOException, InterruptedException {
    chainVersion = new IdleAgentBench(progress, folder, figures, goals).run(period);
  }

  void measureRoles(Path folder, int blocks) {
    ProviderSetup provider =
        ProviderSetup.honest("agent", "cpu", BigInteger.valueOf(10_000), 4)
            .selling(TokenSales.honest());
    try (Devnet devnet =
        Devnet.prepare(TestChain.Kind.ANVIL, folder, List.of(provider), progress)) {
      RoleEndpoints.set(
          devnet,
          name ->
              endpoints
                  .computeIfAbsent(name, _ -> new MeteredEndpoint(devnet.chain().rpc()))
                  .url());
      devnet.startRoles(true);
      measureFast(devnet.rpc());
      if (blocks > 0) {
        measure(devnet.rpc(), blocks);
      }
      chainVersion = devnet.chain().version();
    } finally {
      endpoints.values().forEach(MeteredEndpoint::close);
    }
  }

  /**
   * A fast chain is read in steps, so its rate should not matter. The free plan comes last, because
   * roles remember its narrow range of logs.
   */
  private void measureFast(RpcEndpoints chain) {
    countCalls("1 block a second");
    try (FastBlocks _ = new FastBlocks(chain, 10)) {
      countCalls("10 blocks a second");
    }
    try (FastBlocks _ = new FastBlocks(chain, 5)) {
      countCalls("5 blocks a second");
      endpoints.values().forEach(MeteredEndpoint::useFreePlan);
      countCalls("5 blocks a second on a free plan");
    }
  }

  private void countCalls(String pace) {
    String figure = "_calls_per_day_at_" + pace.replace(' ', '_');
    progress.say("Counting calls at " + pace + ".");
    Waiting.pause(FAST_WARM_UP);
    endpoints.values().forEach(MeteredEndpoint::startCounting);
    Waiting.pause(FAST_PERIOD);
    endpoints.forEach((name, endpoint) -> {
      long calls = endpoint.total();
      figures.merge(
          name.replaceAll("\\d", "") + figure,
          calls * Duration.ofDays(1).dividedBy(FAST_PERIOD),
          Math::max);
    });
  }

  private void measure(RpcEndpoints chain, int count) {
    var _ =
        chain.read(
            "the block time",
            node -> node.callOptional("evm_setIntervalMining", List.of(BLOCK_S), done -> done));
    Block last = watch(chain, WARM_UP_BLOCKS, "Warming up").getLast();
    endpoints.values().forEach(MeteredEndpoint::startCounting);
    List<Block> blocks = watch(chain, count, "Counting calls");
    Map<String, Map<String, Long>> calls = new TreeMap<>();
    endpoints.forEach((name, endpoint) -> calls.put(name, endpoint.calls()));
    long elapsedMs = TimeUnit.NANOSECONDS.toMillis(blocks.getLast().seenNs() - last.seenNs());
    var _ = watch(chain, 1, "Waiting for the last reactions");

    figures.put("blocks", (long) blocks.size());
    figures.put("elapsed_ms", elapsedMs);
    for (String role : ROLES) {
      List<Usage> processes = new ArrayList<>();
      calls.forEach((name, own) -> {
        if (name.startsWith(role)) {
          processes.add(new Usage(own, reactionsMs(name, blocks, elapsedMs)));
        }
      });
      add(role, processes, elapsedMs);
    }
  }

  private List<Block> watch(RpcEndpoints chain, int count, String what) {
    List<Block> blocks = new ArrayList<>();
    long number = chain.heads().poll().number();
    while (blocks.size() < count) {
      BlockHeader head = chain.heads().poll();
      if (head.number() > number) {
        number = head.number();
        blocks.add(new Block(head.hash(), System.nanoTime()));
        if (blocks.size() % 5 == 1) {
          progress.say("%s: block %d of %d.".formatted(what, blocks.size(), count));
        }
      }
      Waiting.pause(Duration.ofMillis(100));
    }
    return blocks;
  }

  private List<Long> reactionsMs(String name, List<Block> blocks, long elapsedMs) {
    MeteredEndpoint endpoint = Objects.requireNonNull(endpoints.get(name));
    return blocks.stream()
        .map(block ->
            endpoint.eventsReadAtNs(block.hash()).stream()
                .map(atNs -> Math.max(0, TimeUnit.NANOSECONDS.toMillis(atNs - block.seenNs())))
                .findFirst()
                .orElse(elapsedMs))
        .toList();
  }

  /** Of the four oracles, the one with the most calls and the slowest reaction count. */
  private void add(String role, List<Usage> processes, long elapsedMs) {
    Usage busiest = Collections.max(processes, Comparator.comparingLong(Usage::total));
    long callsADay = busiest.total() * TimeUnit.DAYS.toMillis(1) / elapsedMs;
    List<Long> reactionsMs =
        processes.stream().flatMap(usage -> usage.reactionsMs().stream()).sorted().toList();
    busiest.calls().forEach((method, count) -> figures.put(role + "_" + method, count));
    figures.put(role + "_calls_per_day", callsADay);
    figures.put(role + "_reaction_p50_ms", reactionsMs.get(reactionsMs.size() / 2));
    figures.put(role + "_reaction_max_ms", reactionsMs.getLast());
    goals.add(Goal.atMost("calls of an idle " + role, callsADay, CALLS_A_DAY_MAX, "per day"));
    goals.add(
        Goal.atMost(
            "slowest reaction of the " + role, reactionsMs.getLast(), BLOCK_S * 1_000, "ms"));
  }

  BenchReport report() {
    return new BenchReport(
        "rpc",
        BenchReport.machine(
            Map.of(
                "chain",
                "12 s blocks, log blooms with every bit set",
                "endpoint",
                "one for each role: HTTP, 5-block logs, batches of 10, status 429",
                "idle agent",
                "5 blocks a second, no limit on logs; a chat model on offer",
                "network",
                "4 oracles, 1 coordinator, 1 agent; jobs and inference enabled",
                "reaction",
                "from a new block to the role's request for its events")),
        Map.of("java", Runtime.version().toString(), "chain", chainVersion),
        figures,
        Map.of("infura_free_plan", "about 37,000 calls a day (published: 3 million credits at 80)"),
        goals);
  }
}
