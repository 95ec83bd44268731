package network.assay.testchain.acceptance;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.DevnetLayout;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Changes the configuration files of a prepared network before its roles start. */
public final class RoleSettings {
  private RoleSettings() {}

  /**
   * Gives every role these endpoints, and timeouts that allow for a chain that stalls. The test's
   * own endpoint stays.
   */
  static void useUnreliable(Devnet devnet, List<URI> endpoints) {
    DevnetLayout layout = devnet.layout();
    set(
        layout.coordinatorConfig(),
        Map.of(
            "rpcUrls", endpoints,
            "pollIntervalMs", 250,
            "acceptWindowS", 45,
            "runWindowS", 180,
            "reportWindowS", 180));
    for (int i = 0; i < devnet.oracleCount(); i++) {
      set(layout.oracleConfig(i), Map.of("rpcUrls", endpoints, "observationTimeoutMs", 10_000));
    }
    devnet
        .providers()
        .forEach(agent -> set(layout.agentConfig(agent.name()), Map.of("rpc", endpoints)));
  }

  /** A development network's coordinator polls more often, which a long story pays for. */
  static void pollAsByDefault(Devnet devnet) {
    set(devnet.layout().coordinatorConfig(), Map.of("pollIntervalMs", 250));
  }

  public static void set(Path file, Map<String, Object> settings) {
    JsonMapper json = JsonMapper.shared();
    ObjectNode config = (ObjectNode) json.readTree(file);
    settings.forEach((key, value) -> config.set(key, json.valueToTree(value)));
    json.writeValue(file, config);
  }
}
