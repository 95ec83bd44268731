package network.assay.coordinator.app;

import io.micrometer.core.instrument.MeterRegistry;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.service.spring.RoleMetrics;
import network.assay.coordinator.app.monitoring.CoordinatorMetrics;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration;
import org.springframework.boot.webmvc.autoconfigure.WebMvcObservationAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** The metrics that cost work to collect. They exist only if the management port serves them. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnBooleanProperty(MetricsConfiguration.ENABLED)
@ImportAutoConfiguration({
  ObservationAutoConfiguration.class,
  WebMvcObservationAutoConfiguration.class
})
@Import(CoordinatorMetrics.class)
class MetricsConfiguration {
  static final String ENABLED = "assay.coordinator.metrics";

  @Bean
  RoleMetrics roleMetrics(
      MeterRegistry meters, CoordinatorConfig config, TransactionSender sender) {
    var metrics = new RoleMetrics(meters, "coordinator");
    metrics.gas(sender::gas);
    metrics.disk(config.dataFolder());
    return metrics;
  }
}
