package network.assay.testchain.bench.telemetry.recompute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.telemetry.agreement.HourInputs;
import network.assay.contracts.protocol.telemetry.agreement.Manifest;
import network.assay.contracts.protocol.telemetry.score.ProofJudge;
import network.assay.contracts.service.stats.HourReports;
import network.assay.contracts.service.stats.JobLedger;
import network.assay.contracts.service.telemetry.TelemetryClient;
import network.assay.coordinator.app.figures.ReportReader;
import network.assay.coordinator.app.store.Database;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.PartResults;
import network.assay.testchain.bench.telemetry.recompute.ScriptedChain.Rig;
import network.assay.testchain.devnet.Progress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class RecomputeTest {
  @TempDir private Path folder;

  @Test
  void recomputationEqualsTheChainAndThePages() throws IOException {
    StringWriter log = new StringWriter();
    PartResults results = new PartResults();
    RecomputeBench.measure(130, 1, folder, new Progress(new PrintWriter(log, true)), results);
    assertThat(results.goals()).as(log.toString()).hasSize(5).allMatch(BenchReport.Goal::met);
    assertThat(results.figures()).containsEntry("recomputedJobs", 130L);
  }

  @Test
  @Tag("deep")
  void aCoordinatorDropsAReportThatLeftTheChain() throws IOException {
    try (ScriptedChain chain = new ScriptedChain(folder);
        ScriptedOracles oracles = new ScriptedOracles(chain);
        TelemetryClient client = new TelemetryClient(List.of(oracles.url()));
        Database database = Database.embedded(folder.resolve("database"))) {
      Fleet fleet = new Fleet(chain, oracles.reports(), new SplittableRandom(1));
      var reader = new ReportReader(database, oracles.reports(), client, () -> 1);
      var roots = database.jdbc().sql("SELECT scores_root FROM network_reports WHERE scored");
      long hour = chain.nowS() / 3_600;
      chain.passTo(chain.nowS() + 3_600);
      chain.reorganiseAway(() -> {
        var _ = oracles.report(hour, fleet.batches(hour), report -> report);
        reader.step();
        assertThat(roots.query().listOfRows()).hasSize(1);
      });
      Bytes32 root = oracles.report(hour, fleet.batches(hour), report -> report).scoresRoot();
      reader.step();
      assertThat(roots.query((row, _) -> Bytes32.of(row.getBytes(1))).list()).containsExactly(root);
    }
  }

  @Test
  @Tag("deep")
  void afterAReorganisationTheLedgerForgetsAndTheOldManifestIsRefused() {
    try (ScriptedChain chain = new ScriptedChain(folder)) {
      Rig gpu = chain.register("gpu", "gpu/x");
      Sales sales = new Sales(chain, new SplittableRandom(1));
      JobLedger ledger = new JobLedger(chain.contracts());
      var hours = new HourReports(chain.contracts(), ledger, (_, _) -> Map.of(), ProofJudge.NONE);
      long fromS = chain.nowS();
      long toS = fromS + 3_600;
      assertThatThrownBy(() -> ledger.lastBlockBefore(toS)).isInstanceOf(RpcException.class);
      HourInputs[] replaced = new HourInputs[1];
      chain.reorganiseAway(() -> {
        assertThat(soldS(chain, ledger, sales, gpu, 700)).isEqualTo(700);
        long block = ledger.lastBlockBefore(toS);
        Bytes32 hash = Bytes32.fromHex(chain.contracts().rpc().header(block).hash());
        var manifest = new Manifest(fromS / 3_600, 1, block, hash, List.of());
        replaced[0] = new HourInputs(manifest, List.of());
        assertThat(hours.compute(replaced[0]).scores().devices()).isEmpty();
      });
      assertThat(soldS(chain, ledger, sales, gpu, 200)).isEqualTo(200);
      assertThatThrownBy(() -> hours.compute(replaced[0])).hasMessageContaining("last block hash");
    }
  }

  /** Sells this many seconds, ends the hour, and asks the ledger. */
  private static long soldS(
      ScriptedChain chain, JobLedger ledger, Sales sales, Rig gpu, long runS) {
    long fromS = chain.nowS();
    List<Sales.Running> jobs = sales.open(gpu, 1);
    chain.passTo(fromS + runS);
    sales.settle(jobs);
    chain.passTo(fromS + 3_600);
    var sold = ledger.sales(ledger.lastBlockBefore(chain.nowS()), fromS, chain.nowS());
    return sold.values().stream().mapToLong(each -> each.soldS()).sum();
  }
}
