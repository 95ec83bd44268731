package network.assay.testchain.bench.year;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.testchain.bench.busy.roles.LocalHttp;
import network.assay.testchain.bench.busy.roles.OracleRole;
import network.assay.testchain.bench.busy.roles.RoleProcess;
import network.assay.testchain.bench.busy.roles.Testnet;
import network.assay.testchain.bench.gateway.CpuTimes;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.TestChain;
import network.assay.testchain.devnet.Waiting;

/** The roles of {@code network init}, each with a counted endpoint. */
final class YearNetwork implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(10);

  /** As in the Prometheus of {@code network init}. */
  private static final Duration SCRAPE_INTERVAL = Duration.ofSeconds(15);

  /** Linux counts the CPU time of ended children in these ticks. */
  private static final long TICK_US = 10_000;

  private final Duration window;
  private final Progress progress;
  private final Testnet testnet;
  private final Anvil anvil;
  private final Miner miner;
  private final OldChain oldChain;
  private final Map<String, CountedEndpoint> endpoints = new TreeMap<>();
  private final Map<String, Integer> managementPorts = new TreeMap<>();

  YearNetwork(Path folder, int panelNodes, Duration window, Progress progress) throws IOException {
    this.window = window;
    this.progress = progress;
    testnet =
        new Testnet(
            folder, new Testnet.Layout(1, 0, panelNodes, TestChain::startUnsaved), progress);
    anvil = new Anvil(testnet.team().chain().rpc());
    miner = new Miner(anvil);
    oldChain = new OldChain(anvil);
  }

  void start() {
    miner.every(Miner.FAST);
    connect(coordinator(), "coordinator", "rpcUrls", oldChain);
    // The other roles are never restarted, so no blocks can be inserted behind their checkpoints.
    OldChain youngChain = new OldChain(anvil);
    oracles().forEach(oracle -> connect(oracle, "oracle", "rpcUrls", youngChain));
    connect(agent(), "agent", "rpc", youngChain);
    testnet.startRoles(progress);
    // A first scrape loads many classes.
    managementPorts.values().forEach(YearNetwork::scrape);
    // Its free gas for one wallet is a share of its ETH, and must cover all simultaneous sessions.
    anvil.giveGas(coordinator().account("data/coordinator.key"));
  }

  private void connect(RoleProcess process, String role, String rpcKey, OldChain chain) {
    CountedEndpoint endpoint = endpoint(chain);
    int port = LoopbackPorts.reserve();
    endpoints.put(process.name(), endpoint);
    managementPorts.put(process.name(), port);
    process.beforeStart(() ->
        process.editConfig(
            role + ".json",
            config -> {
              config.putArray(rpcKey).add(endpoint.url().toString());
              config.put("managementListen", "127.0.0.1:" + port);
            }));
  }

  CountedEndpoint endpoint(OldChain chain) {
    return new CountedEndpoint(anvil, chain, contracts().deployment().deployBlock());
  }

  /** Waits for one window, in which only the monitoring calls the roles. */
  Usage observe() {
    miner.awaitRegular();
    Usage before = usage();
    Instant end = Instant.now().plus(window);
    for (Instant next = Instant.now(); next.isBefore(end); next = next.plus(SCRAPE_INTERVAL)) {
      pauseUntil(next);
      managementPorts.values().forEach(YearNetwork::scrape);
    }
    pauseUntil(end);
    return usage().since(before);
  }

  private static void pauseUntil(Instant time) {
    Waiting.pause(Duration.between(Instant.now(), time));
  }

  /** A role that has ended would cost nothing, so it fails the run. */
  private static void scrape(int port) {
    for (String path : List.of("/actuator/health/liveness", "/actuator/prometheus")) {
      if (LocalHttp.get(port, path).isEmpty()) {
        throw new DevnetException("The role at port %d does not serve %s.".formatted(port, path));
      }
    }
  }

  private Usage usage() {
    Map<String, Long> calls = new TreeMap<>();
    endpoints.forEach((role, endpoint) -> calls.put(role, endpoint.calls()));
    return new Usage(
        Duration.ofNanos(System.nanoTime()),
        calls,
        endpoints.values().stream().mapToLong(CountedEndpoint::searches).sum(),
        cpuUs(coordinator()) + oracles().stream().mapToLong(YearNetwork::cpuUs).sum());
  }

  /**
   * With the role's children. PostgreSQL's parallel workers end with their query, and count too.
   */
  static long cpuUs(RoleProcess role) {
    return CpuTimes.totalUs(role.handle())
        + role.handle().children().mapToLong(YearNetwork::endedChildrenUs).sum();
  }

  private static long endedChildrenUs(ProcessHandle process) {
    try {
      String stat = Files.readString(Path.of("/proc/" + process.pid(), "stat"));
      // After the program's name, cutime and cstime are the 14th and 15th fields.
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      return (Long.parseLong(fields[13]) + Long.parseLong(fields[14])) * TICK_US;
    } catch (IOException _) {
      return 0;
    }
  }

  /** Stops the blocks, and waits until the coordinator has read them all. */
  void pauseAtHead() {
    miner.pause();
    long head = oldChain.head();
    try (CoordinatorDatabase database = database()) {
      Waiting.until(
          "the coordinator to reach block " + head,
          TIMEOUT,
          () -> database.followedBlock() >= head);
    }
  }

  /** The body of a successful response of the coordinator. */
  String get(String path) {
    return LocalHttp.send(LocalHttp.request(port(), path).timeout(TIMEOUT).build())
        .orElseThrow(() -> new DevnetException("The coordinator failed to serve " + path + "."));
  }

  /** From the coordinator's metrics, because its list ends at 500 offers. */
  long offerCount() {
    int port = Objects.requireNonNull(managementPorts.get(coordinator().name()));
    return LocalHttp.get(port, "/actuator/prometheus")
        .orElse("")
        .lines()
        .filter(line -> line.startsWith("assay_coordinator_model_offers{"))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  CoordinatorDatabase database() {
    return new CoordinatorDatabase(coordinator().folder().resolve("data/postgres"));
  }

  /** The coordinator's HTTP port. */
  int port() {
    return testnet.coordinator().port();
  }

  RoleProcess coordinator() {
    return testnet.coordinator().process();
  }

  CountedEndpoint coordinatorEndpoint() {
    return Objects.requireNonNull(endpoints.get(coordinator().name()));
  }

  RoleProcess agent() {
    return testnet.agents().getFirst().process();
  }

  private List<RoleProcess> oracles() {
    return Stream.concat(testnet.oracles().stream(), testnet.panel().stream())
        .map(OracleRole::process)
        .toList();
  }

  AssayContracts contracts() {
    return testnet.team().contracts();
  }

  Testnet testnet() {
    return testnet;
  }

  Anvil anvil() {
    return anvil;
  }

  Miner miner() {
    return miner;
  }

  /** The chain as the coordinator sees it. */
  OldChain oldChain() {
    return oldChain;
  }

  @Override
  public void close() {
    miner.close();
    testnet.close();
    endpoints.values().forEach(CountedEndpoint::close);
  }
}
