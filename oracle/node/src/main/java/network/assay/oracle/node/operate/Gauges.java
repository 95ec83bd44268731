package network.assay.oracle.node.operate;

import java.math.BigInteger;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import network.assay.contracts.client.HealthReading.Level;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.service.spring.RoleMetrics;
import network.assay.contracts.wire.OracleStatus;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.chain.ChainException;
import network.assay.oracle.node.engine.EngineState;
import network.assay.oracle.node.metrics.Metrics;

/** Registers the gauges on which operators set alerts. A scrape reads them from memory. */
public final class Gauges {
  private static final double GWEI = 1e9;
  private static final double DOLLAR = 1e6;

  private Gauges() {}

  public static void register(
      EngineState inside,
      Supplier<OracleStatus> health,
      AccountMonitor watch,
      AppealMonitor appeals,
      Path dataFolder) {
    Metrics metrics = inside.metrics();
    metrics.gauge("health", () -> RoleMetrics.number(Level.valueOf(health.get().getHealth())));
    metrics.measure(
        "chain_head_age_seconds",
        () ->
            ofChain(inside, chain -> System.currentTimeMillis() / 1e3 - chain.head().timestampS()));
    metrics.measure(
        "peers_wanted",
        () ->
            ofCommittee(
                inside, c -> c.indexOf(inside.parts().key().address()) < 0 ? 0 : 2 * c.f()));
    metrics.measure(
        "seated",
        () -> ofCommittee(inside, c -> c.indexOf(inside.parts().key().address()) < 0 ? 0 : 1));
    metrics.shared().disk(dataFolder);
    metrics.measure(
        "gas_balance_gwei", () -> of(watch, snapshot -> gwei(snapshot.gas().balanceWei())));
    metrics.measure(
        "gas_spent_today_gwei", () -> of(watch, snapshot -> gwei(snapshot.gas().spentTodayWei())));
    metrics.shared().gas(watch::outlook);
    metrics.measure(
        "stake_dollars",
        () -> of(watch, snapshot -> snapshot.bond().active().doubleValue() / DOLLAR));
    metrics.measure(
        "stake_wanted_dollars",
        () -> of(watch, snapshot -> snapshot.params().bondMin().doubleValue() / DOLLAR));
    metrics.measure(
        "appeals_waiting",
        () -> appeals.waiting().map(all -> (double) all.size()).orElse(Double.NaN));
    metrics.measure(
        "appeal_left_seconds",
        () ->
            appeals
                .waiting()
                .flatMap(all -> all.stream().findFirst())
                .map(first -> first.voteUntil() - System.currentTimeMillis() / 1e3)
                .orElse(Double.NaN));
  }

  private static double gwei(BigInteger wei) {
    return wei.doubleValue() / GWEI;
  }

  private static double of(AccountMonitor watch, ToDoubleFunction<AccountMonitor.Snapshot> value) {
    Optional<AccountMonitor.Snapshot> snapshot = watch.last();
    return snapshot.isPresent() ? value.applyAsDouble(snapshot.get()) : Double.NaN;
  }

  private static double ofChain(EngineState inside, Function<Chain, Double> value) {
    try {
      return value.apply(inside.parts().chain());
    } catch (ChainException e) {
      return Double.NaN;
    }
  }

  private static double ofCommittee(EngineState inside, ToDoubleFunction<Committee> value) {
    return ofChain(inside, chain -> value.applyAsDouble(chain.committee(chain.currentEpoch())));
  }
}
