package network.assay.testchain.bench.report;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import network.assay.contracts.service.CacheFiles;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.Progress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs a benchmark in a temporary folder and prints its report. */
@Command(
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {"0:Every goal was met.", "1:A measurement failed or missed its goal."})
public abstract class BenchmarkCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  /** The folder is deleted afterwards, unless a network or a model failed and left its logs. */
  protected abstract BenchReport measure(Path folder) throws Exception;

  /** Whether the folder is needed to explain this report. */
  protected boolean keepsLogs(BenchReport report) {
    return false;
  }

  protected String text(BenchReport report) {
    return report.toText();
  }

  protected int exitCode(BenchReport report) throws Exception {
    return report.meetsEveryGoal() ? 0 : 1;
  }

  @Override
  public Integer call() throws Exception {
    BenchReport report = measureInTemporaryFolder();
    PrintWriter out = spec.commandLine().getOut();
    out.print(json ? report.toJson() + System.lineSeparator() : text(report));
    out.flush();
    return exitCode(report);
  }

  private BenchReport measureInTemporaryFolder() throws Exception {
    Path folder = Files.createTempDirectory("assay-bench-" + spec.name());
    boolean keepLogs = false;
    try {
      BenchReport report = measure(folder);
      keepLogs = keepsLogs(report);
      if (keepLogs) {
        err().println("The logs are in " + folder + ".");
      }
      return report;
    } catch (ModelException | DevnetException e) {
      keepLogs = true;
      throw new DevnetException(e.getMessage() + " The logs are in " + folder + ".", e);
    } finally {
      if (!keepLogs) {
        CacheFiles.deleteTree(folder);
      }
    }
  }

  protected final PrintWriter err() {
    return spec.commandLine().getErr();
  }

  protected final Progress progress() {
    return new Progress(err());
  }

  protected final ParameterException usage(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
