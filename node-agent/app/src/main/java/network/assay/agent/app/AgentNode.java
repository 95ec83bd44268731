package network.assay.agent.app;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import network.assay.agent.app.inference.EngineOpener;
import network.assay.agent.app.inference.InferenceService;
import network.assay.agent.app.link.Endpoint;
import network.assay.agent.engines.Engines;
import network.assay.agent.execute.Gpu;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.Tee;
import network.assay.agent.gpu.GpuDiscovery;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.spring.ServiceApplication;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * A running agent. Several can run in one process, because an agent has no static state, does no
 * component scan, and leaves the logging configuration unchanged.
 */
public final class AgentNode implements AutoCloseable {
  private final ConfigurableApplicationContext context;

  private AgentNode(ConfigurableApplicationContext context) {
    this.context = context;
  }

  /**
   * Starts an agent, which registers and stakes if needed, resumes jobs and publishes offers.
   *
   * @throws ServiceStartException with the reason in one sentence
   */
  public static AgentNode start(LoadedAgent config) {
    return start(config, ports -> ports);
  }

  /**
   * Starts an agent with wrapped or replaced dependencies, such as the workload runtime.
   *
   * @param ports receives the real dependencies and returns the ones to use
   */
  public static AgentNode start(LoadedAgent config, UnaryOperator<Ports> ports) {
    return start(config, ports, AgentNode::openEngine);
  }

  public static AgentNode start(
      LoadedAgent config,
      UnaryOperator<Ports> ports,
      BiFunction<LocalModel, EngineOptions, Engine> engines) {
    return start(config, config.settings()::oracleEndpoints, ports, engines, GpuDiscovery::open);
  }

  /** Starts an agent that uses the given GPUs instead of discovering this machine's GPUs. */
  public static AgentNode startOn(Gpu gpu, LoadedAgent config) {
    return start(
        config,
        config.settings()::oracleEndpoints,
        ports -> ports,
        AgentNode::openEngine,
        () -> gpu);
  }

  /**
   * Starts an agent that tracks changes of the oracles' addresses.
   *
   * @param oracles supplies the oracles' current endpoints; polled every few seconds
   */
  static AgentNode start(
      LoadedAgent config,
      Supplier<Map<Address, Endpoint>> oracles,
      UnaryOperator<Ports> ports,
      BiFunction<LocalModel, EngineOptions, Engine> engines,
      AgentConfiguration.GpuSource gpus) {
    AgentSettings settings = config.settings();
    AgentConfiguration.OracleBook book = oracles::get;
    AgentConfiguration.PortsWrapper wrapper = ports::apply;
    EngineOpener opener = engines::apply;
    var application =
        new ServiceApplication(
            "agent",
            AgentConfiguration.class,
            InferenceConfiguration.class,
            TelemetryConfiguration.class,
            DemandConfiguration.class,
            AgentController.class,
            AgentMetrics.class,
            Maintenance.class);
    List.of(config, settings, book, wrapper, opener, gpus).forEach(application::singleton);
    application.listen("127.0.0.1", settings.healthPort()).management(settings.managementListen());
    return new AgentNode(application.run());
  }

  /** Opens an inference engine for the model, and tests that its output is accurate enough. */
  public static Engine openEngine(LocalModel model, EngineOptions options) {
    return Engines.qualified(model, options);
  }

  /** Returns the loopback port that serves {@code /health} and {@code /status}. */
  public int healthPort() {
    return ServiceApplication.port(context);
  }

  public AgentStatus status() {
    var inference = context.getBeanProvider(InferenceService.class).stream().findFirst();
    return context.getBean(AgentService.class).status(inference.map(InferenceService::status));
  }

  InferenceService inference() {
    return context.getBean(InferenceService.class);
  }

  public Tee tee() {
    return context.getBean(Tee.class);
  }

  /** Withdraws all offers and waits for running inference requests. Jobs and rentals continue. */
  public void drain(Duration timeout) throws InterruptedException {
    context.getBean(SalesGate.class).closeForShutdown();
    for (InferenceService inference : context.getBeanProvider(InferenceService.class)) {
      inference.awaitAnswers(timeout);
    }
  }

  /** Stops the agent. Unfinished jobs resume at the next start with the same data folder. */
  @Override
  public void close() {
    context.close();
  }
}
