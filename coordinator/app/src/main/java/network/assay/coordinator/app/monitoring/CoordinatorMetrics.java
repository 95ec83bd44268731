package network.assay.coordinator.app.monitoring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobState;
import network.assay.coordinator.app.agents.AssignmentHub;
import network.assay.coordinator.app.agents.OracleClients;
import network.assay.coordinator.app.follower.LeasedFollower;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.StateCodes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * The gauges that the operator's guide lists. Those from the database and the chain are sampled in
 * the background, so that a scrape never waits, and are NaN after a failed sample.
 */
public final class CoordinatorMetrics {
  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorMetrics.class);
  private static final String PREFIX = "assay.coordinator.";

  private static final String ENDED =
      "SELECT count(*) FROM network_settled JOIN attempts USING (job_id)"
          + " WHERE ended_s > (SELECT at_s FROM network_through) - 3600 AND is_";

  private final MeterRegistry meters;
  private final Database database;
  private final OracleClients oracles;
  private final MultiGauge oraclesUp;
  private final List<Sample> samples = new ArrayList<>();

  private static final class Sample {
    final Supplier<Number> source;
    volatile double value = Double.NaN;

    Sample(Supplier<Number> source) {
      this.source = source;
    }
  }

  public CoordinatorMetrics(
      MeterRegistry meters,
      Database database,
      RpcEndpoints rpc,
      OracleClients oracles,
      OfferService offers,
      AssignmentHub agents,
      LeasedFollower follower) {
    this.meters = meters;
    this.database = database;
    this.oracles = oracles;
    this.oraclesUp = MultiGauge.builder(PREFIX + "oracle.up").register(meters);
    Gauge.builder(PREFIX + "offers", offers::size).register(meters);
    Gauge.builder(PREFIX + "agents", agents::connected).register(meters);
    Gauge.builder(PREFIX + "leader", () -> follower.height().isPresent() ? 1 : 0).register(meters);
    sample("chain.lag.blocks", () -> lagBlocks(rpc, follower));
    sampleDatabase();
  }

  private void sampleDatabase() {
    for (JobState state : JobState.values()) {
      String sql =
          "SELECT count(*) FROM attempts WHERE NOT settled AND chain_state=" + StateCodes.of(state);
      query("jobs.open", sql, "state", state.name());
    }
    for (String outcome : List.of("paid", "refunded", "slashed")) {
      query("jobs.last.hour", ENDED + outcome, "outcome", outcome);
    }
    query("outbox.pending", "SELECT count(*) FROM outbox WHERE state='DUE'");
    query(
        "outbox.oldest.seconds",
        "SELECT coalesce(extract(epoch FROM now()) - min(created_at_ms) / 1000.0, 0)"
            + " FROM outbox WHERE state='DUE'");
    query("webhooks.pending", "SELECT count(*) FROM deliveries WHERE state='DUE'");
    query("database.bytes", "SELECT pg_database_size(current_database())");
  }

  /** Only the leader follows the chain. */
  private static double lagBlocks(RpcEndpoints rpc, LeasedFollower follower) {
    return follower
        .height()
        .map(height -> Math.max(0.0, rpc.heads().latest().number() - (double) height))
        .orElse(Double.NaN);
  }

  private void query(String name, String sql, String... tags) {
    sample(name, () -> database.jdbc().sql(sql).query(Double.class).single(), tags);
  }

  private void sample(String name, Supplier<Number> source, String... tags) {
    Sample sample = new Sample(source);
    samples.add(sample);
    Gauge.builder(PREFIX + name, () -> sample.value).tags(tags).register(meters);
  }

  @Scheduled(fixedDelay = 2, timeUnit = TimeUnit.SECONDS)
  void followCommittee() {
    oraclesUp.register(oracles.membersUp().keySet().stream().map(this::oracleRow).toList());
  }

  private MultiGauge.Row<Supplier<Number>> oracleRow(Address key) {
    return MultiGauge.Row.of(
        Tags.of("oracle", key.hex()), () -> oracles.membersUp().getOrDefault(key, false) ? 1 : 0);
  }

  @Scheduled(fixedDelay = 10, timeUnit = TimeUnit.SECONDS)
  void refresh() {
    for (Sample sample : samples) {
      try {
        sample.value = sample.source.get().doubleValue();
      } catch (RuntimeException e) {
        sample.value = Double.NaN;
        LOG.debug("A metric is unavailable: {}", e.getMessage());
      }
    }
  }
}
