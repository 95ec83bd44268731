package network.assay.testchain.bench.inference;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.agent.engines.Engines;
import network.assay.agent.engines.chat.ChatEngine;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.audit.chat.CheckpointAuditor;
import network.assay.oracle.audit.chat.Judge;
import network.assay.oracle.audit.chat.RatioJudge;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.models.checkpoint.RenderingCodec;
import network.assay.oracle.models.listing.EngineSetup;
import network.assay.oracle.models.reference.ReferenceOptions;
import network.assay.oracle.models.reference.ReferenceServer;
import network.assay.oracle.models.store.ModelStore;
import network.assay.oracle.models.vllm.TokenEngine;
import network.assay.oracle.models.vllm.VllmProcess;
import network.assay.oracle.verify.Finding;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.DevnetCheckpoint;
import network.assay.testchain.devnet.Progress;

/** Audits answers of real vLLM engines by their ratio, on a reference server. */
final class RatioTrials implements AutoCloseable {
  private static final int SLOTS = 20;
  private static final int CHEAT_GOAL_PERCENT = 95;
  private static final String SEARCHED = "Rivers are";

  private final String label;
  private final LocalModel model;
  private final CheckpointTrials.Folders folders;
  private final Results results;
  private final Progress progress;
  private final RecordedServer reference;
  private final CheckpointAuditor auditor;
  private final RenderingCodec codec;

  /** The same oracle for a listing without ratio limits. */
  private final CheckpointAuditor byBand;

  /** A request with its answer. */
  record Sale(Call call, Answer answer) {
    Judge.Result auditedBy(CheckpointAuditor auditor, InferenceTier tier) {
      InferenceRules rules = new InferenceRules(InferenceRules.RATIOS, tier);
      return auditor.measure(new Call(call.body(), call.nonce(), rules), answer);
    }
  }

  RatioTrials(
      String label,
      Manifest manifest,
      CheckpointTrials.Folders folders,
      Results results,
      Progress progress)
      throws IOException {
    this.label = label;
    this.model = ModelStore.defaults().load(manifest, progress::say);
    this.folders = folders;
    this.results = results;
    this.progress = progress;
    this.reference = new RecordedServer(recording("reference"), this::startReference);
    this.auditor = new CheckpointAuditor(model, reference.address(), progress::say);
    this.codec = (RenderingCodec) auditor.codec();
    Manifest released =
        manifest.calibrated(
            Map.of(Manifest.DISTANCE, manifest.band(Manifest.DISTANCE)), manifest.calibration());
    this.byBand =
        new CheckpointAuditor(
            new LocalModel(released, model.paths()), reference.address(), progress::say);
    results.peers().put(label + ", bands", manifest.bands().toString());
  }

  private Path recording(String engine) {
    return folders
        .recorded()
        .resolve(
            (label + " " + model.manifest().source().revision() + " " + engine)
                .replaceAll("\\W+", "-"));
  }

  private RecordedServer.Engine startReference() {
    ReferenceServer server =
        ModelStore.defaults()
            .startReference(
                model.manifest(), ReferenceOptions.DEFAULT, VllmProcess.ANY_PORT, progress::say);
    return new RecordedServer.Engine(server.url(), server::close);
  }

  /** Honest answers, and the two searches for one that is judged wrong. Returns the answers. */
  List<Sale> honest(int count, boolean withLongOnes, int searchedTokens, long seed)
      throws IOException {
    try (Provider provider = new Provider(EngineSetup.PUBLISHED)) {
      List<Call> longPrompts = withLongOnes ? RatioRequests.longPrompts(codec) : List.of();
      List<Sale> sales =
          new ArrayList<>(
              provider.sell(RatioRequests.honest(codec, count - longPrompts.size(), withLongOnes)));
      // On a CPU, a long prompt stalls all other answers for minutes.
      longPrompts.forEach(call -> sales.addAll(provider.sell(List.of(call))));
      figures("honest", auditor, sales, InferenceTier.FULL)
          .withShares()
          .expect("passed", RatioFigures::isPassed, 100);
      var _ = figures("honest, by the band", byBand, sales, InferenceTier.FULL);
      results
          .figures()
          .put(
              label + ", honest: answers of 1,000 tokens",
              sales.stream()
                  .filter(sale ->
                      sale.answer().usage().outputTokens() >= RatioRequests.LONG_ANSWER_TOKENS)
                  .count());
      searchPrompts(provider, count, seed);
      searchTokens(provider, searchedTokens);
      return sales;
    }
  }

  /** Each round changes the requests that came closest to being judged wrong. */
  private void searchPrompts(Provider provider, int count, long seed) {
    PromptSearch search = new PromptSearch(seed, true);
    List<Judge.Result> audits = new ArrayList<>();
    while (audits.size() < count) {
      search.extend(
          IntStream.range(0, audits.size())
              .mapToObj(number -> outcome(number, audits.get(number)))
              .toList());
      List<Call> round =
          IntStream.range(audits.size(), audits.size() + PromptSearch.ROUND)
              .mapToObj(number -> CheckpointRequests.relaxed(search.call(number)))
              .toList();
      audits.addAll(audit(auditor, provider.sell(round), InferenceTier.FULL));
    }
    new RatioFigures(label + ", searched prompts", audits, results)
        .withOutcomes()
        .withShares()
        .expect(
            "passed or refunded",
            audit -> RatioFigures.isPassed(audit) || RatioFigures.isLessPrecise(audit),
            100);
  }

  private static AuditLedger.Outcome outcome(int number, Judge.Result audit) {
    return new AuditLedger.Outcome(
        AuditTrial.HONEST,
        number,
        AuditLedger.Verdict.PASSED,
        0,
        "",
        audit.distance(),
        audit.score());
  }

  private void searchTokens(Provider provider, int tokens) throws IOException {
    progress.say(label + ": searching for the unluckiest token at each step");
    TokenSearch search =
        new TokenSearch(
            new TokenEngine(provider.server.address(), ""),
            new TokenEngine(reference.address(), ""),
            new RatioJudge(model.manifest()));
    List<RatioJudge.Shares> found =
        List.of(search.run(codec.enginePrompt(RatioRequests.raw(SEARCHED)), tokens));
    String name = label + ", searched tokens";
    RatioFigures.addShares(name, found, results);
    results
        .goals()
        .add(
            BenchReport.Goal.atMost(
                name + ": wrong, of " + found.size(),
                found.stream().filter(each -> each.second() > 1).count(),
                0,
                "answers"));
  }

  /**
   * Answers from cheaper weights, and their prefill forgeries. Returns the answers. A cheat
   * computes in 32 bits, which brings it as near to the reference as its weights allow.
   */
  List<Sale> cheaper(EngineSetup weights, int count) throws IOException {
    List<Sale> sales = sell(weights.like(EngineSetup.FLOAT32), count);
    RatioFigures full =
        figures(weights.name() + " at full", auditor, sales, InferenceTier.FULL).withShares();
    RatioFigures reduced =
        figures(weights.name() + " at reduced", auditor, sales, InferenceTier.REDUCED);
    if (weights.equals(EngineSetup.FOUR_BIT)) {
      Stream.of(full, reduced).forEach(tier -> tier.expect("wrong", RatioFigures::isWrong, 100));
    } else {
      full.expect(
          "refunded or wrong",
          audit -> audit.finding() instanceof Finding.Rejected,
          CHEAT_GOAL_PERCENT);
      reduced.expect("passed", RatioFigures::isPassed, 100);
    }
    var _ = figures(weights.name() + ", by the band", byBand, sales, InferenceTier.FULL);
    List<Sale> forged = forged(sales);
    var _ =
        figures(weights.name() + ", prefill forgery", auditor, forged, InferenceTier.FULL)
            .withShares();
    var _ =
        figures(
            weights.name() + ", prefill forgery, by the band", byBand, forged, InferenceTier.FULL);
    return sales;
  }

  private List<Sale> sell(EngineSetup setup, int count) throws IOException {
    try (Provider provider = new Provider(setup)) {
      return provider.sell(
          IntStream.range(0, count)
              .mapToObj(number -> RatioRequests.cheated(codec, number))
              .toList());
    }
  }

  /** Compares honest answers with FP8 prefill forgeries for the same requests. */
  void margins(int count) throws IOException {
    List<Sale> honest = sell(EngineSetup.PUBLISHED, count);
    List<Sale> forged = forged(sell(EngineSetup.FP8.like(EngineSetup.FLOAT32), count));
    double tokens =
        forged.stream()
            .mapToLong(sale -> sale.answer().usage().outputTokens())
            .average()
            .orElseThrow();
    new MarginEvidence(
            figures("honest", auditor, honest, InferenceTier.FULL).withShares().audits(),
            figures("FP8 prefill forgery", auditor, forged, InferenceTier.FULL).audits())
        .report(label + ", mean margin", tokens, results);
  }

  /** An honest provider of the tier {@code reduced}, which computes in BF16. */
  void longAtReduced() throws IOException {
    List<Sale> sales;
    try (Provider provider = new Provider(EngineSetup.FP8)) {
      sales = provider.sell(RatioRequests.longAndPenalized(codec));
    }
    figures("FP8 weights at reduced, long answers", auditor, sales, InferenceTier.REDUCED)
        .withShares()
        .expect("passed", RatioFigures::isPassed, 100);
  }

  private List<Sale> forged(List<Sale> sales) throws IOException {
    TokenEngine real = new TokenEngine(reference.address(), "");
    return sales.stream()
        .map(sale -> new Sale(sale.call(), CheckpointRequests.withLogitsOf(real, sale.answer())))
        .toList();
  }

  /** Audits the sales again on a server whose memory is half of the weights' size. */
  void withHalfTheMemory(List<Sale> sales) throws IOException {
    List<Judge.Result> unlimited = audit(auditor, sales, InferenceTier.FULL);
    long weightBytes =
        new TokenEngine(reference.address(), "").referenceState().path("weight_bytes").asLong();
    new LimitedMemory(model, weightBytes, results, progress).compare(sales, unlimited);
  }

  private RatioFigures figures(
      String name, CheckpointAuditor by, List<Sale> sales, InferenceTier tier) {
    progress.say("%s, %s: auditing %d answers".formatted(label, name, sales.size()));
    return new RatioFigures(label + ", " + name, audit(by, sales, tier), results).withOutcomes();
  }

  /** All at once, as an oracle submits its waiting audits. */
  static List<Judge.Result> audit(CheckpointAuditor by, List<Sale> sales, InferenceTier tier) {
    return sales.stream()
        .gather(Gatherers.mapConcurrent(sales.size(), sale -> sale.auditedBy(by, tier)))
        .toList();
  }

  @Override
  public void close() {
    byBand.close();
    auditor.close();
    reference.close();
  }

  private final class Provider implements AutoCloseable {
    private final EngineSetup setup;
    private final RecordedServer server;
    private final ChatEngine engine;

    Provider(EngineSetup setup) throws IOException {
      this.setup = setup;
      this.server = new RecordedServer(recording(setup.name()), this::start);
      this.engine =
          Engines.chat(model, new EngineOptions(SLOTS, 1, ChatServing.on(server.address())));
    }

    private RecordedServer.Engine start() {
      DevnetCheckpoint vllm =
          DevnetCheckpoint.start(
              model.manifest(), setup, folders.scratch().resolve("provider"), progress);
      return new RecordedServer.Engine(vllm.engine().url(), vllm::close);
    }

    /** Generates in concurrent batches, as a busy provider does. */
    List<Sale> sell(List<Call> calls) {
      progress.say("%s, %s: generating %d answers".formatted(label, setup.name(), calls.size()));
      return calls.stream()
          .gather(
              Gatherers.mapConcurrent(
                  calls.size(), call -> new Sale(call, engine.answer(call, _ -> {}, () -> false))))
          .toList();
    }

    @Override
    public void close() {
      engine.close();
      server.close();
    }
  }
}
