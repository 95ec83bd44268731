package network.assay.testchain.bench.gateway;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.BenchmarkCommand;
import network.assay.testchain.bench.report.Estimate;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.DevnetLogging;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.Waiting;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code assay bench gateway}. */
@Command(
    name = "gateway",
    description =
        "Measure proxy, coordinator, agent and PostgreSQL before a stand-in engine, beside LiteLLM and a plain pass-through.")
public final class GatewayBenchCommand extends BenchmarkCommand {
  private static final int STREAMS = 3_000;

  enum Part {
    COSTS,
    SCALE
  }

  @Option(
      names = "--part",
      split = ",",
      paramLabel = "PART",
      description = "Measure only these parts: ${COMPLETION-CANDIDATES}.")
  private Set<Part> parts = EnumSet.allOf(Part.class);

  @Option(
      names = "--responses",
      paramLabel = "N",
      description = "Short responses, of which 10,000 warm up. Default: ${DEFAULT-VALUE}.")
  private int responses = 100_000;

  private final Results results = Results.empty();

  @Override
  protected BenchReport measure(Path folder) throws IOException, InterruptedException {
    if (responses < 11_000) {
      throw usage("--responses must be at least 11000.");
    }
    DevnetLogging.to(folder.resolve("assay.log"));
    Progress progress = progress();
    try (Gateway gateway =
        new Gateway(folder, HubModels.prepare(HubModels.CHAT, progress), progress)) {
      int proxy = gateway.start();
      if (parts.contains(Part.COSTS)) {
        new Costs(gateway, new Load(proxy, Gateway.FAST), results, progress).measure(responses);
      }
      if (parts.contains(Part.SCALE)) {
        scale(gateway, proxy, progress);
      } else {
        gateway.stop("proxy");
      }
      progress.say("waiting for the refunds");
      results
          .goals()
          .add(
              Goal.atMost(
                  "difference between the wallet's payments and the receipts",
                  Math.abs(gateway.unreceipted()),
                  0,
                  "base units"));
      results.figures().put("paid, base units", gateway.paid());
    }
    return new BenchReport(
        "gateway",
        BenchReport.machine(Map.of("roles", "separate processes on this machine")),
        Map.of("recorded model", HubModels.CHAT),
        results.figures(),
        results.peers(),
        results.goals());
  }

  private void scale(Gateway gateway, int proxy, Progress progress) throws IOException {
    progress.say("starting a replica and eight devices");
    Load balanced = new Load(gateway.scaleOut(), Gateway.SHARED);
    progress.say(STREAMS + " streams");
    streams(gateway, new Load(proxy, Gateway.WIDE));
    progress.say("one device, then eight");
    gateway.pace(50);
    long one = paced(new Load(proxy, Gateway.SINGLE), 1);
    results
        .goals()
        .add(
            Goal.atLeast(
                "throughput of eight devices over one",
                Estimate.timed(800.0 * one / paced(new Load(proxy, Gateway.SHARED), 8)),
                750,
                "%"));
    gateway.stop("proxy");
    progress.say("killing a device, then the leading replica");
    kills(gateway, balanced);
    // The next start fetches the receipts of the interrupted requests.
    gateway.stop("balanced");
    gateway.processes.again("balanced");
  }

  /** Three times as many clients as slots, so most of them wait. */
  private static long paced(Load load, int devices) {
    load.run(8 * devices, 12 * devices, Costs.SHORT_PROMPT, 16);
    return load.run(16 * devices, 12 * devices, Costs.SHORT_PROMPT, 96);
  }

  private void streams(Gateway gateway, Load load) throws IOException {
    gateway.pace(-1);
    long open;
    try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        for (int sent = 1; sent <= STREAMS; sent++) {
          clients.execute(() -> load.chat(Costs.SHORT_PROMPT, 8));
          int wanted = sent;
          if (sent % 100 == 0) {
            Waiting.until(
                "the streams",
                Duration.ofMinutes(3),
                () -> load.begun.get() + load.failedBeforeStream.get() == wanted);
          }
        }
        open = load.begun.get() - load.finished.get();
        results
            .figures()
            .put(
                "live heap with these streams, coordinator, MB",
                gateway.processes.heapMb("coordinator"));
      } finally {
        gateway.pace(0);
      }
    }
    results
        .goals()
        .add(
            Goal.atLeast(
                "streams that were open at once through one coordinator, and finished",
                Math.min(open, load.finished.get()),
                STREAMS,
                "streams"));
    noteFailure("streams", load);
  }

  private void kills(Gateway gateway, Load load) throws IOException {
    gateway.pace(400);
    AtomicBoolean going = new AtomicBoolean(true);
    var clients =
        CompletableFuture.runAsync(
            () -> load.runWhile(going::get, 48, Costs.SHORT_PROMPT, 2), Thread::startVirtualThread);
    try {
      for (Runnable step :
          List.<Runnable>of(
              () -> {},
              () -> gateway.processes.kill("device"),
              () -> gateway.processes.again("device"),
              () -> gateway.processes.kill("coordinator"))) {
        step.run();
        long wanted = load.finished.get() + 200;
        Waiting.until(
            "200 more answers", Duration.ofMinutes(3), () -> load.finished.get() >= wanted);
      }
    } finally {
      going.set(false);
    }
    clients.join();
    gateway.pace(0);
    results.figures().put("answers during the kills", load.finished.get());
    results.figures().put("open streams lost in the kills", load.begun.get() - load.finished.get());
    results
        .goals()
        .add(
            Goal.atMost(
                "requests that failed before they streamed, during the kills",
                load.failedBeforeStream.get(),
                0,
                "requests"));
    noteFailure("kills", load);
  }

  private void noteFailure(String part, Load load) {
    if (!load.lastFailure.isEmpty()) {
      err().println("The last failure during the " + part + ": " + load.lastFailure);
    }
  }
}
