package network.assay.coordinator.app.inference;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.coordinator.app.flow.TestParties;
import network.assay.oracle.inference.routing.Router;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Health and metrics follow what is on sale and what is paid. */
class ModelSalesTest extends RigTest {
  private static final Bytes32 MODEL = EchoWorkload.MODEL.id();

  @BeforeEach
  void askTheOracles() {
    rig.database.jdbc().sql("DELETE FROM inference_demand").update();
    rig.module.refreshOffers();
  }

  private ModelSales restarted() {
    return new ModelSales(
        new DemandStore(rig.database.jdbc()),
        rig.module.models(),
        rig.module.offers(),
        rig.clockMs::get);
  }

  private HealthReading after(ModelSales sales, long minutes) {
    sales.refresh();
    rig.clockMs.addAndGet(minutes * 60_000);
    sales.refresh();
    return sales.health();
  }

  @Test
  void aModelIsMissedForAsLongAsItWasOnSale() {
    ModelSales sales = restarted();
    assertThat(after(sales, 60).isUp()).as("never on sale").isTrue();
    FakeDevice _ = rig.device(false);
    assertThat(after(sales, 60).isUp()).isTrue();
    rig.disconnectAll();
    assertThat(after(sales, 1).isUp()).as("an agent may restart").isTrue();
    assertThat(after(sales, 58).reason())
        .contains(EchoWorkload.MODEL.manifest().name(), "0 offers, 4 auditing");
    assertThat(after(sales, 2).isUp()).isTrue();
  }

  @Test
  void aRestartRemembersPaidSalesAndASleepingOfferCounts() {
    new DemandStore(rig.database.jdbc())
        .addSales(
            List.of(new DemandStore.Sales(MODEL, 1, BigInteger.ONE)), rig.clockMs.get() / 1_000);
    ModelSales sales = restarted();
    assertThat(after(sales, 3).level()).isEqualTo(HealthReading.Level.DEGRADED);
    FakeDevice _ = rig.sleeper(30);
    assertThat(after(sales, 0).isUp()).isTrue();
  }

  @Test
  void everyModelMetricOfTheManualIsExported() throws IOException {
    var meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    var metrics = new InferenceMetrics(meters, rig.module, rig.database.jdbc());
    rig.get("/v1/inference/offers?model=" + MODEL.hex());
    rig.module.flushDemand();
    FakeDevice _ = rig.device(false);
    rig.module.sales().refresh();
    metrics.followModels();

    assertThat(meters.scrape())
        .containsPattern("model_offers\\{.*} 1")
        .containsPattern("model_auditors\\{.*} 4")
        .containsPattern("model_refusals_last_day\\{.*no_offer.*} 1");
    Pattern name = Pattern.compile("assay_coordinator_model_\\w+");
    for (String file :
        List.of(
            "monitoring/coordinator-alerts.yml",
            "monitoring/coordinator-dashboard.json",
            "reference/coordinator-api.md")) {
      String text = Files.readString(Path.of("../../docs", file));
      assertThat(meters.scrape())
          .contains(name.matcher(text).results().map(found -> found.group() + "{").toList());
    }
  }

  @Test
  void aWindowIsOverdueUntilItIsCleared() {
    var meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    var metrics = new InferenceMetrics(meters, rig.module, rig.database.jdbc());
    rig.database
        .jdbc()
        .sql("INSERT INTO network_through (block, at_s) VALUES (1, 500000)")
        .update();
    log("WINDOW_COMMITTED", "old", 1);
    log("WINDOW_COMMITTED", "recent", 499_999);
    metrics.countOverdue();
    assertThat(meters.scrape()).contains("windows_overdue 1");
    log("WINDOW_CLEARED", "old", 500_000);
    metrics.countOverdue();
    assertThat(meters.scrape()).contains("windows_overdue 0");
  }

  private void log(String kind, String window, long atS) {
    rig.database
        .jdbc()
        .sql(
            "INSERT INTO network_events (block, log_index, at_s, tx, topics, data, kind, window_id, amount, refund)"
                + " VALUES (?, 0, ?, '', '{}', '', ?, ?, 1, 0)")
        .params(atS, atS, kind, Keccak.hashUtf8(window).toArray())
        .update();
  }

  @Override
  boolean clears() {
    return true;
  }

  @Test
  void anUnprobedOfferDegradesHealthOnlyWhileItIsListed() {
    var own = new OwnRequests(rig.module, TestParties.COORDINATOR, rig.clockMs::get);
    var probes = new Probes(rig.module, own, rig.clockMs::get);
    probes.readFunds();
    probes.suspect(new Router.Target(rig.device(false).key.address(), MODEL));
    assertThat(probes.health().isUp()).isFalse();
    rig.disconnectAll();
    assertThat(probes.health().isUp()).isTrue();
  }
}
