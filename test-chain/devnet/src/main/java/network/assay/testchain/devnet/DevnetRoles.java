package network.assay.testchain.devnet;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import network.assay.agent.app.AgentNode;
import network.assay.agent.app.AgentSettings;
import network.assay.agent.app.LoadedAgent;
import network.assay.agent.app.inference.EngineOpener;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.coordinator.app.CoordinatorConfig;
import network.assay.coordinator.app.CoordinatorNode;
import network.assay.oracle.audit.AuditorFactory;
import network.assay.oracle.node.app.OracleNode;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.inference.engines.ModelLoader;

/** Starts and stops a development network's coordinator, oracles and agents in this process. */
final class DevnetRoles {
  private final DevnetLayout layout;
  private final RunningParts parts;
  private final ModelLoads loads;
  private final Map<String, AgentNode> agents = new LinkedHashMap<>();
  private final Map<Integer, OracleNode> oracles = new LinkedHashMap<>();
  private ModelLoader.Opener auditors = AuditorFactory::open;
  private volatile Optional<CoordinatorNode> coordinator = Optional.empty();

  DevnetRoles(DevnetLayout layout, RunningParts parts, ModelLoads loads) {
    this.layout = layout;
    this.parts = parts;
    this.loads = loads;
  }

  /** Starts the coordinator in this process. */
  void startCoordinator() {
    CoordinatorConfig config = CoordinatorConfig.read(layout.coordinatorConfig(), Map.of());
    coordinator = Optional.of(parts.add(CoordinatorNode.start(config)));
  }

  /** Stops the coordinator; {@link #startCoordinator} resumes from its database. */
  void stopCoordinator() {
    coordinator.ifPresent(CoordinatorNode::close);
    coordinator.ifPresent(parts::forget);
    coordinator = Optional.empty();
  }

  /** For a network whose oracles have not started yet, and will stop together. */
  void shareAuditors() {
    auditors = new SharedAuditors(auditors);
  }

  /** Starts one oracle in this process. */
  void startOracle(int index) throws IOException {
    OracleConfig config = OracleConfig.read(layout.oracleConfig(index), Map.of());
    ModelLoader.Opener tracked =
        (model, engines) ->
            loads.track(
                "oracle " + index, model.manifest().name(), () -> auditors.open(model, engines));
    OracleNode node = parts.add(OracleNode.start(config, UnaryOperator.identity(), tracked));
    synchronized (oracles) {
      oracles.put(index, node);
    }
  }

  /** Stops one oracle; {@link #startOracle} resumes from its store. */
  void stopOracle(int index) {
    OracleNode node;
    synchronized (oracles) {
      node = Objects.requireNonNull(oracles.remove(index));
    }
    node.close();
    parts.forget(node);
  }

  void startAgent(ProviderSetup provider) {
    var engines = provider.tokens().orElseGet(TokenSales::honest).engines();
    EngineOpener tracked =
        (model, options) ->
            loads.track(
                "provider " + provider.name(),
                model.manifest().name(),
                () -> engines.apply(model, options));
    LoadedAgent config = AgentSettings.load(layout.agentConfig(provider.name()), Map.of());
    AgentNode node =
        parts.add(
            provider.name().equals(DevnetSealed.PROVIDER)
                ? AgentNode.startOn(new SimulatedBoard(), config)
                : AgentNode.start(config, provider.ports(), tracked::open));
    synchronized (agents) {
      agents.put(provider.name(), node);
    }
  }

  /** Stops an agent; {@link #startAgent} resumes from its journal. */
  void stopAgent(String name) {
    AgentNode node;
    synchronized (agents) {
      node = Objects.requireNonNull(agents.remove(name), name);
    }
    node.close();
  }

  AgentNode agent(String name) {
    synchronized (agents) {
      return Optional.ofNullable(agents.get(name))
          .orElseThrow(() -> new DevnetException("no agent " + name + " runs in this process"));
    }
  }

  /** The funder's sender was started last before the roles. */
  void stopAll() {
    parts.stopUntil(part -> part instanceof TransactionSender);
    synchronized (agents) {
      agents.clear();
    }
    synchronized (oracles) {
      oracles.clear();
    }
  }
}
