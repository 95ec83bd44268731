package network.assay.coordinator.client.cli.usage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.network.RpcOption;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.cli.chat.ChatCommand;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.keys.internal.Allowance;
import network.assay.coordinator.client.keys.internal.KeyLedger;
import network.assay.coordinator.client.usage.internal.QuestionUsage;
import network.assay.coordinator.client.usage.internal.UsageFormats;
import network.assay.coordinator.client.usage.internal.UsagePage;
import network.assay.coordinator.client.usage.internal.UsageReader;
import network.assay.coordinator.client.usage.internal.UsageReport;
import network.assay.coordinator.client.wallet.internal.WalletIndex;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code assay usage}. */
@Command(
    name = "usage",
    mixinStandardHelpOptions = true,
    description =
        "Show what you spent on inference, jobs, rentals and questions, by day and by model.")
public final class UsageCommand implements Callable<Integer> {
  private static final int DAYS_MAX = 36_500;
  private static final int REQUESTS_MAX = 100_000;

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClientOptions options = new ClientOptions();

  @Option(
      names = "--data",
      paramLabel = "FOLDER",
      defaultValue = ".assay/proxy",
      description =
          "A proxy's folder, whose receipts are counted. Repeat it for several. Default: ${DEFAULT-VALUE}, and that of assay chat.")
  private List<Path> folders = List.of();

  @Option(
      names = "--days",
      paramLabel = "N",
      description = "The number of days up to today, in UTC. Default: ${DEFAULT-VALUE}.")
  private int days = UsagePage.DAYS;

  @Option(
      names = "--csv",
      description = "Print one line for each day, model and key, with amounts in dollars.")
  private boolean csv;

  @Option(
      names = "--key-name",
      paramLabel = "NAME",
      description = "Count only this named key of the proxy.")
  private Optional<String> keyName = Optional.empty();

  @Option(
      names = "--requests",
      paramLabel = "N",
      description = "Also list the newest N requests. With --csv, list only those.")
  private int requests;

  @Mixin private RpcOption rpc = new RpcOption();

  @Override
  public Integer call() throws IOException {
    if (days < 1 || days > DAYS_MAX || (csv && options.json())) {
      throw new CommandLine.ParameterException(
          spec.commandLine(),
          "Give 1 to " + DAYS_MAX + " --days, and only one of --csv and --json.");
    }
    if (requests < 0 || requests > REQUESTS_MAX) {
      throw new CommandLine.ParameterException(
          spec.commandLine(), "--requests must be from 0 to " + REQUESTS_MAX + ".");
    }
    if (!spec.commandLine().getParseResult().hasMatchedOption("--data")
        && Files.isDirectory(ChatCommand.DEFAULT_DATA)) {
      folders = List.of(folders.getFirst(), ChatCommand.DEFAULT_DATA);
    }
    UsageReader reader =
        new UsageReader(LocalDate.now(ZoneOffset.UTC).minusDays(days - 1L), keyName, requests);
    for (Path folder :
        folders.stream().map(each -> each.toAbsolutePath().normalize()).distinct().toList()) {
      reader.addProxy(folder);
      Allowance.savedBudget(folder).ifPresent(reader::addLimit);
      Allowance.ofKeys(new KeyLedger(folder, InstantSource.system())).forEach(reader::addLimit);
    }
    if (keyName.isEmpty()) {
      Address wallet = options.signer().address();
      reader.addJobs(options.coordinator(), wallet);
      addQuestions(new QuestionUsage(reader, wallet));
      mentionOtherProxies();
    }
    UsageReport report = reader.report();
    UsageFormats formats = new UsageFormats(report);
    report.notes().forEach(spec.commandLine().getErr()::println);
    Output.print(
        spec,
        options.json(),
        formats.json(),
        csv
            ? (requests > 0 ? formats.requestsCsv() : formats.csv()).stripTrailing()
            : formats.text());
    return 0;
  }

  private void addQuestions(QuestionUsage questions) {
    try {
      questions.add(options.endpoints(rpc.own(), "Counting them"), options.addressBook());
    } catch (ConsumerException | ConfigProblem e) {
      questions.skip(String.valueOf(e.getMessage()));
    }
  }

  /** A proxy's folder may also have receipts of other wallets, so none is added silently. */
  private void mentionOtherProxies() {
    if (!options.namesNetwork()) {
      return;
    }
    for (Path other : options.index().folders(WalletIndex.Kind.PROXIES)) {
      if (folders.stream().noneMatch(each -> each.toAbsolutePath().normalize().equals(other))) {
        spec.commandLine()
            .getErr()
            .println(
                "Another folder with receipts of this wallet is not counted. Name it with --data "
                    + other);
      }
    }
  }
}
