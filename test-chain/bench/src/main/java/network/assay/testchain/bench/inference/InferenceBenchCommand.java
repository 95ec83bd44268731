package network.assay.testchain.bench.inference;

import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchmarkCommand;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.DevnetLogging;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.Progress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code assay bench inference}. */
@Command(
    name = "inference",
    description = {
      "Measure verified inference with real models: speed beside a bare llama-server, the committee's CPU time, and how often audits fail honest and dishonest responses."
    })
public final class InferenceBenchCommand extends BenchmarkCommand {
  enum Part {
    SERVING,
    LIMITS,
    COMMITTEE_4,
    COMMITTEE_13,
    OTHER_LOADS,
    AUDITS,
    EMBEDDINGS,
    RERANKER
  }

  @Option(
      names = "--part",
      split = ",",
      paramLabel = "PART",
      description = "Measure only these parts: ${COMPLETION-CANDIDATES}.")
  private Set<Part> parts = EnumSet.allOf(Part.class);

  @Option(
      names = "--chats",
      defaultValue = "200",
      description =
          "Number of responses in each measurement of the committee. Default: ${DEFAULT-VALUE}.")
  private int chats = 200;

  @Option(
      names = "--full",
      description =
          "Audit 3,000 honest responses and up to 100 of each cheat, instead of a sample.")
  private boolean full;

  @Option(
      names = "--progress",
      paramLabel = "FILE",
      defaultValue = "inference-audits.tsv",
      description =
          "File in which --full records its audits so that it can resume. Default: "
              + "${DEFAULT-VALUE}.")
  private Path progressFile = Path.of("inference-audits.tsv");

  private final Results results = Results.empty();

  @Override
  protected BenchReport measure(Path folder) throws IOException, InterruptedException {
    DevnetLogging.to(folder.resolve("assay.log"));
    Progress progress = progress();
    LocalModel chat = HubModels.prepare(HubModels.CHAT, progress);
    if (parts.contains(Part.SERVING)
        || parts.contains(Part.LIMITS)
        || parts.contains(Part.COMMITTEE_4)
        || parts.contains(Part.OTHER_LOADS)) {
      try (BenchedNetwork network =
          new BenchedNetwork(folder.resolve("4"), 4, chat, ChatServing.DEFAULT, progress)) {
        if (parts.contains(Part.SERVING)) {
          serving(network, chat, folder, progress);
        }
        committee(
            network, parts.contains(Part.COMMITTEE_4), parts.contains(Part.OTHER_LOADS), progress);
        if (parts.contains(Part.LIMITS)) {
          progress.say("inputs beyond the limits");
          results.add(OversizedInputs.measure(network));
        }
      }
    }
    if (parts.contains(Part.COMMITTEE_13)) {
      try (BenchedNetwork network =
          new BenchedNetwork(folder.resolve("13"), 13, chat, ChatServing.DEFAULT, progress)) {
        committee(network, true, false, progress);
      }
    }
    if (parts.contains(Part.AUDITS)) {
      Optional<Path> fullRun = full ? Optional.of(progressFile) : Optional.empty();
      results.add(AuditAccuracy.measure(chat, fullRun, folder, progress));
    }
    if (parts.contains(Part.EMBEDDINGS)) {
      progress.say("embeddings beside sentence-transformers");
      EmbeddingAccuracy.Result part =
          EmbeddingAccuracy.measure(HubModels.prepare(HubModels.EMBEDDINGS, progress));
      results.add(new Results(part.figures(), part.peers(), part.goals()));
    }
    if (parts.contains(Part.RERANKER)) {
      progress.say("a reranker beside sentence-transformers, and its audits");
      results.add(
          new RerankAccuracy(HubModels.prepare(HubModels.RERANKER, progress))
              .measure(folder, progress));
    }
    return new BenchReport(
        "inference",
        BenchReport.machine(
            Map.of(
                "roles",
                "all on this machine; the oracles share one process",
                "engine threads",
                Integer.toString(BenchedNetwork.SALES.engine().threads()),
                "window",
                BenchedNetwork.WINDOW_S + " s")),
        Map.of(
            "chat model",
            chat.manifest().name() + " " + chat.manifest().precision(),
            "embedding model",
            HubModels.EMBEDDINGS),
        results.figures(),
        results.peers(),
        results.goals());
  }

  private void serving(BenchedNetwork network, LocalModel chat, Path folder, Progress progress)
      throws IOException, InterruptedException {
    progress.say("speed beside the bare llama-server");
    try (BareServer server =
        new BareServer(chat, BenchedNetwork.SALES.engine(), folder.resolve("bare.log"))) {
      results.add(
          ServingSpeed.measure(
              "", network.proxy(), new OpenAiLoad(server.baseUrl()), ServingSpeed.ROUNDS));
    }
  }

  private void committee(BenchedNetwork network, boolean single, boolean others, Progress progress)
      throws IOException, InterruptedException {
    if (!single && !others) {
      return;
    }
    CommitteeCost cost = new CommitteeCost(network);
    progress.say(network.oracles() + " oracles: warming up");
    cost.warmUp();
    if (single) {
      progress.say(network.oracles() + " oracles: " + chats + " single chats");
      cost.singleChats(chats);
    }
    if (others) {
      progress.say(network.oracles() + " oracles: concurrent chats, then embeddings");
      cost.batchedChats(chats);
      network.serve(HubModels.prepare(HubModels.EMBEDDINGS, progress));
      cost.embeddings(chats);
    }
    results.add(cost.results());
  }
}
