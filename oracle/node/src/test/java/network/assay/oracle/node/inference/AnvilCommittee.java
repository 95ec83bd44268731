package network.assay.oracle.node.inference;

import static network.assay.oracle.node.inference.AuditCommittee.await;

import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.CourtParams;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.internal.LogArchive;
import network.assay.contracts.client.send.GasOutlook;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.client.store.Store;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.DeviceRegistration;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.WindowAck;
import network.assay.contracts.protocol.inference.Windows;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.Tls;
import network.assay.contracts.wire.OracleAuditsGrpc;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.WindowEntry;
import network.assay.contracts.wire.WindowProposal;
import network.assay.contracts.wire.WindowQuery;
import network.assay.oracle.node.chain.FollowedChain;
import network.assay.oracle.node.chain.GasAllowance;
import network.assay.oracle.node.config.OracleConfig.Listen;
import network.assay.oracle.node.engine.OracleEngine;
import network.assay.oracle.node.engine.OracleParts;
import network.assay.oracle.node.evidence.SignedWords;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.inference.market.DeployedMarket;
import network.assay.oracle.node.inference.market.Market;
import network.assay.oracle.node.inference.market.Opening;
import network.assay.oracle.node.peer.PeerLinks;
import network.assay.oracle.node.peer.PinnedTls;
import network.assay.oracle.node.store.Jdbc;
import network.assay.oracle.node.testing.AnvilJobs;
import network.assay.oracle.report.Timings;

/** Three real oracles on the real contracts. The test plays the fourth, and the provider. */
public final class AnvilCommittee {
  private static final BigInteger FUNDS = BigInteger.valueOf(1_000_000_000);
  private static final Bytes32 FOURTH_SEED = Keccak.hashUtf8("seed");

  private final List<Secp256k1.PrivateKey> keys =
      IntStream.range(0, 4).mapToObj(n -> TestDevice.key("oracle " + n)).toList();
  private final List<NodeCertificate> tls =
      Stream.generate(NodeCertificate::generate).limit(4).toList();
  private final List<Integer> peerPorts = Stream.generate(LoopbackPorts::reserve).limit(4).toList();
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final List<ManagedChannel> ingresses = new ArrayList<>();
  private final List<OracleEngine> engines = new ArrayList<>();
  private final Map<Map.Entry<Integer, Bytes32>, Bytes32> seeds = new HashMap<>();
  private final Set<Address> funded = new HashSet<>();
  public final List<FakeAuditor> auditors = Stream.generate(FakeAuditor::new).limit(3).toList();
  public final AnvilProcess anvil;
  public final InferenceCalls calls;
  private final Path folder;
  private final List<Address> lost;
  private final AnvilJobs jobs;
  private final AssayContracts contracts;
  private final TransactionSender provider;
  private int intents;

  public AnvilCommittee(Path folder) throws Exception {
    this(folder, List.of());
  }

  /** The committee of epoch 2. The keys of epoch 1 have the same addresses, and never answer. */
  public static AnvilCommittee replacingALostOne(Path folder) throws Exception {
    return new AnvilCommittee(
        folder,
        IntStream.range(0, 4).mapToObj(n -> TestDevice.key("lost " + n).address()).toList());
  }

  private AnvilCommittee(Path folder, List<Address> lost) throws Exception {
    this.folder = folder;
    this.lost = lost;
    anvil = closing(AnvilProcess.start("--block-time", "0.4"));
    List<Address> oracles = keys.stream().map(Secp256k1.PrivateKey::address).toList();
    List<Bytes32> pins = tls.stream().map(NodeCertificate::pin).toList();
    MarketParams longHold = MarketParams.development().challengedFor(600);
    List<Address> first = lost.isEmpty() ? oracles : lost;
    List<Bytes32> firstPins =
        lost.isEmpty() ? pins : lost.stream().map(_ -> NodeCertificate.generate().pin()).toList();
    jobs =
        closing(
            new AnvilJobs(anvil, folder, first, firstPins, longHold, CourtParams.development()));
    if (!lost.isEmpty()) {
      jobs.rotate(oracles, pins);
    }
    contracts = jobs.contracts();
    calls = contracts.inference();
    provider =
        closing(
            sender(
                TestDevice.key("provider"),
                closing(SqliteStore.open(folder.resolve("provider.db")))));
    provider.start();
    join();
    startOracles();
  }

  public void stopOracles() {
    ingresses.forEach(ManagedChannel::shutdownNow);
    engines.forEach(OracleEngine::close);
    ingresses.clear();
    engines.clear();
  }

  public void restartLastOracle() throws IOException {
    stopLastOracle();
    startOracle(engines.size());
  }

  /** Deletes the windows from a stopped oracle's store. */
  public void forgetWindows(int oracle) {
    try (Store store = SqliteStore.open(folder.resolve("oracle-" + oracle + ".db"))) {
      store.inTransaction(tx -> Jdbc.sql(tx, "DELETE FROM inference_window").update());
    }
  }

  public void setEth(int oracle, long eth) {
    String wei = "0x" + BigInteger.TEN.pow(18).multiply(BigInteger.valueOf(eth)).toString(16);
    anvil.ask("anvil_setBalance", keys.get(oracle).address().hex(), wei);
  }

  public void stopLastOracle() {
    ingresses.removeLast().shutdownNow();
    engines.removeLast().close();
  }

  public OracleEngine engine(int oracle) {
    return engines.get(oracle);
  }

  public void startOracles() throws IOException {
    for (int oracle : AuditCommittee.CERTIFIERS) {
      startOracle(oracle);
    }
  }

  private <T extends AutoCloseable> T closing(T resource) {
    opened.push(resource);
    return resource;
  }

  public void close() throws Exception {
    stopOracles();
    for (AutoCloseable resource : opened) {
      resource.close();
    }
  }

  private TransactionSender sender(Secp256k1.PrivateKey key, Store store) {
    if (funded.add(key.address())) {
      anvil.fund(key.address());
    }
    return new TransactionSender(
        anvil.rpc(), KeySigner.of(key), store, SenderConfig.standard(), AssayErrors.reasons());
  }

  private void startOracle(int oracle) throws IOException {
    Store store = SqliteStore.open(folder.resolve("oracle-" + oracle + ".db"));
    TransactionSender sender = sender(keys.get(oracle), store);
    Map<Address, PeerLinks.Endpoint> peers = new HashMap<>();
    AuditCommittee.ALL.forEach(n ->
        peers.put(keys.get(n).address(), new PeerLinks.Endpoint("127.0.0.1", peerPorts.get(n))));
    lost.forEach(key ->
        peers.put(key, new PeerLinks.Endpoint("127.0.0.1", peerPorts.get(lost.indexOf(key)))));
    OracleParts parts =
        new OracleParts(
            KeySigner.of(keys.get(oracle)),
            store,
            new FollowedChain(contracts, store, anvil.rpc(), sender, 1, Optional::empty),
            _ -> {
              throw new AssertionError("There is no job.");
            },
            Optional.empty(),
            new PinnedTls(tls.get(oracle), Executors.newVirtualThreadPerTaskExecutor()),
            peers,
            new Listen("127.0.0.1", 0),
            new Listen("127.0.0.1", peerPorts.get(oracle)),
            60_000,
            new Timings(1_000, 8_000, 300, 2_000, 1_500, 200, 400, 20),
            1,
            3_600,
            List.of());
    GasAllowance purse = () -> sender.gas().filter(GasOutlook::isShort).map(GasOutlook::advice);
    Market market =
        new DeployedMarket(contracts, new LogArchive(anvil.rpc()), calls, sender, _ -> purse);
    InstantSource clock = () -> Instant.ofEpochSecond(anvil.nowS());
    OracleEngine engine =
        OracleEngine.start(
            parts,
            Optional.of(
                new InferenceAudits.Parts(List.of(market), auditors.get(oracle), 1, clock)));
    engines.add(engine);
    ingresses.add(
        NettyChannelBuilder.forAddress("127.0.0.1", engine.ingressPort())
            .sslContext(Tls.anonymousClientTo(tls.get(oracle).pin()))
            .build());
  }

  private void send(List<Function<String, TxIntent>> steps) throws Exception {
    for (Function<String, TxIntent> step : steps) {
      var _ =
          provider
              .submit(step.apply("step " + intents++))
              .get(2, TimeUnit.MINUTES)
              .requireIncluded();
    }
  }

  private void join() throws Exception {
    Deployment at = contracts.deployment();
    DeviceRegistration device =
        new DeviceRegistration(
            provider.address(),
            TestDevice.KEY.address(),
            Keccak.hashUtf8("cpu"),
            Keccak.hashUtf8("d"),
            4_000_000_000L);

    send(
        List.of(
            id -> contracts.money().faucet(id, provider.address(), FUNDS),
            id -> contracts.money().approve(id, at.vault(), FUNDS),
            id -> contracts.money().deposit(id, FUNDS),
            id -> contracts.money().addStake(id, FUNDS.shiftRight(1)),
            id ->
                contracts
                    .devices()
                    .register(id, device, device.sign(at.devicesDomain(), TestDevice.KEY)),
            calls::join));
  }

  /** The provider is its own consumer. It first pays the debt of earlier tests. */
  public TestDevice openSession() throws Exception {
    return openSession(1, 1_000_000);
  }

  /** The same with multiplied prices. */
  public TestDevice openSession(long scale, long budget) throws Exception {
    TestDevice seller =
        new TestDevice(
            calls.domain(),
            provider.address(),
            FakeAuditor.MODEL,
            budget,
            anvil.nowS() + 3_000,
            scale);
    send(
        List.of(
            id -> calls.fundReserve(id, calls.account(provider.address()).debt()),
            id -> calls.open(id, seller.session, new MarketCalls.Payment(0, 0, Signature.NONE))));
    return seller;
  }

  public Bytes32 commit(List<Integer> certifiers, List<Opening> served) throws Exception {
    return commit(certifiers, served, UnaryOperator.identity());
  }

  public Bytes32 commit(
      List<Integer> certifiers, List<Opening> served, UnaryOperator<InferenceWindow> edit)
      throws Exception {
    return certify(certifiers, served, edit).call();
  }

  /** Collects a certificate. The result commits the window, and returns its id. */
  public Callable<Bytes32> certify(
      List<Integer> certifiers, List<Opening> served, UnaryOperator<InferenceWindow> edit) {
    List<WindowEntry> entries = served.stream().map(each -> each.claim().entry()).toList();
    List<InferenceResponse> responses = TestDevice.responses(entries);
    InferenceWindow window =
        edit.apply(
            Windows.of(
                TestDevice.KEY.address(),
                FakeAuditor.MODEL,
                contracts.committee().currentEpoch(),
                Bytes32.ZERO,
                responses));
    SignedStruct signed = Wire.struct(window, window.sign(calls.domain(), TestDevice.KEY));
    WindowProposal proposal =
        WindowProposal.newBuilder().setWindow(signed).addAllEntries(entries).build();
    SortedMap<Address, SignedMessage<WindowAck>> certificate = new TreeMap<>();
    var fourth = new WindowAck(window.digest(calls.domain()), AuditSampling.seedHash(FOURTH_SEED));
    for (int oracle : certifiers) {
      SignedWords ack =
          Wire.words(
              oracle == 3
                  ? Wire.struct(fourth, fourth.sign(calls.domain(), keys.get(3)))
                  : accepted(() -> ingress(oracle).certify(proposal)));
      certificate.put(
          keys.get(oracle).address(),
          new SignedMessage<>(WindowAck.fromWords(ack.words()), ack.signature()));
    }
    return () -> {
      send(List.of(id -> calls.commit(id, window, Windows.charges(responses), certificate)));
      return window.digest(calls.domain());
    };
  }

  private static <T> T accepted(Callable<T> call) {
    return await("an accepted call")
        .pollDelay(Duration.ZERO)
        .ignoreException(StatusRuntimeException.class)
        .until(call, _ -> true);
  }

  public OracleAuditsGrpc.OracleAuditsBlockingStub ingress(int oracle) {
    return OracleAuditsGrpc.newBlockingStub(ingresses.get(oracle));
  }

  /** Serves the fourth member's peer port until the result is shut down. */
  public Server serveAsTheFourth(BindableService service) throws IOException {
    return NettyServerBuilder.forAddress(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), peerPorts.get(3)))
        .sslContext(Tls.serverForPeers(tls.get(3), _ -> true))
        .addService(service)
        .build()
        .start();
  }

  /** An oracle's peer port, as the fourth member sees it. */
  public OracleAuditsGrpc.OracleAuditsBlockingStub fromTheFourth(int oracle) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", peerPorts.get(oracle))
            .sslContext(Tls.clientTo(tls.get(oracle).pin(), tls.get(3)))
            .build();
    opened.push(channel::shutdownNow);
    return OracleAuditsGrpc.newBlockingStub(channel);
  }

  public AuditSampling sampling(Bytes32 window) {
    return calls.sampling(window, calls.window(window));
  }

  public Bytes32 seed(int oracle, Bytes32 window) {
    return seeds.computeIfAbsent(
        Map.entry(oracle, window),
        _ ->
            Wire.bytes32(
                accepted(() ->
                        ingress(oracle)
                            .reveal(WindowQuery.newBuilder().setWindow(Wire.bytes(window)).build()))
                    .getSeed()));
  }

  /** What an agent does after its commit. */
  public void openSamples(Bytes32 window, List<Opening> served) {
    long certifiers = calls.clearing().certifiers(window).bitmask();
    AuditCommittee.CERTIFIERS.stream()
        .filter(oracle -> (certifiers >> oracle & 1) == 1)
        .forEach(oracle -> open(oracle, window, seed(oracle, window), served));
  }

  public void openDemanded(Bytes32 window, List<Opening> served) {
    calls
        .demands(window)
        .forEach(demand ->
            AuditCommittee.CERTIFIERS.forEach(
                oracle -> open(oracle, window, demand.seed(), served)));
  }

  private void open(int oracle, Bytes32 window, Bytes32 seed, List<Opening> served) {
    AuditSampling sampling = sampling(window);
    served.stream()
        .filter(each -> sampling.audits(seed, each.claim().request(), each.claim().response()))
        .forEach(each ->
            accepted(() ->
                ingress(oracle)
                    .open(each.message().toBuilder().setWindow(Wire.bytes(window)).build())));
  }

  public void demandAsTheFourth(Bytes32 window) throws Exception {
    send(List.of(id -> calls.demand(id, window, sampling(window).seedHashes(), FOURTH_SEED)));
  }

  /** The same keys, in a new epoch. */
  public void rotate() throws Exception {
    Committee seated = contracts.committee().committee(1);
    jobs.rotate(seated.keys(), seated.pins());
  }

  public boolean isCleared(Bytes32 window) {
    return !calls.clearing().uncleared(provider.address()).contains(window);
  }

  public void passUntil(String what, Callable<Boolean> done) {
    await(what)
        .pollInterval(Duration.ofMillis(400))
        .until(() -> {
          anvil.pass(90);
          return done.call();
        });
  }

  /** Waits for the clearance, releases the window, and returns what the provider gets. */
  public BigInteger awaitPay(Bytes32 window) throws Exception {
    passUntil("the clearance", () -> anvil.nowS() > calls.releasableAfter(window));
    return release(window);
  }

  /** Lets chain time pass in a few steps, so that the oracles see each part of it. */
  public void passSlowly(long seconds) {
    long untilS = anvil.nowS() + seconds;
    await("the time")
        .pollInterval(Duration.ofMillis(600))
        .until(() -> {
          anvil.pass(seconds / 4);
          return anvil.nowS() >= untilS;
        });
  }

  public BigInteger release(Bytes32 window) throws Exception {
    BigInteger before = contracts.money().credit(provider.address());
    send(List.of(id -> calls.release(id, window)));
    return contracts.money().credit(provider.address()).subtract(before);
  }
}
