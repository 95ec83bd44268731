package network.assay.oracle.node.telemetry;

import java.time.Duration;
import java.util.List;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.service.limit.ClientAddressResolver;
import network.assay.contracts.service.stats.HourReports;
import network.assay.contracts.service.telemetry.ChainChallengeFacts;
import network.assay.contracts.service.telemetry.RemoteInputs;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.engine.OracleEngine;
import network.assay.oracle.node.engine.OracleParts;
import network.assay.oracle.node.loop.EventLoop;
import network.assay.oracle.node.measure.Tallies;
import network.assay.oracle.report.telemetry.Agreement;
import network.assay.oracle.report.telemetry.QuorumSigner;
import network.assay.oracle.verify.telemetry.TelemetryProofJudge;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** The telemetry beans. A node has them only if it has {@link TelemetryParts}. */
@Configuration(proxyBeanMethods = false)
@Import({IntakeController.class, PeerController.class, MeasureConfiguration.class})
public class TelemetryConfiguration {
  private final TelemetryParts parts;

  TelemetryConfiguration(TelemetryParts parts) {
    this.parts = parts;
  }

  @Bean
  InputController inputController(TelemetryStore store) {
    return new InputController(
        store,
        ClientAddressResolver.trusting(parts.config().trustedProxies()),
        EventLoop::monotonicMs);
  }

  @Bean
  TelemetryPort telemetryPort() {
    return new TelemetryPort(parts.config());
  }

  @Bean
  DeployedChain telemetryChain(OracleEngine engine) {
    return new DeployedChain(
        engine.inside().parts().chain(), parts.contracts(), parts.reports(), parts.ledger());
  }

  @Bean
  TelemetryStore telemetryStore(OracleConfig config, TelemetryChain chain) {
    return new TelemetryStore(config.dataFolder(), chain);
  }

  @Bean
  Intake intake(TelemetryChain chain, TelemetryStore store, OracleEngine engine) {
    return new Intake(chain, store, engine.metrics());
  }

  @Bean
  HttpPeers telemetryPeers(OracleEngine engine) {
    return new HttpPeers(engine.inside().links()::endpoints, parts.config().peers());
  }

  @Bean
  Archive archive(TelemetryStore store, HttpPeers peers) {
    return new Archive(
        store, new RemoteInputs(peers.http(), () -> List.copyOf(peers.urls().values())));
  }

  @Bean
  QuorumSigner quorumSigner(OracleEngine engine, HttpPeers peers) {
    OracleParts node = engine.inside().parts();
    return new QuorumSigner(
        engine.address(), node.key()::sign, peers, key -> node.chain().removedKeys().contains(key));
  }

  @Bean
  HourReports hourReports(OracleEngine engine, Archive archive) {
    var judge =
        new TelemetryProofJudge(
            parts.reports().schedule(),
            parts.contracts().deployment().committeeDomain(),
            new ChainChallengeFacts(parts.contracts()),
            engine.inside().parts().hardware());
    return new HourReports(parts.contracts(), parts.ledger(), archive, judge);
  }

  @Bean
  ChainReporter reporter(
      TelemetryStore store, Tallies tallies, HourReports scoring, OracleEngine engine) {
    return new ChainReporter(parts, store, tallies, scoring, engine.metrics());
  }

  @Bean
  Agreement agreement(
      QuorumSigner signer, HttpPeers peers, ChainReporter reporter, OracleEngine engine) {
    ReportCalls reports = parts.reports();
    Agreement agreement =
        new Agreement(
            new Agreement.Parts(reports.domain(), reports.schedule(), signer, peers, reporter));
    engine.metrics().gauge("telemetry_hours_pending", agreement::pendingHours);
    return agreement;
  }

  @Bean
  TelemetryTasks telemetryTasks(
      TelemetryChain chain,
      TelemetryStore store,
      Intake intake,
      HttpPeers peers,
      Agreement agreement) {
    Duration retention = Duration.ofDays(parts.config().retentionDays());
    return new TelemetryTasks(chain, store, intake, peers, agreement, retention);
  }
}
