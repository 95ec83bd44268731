package network.assay.testchain.bench.inference;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import network.assay.agent.engines.Engines;
import network.assay.oracle.audit.AuditorFactory;
import network.assay.oracle.audit.chat.Judge;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.models.gguf.Weights;
import network.assay.oracle.models.llama.RerunOptions;
import network.assay.oracle.models.llama.RerunProcess;
import network.assay.oracle.verify.Finding;
import network.assay.testchain.bench.inference.AuditLedger.Outcome;
import network.assay.testchain.bench.inference.AuditLedger.Verdict;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.Progress;

/** How often the real auditor fails honest and dishonest responses of the real engine. */
final class AuditAccuracy {
  private static final int HONEST_CONTEXT_TOKENS = 4096;
  private static final int HONEST_SLOTS = 4;
  private static final int CROWD_CONTEXT_TOKENS = 512;
  private static final int CROWD_SLOTS = 64;
  private static final int CHEAT_CONTEXT_TOKENS = 256;

  /** From 32 concurrent requests on, the engine uses BLAS and generates several times faster. */
  private static final int CHEAT_SLOTS = 50;

  private static final Set<String> MODEL_CHECKS = Set.of(Judge.WRONG_LOGITS, Judge.WRONG_SAMPLING);

  private final LocalModel model;
  private final boolean full;
  private final AuditLedger ledger;
  private final Progress progress;
  private final List<Auditor> auditors = new ArrayList<>();

  private AuditAccuracy(LocalModel model, boolean full, AuditLedger ledger, Progress progress) {
    this.model = model;
    this.full = full;
    this.ledger = ledger;
    this.progress = progress;
  }

  /** Measures a sample, or with a progress file the full set, from where that file ends. */
  static Results measure(LocalModel model, Optional<Path> fullRun, Path folder, Progress progress)
      throws IOException, InterruptedException {
    Manifest manifest = model.manifest();
    AuditLedger ledger =
        new AuditLedger(
            fullRun.orElse(folder.resolve("audits.tsv")),
            manifest.file(Manifest.WEIGHTS).sha256() + " " + manifest.bands());
    AuditAccuracy run = new AuditAccuracy(model, fullRun.isPresent(), ledger, progress);
    try {
      for (int i = 0; i < Math.min(4, Runtime.getRuntime().availableProcessors()); i++) {
        run.auditors.add(AuditorFactory.open(model, RerunOptions.cpu(1)));
      }
      for (AuditTrial trial : AuditTrial.values()) {
        if (trial != AuditTrial.HONEST && trial != AuditTrial.INFLATED_COUNTS) {
          run.cheat(trial, folder);
        }
      }
      run.honest();
      run.honestCrowds();
    } finally {
      run.auditors.forEach(Auditor::close);
    }
    return results(ledger);
  }

  private void cheat(AuditTrial trial, Path folder) throws IOException, InterruptedException {
    Queue<Integer> open = new ConcurrentLinkedQueue<>(open(trial).boxed().toList());
    if (open.isEmpty()) {
      return;
    }
    progress.say("audits: " + open.size() + " responses, " + trial.label);
    LocalModel run = Cheats.weights(trial, model, folder, progress::say);
    int slots = Math.min(CHEAT_SLOTS, open.size());
    try (Engine engine = engine(trial, run, CHEAT_CONTEXT_TOKENS, slots);
        RerunProcess real = Weights.of(model).open(RerunOptions.cpu(1))) {
      IntConsumer task =
          number -> {
            Call asked = AuditRequests.cheated(trial, number, trial.temperature);
            audit(trial, number, asked, Cheats.answer(trial, number, asked, engine, real));
          };
      runAll(workers(open.size(), open, task));
    }
  }

  /** The pairs of honest requests that are still open, for the crowded engine or for the others. */
  private List<Integer> openPairs(boolean crowded) {
    return open(AuditTrial.HONEST)
        .map(n -> n / 2)
        .distinct()
        .filter(pair -> AuditRequests.isCrowded(pair) == crowded)
        .boxed()
        .toList();
  }

  /** Many concurrent requests take the engine's BLAS kernels, which round differently. */
  private void honestCrowds() throws InterruptedException {
    List<Integer> pairs = openPairs(true);
    if (pairs.isEmpty()) {
      return;
    }
    try (Engine engine = engine(AuditTrial.HONEST, model, CROWD_CONTEXT_TOKENS, CROWD_SLOTS)) {
      for (int from = 0; from < pairs.size(); from += CROWD_SLOTS) {
        List<Integer> wave = pairs.subList(from, Math.min(pairs.size(), from + CROWD_SLOTS));
        runAll(
            workers(
                wave.size(), new ConcurrentLinkedQueue<>(wave), pair -> honestPair(engine, pair)));
      }
    }
  }

  /** One engine serves a request at a time, and the other several at once. */
  private void honest() throws InterruptedException {
    Queue<Integer> pairs = new ConcurrentLinkedQueue<>(openPairs(false));
    if (pairs.isEmpty()) {
      return;
    }
    progress.say("audits: " + open(AuditTrial.HONEST).count() + " honest responses");
    try (Engine alone = engine(AuditTrial.HONEST, model, HONEST_CONTEXT_TOKENS, 1);
        Engine batching = engine(AuditTrial.HONEST, model, HONEST_CONTEXT_TOKENS, HONEST_SLOTS)) {
      List<Callable<Boolean>> workers = new ArrayList<>();
      workers.addAll(workers(1, pairs, pair -> honestPair(alone, pair)));
      workers.addAll(workers(HONEST_SLOTS, pairs, pair -> honestPair(batching, pair)));
      runAll(workers);
    }
  }

  private void honestPair(Engine engine, int pair) {
    List<Runnable> audits = new ArrayList<>();
    for (int number : new int[] {2 * pair, 2 * pair + 1}) {
      if (!ledger.has(AuditTrial.HONEST, number)) {
        Call call = AuditRequests.honest(number);
        Answer answer = engine.answer(call, _ -> {}, () -> false);
        if (number < AuditTrial.INFLATED_COUNTS.count(full)) {
          audit(AuditTrial.INFLATED_COUNTS, number, call, Cheats.inflated(answer, number));
        }
        audits.add(() -> audit(AuditTrial.HONEST, number, call, answer));
      }
    }
    audits.forEach(Runnable::run);
    if (pair % 50 == 49) {
      progress.say("audits: " + ledger.of(AuditTrial.HONEST).size() + " honest responses done");
    }
  }

  private void audit(AuditTrial trial, int number, Call call, Answer answer) {
    Finding finding = auditors.get(number % auditors.size()).audit(call, answer);
    boolean needsModel = trial != AuditTrial.HONEST && trial != AuditTrial.INFLATED_COUNTS;
    Verdict verdict =
        switch (finding) {
          case Finding.Accepted _ -> Verdict.PASSED;
          // A cheat that the exact checks catch was built badly, and proves nothing.
          case Finding.Rejected rejected ->
              !needsModel || MODEL_CHECKS.contains(rejected.reason())
                  ? Verdict.FAILED
                  : Verdict.INCONCLUSIVE;
          case Finding.Inconclusive _ -> Verdict.INCONCLUSIVE;
        };
    ledger.add(
        new Outcome(trial, number, verdict, answer.usage().outputTokens(), finding.toString()));
  }

  private IntStream open(AuditTrial trial) {
    return IntStream.range(0, trial.count(full)).filter(number -> !ledger.has(trial, number));
  }

  private static Engine engine(AuditTrial trial, LocalModel model, int contextTokens, int slots) {
    LocalModel small =
        new LocalModel(model.manifest().withContextTokens(contextTokens), model.paths());
    int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 3);
    return Engines.open(small, new EngineOptions(slots, threads, Cheats.serving(trial)));
  }

  private static List<Callable<Boolean>> workers(int count, Queue<Integer> open, IntConsumer task) {
    Callable<Boolean> worker =
        () -> {
          try {
            for (Integer next = open.poll(); next != null; next = open.poll()) {
              task.accept(next);
            }
            return true;
          } finally {
            open.clear(); // After a failure, the other workers stop too.
          }
        };
    return Collections.nCopies(count, worker);
  }

  private static void runAll(List<Callable<Boolean>> workers) throws InterruptedException {
    try (ExecutorService pool = Executors.newCachedThreadPool()) {
      for (Future<Boolean> worker : pool.invokeAll(workers)) {
        worker.get();
      }
    } catch (ExecutionException e) {
      throw new DevnetException("An audit trial failed: " + e.getCause(), e);
    }
  }

  static Results results(AuditLedger ledger) {
    Results results = Results.empty();
    for (AuditTrial trial : AuditTrial.values()) {
      List<Outcome> outcomes = ledger.of(trial);
      long total = outcomes.size();
      long failed = count(outcomes, Verdict.FAILED);
      long tokens = outcomes.stream().mapToLong(Outcome::tokens).sum();
      String name = "audits, " + trial.label + ": ";
      results.figures().put(name + "responses", total);
      results.figures().put(name + "failed", failed);
      results.figures().put(name + "inconclusive", count(outcomes, Verdict.INCONCLUSIVE));
      results.figures().put(name + "mean tokens", tokens / Math.max(1, total));
      String goal = "failed audits of " + total + ", " + trial.label;
      if (trial == AuditTrial.HONEST) {
        // An auditor that decides nothing fails nothing, so only a pass counts.
        results
            .goals()
            .add(
                Goal.atMost(
                    "audits not passed of " + total + ", honest",
                    total - count(outcomes, Verdict.PASSED),
                    0,
                    "responses"));
      } else if (trial.goalPercent > 0) {
        results
            .goals()
            .add(Goal.atLeast(goal, 100 * failed / Math.max(1, total), trial.goalPercent, "%"));
      }
    }
    results.peers().put("audits, another model", Cheats.OTHER_MODEL);
    return results;
  }

  private static long count(List<Outcome> outcomes, Verdict verdict) {
    return outcomes.stream().filter(outcome -> outcome.verdict() == verdict).count();
  }
}
