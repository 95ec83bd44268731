package network.assay.contracts.service.spring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.send.GasOutlook;
import network.assay.contracts.service.Health;

/** The gauges that every role exports, as {@code assay_ROLE_*}. */
public record RoleMetrics(MeterRegistry meters, String role) {
  private static final double WEI_PER_ETH = 1e18;

  /** Exports a health component: 2 is UP, 1 is DEGRADED and 0 is DOWN. */
  public void component(String name, Supplier<HealthReading> reading) {
    gauge("component.health", () -> number(Health.read(reading).level()))
        .tag("component", name)
        .register(meters);
  }

  /** Exports the balance, the time that it lasts and the advised top-up. Unknown is NaN. */
  public void gas(Supplier<Optional<GasOutlook>> outlook) {
    gasGauge("gas.balance.eth", outlook, gas -> gas.balanceWei().doubleValue() / WEI_PER_ETH);
    gasGauge("gas.runway.seconds", outlook, gas -> (double) gas.timeLeft().toSeconds());
    gasGauge("gas.top.up.eth", outlook, gas -> gas.topUpWei().doubleValue() / WEI_PER_ETH);
  }

  public void disk(Path folder) {
    gauge("data.free.bytes", () -> folder.toFile().getUsableSpace()).register(meters);
  }

  public static int number(HealthReading.Level level) {
    return switch (level) {
      case DOWN -> 0;
      case DEGRADED -> 1;
      case UP -> 2;
    };
  }

  private void gasGauge(
      String name, Supplier<Optional<GasOutlook>> outlook, ToDoubleFunction<GasOutlook> value) {
    gauge(name, () -> outlook.get().map(value::applyAsDouble).orElse(Double.NaN)).register(meters);
  }

  private Gauge.Builder<?> gauge(String name, Supplier<Number> value) {
    return Gauge.builder("assay." + role + "." + name, value);
  }
}
