package network.assay.testchain.bench.gateway;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.Waiting;

/** CPU time, RPC calls and memory with one process of each role. */
record Costs(Gateway gateway, Load proxy, Results results, Progress progress) {
  static final int SHORT_PROMPT = 43;
  private static final int SHORT_ANSWER = 4;
  private static final int LONG_ANSWER = 516;
  private static final int CLIENTS = 30;
  private static final int WARM_UP = 10_000;
  private static final int STREAMS = 90;
  private static final int PACE_MS = 20;

  /** Counters that also grow while nothing is sold. */
  private record Meter(Supplier<Map<String, Long>> counters, Map<String, Double> idlePerMs) {
    Map<String, Double> aboveIdle(Runnable work) {
      Map<String, Long> before = counters.get();
      long startNs = System.nanoTime();
      work.run();
      double tookMs = (double) (System.nanoTime() - startNs) / 1e6;
      Map<String, Double> used = new TreeMap<>();
      counters
          .get()
          .forEach((name, count) ->
              used.put(
                  name,
                  (double) (count - before.getOrDefault(name, 0L))
                      - tookMs * idlePerMs.getOrDefault(name, 0.0)));
      return used;
    }

    void calibrate(Runnable rest) {
      long startNs = System.nanoTime();
      aboveIdle(rest)
          .forEach((name, used) ->
              idlePerMs.put(name, used * 1e6 / (double) (System.nanoTime() - startNs)));
    }
  }

  void measure(int responses) throws IOException, InterruptedException {
    progress.say("warming up with " + WARM_UP + " responses");
    proxy.run(WARM_UP, CLIENTS, SHORT_PROMPT, SHORT_ANSWER);
    proxy.run(STREAMS, CLIENTS, 2_000, LONG_ANSWER);
    gateway.awaitReceipts();
    long heapBefore = heap(WARM_UP);
    Meter cpu = new Meter(gateway::cpuUs, new HashMap<>());
    Meter rpc = new Meter(gateway::rpcCalls, new HashMap<>());
    rpc.calibrate(() -> cpu.calibrate(() -> Waiting.pause(Duration.ofSeconds(15))));
    double request = shortRequests(cpu, rpc, responses - WARM_UP);
    results
        .goals()
        .add(
            Goal.atMost(
                "live heap after " + responses + " responses, over that after " + WARM_UP,
                100 * heap(responses) / heapBefore,
                110,
                "%"));
    progress.say("streamed tokens, long prompts, and the peers");
    gateway.pace(PACE_MS);
    double token = perToken("a streamed token", cpu, proxy);
    gateway.pace(0);
    double medium =
        report(
            "a prompt of 2,000 tokens",
            cpu.aboveIdle(() -> proxy.run(500, CLIENTS, 2_000, SHORT_ANSWER)),
            500);
    double large =
        report(
            "a prompt of 20,000 tokens",
            cpu.aboveIdle(() -> proxy.run(100, CLIENTS, 20_000, SHORT_ANSWER)),
            100);
    results
        .goals()
        .add(
            Goal.atMost(
                "CPU for ten times the prompt", Math.round(100 * large / medium), 1_000, "%"));
    trace();
    gateway.awaitReceipts();
    peers(request, token);
  }

  /** Includes the windows and the updates of the receipts. */
  private double shortRequests(Meter cpu, Meter rpc, int count) {
    progress.say(count + " short requests");
    Map<String, Double> times = new TreeMap<>();
    Map<String, Double> calls =
        rpc.aboveIdle(() ->
            times.putAll(
                cpu.aboveIdle(() -> {
                  results
                      .figures()
                      .put(
                          "short requests a second",
                          1_000L * count / proxy.run(count, CLIENTS, SHORT_PROMPT, SHORT_ANSWER));
                  gateway.awaitReceipts();
                })));
    calls.forEach((role, made) ->
        results
            .figures()
            .put("RPC calls for 1,000 responses, " + role, Math.round(1_000 * made / count)));
    results
        .goals()
        .add(
            Goal.atMost(
                "RPC calls for 1,000 responses, all roles",
                Math.round(1_000 * sum(calls) / count),
                10,
                "calls"));
    return report("a short request", times, count);
  }

  private void peers(double request, double token) throws IOException, InterruptedException {
    for (String name : List.of("pass", "litellm")) {
      boolean plain = name.equals("pass");
      Load peer =
          new Load(
              plain
                  ? gateway.processes.node(name, name, gateway.engine)
                  : gateway.processes.liteLlm(Gateway.FAST, gateway.engine),
              Gateway.FAST);
      Meter cpu =
          new Meter(
              () -> Map.of(name, Processes.cpuUs(gateway.processes.get(name).toHandle())),
              new HashMap<>());
      int count = plain ? 5_000 : 500;
      peer.run(count / 2, CLIENTS, SHORT_PROMPT, SHORT_ANSWER);
      double theirRequest =
          sum(cpu.aboveIdle(() -> peer.run(count, CLIENTS, SHORT_PROMPT, SHORT_ANSWER))) / count;
      gateway.pace(PACE_MS);
      double theirToken =
          sum(cpu.aboveIdle(() -> peer.run(CLIENTS, CLIENTS, SHORT_PROMPT, LONG_ANSWER)))
              / CLIENTS
              / LONG_ANSWER;
      gateway.pace(0);
      gateway.processes.kill(name);
      results
          .peers()
          .put(
              plain ? "pass-through" : Processes.liteLlmVersion(),
              Math.round(theirRequest)
                  + " µs for a short request, "
                  + Math.round(theirToken)
                  + " µs for a streamed token");
      results
          .goals()
          .add(
              plain
                  ? Goal.atMost(
                      "CPU for a streamed token, over the pass-through's",
                      Math.round(100 * token / theirToken),
                      350,
                      "%")
                  : Goal.atMost(
                      "CPU for a short request, over LiteLLM's",
                      Math.round(100 * request / theirRequest),
                      15,
                      "%"));
    }
  }

  private double perToken(String name, Meter cpu, Load load) {
    return report(
        name,
        cpu.aboveIdle(() -> load.run(STREAMS, CLIENTS, SHORT_PROMPT, LONG_ANSWER)),
        STREAMS * LONG_ANSWER);
  }

  /** Microsoft's trace of a chat service, at four times its speed. */
  private void trace() throws IOException {
    Path file =
        AssayHome.find().resolveSibling("shared/data/azure-llm/AzureLLMInferenceTrace_conv.csv");
    if (!Files.exists(file)) {
      results.peers().put("trace", "skipped: shared/data/azure-llm is absent");
      return;
    }
    List<String[]> rows =
        Files.readAllLines(file).stream()
            .skip(1)
            .limit(400)
            .map(line -> line.split("[ ,]", -1))
            .toList();
    long before = proxy.finished.get();
    gateway.pace(PACE_MS / 4);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      rows.forEach(row ->
          threads.execute(() -> {
            Waiting.pause(
                Duration.between(LocalTime.parse(rows.getFirst()[1]), LocalTime.parse(row[1]))
                    .dividedBy(4));
            proxy.chat(Integer.parseInt(row[2]), Integer.parseInt(row[3]));
          }));
    }
    gateway.pace(0);
    results
        .goals()
        .add(
            Goal.atLeast(
                "answered requests of the trace",
                proxy.finished.get() - before,
                rows.size(),
                "requests"));
  }

  private long heap(int responses) throws IOException {
    long total = 0;
    for (String role : List.of("proxy", "coordinator", "agent", "oracles")) {
      long megabytes = gateway.processes.heapMb(role);
      results
          .figures()
          .put("live heap after " + responses + " responses, " + role + ", MB", megabytes);
      total += megabytes;
    }
    return total;
  }

  private double report(String name, Map<String, Double> used, int count) {
    used.forEach((role, time) ->
        results.figures().put(name + ", " + role + ", µs", Math.round(time / count)));
    results.figures().put(name + ", all roles, µs", Math.round(sum(used) / count));
    progress.say(name + ": " + Math.round(sum(used) / count) + " µs");
    return sum(used) / count;
  }

  private static double sum(Map<String, Double> parts) {
    return parts.values().stream().mapToDouble(Double::doubleValue).sum();
  }
}
