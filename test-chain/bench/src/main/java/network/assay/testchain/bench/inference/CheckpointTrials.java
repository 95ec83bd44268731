package network.assay.testchain.bench.inference;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import network.assay.agent.engines.Engines;
import network.assay.agent.engines.chat.ChatEngine;
import network.assay.oracle.audit.chat.CheckpointAuditor;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.models.listing.EngineSetup;
import network.assay.oracle.models.store.ModelStore;
import network.assay.oracle.models.vllm.TokenEngine;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.DevnetCheckpoint;
import network.assay.testchain.devnet.Progress;
import org.jspecify.annotations.Nullable;

/**
 * Audits honest and dishonest answers of one checkpoint, by its band, with vLLM in 32 bits as the
 * oracle's engine.
 */
final class CheckpointTrials implements AutoCloseable {
  private static final int SLOTS = 20;

  private final String label;
  private final LocalModel model;
  private final Folders folders;
  private final Results results;
  private final Progress progress;
  private final DevnetCheckpoint reference;
  private final CheckpointAuditor auditor;

  /**
   * Where the trials work.
   *
   * @param recorded keeps the audits' outcomes, so that a run can resume
   */
  record Folders(Path scratch, Path recorded) {}

  /** Turns an engine's answer into the one that its provider signs. */
  interface Signer {
    Answer sign(Call call, Answer answer);
  }

  /**
   * One kind of provider.
   *
   * @param asked the consumer's request for each number
   * @param goalPercent of a cheat's audits that must fail, or 0
   */
  record Trial(
      String name,
      AuditTrial kind,
      int count,
      IntFunction<Call> asked,
      Signer signer,
      int goalPercent) {
    static Trial honest(String name, int count, IntFunction<Call> requests) {
      return new Trial(name, AuditTrial.HONEST, count, requests, (_, answer) -> answer, 0);
    }

    static Trial cheat(
        String name, int count, IntFunction<Call> requests, Signer signer, int goalPercent) {
      return new Trial(name, AuditTrial.FORGERY, count, requests, signer, goalPercent);
    }
  }

  CheckpointTrials(
      String label, Manifest manifest, Folders folders, Results results, Progress progress) {
    this.label = label;
    this.model = ModelStore.defaults().load(manifest, progress::say);
    this.folders = folders;
    this.results = results;
    this.progress = progress;
    this.reference =
        DevnetCheckpoint.start(
            manifest, EngineSetup.FLOAT32, folders.scratch().resolve("reference"), progress);
    try {
      this.auditor = new CheckpointAuditor(model, reference.server(), progress::say);
    } catch (RuntimeException e) {
      reference.close();
      throw e;
    }
    results
        .figures()
        .put(label + ": band, thousandths", Math.round(1_000 * manifest.band(Manifest.DISTANCE)));
    results
        .peers()
        .put(
            label + ", calibration",
            manifest.calibration().get("honest") + "; " + manifest.calibration().get("controls"));
  }

  /** A provider with this set-up. Its engine starts only if some trial has audits left. */
  Provider provider(EngineSetup setup) {
    return new Provider(setup);
  }

  Answer withRealLogits(Call call, Answer answer) {
    return CheckpointRequests.withLogitsOf(new TokenEngine(reference.server(), ""), answer);
  }

  @Override
  public void close() {
    auditor.close();
    reference.close();
  }

  final class Provider implements AutoCloseable {
    private final EngineSetup setup;
    private @Nullable DevnetCheckpoint server;
    private @Nullable ChatEngine engine;

    private Provider(EngineSetup setup) {
      this.setup = setup;
    }

    /** Generates the answers to the first trial's requests, and audits them in every trial. */
    void run(Trial first, Trial... sharing) throws IOException {
      Map<Trial, AuditSeries> all = new LinkedHashMap<>();
      for (Trial trial : Stream.concat(Stream.of(first), Stream.of(sharing)).toList()) {
        all.put(trial, series(trial));
      }
      serve(first, all);
      all.forEach((trial, series) -> series.report(results, trial.goalPercent()));
    }

    /** Each round changes the requests that came closest to failing so far. */
    void search(int count, long seed) throws IOException {
      PromptSearch search = new PromptSearch(seed, true);
      String name = "searched prompts, seed " + seed;
      AuditSeries series = series(Trial.honest(name, count, search::call));
      for (int done = 0; done < count; done += PromptSearch.ROUND) {
        search.extend(series.outcomes());
        Trial round =
            Trial.honest(
                name,
                done + PromptSearch.ROUND,
                number -> CheckpointRequests.relaxed(search.call(number)));
        serve(round, Map.of(round, series));
      }
      series.report(results, 0);
    }

    private AuditSeries series(Trial trial) throws IOException {
      return new AuditSeries(
          label + ", " + trial.name(), trial.kind(), model.manifest(), folders.recorded());
    }

    /** Generates in concurrent batches, as a busy provider does. */
    private void serve(Trial requests, Map<Trial, AuditSeries> all) {
      List<Integer> open =
          all.values().stream()
              .flatMap(series -> series.open(requests.count()).stream())
              .distinct()
              .sorted()
              .toList();
      for (List<Integer> batch : open.stream().gather(Gatherers.windowFixed(SLOTS)).toList()) {
        ChatEngine running = engine();
        progress.say("%s, %s: answers from %d".formatted(label, requests.name(), batch.getFirst()));
        var _ =
            batch.stream()
                .gather(
                    Gatherers.mapConcurrent(
                        SLOTS,
                        number ->
                            audit(
                                number,
                                running.answer(
                                    requests.asked().apply(number), _ -> {}, () -> false),
                                all)))
                .toList();
      }
    }

    private int audit(int number, Answer answer, Map<Trial, AuditSeries> all) {
      all.forEach((trial, series) -> {
        Call call = trial.asked().apply(number);
        series.record(number, auditor.measure(call, trial.signer().sign(call, answer)), answer);
      });
      return number;
    }

    private ChatEngine engine() {
      if (engine == null) {
        server =
            DevnetCheckpoint.start(
                model.manifest(), setup, folders.scratch().resolve("provider"), progress);
        engine = Engines.chat(model, new EngineOptions(SLOTS, 1, ChatServing.on(server.server())));
      }
      return engine;
    }

    @Override
    public void close() {
      Optional.ofNullable(engine).ifPresent(ChatEngine::close);
      Optional.ofNullable(server).ifPresent(DevnetCheckpoint::close);
    }
  }
}
