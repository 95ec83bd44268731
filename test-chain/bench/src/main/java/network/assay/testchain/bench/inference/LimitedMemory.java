package network.assay.testchain.bench.inference;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.audit.chat.CheckpointAuditor;
import network.assay.oracle.audit.chat.Judge;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.models.reference.ReferenceOptions;
import network.assay.oracle.models.reference.ReferenceServer;
import network.assay.oracle.models.store.ModelStore;
import network.assay.oracle.models.vllm.TokenEngine;
import network.assay.oracle.models.vllm.VllmProcess;
import network.assay.oracle.verify.Finding;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.Progress;

/** Repeats audits on a reference server that may use half as much memory as the weights have. */
record LimitedMemory(LocalModel model, long weightBytes, Results results, Progress progress) {
  private static final int SAMPLE_MS = 20;
  private static final long MEGABYTE = 1_000_000;

  void compare(List<RatioTrials.Sale> sales, List<Judge.Result> unlimited) {
    long limitMb = weightBytes / 2 / MEGABYTE;
    ReferenceOptions options = new ReferenceOptions(Optional.of("cpu"), Optional.of(limitMb), 0);
    AtomicLong peakBytes = new AtomicLong();
    try (ReferenceServer server =
            ModelStore.defaults()
                .startReference(model.manifest(), options, VllmProcess.ANY_PORT, progress::say);
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
      var _ =
          timer.scheduleAtFixedRate(
              () -> peakBytes.accumulateAndGet(privateBytes(server.process()), Math::max),
              0,
              SAMPLE_MS,
              TimeUnit.MILLISECONDS);
      audit(server, sales, unlimited);
    }
    goal("peak private memory", peakBytes.get() / MEGABYTE, limitMb, "MB");
  }

  private void audit(
      ReferenceServer server, List<RatioTrials.Sale> sales, List<Judge.Result> unlimited) {
    TokenEngine engine = new TokenEngine(ChatServing.Vllm.at(server.url()), "");
    try (CheckpointAuditor auditor = new CheckpointAuditor(model, server, progress::say)) {
      progress.say("Auditing %d answers with half the memory".formatted(sales.size()));
      long readBefore = engine.referenceState().path("read_bytes").asLong();
      List<Judge.Result> limited = RatioTrials.audit(auditor, sales, InferenceTier.FULL);
      long read = engine.referenceState().path("read_bytes").asLong() - readBefore;
      long changed =
          IntStream.range(0, sales.size())
              .filter(i -> !verdict(limited.get(i)).equals(verdict(unlimited.get(i))))
              .count();
      goal("verdicts that differ, of " + sales.size(), changed, 0, "answers");
      goal("weights read for " + sales.size() + " audits", 100 * read / weightBytes, 200, "%");
    }
  }

  private static String verdict(Judge.Result audit) {
    return audit.finding() instanceof Finding.Rejected why
        ? why.reason()
        : audit.finding().getClass().getSimpleName();
  }

  /** Without the pages of mapped files, which the kernel can drop. 0 once the process has ended. */
  private static long privateBytes(Process process) {
    try (Stream<String> status =
        Files.lines(Path.of("/proc", Long.toString(process.pid()), "status"))) {
      return 1_024
          * status
              .filter(line -> line.startsWith("RssAnon:"))
              .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
              .sum();
    } catch (IOException | UncheckedIOException ended) {
      return 0;
    }
  }

  private void goal(String name, long value, long most, String unit) {
    results.goals().add(BenchReport.Goal.atMost("half the memory: " + name, value, most, unit));
  }
}
