package network.assay.testchain.bench.inference;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Gatherers;
import network.assay.agent.engines.Engines;
import network.assay.agent.engines.chat.ChatEngine;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.audit.chat.ChatAuditor;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.models.gguf.Weights;
import network.assay.oracle.models.llama.RerunOptions;
import network.assay.oracle.models.llama.RerunProcess;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.Progress;

/** Audits the answers of honest and dishonest providers against one reference. */
record EngineTrials(
    LocalModel model, ChatAuditor auditor, Path folder, Results results, Progress progress) {
  private static final int SLOTS = 16;
  private static final int CONTEXT_TOKENS = 4096;
  private static final int CHEAT_TOKENS = 64;

  /** One answer in so many is also audited at the reduced tier. */
  private static final int REDUCED_EVERY = 4;

  void honest(String name, ChatServing serving, int count) throws IOException {
    AuditSeries series = series(name + ", honest", AuditTrial.HONEST);
    try (ChatEngine engine = engine(model, serving)) {
      results.peers().put(name, engine.backend().description() + " on " + engine.hardware());
      serve(
          name,
          engine,
          series.open(count),
          AuditRequests::varied,
          (number, call, answer) -> series.audit(number, auditor, call, answer));
    }
    series.report(results, 0);
  }

  void search(String name, ChatServing serving, int count, long seed, boolean withOptions)
      throws IOException {
    AuditSeries series =
        series(name + (withOptions ? ", option search " : ", search ") + seed, AuditTrial.HONEST);
    PromptSearch search = new PromptSearch(seed, withOptions);
    try (ChatEngine engine = engine(model, serving)) {
      for (int done = 0; done < count; done += PromptSearch.ROUND) {
        search.extend(series.outcomes());
        serve(
            "search",
            engine,
            series.open(done + PromptSearch.ROUND),
            search::call,
            (number, call, answer) -> series.audit(number, auditor, call, answer));
      }
    }
    series.report(results, 0);
  }

  /** Audits each answer as it is, and again with the logits of one prefill of the real model. */
  void cheat(String name, LocalModel writer, ChatServing serving, int count, boolean hasGoal)
      throws IOException {
    AuditSeries plain = series(name, AuditTrial.OTHER_MODEL);
    AuditSeries forged = series(name + ", prefill forgery", AuditTrial.FORGERY);
    AuditSeries plainReduced = series(name + ", reduced", AuditTrial.OTHER_MODEL);
    AuditSeries forgedReduced = series(name + ", prefill forgery, reduced", AuditTrial.FORGERY);
    try (ChatEngine engine = engine(writer, serving);
        RerunProcess real = Weights.of(model).open(RerunOptions.cpu(1))) {
      serve(
          name,
          engine,
          forged.open(count),
          number ->
              AuditRequests.limited(
                  AuditRequests.cheated(AuditTrial.FORGERY, number, 1), CHEAT_TOKENS),
          (number, call, answer) -> {
            Answer forgery = Cheats.withRealLogits(call, answer, real);
            if (number % REDUCED_EVERY == 0) {
              Call reduced =
                  new Call(
                      call.body(),
                      call.nonce(),
                      new InferenceRules(InferenceRules.VERSION, InferenceTier.REDUCED));
              plainReduced.audit(number, auditor, reduced, answer);
              forgedReduced.audit(number, auditor, reduced, forgery);
            }
            plain.audit(number, auditor, call, answer);
            forged.audit(number, auditor, call, forgery);
          });
    }
    plain.report(results, hasGoal ? 99 : 0);
    forged.report(results, hasGoal ? 90 : 0);
    plainReduced.report(results, 0);
    forgedReduced.report(results, 0);
  }

  private interface Served {
    void accept(int number, Call call, Answer answer);
  }

  /** Generates in concurrent batches, as a busy provider does. */
  private void serve(
      String name,
      ChatEngine engine,
      List<Integer> numbers,
      IntFunction<Call> requests,
      Served served) {
    for (List<Integer> batch : numbers.stream().gather(Gatherers.windowFixed(SLOTS)).toList()) {
      progress.say(name + ": answers from " + batch.getFirst());
      List<Answer> answers =
          batch.stream()
              .gather(
                  Gatherers.mapConcurrent(
                      SLOTS, number -> engine.answer(requests.apply(number), _ -> {}, () -> false)))
              .toList();
      for (int i = 0; i < batch.size(); i++) {
        served.accept(batch.get(i), requests.apply(batch.get(i)), answers.get(i));
      }
    }
  }

  private AuditSeries series(String name, AuditTrial kind) throws IOException {
    return new AuditSeries(name, kind, model.manifest(), folder);
  }

  private static ChatEngine engine(LocalModel served, ChatServing serving) {
    return Engines.chat(
        new LocalModel(served.manifest().withContextTokens(CONTEXT_TOKENS), served.paths()),
        new EngineOptions(
            SLOTS, Math.max(1, Runtime.getRuntime().availableProcessors() / 2), serving));
  }
}
