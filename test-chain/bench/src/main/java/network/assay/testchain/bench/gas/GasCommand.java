package network.assay.testchain.bench.gas;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchmarkCommand;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.TestChain;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code assay bench gas}: whole-transaction gas of the real contracts under Osaka rules on Anvil
 * and under Amsterdam rules on Hardhat. Deterministic.
 */
@Command(
    name = "gas",
    description =
        "Measure each operation's total gas, and compare it with the goals and with other"
            + " projects.",
    exitCodeList = {"0:The measurements finished.", "1:A measurement or --check failed."})
public final class GasCommand extends BenchmarkCommand {

  @Option(names = "--write", description = "Write the figures to contracts/gas.json.")
  private boolean write;

  @Option(
      names = "--check",
      description = "Fail if a figure exceeds contracts/gas.json by more than 0.1%%.")
  private boolean check;

  @Override
  protected BenchReport measure(Path folder) {
    Optional<String> noHardhat = TestChain.Kind.HARDHAT.unavailable();
    if (noHardhat.isPresent() && write) {
      throw new DevnetException("--write needs the Amsterdam rules. " + noHardhat.get());
    }
    noHardhat.ifPresent(reason -> err().println("Amsterdam rules are not measured. " + reason));
    return GasBench.run(folder, noHardhat.isEmpty());
  }

  @Override
  protected String text(BenchReport report) {
    StringBuilder text = new StringBuilder();
    for (BenchReport.Goal g : report.goals()) {
      String result = g.met() ? "met" : "missed by " + (g.value() - g.goal());
      text.append("%-56s %,10d  goal %,10d  %s%n".formatted(g.name(), g.value(), g.goal(), result));
    }
    report.figures().entrySet().stream()
        .filter(figure -> figure.getKey().startsWith("amsterdam_"))
        .sorted(Map.Entry.comparingByKey())
        .forEach(
            figure -> text.append("%-80s %,10d%n".formatted(figure.getKey(), figure.getValue())));
    return text.toString();
  }

  @Override
  protected int exitCode(BenchReport report) throws IOException {
    Path file = AssayHome.find().resolve("contracts/gas.json");
    if (write) {
      Files.writeString(file, GasFile.of(report).toJson() + "\n");
    }
    return check ? GasFile.read(file).compare(report.figures(), err()) : 0;
  }
}
