package network.assay.testchain.bench.gateway;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.Estimate;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.Waiting;
import network.assay.testchain.fixtures.PublicData;

/** CPU time, RPC calls and memory with one process of each role. */
record Costs(Gateway gateway, Load proxy, Results results, Progress progress) {
  static final int SHORT_PROMPT = 43;
  private static final int SHORT_ANSWER = 4;
  private static final int LONG_ANSWER = 516;
  private static final int CLIENTS = 30;
  private static final int WARM_UP = 10_000;
  private static final int STREAMS = 90;
  private static final int PACE_MS = 20;

  /** Proxy, coordinator, agent and four oracles. */
  private static final int NODES = 7;

  void measure(int responses) throws IOException, InterruptedException {
    progress.say("warming up with " + WARM_UP + " responses");
    proxy.run(WARM_UP, CLIENTS, SHORT_PROMPT, SHORT_ANSWER);
    proxy.run(STREAMS, CLIENTS, 2_000, LONG_ANSWER);
    gateway.awaitReceipts();
    long heapBefore = heap(WARM_UP);
    Meter cpu = new Meter(gateway::cpuUs).calibrated();
    Estimate request = shortRequests(cpu, responses - WARM_UP);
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
    Estimate token =
        cpu.report(
            results,
            "a streamed token",
            STREAMS * LONG_ANSWER,
            () -> proxy.run(STREAMS, CLIENTS, SHORT_PROMPT, LONG_ANSWER));
    gateway.pace(0);
    Estimate medium =
        cpu.report(
            results,
            "a prompt of 2,000 tokens",
            500,
            () -> proxy.run(500, CLIENTS, 2_000, SHORT_ANSWER));
    Estimate large =
        cpu.report(
            results,
            "a prompt of 20,000 tokens",
            100,
            () -> proxy.run(100, CLIENTS, 20_000, SHORT_ANSWER));
    results
        .goals()
        .add(
            Goal.atMost("CPU for ten times the prompt", large.over(medium).times(100), 1_000, "%"));
    trace();
    gateway.awaitReceipts();
    peers(request, token);
  }

  /**
   * Includes the windows and the updates of the receipts. Every RPC call counts, because the roles
   * poll more when idle than under load, so that a difference says nothing. Calls follow blocks and
   * windows, and an RPC service limits their rate, so the goal is a rate.
   */
  private Estimate shortRequests(Meter cpu, int count) {
    progress.say(count + " short requests");
    Map<String, Long> before = gateway.rpcCalls();
    long startNs = System.nanoTime();
    Estimate request =
        cpu.report(
            results,
            "a short request",
            count,
            () -> {
              results
                  .figures()
                  .put(
                      "short requests a second",
                      1_000L * count / proxy.run(count, CLIENTS, SHORT_PROMPT, SHORT_ANSWER));
              gateway.awaitReceipts();
            });
    long tookMs = (System.nanoTime() - startNs) / 1_000_000;
    long calls = 0;
    for (Map.Entry<String, Long> role : gateway.rpcCalls().entrySet()) {
      long made = role.getValue() - before.getOrDefault(role.getKey(), 0L);
      results
          .figures()
          .put("RPC calls for 1,000 responses, " + role.getKey(), 1_000 * made / count);
      calls += made;
    }
    results
        .figures()
        .put(
            "RPC calls a second under full load, mean of the nodes",
            Math.ceilDiv(1_000 * calls, tookMs * NODES));
    return request;
  }

  private void peers(Estimate request, Estimate token) throws IOException, InterruptedException {
    for (String name : List.of("pass", "litellm")) {
      boolean plain = name.equals("pass");
      Load peer =
          new Load(
              plain
                  ? gateway.processes.node(name, name, gateway.engine)
                  : gateway.processes.liteLlm(Gateway.FAST, gateway.engine),
              Gateway.FAST);
      Meter cpu = gateway.processes.meter(name);
      int count = plain ? 5_000 : 500;
      peer.run(count / 2, CLIENTS, SHORT_PROMPT, SHORT_ANSWER);
      Estimate theirRequest =
          cpu.aboveIdle(() -> peer.run(count, CLIENTS, SHORT_PROMPT, SHORT_ANSWER))
              .total()
              .times(1.0 / count);
      gateway.pace(PACE_MS);
      Estimate theirToken =
          cpu.aboveIdle(() -> peer.run(CLIENTS, CLIENTS, SHORT_PROMPT, LONG_ANSWER))
              .total()
              .times(1.0 / CLIENTS / LONG_ANSWER);
      gateway.pace(0);
      gateway.processes.kill(name);
      results
          .peers()
          .put(
              plain ? "pass-through" : Processes.liteLlmVersion(),
              Math.round(theirRequest.value())
                  + " µs for a short request, "
                  + Math.round(theirToken.value())
                  + " µs for a streamed token");
      results
          .goals()
          .add(
              plain
                  ? Goal.atMost(
                      "CPU for a streamed token, over the pass-through's",
                      token.over(theirToken).times(100),
                      350,
                      "%")
                  : Goal.atMost(
                      "CPU for a short request, over LiteLLM's",
                      request.over(theirRequest).times(100),
                      50,
                      "%"));
    }
  }

  /** Microsoft's trace of a chat service, at four times its speed. */
  private void trace() throws IOException {
    String name = "data/azure-llm/AzureLLMInferenceTrace_conv.csv";
    Optional<Path> file = PublicData.find(AssayHome.find(), name);
    if (file.isEmpty()) {
      results.peers().put("trace", "skipped: " + PublicData.missing(name));
      return;
    }
    List<String[]> rows =
        Files.readAllLines(file.get()).stream()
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
}
