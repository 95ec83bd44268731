package network.assay.coordinator.app.monitoring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.service.Health;
import network.assay.contracts.service.spring.HealthIndicators;
import network.assay.contracts.service.spring.RoleMetrics;
import network.assay.coordinator.app.api.NetworkController.HealthView;
import org.springframework.boot.health.registry.HealthContributorRegistry;

/** Reports each health component to Actuator, to Prometheus and on {@code /v1/health}. */
public final class CoordinatorHealth implements Supplier<HealthView> {
  private final Health components = new Health();
  private final HealthContributorRegistry actuator;
  private final RoleMetrics metrics;

  public CoordinatorHealth(HealthContributorRegistry actuator, MeterRegistry meters) {
    this.actuator = actuator;
    this.metrics = new RoleMetrics(meters, "coordinator");
    Gauge.builder("assay.coordinator.health", () -> RoleMetrics.number(components.report().level()))
        .register(meters);
  }

  /** Adds a component. Its reading must be available at once, from memory. */
  public void add(String name, Supplier<HealthReading> reading) {
    components.add(name, reading);
    actuator.registerContributor(name, HealthIndicators.of(reading));
    metrics.component(name, reading);
  }

  @Override
  public HealthView get() {
    Health.Report report = components.report();
    Map<String, String> lines = new LinkedHashMap<>();
    report.components().forEach(c -> lines.put(c.name(), c.level() + ": " + c.reason()));
    return new HealthView(report.level().name(), lines);
  }
}
