package network.assay.testchain.bench.busy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import network.assay.coordinator.client.keys.internal.KeyLedger;
import network.assay.testchain.bench.busy.roles.ProxyRole;
import network.assay.testchain.bench.busy.roles.RoleProcess;
import network.assay.testchain.bench.busy.roles.Testnet;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.Progress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The busy team, on the processes of {@code bench busy}, with short prompts and turns. */
@Tag("integration")
@Tag("deep")
class BusyLostLinksTest {
  private static final BusyLoad LOAD = new BusyLoad(1, 1, 64, 13, Duration.ofSeconds(10), 4_000, 0);
  private static final int DROPS = 10;

  /** A few results. The answers of one round take more than ten times as much. */
  private static final long STEP_BYTES = 200_000;

  private final Progress progress = new Progress(new PrintWriter(System.out, true, UTF_8));

  @Test
  @Timeout(1_800)
  void theWalletPaysExactlyForTheAnswersThatArrive(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
      throws IOException, InterruptedException {
    try (Testnet network = new Testnet(folder, LOAD.devices(), LOAD.teams(), progress);
        DroppingLink link = new DroppingLink(network.coordinator().port() + 1)) {
      RoleProcess agent = network.agents().getFirst().process();
      agent.beforeStart(() ->
          agent.editConfig(
              "agent.json",
              config -> config.withObject("/coordinator").put("address", link.address())));
      network.startRoles(progress);

      List<Turn> turns = sendTurnsThroughFaults(network, link);
      Results results = Results.empty();
      new Settlement(network, network.proxies()).closeSessions(results);

      Map<String, Long> figures = results.figures();
      turns.forEach(turn -> figures.merge(turn.failure().orElse("answered"), 1L, Long::sum));
      figures.put(
          "counted against the keys, base units", spentByKeys(network.proxies().getFirst()));
      progress.say(figures + "; the logs are in " + folder);
      assertThat(turns).hasSize(LOAD.requests());
      assertThat(figures.get("answered"))
          .isGreaterThan(LOAD.agents())
          .isLessThan(LOAD.requests())
          .isEqualTo(figures.get("receipts"));
      assertThat(figures.get("paid by the wallets, base units"))
          .isEqualTo(figures.get("sum of the receipts, base units"))
          .isEqualTo(figures.get("counted against the keys, base units"));
    }
  }

  private List<Turn> sendTurnsThroughFaults(Testnet network, DroppingLink link)
      throws IOException, InterruptedException {
    List<CodingAgent> agents = new BusyBench(LOAD, progress).codingAgents(network.proxies());
    try (Traffic traffic = new Traffic(agents, LOAD.turns(), LOAD.turnInterval(), progress)) {
      for (int drop = 1; drop <= DROPS; drop++) {
        link.dropAfter(drop * STEP_BYTES);
        progress.say("The link has dropped %d times.".formatted(drop));
      }
      link.awaitUpload(DROPS * STEP_BYTES);
      network.coordinator().process().kill();
      network.coordinator().process().startAgain();
      progress.say("The coordinator was killed.");
      return traffic.awaitEnd();
    }
  }

  private static long spentByKeys(ProxyRole proxy) throws IOException {
    var ledger = new KeyLedger(proxy.process().folder().resolve("data"), InstantSource.system());
    return ledger.keys().all().stream()
        .mapToLong(
            key -> ledger.spentSince(key.name(), ledger.today().minusDays(1)).longValueExact())
        .sum();
  }
}
