package network.assay.testchain.devnet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code assay demo}. Exits with 0 if every check passed, and with 1 otherwise. */
@Command(
    name = "demo",
    mixinStandardHelpOptions = true,
    description =
        "Run a temporary network that sells a chat and three jobs, and catches a cheating"
            + " provider.")
final class DemoCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--chain",
      defaultValue = "anvil",
      description = "Chain to run: anvil, besu or hardhat. Default: ${DEFAULT-VALUE}.")
  private String chain = "anvil";

  @Option(
      names = "--folder",
      paramLabel = "FOLDER",
      description =
          "Folder for the network's files. Default: a new folder in .assay/demo of a checkout, or else in ~/.local/state/assay/demo.")
  private @Nullable Path folder;

  @Option(
      names = "--json",
      description = "Print the result as JSON on standard output. Progress goes to standard error.")
  private boolean json;

  @Option(
      names = "--verbose",
      description = "Also print every job state and the gas of each operation.")
  private boolean verbose;

  @Override
  public Integer call() throws IOException {
    TestChain.Kind kind = TestChain.Kind.parse(chain).requireAvailable();
    Progress progress = new Progress(spec.commandLine().getErr(), verbose);
    Path where = folder();
    DevnetLogging.to(new DevnetLayout(where).log());
    DemoReport report = Demo.run(kind, where, progress);
    if (json) {
      spec.commandLine().getOut().println(report.toJson());
    } else {
      report.print(spec.commandLine().getOut(), verbose);
    }
    spec.commandLine().getOut().flush();
    return report.failures().isEmpty() ? 0 : 1;
  }

  private Path folder() throws IOException {
    Path chosen = folder;
    if (chosen != null) {
      if (holdsFiles(chosen)) {
        throw new DevnetException(
            chosen + " is not empty: name a new folder, so that nothing of an earlier run is lost");
      }
      return Files.createDirectories(chosen).toAbsolutePath();
    }
    String stamp =
        LocalDateTime.now(java.time.ZoneId.systemDefault())
            .format(DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss"));
    Path parent = Files.createDirectories(AssayHome.state().resolve("demo"));
    return Files.createTempDirectory(parent, stamp + "-").toAbsolutePath();
  }

  private static boolean holdsFiles(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return false;
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.findAny().isPresent();
    }
  }
}
