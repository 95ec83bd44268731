package network.assay.coordinator.client.cli.proxy;

import java.nio.file.Path;
import java.util.Optional;
import network.assay.contracts.service.cli.OptionHeading;
import picocli.CommandLine.Option;

/** What the proxy stores, and for how long. */
@OptionHeading("Receipts")
final class ReceiptOptions {
  @Option(
      names = "--data",
      paramLabel = "FOLDER",
      defaultValue = ".assay/proxy",
      description = "Folder for receipts and open sessions. Default: ${DEFAULT-VALUE}.")
  Path data = Path.of("");

  @Option(
      names = "--keep-receipts",
      paramLabel = "DAYS",
      description = "Delete receipts after this many days. Default: keep all.")
  Optional<Integer> keepDays = Optional.empty();

  @Option(
      names = "--max-text",
      paramLabel = "MB",
      description =
          "Size of the stored prompts and answers. The oldest go, and their receipts stay. Default: keep all.")
  Optional<Integer> textMb = Optional.empty();

  @Option(
      names = "--no-prompts",
      description = "Keep prompts and answers out of the stored receipts.")
  boolean noPrompts;
}
