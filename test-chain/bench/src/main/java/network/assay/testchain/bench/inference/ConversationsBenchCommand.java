package network.assay.testchain.bench.inference;

import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.testchain.bench.gateway.ConversationCosts;
import network.assay.testchain.bench.gateway.LongTurns;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchmarkCommand;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.DevnetLogging;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.Progress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code assay bench conversations}. */
@Command(
    name = "conversations",
    description = "Measure what long conversations cost the consumer, the roles and the oracles.")
public final class ConversationsBenchCommand extends BenchmarkCommand {
  enum Part {
    TURNS,
    /** Only TURNS' comparison with LiteLLM and vLLM's stock renderer. */
    LONG_TURNS,
    AUDITS
  }

  @Option(
      names = "--part",
      split = ",",
      paramLabel = "PART",
      description = "Measure only these parts: ${COMPLETION-CANDIDATES}.")
  private Set<Part> parts = EnumSet.allOf(Part.class);

  @Option(
      names = "--audited",
      paramLabel = "N",
      description = "Conversations to audit, and as many single chats. Default: ${DEFAULT-VALUE}.")
  private int audited = 30;

  @Override
  protected BenchReport measure(Path folder) throws IOException, InterruptedException {
    if (audited < 2) {
      throw usage("--audited must be at least 2.");
    }
    DevnetLogging.to(folder.resolve("assay.log"));
    Progress progress = progress();
    LocalModel model = HubModels.prepare(HubModels.CHAT, progress);
    Results results = Results.empty();
    if (parts.contains(Part.TURNS)) {
      results.add(ConversationCosts.measure(folder, model, progress));
    } else if (parts.contains(Part.LONG_TURNS)) {
      results.add(LongTurns.measure(folder, model, progress));
    }
    if (parts.contains(Part.AUDITS)) {
      try (RerunCost reruns = new RerunCost(model, progress)) {
        results.add(reruns.measure(audited));
      }
    }
    return new BenchReport(
        "conversations",
        BenchReport.machine(Map.of()),
        Map.of("model", HubModels.CHAT),
        results.figures(),
        results.peers(),
        results.goals());
  }
}
