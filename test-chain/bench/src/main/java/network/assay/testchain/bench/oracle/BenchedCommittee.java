package network.assay.testchain.bench.oracle;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.contracts.service.NodeCertificate;
import network.assay.oracle.node.chain.FollowedChain;
import network.assay.oracle.node.config.OracleConfig.Listen;
import network.assay.oracle.node.engine.OracleEngine;
import network.assay.oracle.node.engine.OracleParts;
import network.assay.oracle.node.peer.PeerLinks.Endpoint;
import network.assay.oracle.node.peer.PinnedTls;
import network.assay.oracle.report.Timings;
import network.assay.testchain.bench.gas.GasChain;
import network.assay.testchain.bench.report.Sleep;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.TestChain;

/**
 * The contracts on a private Anvil, and a committee of complete oracle nodes in this process. Each
 * node uses gRPC with mutual TLS, has its own database, and accesses the chain itself.
 */
final class BenchedCommittee implements AutoCloseable {
  private static final int EPOCH = 1;
  private static final long BLOCK_GAS = 300_000_000;
  private static final long START_MS_MAX = 120_000;

  /** The largest committee that can share two cores and still use the default timeouts. */
  private static final int STANDARD_N_MAX = 13;

  private record Member(Secp256k1.PrivateKey key, NodeCertificate tls, int port) {
    static Member of(int index) {
      return new Member(
          OpenedJobs.key("oracle " + index), NodeCertificate.generate(), LoopbackPorts.reserve());
    }
  }

  private final Path folder;
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final List<Member> members = new ArrayList<>();
  private final List<OracleEngine> engines = new ArrayList<>();
  private final List<SqliteStore> stores = new ArrayList<>();
  private final Set<Long> settled = new HashSet<>();
  private final TestChain anvil;
  private final GasChain chain;
  private final RpcEndpoints rpc;
  private final AssayContracts contracts;

  /**
   * Starts a chain that mines each transaction instantly, and deploys the contracts.
   *
   * @param n the size of the committee, 3f+1
   */
  BenchedCommittee(Path folder, int n) {
    this.folder = folder;
    for (int i = 0; i < n; i++) {
      members.add(Member.of(i));
    }
    Secp256k1.PrivateKey deployer = OpenedJobs.key("deployer");
    anvil = opened(TestChain.startUnsaved(folder, deployer.address()));
    chain = new GasChain(anvil.rpc(), opened(HttpClient.newHttpClient()));
    var _ = chain.ask("evm_setBlockGasLimit", "0x" + Long.toHexString(BLOCK_GAS));
    rpc = opened(RpcEndpoints.open(RpcConfig.of(List.of(anvil.rpc()), TestChain.CHAIN_ID)));
    contracts = GasChain.deploy(rpc, deployer, folder, plan(deployer));
  }

  private <T extends AutoCloseable> T opened(T part) {
    opened.push(part);
    return part;
  }

  private TransactionSender sender(Secp256k1.PrivateKey key, SqliteStore store) {
    return new TransactionSender(
        rpc, KeySigner.of(key), store, SenderConfig.standard(), AssayErrors.reasons());
  }

  private DeploymentPlan plan(Secp256k1.PrivateKey governor) {
    return new DeploymentPlan(
        Optional.empty(),
        governor.address(),
        Address.ZERO,
        OpenedJobs.key("treasury").address(),
        members.stream().map(m -> m.key().address()).toList(),
        members.stream().map(m -> m.tls().pin()).toList(),
        86_400,
        MarketParams.development());
  }

  GasChain chain() {
    return chain;
  }

  AssayContracts contracts() {
    return contracts;
  }

  String chainVersion() {
    return anvil.version();
  }

  long chainCpuNs() {
    return ProcessHandle.of(anvil.pid())
        .flatMap(process -> process.info().totalCpuDuration())
        .orElseThrow(() -> new DevnetException("the chain has ended"))
        .toNanos();
  }

  /** Starts {@code alive} nodes, mines a block every second, and waits for the nodes to connect. */
  void start(int alive) {
    for (int i = 0; i < alive; i++) {
      var _ =
          chain.ask(
              "anvil_setBalance", members.get(i).key().address().hex(), "0x" + "f".repeat(24));
      engines.add(start(members.get(i), folder.resolve("oracle-" + i + ".db")));
    }
    var _ = chain.ask("evm_setIntervalMining", 1);
    long until = System.nanoTime() + START_MS_MAX * 1_000_000;
    while (!engines.stream().allMatch(engine -> isReady(engine, alive))) {
      if (System.nanoTime() > until) {
        throw new DevnetException("not every node was ready within " + START_MS_MAX + " ms");
      }
      Sleep.millis(50);
    }
  }

  private boolean isReady(OracleEngine engine, int alive) {
    long head = GasChain.number(chain.ask("eth_blockNumber"));
    var status = engine.status();
    return status.getPeersConnected() == alive - 1 && status.getChainBlock() >= head - 1;
  }

  private OracleEngine start(Member member, Path file) {
    Deployment at = contracts.deployment();
    SqliteStore store = SqliteStore.open(file);
    stores.add(store);
    ExecutorService calls = opened(Executors.newVirtualThreadPerTaskExecutor());
    Map<Address, Endpoint> peers = new TreeMap<>();
    members.forEach(m -> peers.put(m.key().address(), new Endpoint("127.0.0.1", m.port())));
    try {
      return opened(
          OracleEngine.start(
              new OracleParts(
                  KeySigner.of(member.key()),
                  store,
                  new FollowedChain(
                      new AssayContracts(rpc, at),
                      store,
                      rpc,
                      sender(member.key(), store),
                      1,
                      Optional::empty),
                  evidence -> {
                    throw new IllegalStateException("no evidence is sent here");
                  },
                  Optional.empty(),
                  new PinnedTls(member.tls(), calls),
                  peers,
                  new Listen("127.0.0.1", LoopbackPorts.reserve()),
                  new Listen("127.0.0.1", member.port()),
                  10_000,
                  timings(),
                  1,
                  3_600,
                  List.of())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns whether the committee is so large that sharing one machine slows it greatly. */
  boolean isCrowded() {
    return n() > STANDARD_N_MAX;
  }

  /**
   * Returns the consensus timeouts, which are longer for a large committee. A job that times out
   * would need a new verdict, and this benchmark submits each verdict only once.
   */
  private Timings timings() {
    return isCrowded()
        ? new Timings(20_000, 60_000, 5_000, 60_000, 600_000, 5_000, 20_000, 500)
        : Timings.defaults();
  }

  /** Stops the last {@code count} running nodes without notifying the others. */
  void kill(int count) {
    for (int i = 0; i < count; i++) {
      engines.removeLast().close();
    }
  }

  List<OracleEngine> engines() {
    return engines;
  }

  /** Starts watching for new reports on chain. Only one watch may be open at a time. */
  ReportWatch watch() {
    return new ReportWatch(chain, contracts, settled);
  }

  SqliteStore store(int index) {
    return stores.get(index);
  }

  int n() {
    return members.size();
  }

  int quorum() {
    return 2 * ((n() - 1) / 3) + 1;
  }

  long epoch() {
    return EPOCH;
  }

  @Override
  public void close() {
    while (!opened.isEmpty()) {
      try {
        opened.pop().close();
      } catch (Exception e) {
        throw new DevnetException("while stopping: " + e.getMessage(), e);
      }
    }
  }
}
