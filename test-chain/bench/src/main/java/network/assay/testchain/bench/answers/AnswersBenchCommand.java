package network.assay.testchain.bench.answers;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import network.assay.oracle.audit.chat.ChatAuditor;
import network.assay.oracle.inference.answers.QuestionFormat;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.models.llama.RerunOptions;
import network.assay.testchain.bench.report.BenchReport;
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
        "Count right answers to 100 questions under both routers' rules, compare engines, and price a flood.")
public final class AnswersBenchCommand extends BenchmarkCommand {
  enum Part {
    ACCURACY,
    ENGINES,
    SUPPRESSION
  }

  @Option(
      names = "--part",
      split = ",",
      paramLabel = "PART",
      description = "Measure only these parts: ${COMPLETION-CANDIDATES}.")
  private Set<Part> parts = EnumSet.allOf(Part.class);

  @Option(names = "--model", paramLabel = "HUB_ID", description = "Default: ${DEFAULT-VALUE}.")
  private String hubId = HubModels.CHAT;

  @Option(
      names = "--questions",
      paramLabel = "N",
      description = "Ask only the first N questions. Default: ${DEFAULT-VALUE}.")
  private int count = 100;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "The oracle's CPU threads. Default: ${DEFAULT-VALUE}.")
  private int threads = 1;

  @Option(
      names = "--vllm",
      paramLabel = "URL",
      description = "Also compare a vLLM that serves the model.")
  private Optional<String> vllm = Optional.empty();

  @Override
  protected BenchReport measure(Path folder) {
    List<ChoiceQuestion> all = ChoiceQuestion.all();
    checkOptions(all.size());
    DevnetLogging.to(folder.resolve("assay.log"));
    Progress progress = progress();
    LocalModel model = HubModels.prepare(hubId, progress);
    try (ChatAuditor auditor = new ChatAuditor(model, RerunOptions.cpu(threads))) {
      List<ChoiceQuestion> questions = all.subList(0, count);
      RememberedModel oracle = new RememberedModel(auditor);
      Results results = Results.empty();
      results.figures().put("questions", (long) count);
      if (parts.contains(Part.ACCURACY)) {
        results.add(Accuracy.measure(oracle, questions, progress::say));
      }
      if (parts.contains(Part.ENGINES)) {
        results.add(new EngineAgreement(model, oracle, questions, progress::say).measure(vllm));
      }
      if (parts.contains(Part.SUPPRESSION)) {
        results.add(new SuppressionCost(auditor, progress::say).measure(folder));
      }
      return report(results, oracle.read(new QuestionFormat(all.getFirst().asWritten())).tieBand());
    }
  }

  private void checkOptions(int countMax) {
    if (count < 1 || count > countMax) {
      throw usage("--questions must be from 1 to " + countMax + ".");
    }
    int processors = Runtime.getRuntime().availableProcessors();
    if (threads < 1 || threads > processors) {
      throw usage("--threads must be from 1 to " + processors + ", this machine's processors.");
    }
    if (vllm.isPresent() && !parts.contains(Part.ENGINES)) {
      throw usage("--vllm needs the part ENGINES.");
    }
  }

  private BenchReport report(Results results, double tieBand) {
    return new BenchReport(
        "answers",
        BenchReport.machine(Map.of("oracle threads", Integer.toString(threads))),
        Map.of("model", hubId, "tie band", String.format(Locale.ROOT, "%.2f logits", tieBand)),
        results.figures(),
        results.peers(),
        results.goals());
  }
}
