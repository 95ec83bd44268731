package network.assay.coordinator.app;

import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import network.assay.coordinator.app.agents.OracleTarget;
import network.assay.coordinator.app.flow.TestDatabase;
import tools.jackson.databind.json.JsonMapper;

/** Coordinator settings on free loopback ports, bound from environment variables. */
public final class TestConfig {
  private static final String PREFIX = "ASSAY_COORDINATOR_";

  private final Map<String, String> variables = new HashMap<>();
  private final Path dataFolder;

  public TestConfig(URI rpcUrl, Path dataFolder) {
    this.dataFolder = dataFolder;
    with("RPC_URLS", json(List.of(rpcUrl)));
    with("DEPLOYMENT_FILE", dataFolder.resolveSibling("unused.json"));
    with("DATA_FOLDER", dataFolder);
    with("HTTP_PORT", 0);
    with("GRPC_PORT", 0);
    with("POLL_INTERVAL_MS", 100);
    with("WEBHOOKS_TO_PRIVATE_HOSTS", true);
    with("CALLBACK_GAS_MAX", 500_000);
  }

  /** Sets the variable with this name after its prefix. */
  public TestConfig with(String name, Object value) {
    variables.put(PREFIX + name, value.toString());
    return this;
  }

  TestConfig withOracles(List<OracleTarget> oracles) {
    return with(
        "ORACLES",
        json(
            oracles.stream()
                .map(o -> Map.of("target", o.target(), "pin", o.pin().hex()))
                .toList()));
  }

  TestConfig withDatabase(String url, Path passwordFile) {
    return with("DATABASE_URL", url).with("DATABASE_PASSWORD_FILE", passwordFile);
  }

  /** Saves the start of a database server, and the migrations. */
  TestConfig onSharedServer() {
    return withDatabase(TestDatabase.urlFor(dataFolder), TestDatabase.passwordFile());
  }

  public CoordinatorConfig build() {
    return CoordinatorConfig.read(dataFolder.resolve("no-such-file.json"), variables);
  }

  private static String json(Object value) {
    return JsonMapper.shared().writeValueAsString(value);
  }
}
