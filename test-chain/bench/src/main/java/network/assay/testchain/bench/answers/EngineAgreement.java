package network.assay.testchain.bench.answers;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import network.assay.agent.engines.Engines;
import network.assay.agent.engines.chat.ChatEngine;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.inference.answers.NextTokens;
import network.assay.oracle.inference.answers.QuestionFormat;
import network.assay.oracle.inference.answers.ValueSearch;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.Results;

/** Compares providers' engines with an oracle's decisions, in one order of the choices. */
final class EngineAgreement {
  private static final int DECIDED_PERCENT_MIN = 80;
  private static final String DISAGREES = ": other answers to decided questions";

  private final LocalModel model;
  private final List<Case> cases;
  private final Consumer<String> progress;
  private final Results results = Results.empty();

  /** A question, and the oracle's decision on it. */
  private record Case(QuestionFormat format, NextTokens oracle, ValueSearch.Result decision) {
    static Case decide(RememberedModel oracle, ChoiceQuestion question) {
      QuestionFormat format = new QuestionFormat(question.asWritten());
      NextTokens tokens = oracle.read(format);
      return new Case(format, tokens, ValueSearch.run(format, tokens));
    }

    OptionalLong valueFrom(ChatEngine engine) {
      // One key for all, so that they share the cached start of the template.
      Call call = format.call(Keccak.hashUtf8("bench"));
      Answer answer = engine.answer(call, _ -> {}, () -> false);
      return format.valueOf(
          oracle.bytesOf(Transcript.decode(answer.transcript()).orElseThrow().answer()));
    }
  }

  EngineAgreement(
      LocalModel model,
      RememberedModel oracle,
      List<ChoiceQuestion> questions,
      Consumer<String> progress) {
    progress.accept("the oracle's decisions");
    this.model = model;
    this.cases = questions.stream().map(question -> Case.decide(oracle, question)).toList();
    this.progress = progress;
  }

  Results measure(Optional<String> vllm) {
    countDecided();
    Map<String, ChatServing> honest =
        new LinkedHashMap<>(Map.of("llama-server with Q8_0", ChatServing.DEFAULT));
    vllm.ifPresent(url -> honest.put("vLLM", ChatServing.on(ChatServing.Vllm.at(url))));
    honest.forEach((name, serving) ->
        results.goals().add(Goal.atMost(name + DISAGREES, compare(name, serving), 0, "questions")));
    String cheat = "llama-server with Q4_0";
    long different = compare(cheat, ChatServing.llama(Optional.empty(), Optional.of("Q4_0")));
    results.figures().put(cheat + DISAGREES, different);
    return results;
  }

  private void countDecided() {
    List<Case> decided = cases.stream().filter(each -> each.decision.mayBeDecided()).toList();
    results
        .figures()
        .put(
            "decided, but an oracle would also sign undecided",
            decided.stream().filter(each -> each.decision.mayBeUndecided()).count());
    int goal = Math.ceilDiv(cases.size() * DECIDED_PERCENT_MIN, 100);
    results.goals().add(Goal.atLeast("decided", decided.size(), goal, "questions"));
  }

  /** Returns how many decided questions the engine answers differently. */
  private long compare(String name, ChatServing serving) {
    progress.accept(name);
    try (ChatEngine engine = Engines.chat(model, new EngineOptions(1, 1, serving))) {
      List<Case> different =
          cases.stream()
              .filter(each -> !each.valueFrom(engine).equals(each.decision.value()))
              .toList();
      long decided = different.stream().filter(each -> each.decision.mayBeDecided()).count();
      results.peers().put(name, engine.backend().description());
      results
          .figures()
          .put(name + ": other answers to undecided questions", different.size() - decided);
      return decided;
    }
  }
}
