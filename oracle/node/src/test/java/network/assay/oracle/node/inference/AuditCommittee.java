package network.assay.oracle.node.inference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.WindowAck;
import network.assay.contracts.service.Tls;
import network.assay.contracts.wire.AuditQuery;
import network.assay.contracts.wire.AuditState;
import network.assay.contracts.wire.OracleAuditsGrpc;
import network.assay.contracts.wire.OracleAuditsGrpc.OracleAuditsBlockingStub;
import network.assay.contracts.wire.WindowProposal;
import network.assay.contracts.wire.WindowQuery;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.evidence.SignedWords;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.inference.market.Messages;
import network.assay.oracle.node.inference.market.Opening;
import network.assay.oracle.node.inference.questions.Routers;
import network.assay.oracle.node.store.OpeningStore;
import network.assay.oracle.node.testing.TestCommittee;
import network.assay.oracle.verify.attest.job.HardwareRules;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Four real oracles with TLS and SQLite files, on a modelled market. Oracles 0 to 2 certify. */
public final class AuditCommittee implements AutoCloseable {
  public static final List<Integer> CERTIFIERS = List.of(0, 1, 2);
  public static final List<Integer> ALL = List.of(0, 1, 2, 3);
  public static final BigInteger FULL_RESERVE = TestDevice.AMOUNT.multiply(BigInteger.valueOf(100));

  public final TestCommittee nodes;
  public final ModelledMarket market;
  public final List<FakeAuditor> auditors = Stream.generate(FakeAuditor::new).limit(4).toList();
  public Optional<Routers> routers = Optional.empty();

  /** The oracles' own time, if it does not follow the chain's. */
  public volatile Optional<Instant> stoppedClock = Optional.empty();

  private final Map<Integer, ManagedChannel> ingresses = new HashMap<>();
  private final List<ManagedChannel> channels = new ArrayList<>();

  /** A committed window. */
  public record Committed(WindowProposal proposal, Bytes32 id, AuditSampling sampling) {}

  public AuditCommittee(Path folder) {
    this(folder, ModelledMarket.PARAMS);
  }

  public AuditCommittee(Path folder, InferenceParams params) {
    nodes = new TestCommittee(folder, 4, 60_000);
    market = new ModelledMarket(nodes.chain().view(), params);
  }

  public void start(List<Integer> oracles, int confirmations, Optional<HardwareRules> hardware) {
    InstantSource clock = () -> stoppedClock.orElseGet(() -> Instant.ofEpochSecond(market.nowS()));
    for (int oracle : oracles) {
      nodes.audit(
          oracle,
          new InferenceAudits.Parts(
              List.of(market), auditors.get(oracle), confirmations, clock, routers),
          hardware);
      var _ = nodes.start(oracle);
    }
  }

  public void restart(int oracle) {
    nodes.stop(oracle);
    Optional.ofNullable(ingresses.remove(oracle)).ifPresent(ManagedChannel::shutdownNow);
    var _ = nodes.start(oracle);
  }

  /** Ends all windows, so that the next test can reuse the connections. */
  public void reset(List<Integer> oracles) {
    oracles.stream().filter(oracle -> !nodes.runs(oracle)).forEach(this::restart);
    pass(10 * ModelledMarket.PARAMS.holdS());
    market.releaseAll();
    await("the deletion of all openings")
        .until(() -> {
          pass(ModelledMarket.PARAMS.holdS());
          return oracles.stream().allMatch(oracle -> openingsHeld(oracle) == 0);
        });
    market.reset();
    auditors.forEach(FakeAuditor::reset);
  }

  public static ConditionFactory await(String what) {
    return Awaitility.await(what).pollInterval(Duration.ofMillis(50)).atMost(Duration.ofMinutes(2));
  }

  /** The reason with which an oracle refuses a call. */
  public static String refusal(Runnable call) {
    StatusRuntimeException refused = catchThrowableOfType(StatusRuntimeException.class, call::run);
    assertThat(refused).as("a refusal").isNotNull();
    Metadata trailers = Objects.requireNonNullElseGet(refused.getTrailers(), Metadata::new);
    return Objects.requireNonNullElse(
        trailers.get(Refusal.REASON), refused.getStatus().getCode().name());
  }

  /** Opens a session of epoch 1 on chain. */
  public TestDevice device(long budget, long lifeS) {
    return device(FakeAuditor.MODEL, budget, lifeS);
  }

  public TestDevice device(Bytes32 model, long budget, long lifeS) {
    TestDevice device =
        new TestDevice(
            ModelledMarket.DOMAIN,
            TestDevice.SIGNER.address(),
            model,
            budget,
            market.nowS() + lifeS,
            1);
    market.open(device.session);
    return device;
  }

  public ManagedChannel channel(int oracle) {
    return ingresses.computeIfAbsent(
        oracle,
        _ -> connect(nodes.ingressPort(oracle), Tls.anonymousClientTo(nodes.tls(oracle).pin())));
  }

  public OracleAuditsBlockingStub ingress(int oracle) {
    return OracleAuditsGrpc.newBlockingStub(channel(oracle));
  }

  /** A connection to an oracle's peer port with the TLS key of oracle 3. */
  public OracleAuditsBlockingStub fromLiar(int oracle) {
    return OracleAuditsGrpc.newBlockingStub(
        connect(nodes.peerPort(oracle), Tls.clientTo(nodes.tls(oracle).pin(), nodes.tls(3))));
  }

  private ManagedChannel connect(int port, SslContext tls) {
    channels.add(NettyChannelBuilder.forAddress("127.0.0.1", port).sslContext(tls).build());
    return channels.getLast();
  }

  /** Returns the seed hashes in the order of a certificate. */
  public List<Bytes32> certify(WindowProposal proposal) {
    return acks(CERTIFIERS, proposal).values().stream()
        .map(ack -> ack.message().seedHash())
        .toList();
  }

  /** Checks an oracle's acknowledgement and returns its seed hash. */
  public Bytes32 certify(int oracle, WindowProposal proposal) {
    return ack(oracle, proposal).message().seedHash();
  }

  public SortedMap<Address, SignedMessage<WindowAck>> acks(
      List<Integer> oracles, WindowProposal proposal) {
    SortedMap<Address, SignedMessage<WindowAck>> acks = new TreeMap<>();
    oracles.forEach(oracle -> acks.put(nodes.key(oracle).address(), ack(oracle, proposal)));
    return acks;
  }

  private SignedMessage<WindowAck> ack(int oracle, WindowProposal proposal) {
    SignedWords signed = Wire.words(ingress(oracle).certify(proposal));
    WindowAck ack = WindowAck.fromWords(signed.words());
    assertThat(ack.window()).isEqualTo(TestDevice.id(proposal));
    assertThat(Secp256k1.recover(ack.digest(ModelledMarket.DOMAIN), signed.signature()))
        .contains(nodes.key(oracle).address());
    return new SignedMessage<>(ack, signed.signature());
  }

  /** With an empty reserve, every certifier audits every response. */
  public Committed commit(BigInteger reserve, Opening... served) {
    WindowProposal proposal = TestDevice.propose(served);
    return market.commit(proposal, acks(CERTIFIERS, proposal), reserve);
  }

  /** Asks for an oracle's seed until the commitment is confirmed. */
  public Bytes32 reveal(int oracle, Committed window) {
    WindowQuery query =
        WindowQuery.newBuilder()
            .setWindow(Wire.bytes(window.id()))
            .addAllSeedHashes(Messages.bytes(window.sampling().seedHashes()))
            .build();
    OracleAuditsBlockingStub stub = ingress(oracle);
    return await("the seed of oracle " + oracle)
        .ignoreException(StatusRuntimeException.class)
        .until(() -> Wire.bytes32(stub.reveal(query).getSeed()), seed -> !seed.isZero());
  }

  public void open(int oracle, Committed window, Opening served) {
    var _ =
        ingress(oracle)
            .open(served.message().toBuilder().setWindow(Wire.bytes(window.id())).build());
  }

  /** What an agent does after its commit. */
  public void openSamples(List<Integer> oracles, Committed window, Opening... served) {
    for (int oracle : oracles) {
      Bytes32 seed = reveal(oracle, window);
      Stream.of(served)
          .filter(each ->
              window.sampling().audits(seed, each.claim().request(), each.claim().response()))
          .forEach(each -> open(oracle, window, each));
    }
  }

  public AuditState state(int oracle, Opening served) {
    return ingress(oracle)
        .getAudits(AuditQuery.newBuilder().addRequests(Wire.bytes(served.claim().id())).build())
        .getStates(0);
  }

  /** Waits for an oracle's signed result and returns its outcome. */
  public int outcome(int oracle, Opening served) {
    SignedWords signed =
        Wire.words(
            await("a result")
                .until(() -> state(oracle, served), AuditState::hasResult)
                .getResult());
    AuditResult result = AuditResult.fromWords(signed.words());
    assertThat(result.request()).isEqualTo(served.claim().id());
    assertThat(Secp256k1.recover(result.digest(ModelledMarket.DOMAIN), signed.signature()))
        .contains(nodes.key(oracle).address());
    return result.outcome();
  }

  public AuditFailure failure(Opening served) {
    await("the failure on chain").until(() -> market.failures().containsKey(served.claim().id()));
    return Objects.requireNonNull(market.failures().get(served.claim().id()));
  }

  public int openingsHeld(int oracle) {
    return nodes.engine(oracle).inside().parts().store().inTransaction(OpeningStore::all).size();
  }

  public int backlog(int oracle) {
    return nodes.engine(oracle).auditBacklog();
  }

  public void pass(long seconds) {
    nodes.chain().pass(seconds);
  }

  /** Moves to the last third of the hold, and waits for so many demands. */
  public void awaitDemands(Committed window, int count) {
    pass(ModelledMarket.PARAMS.holdS() * 7 / 10);
    await(count + " demands").until(() -> market.demands(window.id()).size() == count);
  }

  /** Waits long enough for several rounds of accusations. */
  public void passBlocks() {
    Chain chain = nodes.chain().view();
    long until = chain.head().block() + 12;
    await("further blocks").until(() -> chain.head().block() >= until);
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    nodes.close();
  }
}
