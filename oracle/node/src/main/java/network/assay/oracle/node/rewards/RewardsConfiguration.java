package network.assay.oracle.node.rewards;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.contracts.client.reports.Distributor;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.telemetry.score.HourScores;
import network.assay.contracts.service.rewards.WeeklyRewards;
import network.assay.contracts.service.stats.PublishedScores;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.chain.ChainException;
import network.assay.oracle.node.engine.OracleEngine;
import network.assay.oracle.node.telemetry.Archive;
import network.assay.oracle.node.telemetry.TelemetryParts;
import network.assay.oracle.report.telemetry.QuorumSigner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

/** Runs the {@link RewardPublisher} on a node that takes part in telemetry. */
@Configuration(proxyBeanMethods = false)
public class RewardsConfiguration implements SchedulingConfigurer {
  private static final Logger LOG = LoggerFactory.getLogger(RewardsConfiguration.class);
  private static final long ROUND_MIN_MS = 500;
  private static final long ROUND_MS = 60_000;
  private static final long TURN_MIN_S = 3;

  private final Chain chain;
  private final WeeklyRewards rewards;
  private final RewardPublisher publisher;
  private final Duration round;
  private final Map<Distributor.Source, String> lastFailures = new ConcurrentHashMap<>();

  RewardsConfiguration(
      TelemetryParts parts, OracleEngine engine, Archive archive, QuorumSigner signer) {
    Chain followed = engine.inside().parts().chain();
    this.chain = followed;
    this.round =
        Duration.ofMillis(Math.max(ROUND_MIN_MS, parts.reports().schedule().scaleMs(ROUND_MS)));
    this.rewards =
        new WeeklyRewards(parts.contracts(), parts.ledger(), root -> scores(archive, root));
    this.publisher =
        new RewardPublisher(
            new RewardPublisher.Parts(
                engine.address(),
                Math.max(TURN_MIN_S, 3 * round.toSeconds()),
                parts.reports().domain(),
                rewards,
                () -> followed.committee(followed.currentEpoch()),
                signer::collect,
                (purpose, intent) -> {
                  if (parts.gasAllowance().closed().isPresent()) {
                    throw new IllegalStateException("This oracle's account is short of gas.");
                  }
                  parts.sender().send(purpose, intent);
                }));
  }

  private static HourScores scores(Archive archive, Bytes32 root) {
    return PublishedScores.fetch(archive, root)
        .orElseThrow(
            () -> new ProtocolException("INPUT_UNAVAILABLE", "the scores " + root, "none"));
  }

  @Override
  public void configureTasks(ScheduledTaskRegistrar tasks) {
    tasks.addFixedDelayTask(() -> rewards.calls().distributors().forEach(this::attempt), round);
  }

  /** The next round tries again, so a failure is only logged, and only when its cause changes. */
  private void attempt(Distributor distributor) {
    try {
      publisher.step(distributor, chain.head().timestampS());
      lastFailures.remove(distributor.source());
    } catch (ChainException | RpcException e) {
      LOG.debug("Rewards wait for the chain: {}", e.getMessage());
    } catch (RuntimeException e) {
      String cause = String.valueOf(e.getMessage());
      if (!cause.equals(lastFailures.put(distributor.source(), cause))) {
        LOG.warn("A reward root was not published and will be retried: {}", cause);
      }
    }
  }
}
