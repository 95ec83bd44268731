package network.assay.coordinator.app;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.service.config.ConfigLoader;
import network.assay.coordinator.app.agents.OracleEntry;
import network.assay.coordinator.app.api.HttpLimits;
import network.assay.coordinator.app.clusters.ClustersConfig;
import network.assay.coordinator.app.gas.AllowanceConfig;
import network.assay.coordinator.app.keys.ApiKeysConfig;
import network.assay.coordinator.app.services.ServicesConfig;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The settings of coordinator.json, which {@code ASSAY_COORDINATOR_*} variables override.
 * docs/reference/configuration.md describes each key.
 */
@ConfigurationProperties("assay.coordinator")
public record CoordinatorConfig(
    List<URI> rpcUrls,
    Path deploymentFile,
    Path dataFolder,
    Optional<Path> keyFile,
    Optional<Path> keyPasswordFile,
    Optional<String> databaseUrl,
    @DefaultValue("assay") String databaseUser,
    Optional<Path> databasePasswordFile,
    @DefaultValue("127.0.0.1") String httpHost,
    @DefaultValue("8480") int httpPort,
    @DefaultValue("127.0.0.1") String grpcHost,
    @DefaultValue("8481") int grpcPort,
    // When absent, replicas use the address that PostgreSQL sees: host(inet_client_addr()).
    Optional<String> replicaHost,
    Optional<String> managementListen,
    Optional<String> network,
    @DefaultValue List<OracleEntry> oracles,
    @DefaultValue("900") long orderWindowS,
    @DefaultValue("60") long acceptWindowS,
    @DefaultValue("600") long runWindowS,
    @DefaultValue("600") long reportWindowS,
    @DefaultValue("250") long pollIntervalMs,
    @DefaultValue("false") boolean webhooksToPrivateHosts,
    @DefaultValue("0") long callbackGasMax,
    @DefaultValue ObjectsConfig objects,
    @DefaultValue("2592000") long deleteAfterS,
    @DefaultValue("7776000") long historyRetentionS,
    @DefaultValue("0") long sessionDepositMin,
    Optional<String> containerImage,
    @DefaultValue("20000000") long complaintBondsMax,
    @DefaultValue List<String> walletFactories,
    @DefaultValue("200") long withdrawalsPerDay,
    Optional<AllowanceConfig> gasAllowance,
    Optional<ApiKeysConfig> apiKeys,
    Optional<Integer> faucetPerHour,
    Optional<Long> receiptRetentionS,
    @DefaultValue HttpLimits limits,
    Optional<ServicesConfig> services,
    Optional<ClustersConfig> clusters) {
  private static final int PORT_MAX = 65_535;

  /** Records of sent transactions prevent duplicates, so they must outlive every retry. */
  private static final long HISTORY_RETENTION_MIN_S = Duration.ofDays(7).toSeconds();

  public CoordinatorConfig {
    requireAtMost("httpPort", httpPort, PORT_MAX);
    requireAtMost("grpcPort", grpcPort, PORT_MAX);
    requireAtLeast("httpPort", httpPort, 0);
    requireAtLeast("grpcPort", grpcPort, 0);
    requireAtLeast("orderWindowS", orderWindowS, 0);
    requireAtLeast("acceptWindowS", acceptWindowS, 0);
    requireAtLeast("runWindowS", runWindowS, 0);
    requireAtLeast("reportWindowS", reportWindowS, 0);
    requireAtLeast("pollIntervalMs", pollIntervalMs, 1);
    requireAtLeast("callbackGasMax", callbackGasMax, 0);
    requireAtLeast("deleteAfterS", deleteAfterS, 0);
    requireAtLeast("historyRetentionS", historyRetentionS, HISTORY_RETENTION_MIN_S);
    receiptRetentionS.ifPresent(
        seconds -> requireAtLeast("receiptRetentionS", seconds, Duration.ofDays(2).toSeconds()));
    requireAtLeast("sessionDepositMin", sessionDepositMin, 0);
    requireAtLeast("complaintBondsMax", complaintBondsMax, 0);
    requireAtLeast("withdrawalsPerDay", withdrawalsPerDay, 0);
    faucetPerHour.ifPresent(count -> requireAtLeast("faucetPerHour", count, 0));
  }

  /** Loads the file and applies the variables. Throws {@code ConfigProblem} for a bad setting. */
  public static CoordinatorConfig read(Path file, Map<String, String> environment) {
    return ConfigLoader.load(file, environment, CoordinatorConfig.class);
  }

  Duration pollInterval() {
    return Duration.ofMillis(pollIntervalMs);
  }

  private static void requireAtLeast(String key, long value, long min) {
    if (value < min) {
      throw new IllegalArgumentException("'%s' must be at least %d.".formatted(key, min));
    }
  }

  static void requireAtMost(String key, long value, long max) {
    if (value > max) {
      throw new IllegalArgumentException("'%s' must be at most %d.".formatted(key, max));
    }
  }
}
