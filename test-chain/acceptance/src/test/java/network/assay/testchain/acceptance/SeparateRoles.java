package network.assay.testchain.acceptance;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import network.assay.oracle.node.app.OracleNode;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.DevnetLayout;

/**
 * The roles of a prepared development network as operators run them, each a process of its own; but
 * the oracles live here.
 */
final class SeparateRoles implements AutoCloseable {
  private final DevnetLayout layout;
  private final List<OracleNode> oracles = new ArrayList<>();
  private final List<Role> agents = new ArrayList<>();
  private final Role coordinator;

  /** Starts the coordinator and all oracles. */
  SeparateRoles(Devnet devnet) throws IOException {
    this(devnet, List::of);
  }

  /** Starts the coordinator with additional JVM options, and all oracles. */
  SeparateRoles(Devnet devnet, Supplier<List<String>> jvmOptions) throws IOException {
    this.layout = devnet.layout();

    this.coordinator =
        new Role(
            "network.assay.coordinator.app.CoordinatorCommand",
            "coordinator",
            layout.coordinatorConfig(),
            jvmOptions);
    try {
      for (int i = 0; i < devnet.oracleCount(); i++) {
        oracles.add(OracleNode.start(OracleConfig.read(layout.oracleConfig(i), Map.of())));
      }
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Starts a provider's agent. */
  Role agent(String name) throws IOException {
    return agent(name, List::of);
  }

  Role agent(String name, Supplier<List<String>> jvmOptions) throws IOException {
    Role agent =
        new Role(
            "network.assay.agent.app.AgentCommand", "agent", layout.agentConfig(name), jvmOptions);
    agents.add(agent);
    return agent;
  }

  Role coordinator() {
    return coordinator;
  }

  List<OracleNode> oracles() {
    return List.copyOf(oracles);
  }

  @Override
  public void close() {
    agents.forEach(Role::close);
    coordinator.close();
    oracles.forEach(OracleNode::close);
  }
}
