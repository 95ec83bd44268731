package network.assay.oracle.node.telemetry;

import java.io.IOException;
import network.assay.contracts.client.reports.RewardCalls;
import network.assay.contracts.service.limit.ClientAddressResolver;
import network.assay.contracts.service.measure.SponsoredFiles;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.engine.OracleEngine;
import network.assay.oracle.node.measure.ConnectedDevices;
import network.assay.oracle.node.measure.FileRelay;
import network.assay.oracle.node.measure.MeasureController;
import network.assay.oracle.node.measure.MeasuredChain;
import network.assay.oracle.node.measure.Measurer;
import network.assay.oracle.node.measure.Tallies;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The beans that measure devices. */
@Configuration(proxyBeanMethods = false)
class MeasureConfiguration {
  @Bean
  MeasuredChain measuredChain(DeployedChain chain, TelemetryParts parts) {
    return new DeployedMeasures(
        chain, new SponsoredFiles(RewardCalls.of(parts.contracts()).orElseThrow()));
  }

  @Bean
  ConnectedDevices connectedDevices(
      MeasuredChain chain, TelemetryParts parts, OracleEngine engine) {
    var devices =
        new ConnectedDevices(chain, engine.address(), parts.config().measuredDevicesMax());
    engine.metrics().gauge("telemetry_devices_connected", devices::count);
    return devices;
  }

  @Bean
  Tallies tallies(OracleConfig config) throws IOException {
    return new Tallies(config.dataFolder().resolve("measurements"));
  }

  @Bean
  Measurer measurer(
      MeasuredChain chain, ConnectedDevices devices, Tallies tallies, TelemetryParts parts) {
    return new Measurer(chain, devices, tallies, parts.config().linkMbit());
  }

  @Bean
  MeasureController measureController(
      MeasuredChain chain, ConnectedDevices devices, Measurer measurer, TelemetryParts parts) {
    return new MeasureController(
        devices,
        measurer,
        new FileRelay(chain, devices, measurer),
        ClientAddressResolver.trusting(parts.config().trustedProxies()));
  }
}
