package network.assay.testchain.bench.busy.roles;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.testchain.bench.busy.standin.StandInEngine;
import network.assay.testchain.bench.busy.standin.StandInReference;
import network.assay.testchain.bench.busy.standin.WordCheckpoint;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.Parallel;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.TestChain;
import tools.jackson.databind.JsonNode;

/** A network of separate processes, set up as in docs/operate/independent.md. */
public final class Testnet implements AutoCloseable {
  private static final int ORACLES = 4;

  private final Path folder;
  private final Deque<Runnable> closers = new ConcurrentLinkedDeque<>();
  private final List<OracleRole> oracles = new ArrayList<>();
  private final List<OracleRole> panel = new ArrayList<>();
  private final List<AgentRole> agents = new ArrayList<>();
  private final List<ProxyRole> proxies = new ArrayList<>();
  private final CoordinatorRole coordinator;
  private final ProtocolTeam team;

  /**
   * What differs between networks.
   *
   * @param panelNodes with none, the deployer is the appeal panel
   * @param chain starts the chain in a folder, and gives the deployer its money
   */
  public record Layout(
      int devices, int proxies, int panelNodes, BiFunction<Path, Address, TestChain> chain) {}

  /** A network without panel nodes, on a chain with a block every second. */
  public Testnet(Path folder, int deviceCount, int proxyCount, Progress progress)
      throws IOException {
    this(
        folder,
        new Layout(
            deviceCount,
            proxyCount,
            0,
            (at, funder) -> TestChain.start(TestChain.Kind.ANVIL, at, funder)),
        progress);
  }

  /** Deploys the contracts, and lists the model. */
  public Testnet(Path folder, Layout layout, Progress progress) throws IOException {
    this.folder = folder;
    // Under root, PostgreSQL runs as another user, who must reach its data.
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    try {
      coordinator =
          new CoordinatorRole(
              process("coordinator"), LoopbackPorts.reserveRange(CoordinatorRole.PORTS));
      createRoles(layout);
      progress.say("Deploying the testnet template in " + folder + ".");
      team = deploy(layout);
      closers.push(team::close);
      team.list(WordCheckpoint.create(folder.resolve("models")));
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private void createRoles(Layout layout) throws IOException {
    for (int i = 0; i < ORACLES; i++) {
      var _ = addOracle();
    }
    for (int i = 0; i < layout.panelNodes(); i++) {
      panel.add(oracle("panel-" + i));
    }
    for (int i = 0; i < layout.devices(); i++) {
      StandInEngine engine = new StandInEngine();
      closers.push(engine::close);
      agents.add(new AgentRole(process("agent-" + i), engine, LoopbackPorts.reserve()));
    }
    for (int i = 0; i < layout.proxies(); i++) {
      proxies.add(new ProxyRole(process("proxy-" + i), LoopbackPorts.reserve()));
    }
  }

  /** Starts one more proxy, after {@link #startRoles}. */
  public ProxyRole startProxy() throws IOException {
    ProxyRole proxy = new ProxyRole(process("proxy-" + proxies.size()), LoopbackPorts.reserve());
    proxies.add(proxy);
    proxy.start(team, coordinator);
    return proxy;
  }

  public OracleRole addOracle() throws IOException {
    oracles.add(oracle("oracle-" + oracles.size()));
    return oracles.getLast();
  }

  private OracleRole oracle(String name) throws IOException {
    StandInReference reference = new StandInReference();
    closers.push(reference::close);
    return new OracleRole(process(name), reference, LoopbackPorts.reserveRange(OracleRole.PORTS));
  }

  public RoleProcess process(String name) throws IOException {
    RoleProcess process = new RoleProcess(folder, name);
    closers.push(process::close);
    return process;
  }

  private ProtocolTeam deploy(Layout layout) throws IOException {
    Secp256k1.PrivateKey deployer = KeyFiles.random();
    TestChain chain = layout.chain().apply(folder.resolve("chain"), deployer.address());
    closers.addLast(chain::close);
    List<JsonNode> committee = oracles.stream().map(OracleRole::createKeys).toList();
    List<String> seats =
        panel.isEmpty()
            ? List.of("deployer")
            : panel.stream().map(OracleRole::createPanelKeys).toList();
    return new ProtocolTeam(process("team"), deployer, chain, committee, seats, coordinator.url());
  }

  /** Returns once every device sells at the tier {@code full}, and every proxy listens. */
  public void startRoles(Progress progress) {
    progress.say("Starting the roles, and waiting for offers at the tier full.");
    List<Runnable> operators = new ArrayList<>();
    operators.add(() -> coordinator.start(team));
    oracles.forEach(oracle -> operators.add(() -> oracle.start(team)));
    panel.forEach(node -> operators.add(() -> node.startOnPanel(team)));
    runTogether(operators);
    List<Runnable> users = new ArrayList<>();
    agents.forEach(agent -> users.add(() -> agent.start(team, coordinator)));
    proxies.forEach(proxy -> users.add(() -> proxy.start(team, coordinator)));
    runTogether(users);
  }

  public static void stop(List<? extends Team> teams) {
    runTogether(teams.stream().<Runnable>map(team -> team::stop).toList());
  }

  private static void runTogether(List<Runnable> tasks) {
    var _ = Parallel.all(tasks.stream().map(task -> Executors.callable(task, true)).toList());
  }

  /** The first device's, as the coordinator lists it. */
  public JsonNode offer() {
    return coordinator
        .offerAtFull(agents.getFirst().process().account("device.key"))
        .orElseThrow(() -> new DevnetException("The device has withdrawn its offer."));
  }

  public ProtocolTeam team() {
    return team;
  }

  public CoordinatorRole coordinator() {
    return coordinator;
  }

  public List<OracleRole> oracles() {
    return oracles;
  }

  public List<OracleRole> panel() {
    return panel;
  }

  public List<AgentRole> agents() {
    return agents;
  }

  public List<ProxyRole> proxies() {
    return proxies;
  }

  @Override
  public void close() {
    closers.forEach(Runnable::run);
  }
}
