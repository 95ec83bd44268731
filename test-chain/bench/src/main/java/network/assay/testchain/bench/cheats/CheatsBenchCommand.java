package network.assay.testchain.bench.cheats;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Committee;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.testchain.bench.cheats.profit.Effort;
import network.assay.testchain.bench.inference.ForgedAnswers;
import network.assay.testchain.bench.inference.ForgeryAudits;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchmarkCommand;
import network.assay.testchain.devnet.DevnetLogging;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.Progress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code assay bench cheats}. */
@Command(
    name = "cheats",
    description =
        "Measure the profit of cheating strategies against the real verifiers and contracts.",
    exitCodeList = {
      "0:Every strategy loses money, or stays within its bound in docs/trust/THREATS.md.",
      "1:A measurement failed or missed its goal."
    })
public final class CheatsBenchCommand extends BenchmarkCommand {
  private static final int CANDIDATES_MAX = 100_000;

  @Option(
      names = "--oracles",
      split = ",",
      paramLabel = "N",
      defaultValue = "4,13,31",
      description = "Committee sizes. Default: ${DEFAULT-VALUE}.")
  private List<Integer> sizes = List.of();

  @Option(
      names = "--seed",
      defaultValue = "1",
      description = "Seed for the samples and the search. Default: ${DEFAULT-VALUE}.")
  private long seed;

  @Option(
      names = "--candidates",
      paramLabel = "N",
      defaultValue = "80",
      description =
          "Number of provider policies that the random search tries. Default: ${DEFAULT-VALUE}.")
  private int candidates;

  @Option(
      names = "--no-engines",
      description = "Skip the forgeries that need llama.cpp or a downloaded model.")
  private boolean noEngines;

  private final Map<String, String> skipped = new LinkedHashMap<>();
  private String table = "";

  @Override
  protected BenchReport measure(Path folder) throws IOException {
    validate();
    Progress progress = progress();
    DevnetLogging.to(folder.resolve("assay.log"));
    CheatsBench.Results results =
        CheatsBench.measure(
            sizes.stream().distinct().toList(),
            new Effort(seed, candidates),
            forgeries(progress),
            folder,
            progress);

    CheatsReport report = new CheatsReport(results, seed, skipped);
    table = report.table();
    return report.report();
  }

  @Override
  protected String text(BenchReport report) {
    return table;
  }

  private void validate() {
    if (sizes.stream().anyMatch(n -> n < 4 || n > Committee.SIZE_MAX || n % 3 != 1)) {
      throw usage("--oracles takes committee sizes of 3f+1, from 4 to 31.");
    }
    if (candidates < 0 || candidates > CANDIDATES_MAX) {
      throw usage("--candidates must be from 0 to " + CANDIDATES_MAX + ".");
    }
  }

  private List<ForgedAnswers> forgeries(Progress progress) {
    List<ForgedAnswers> forgeries = new ArrayList<>();
    Optional<LocalModel> chat = model(HubModels.CHAT, progress);
    if (chat.isPresent()) {
      forgeries.addAll(ForgeryAudits.chat(chat.get()));
    }
    model(HubModels.EMBEDDINGS, progress).map(ForgeryAudits::embeddings).ifPresent(forgeries::add);
    forgeries.forEach(each ->
        progress.say(
            String.format(
                Locale.ROOT,
                "%s: %.0f %% of the honest CPU time; %.0f %% of the audits fail",
                each.name(),
                100 * each.cost(),
                100 * each.detectionRate())));
    return forgeries;
  }

  private Optional<LocalModel> model(String hubId, Progress progress) {
    String part = "forgeries of " + hubId;
    if (noEngines) {
      skipped.put(part, "skipped: --no-engines was given.");
      return Optional.empty();
    }
    try {
      progress.say(part);
      return Optional.of(HubModels.prepare(hubId, progress));
    } catch (ModelException e) {
      skipped.put(part, "skipped: " + e.getMessage());
      return Optional.empty();
    }
  }
}
