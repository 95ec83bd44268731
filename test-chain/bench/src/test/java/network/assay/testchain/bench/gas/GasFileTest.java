package network.assay.testchain.bench.gas;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.TestChain;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * No operation costs more gas than contracts/gas.json says; the goals' distances stand in that
 * file.
 */
@Tag("integration")
class GasFileTest {
  @Test
  void noOperationOfFourOraclesCostsMoreThanTheCommittedFigure(@TempDir Path folder)
      throws Exception {
    Map<String, Long> figures = new TreeMap<>();
    GasBench.measure(TestChain::startUnsaved, folder, 4)
        .gas()
        .forEach((name, gas) -> figures.put(name + "_n4_gas", gas));
    StringWriter grown = new StringWriter();
    GasFile committed = GasFile.read(AssayHome.find().resolve("contracts/gas.json"));

    assertThat(figures).hasSizeGreaterThan(10);
    assertThat(committed.compare(figures, new PrintWriter(grown, true))).as("%s", grown).isZero();
  }

  @Test
  @Tag("deep")
  void noOperationCostsMoreThanTheCommittedFigure(@TempDir Path folder) throws Exception {
    BenchReport report = GasBench.run(folder, false);
    StringWriter grown = new StringWriter();
    int code =
        GasFile.read(AssayHome.find().resolve("contracts/gas.json"))
            .compare(report.figures(), new PrintWriter(grown, true));
    report
        .goals()
        .forEach(g ->
            System.out.printf(
                "gas %-52s %,10d goal %,10d %s%n",
                g.name(),
                g.value(),
                g.goal(),
                g.met() ? "met" : "missed by " + (g.value() - g.goal())));
    assertThat(code).as(grown.toString()).isZero();
  }
}
