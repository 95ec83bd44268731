package network.assay.testchain.bench.inference;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import network.assay.agent.engines.Engines;
import network.assay.agent.engines.chat.ChatEngine;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.oracle.audit.chat.ChatAuditor;
import network.assay.oracle.inference.answers.NextTokens;
import network.assay.oracle.inference.answers.QuestionFormat;
import network.assay.oracle.inference.answers.ValueSearch;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.models.llama.RerunOptions;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.BenchmarkCommand;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.DevnetLogging;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.Progress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code assay bench answers}. */
@Command(
    name = "answers",
    description =
        "Ask 100 questions with choices, and compare the oracles' decided answers with those of several engines.")
public final class AnswersBenchCommand extends BenchmarkCommand {
  @Option(names = "--model", paramLabel = "HUB_ID", description = "Default: ${DEFAULT-VALUE}.")
  private String hubId = HubModels.CHAT;

  @Option(
      names = "--vllm",
      paramLabel = "URL",
      description = "Also compare a vLLM that serves the model.")
  private Optional<String> vllm = Optional.empty();

  private final Results results = Results.empty();

  /** A question, and the oracle's decision on it. */
  private record Case(
      QuestionFormat format, Call call, NextTokens oracle, ValueSearch.Result decision) {}

  @Override
  protected BenchReport measure(Path folder) {
    DevnetLogging.to(folder.resolve("assay.log"));
    Progress progress = progress();
    LocalModel model = HubModels.prepare(hubId, progress);
    try (ChatAuditor auditor = new ChatAuditor(model, RerunOptions.cpu(1))) {
      progress.say("the oracle's decisions");
      List<Case> cases =
          ChoiceQuestions.all().stream().map(question -> decide(auditor, question)).toList();
      List<Case> decided = cases.stream().filter(each -> each.decision.mayBeDecided()).toList();
      results.figures().put("questions", (long) cases.size());
      results
          .figures()
          .put(
              "decided, but an oracle would also sign undecided",
              decided.stream().filter(each -> each.decision.mayBeUndecided()).count());
      results.goals().add(Goal.atLeast("decided", decided.size(), 80, "questions"));
      Map<String, ChatServing> honest =
          new LinkedHashMap<>(Map.of("llama-server with Q8_0", ChatServing.DEFAULT));
      vllm.ifPresent(url -> honest.put("vLLM", ChatServing.on(ChatServing.Vllm.at(url))));
      honest.forEach((name, serving) ->
          results
              .goals()
              .add(
                  Goal.atMost(
                      name + ": other answers to decided questions",
                      compare(name, model, serving, cases),
                      0,
                      "questions")));
      String cheat = "llama-server with Q4_0";
      results
          .figures()
          .put(
              cheat + ": other answers to decided questions",
              compare(
                  cheat, model, ChatServing.llama(Optional.empty(), Optional.of("Q4_0")), cases));
      String band = String.format(Locale.ROOT, "%.2f logits", cases.getFirst().oracle.tieBand());
      return new BenchReport(
          "answers",
          BenchReport.machine(Map.of()),
          Map.of("model", hubId, "tie band", band),
          results.figures(),
          results.peers(),
          results.goals());
    }
  }

  private static Case decide(ChatAuditor auditor, ModelQuestion question) {
    QuestionFormat format = new QuestionFormat(question);
    // One key for all, so that they share the cached start of the template.
    Call call = format.call(Keccak.hashUtf8("bench"));
    NextTokens oracle = auditor.nextTokens(call);
    return new Case(format, call, oracle, ValueSearch.run(format, oracle));
  }

  /** Returns how many decided questions the engine answers differently. */
  private long compare(String name, LocalModel model, ChatServing serving, List<Case> cases) {
    progress().say(name);
    try (ChatEngine engine = Engines.chat(model, new EngineOptions(1, 1, serving))) {
      List<Case> different =
          cases.stream()
              .filter(each ->
                  !valueOf(each, engine.answer(each.call, _ -> {}, () -> false))
                      .equals(each.decision.value()))
              .toList();
      long decided = different.stream().filter(each -> each.decision.mayBeDecided()).count();
      results.peers().put(name, engine.backend().description());
      results
          .figures()
          .put(name + ": other answers to undecided questions", different.size() - decided);
      return decided;
    }
  }

  private static OptionalLong valueOf(Case asked, Answer answer) {
    return asked.format.valueOf(
        asked.oracle.bytesOf(Transcript.decode(answer.transcript()).orElseThrow().answer()));
  }
}
