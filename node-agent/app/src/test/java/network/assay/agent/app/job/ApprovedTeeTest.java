package network.assay.agent.app.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import network.assay.agent.app.link.ApprovedTee;
import network.assay.agent.evidence.SystemClock;
import network.assay.agent.evidence.tee.AttestingTee;
import network.assay.agent.evidence.tee.simulator.SimulatedTdx;
import network.assay.agent.evidence.tee.simulator.TdxSimulator;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.NodeHardware;
import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.wire.EvidenceProbeRequest;
import network.assay.contracts.wire.EvidenceProbeResponse;
import network.assay.contracts.wire.OracleAttestationGrpc;
import network.assay.contracts.wire.OracleIngressGrpc;
import network.assay.oracle.verify.attest.Anchor;
import network.assay.oracle.verify.attest.TrustAnchors;
import network.assay.oracle.verify.attest.compose.Verifiers;
import network.assay.oracle.verify.attest.job.DocumentRules;
import network.assay.oracle.verify.attest.job.EvidenceProbe;
import network.assay.oracle.verify.attest.job.HardwareRules;
import network.assay.oracle.verify.attest.job.Simulator;
import network.assay.oracle.verify.attest.policy.PolicyDocument;
import network.assay.oracle.verify.attest.policy.PolicyParser;
import network.assay.oracle.verify.attest.x509.Cert;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The agent sells attested work only while 2f+1 oracles accept its evidence under one policy. */
class ApprovedTeeTest {
  private static final byte[] SECRET = "the secret of a simulated device".getBytes(UTF_8);
  private static final String UNPINNED = "[]";
  private static final String PINNED = "[{\"mrtd\":\"" + TdxSimulator.MRTD + "\"}]";

  private final FakeNet net = new FakeNet(new WordRuntime(), WordRuntime.MODEL);
  private Committee committee = net.committee(1);
  private final Map<Address, Channel> channels = new ConcurrentHashMap<>();
  private final List<Runnable> stops = new ArrayList<>();
  private final AtomicLong nowMs = new AtomicLong();
  private final SimulatedTdx tdx = SimulatedTdx.start(SECRET, Simulator.SENTENCE, 31_337);
  private volatile int expiredItems;
  private final AttestingTee hardware =
      new AttestingTee(
          tdx,
          at -> tdx.collateral(at).stream().skip(expiredItems).toList(),
          new SystemClock(),
          List.of());
  private final ApprovedTee tee =
      new ApprovedTee(hardware, () -> committee, this::channel, nowMs::get);

  private Channel channel(Committee ignored, Address oracle) throws PortException {
    return Optional.ofNullable(channels.get(oracle))
        .orElseThrow(() -> new PortException("The oracle is down."));
  }

  @AfterEach
  void stop() {
    tee.close();
    stops.forEach(Runnable::run);
  }

  /** An oracle of a version that knows no attested containers. */
  private static BindableService oracle(String accept) {
    return oracle(accept, false);
  }

  private static BindableService oracle(String accept, boolean judgesContainers) {
    String policy =
        "{\"version\":1,\"name\":\"t\",\"families\":{\"tdx\":{\"accept\":" + accept + "}}}";
    PolicyDocument document = PolicyParser.parse(policy.getBytes(UTF_8));
    HardwareRules all =
        new DocumentRules(
            Verifiers.all(),
            TrustAnchors.builder()
                .trust(Anchor.INTEL_SGX, Cert.parse(new TdxSimulator(SECRET).root()))
                .build(),
            document,
            Optional.of(document));
    return new OracleAttestationGrpc.OracleAttestationImplBase() {
      @Override
      public void checkEvidence(
          EvidenceProbeRequest request, StreamObserver<EvidenceProbeResponse> response) {
        boolean containers = judgesContainers && request.getContainers();
        HardwareRules rules = containers ? all.containers().orElseThrow() : all;
        Optional<String> objection =
            EvidenceProbe.objection(rules, request.getEvidence().toByteArray());
        response.onNext(
            EvidenceProbeResponse.newBuilder()
                .setContainers(containers)
                .setAccepted(objection.isEmpty())
                .setReason(objection.orElse(""))
                .setPolicy(ByteString.copyFrom(rules.policy().toArray()))
                .build());
        response.onCompleted();
      }
    };
  }

  /** The oracles after these are down. */
  private void ask(BindableService... oracles) throws IOException {
    channels.clear();
    for (int i = 0; i < oracles.length; i++) {
      InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
      Server server = NettyServerBuilder.forAddress(anyPort).addService(oracles[i]).build().start();
      ManagedChannel channel =
          NettyChannelBuilder.forAddress(
                  new InetSocketAddress(anyPort.getAddress(), server.getPort()))
              .usePlaintext()
              .build();
      stops.add(channel::shutdownNow);
      stops.add(server::shutdownNow);
      channels.put(committee.keys().get(i), channel);
    }
    tee.refresh();
  }

  /** A call may time out on a busy machine, and the agent then asks again. */
  private void awaitObstacle(String part) {
    awaitObstacle(tee, part);
  }

  private static void awaitObstacle(ApprovedTee tee, String part) {
    await("the oracles' answers")
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> {
          tee.refresh();
          assertThat(tee.obstacle().orElse("No obstacle.")).contains(part);
        });
  }

  private OfferPublisher publisher() {
    OfferTerms terms =
        new OfferTerms(
            Keccak.hashUtf8("class"),
            BigInteger.ONE,
            10,
            60,
            BigInteger.TEN,
            2,
            1,
            Grade.SAMPLED.bit() | Grade.ATTESTED.bit(),
            600,
            Offer.FIXED,
            Optional.empty(),
            Optional.empty());
    return new OfferPublisher(
            terms,
            new DeviceSigner(net.deviceKey, net.market, (_, _) -> {}),
            net,
            net,
            new SystemClock(),
            List::of,
            () -> NodeHardware.UNKNOWN,
            () -> false)
        .withTee(tee);
  }

  @Test
  void containersAreListedOnlyWhileAQuorumCanJudgeThem() throws Exception {
    ApprovedTee containers =
        (ApprovedTee)
            tee.withContainers(Optional.of(hardware.forContainers())).containers().orElseThrow();
    List<Bytes32> attested = List.of(Keccak.hashUtf8("attested containers"));
    OfferPublisher desk = publisher().withAttestedContainers(() -> attested);
    BindableService withoutTheCall = new OracleIngressGrpc.OracleIngressImplBase() {};

    ask(oracle(PINNED, true), oracle(PINNED, true), oracle(PINNED), withoutTheCall);
    awaitObstacle("No obstacle.");
    awaitObstacle(containers, "cannot verify attested containers");
    assertThat(tee.describe()).contains("Attested container work is not offered.");
    desk.renew(FakeNet.START_S);

    ask(oracle(PINNED, true), oracle(PINNED, true), oracle(PINNED, true), withoutTheCall);
    awaitObstacle(containers, "No obstacle.");
    desk.renew(FakeNet.START_S);

    ask(oracle(UNPINNED, true));
    awaitObstacle(containers, "Only 2 of the 3 required oracles");
    desk.renew(FakeNet.START_S);

    assertThat(net.offeredModels).containsExactly(List.of(), attested, List.of());
  }

  @Test
  void theGradeIsOfferedOnlyWhileAQuorumHasPinnedTheMeasurement() throws Exception {
    OfferPublisher desk = publisher();

    ask(oracle(PINNED), oracle(PINNED), oracle(UNPINNED), oracle(UNPINNED));
    awaitObstacle("no measurement is pinned");
    desk.renew(FakeNet.START_S);
    ask(oracle(PINNED), oracle(PINNED), oracle(PINNED), oracle(UNPINNED));
    awaitObstacle("No obstacle.");
    desk.renew(FakeNet.START_S);
    ask(oracle(UNPINNED));
    awaitObstacle("Only 2 of the 3 required oracles");
    desk.renew(FakeNet.START_S);

    assertThat(net.offers)
        .extracting(offer -> offer.message().grades())
        .containsExactly(
            Grade.SAMPLED.bit(), Grade.SAMPLED.bit() | Grade.ATTESTED.bit(), Grade.SAMPLED.bit());
    assertThat(tee.describe()).contains("Attested work is not offered.");
  }

  @Test
  void oraclesWithDifferentPoliciesAreNoQuorum() throws IOException {
    ask(oracle(PINNED), oracle(PINNED), oracle(PINNED + " "), oracle(PINNED + " "));

    awaitObstacle("Their policies differ.");
    assertThat(tee.describe()).contains("Attested work other than inference is not offered.");
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 7})
  void inferenceSellsWhileAnotherMachineIsAddedAndRemovedWithFOraclesDown(int size)
      throws IOException {
    List<Address> keys =
        IntStream.rangeClosed(1, size)
            .mapToObj(i -> Address.fromHex("0x%040x".formatted(i)))
            .toList();
    committee =
        new Committee(1, keys, keys.stream().map(key -> Keccak.hashUtf8(key.hex())).toList());
    BindableService[] running = new BindableService[committee.quorum()];
    Arrays.fill(running, oracle(PINNED));
    ask(running);
    awaitObstacle("No obstacle.");

    String both = PINNED.replace("]", ",{\"mrtd\":\"" + "77".repeat(48) + "\"}]");
    for (String entries : List.of(both, PINNED)) {
      for (int updated = 0; updated < running.length; updated++) {
        ask(Arrays.copyOf(running, updated));
        assertThat(tee.inference().obstacle()).as("while oracle %d restarts", updated).isEmpty();
        running[updated] = oracle(entries);
        ask(running);
        assertThat(tee.inference().obstacle()).as("after oracle %d", updated).isEmpty();
        awaitObstacle(updated < running.length - 1 ? "Their policies differ." : "No obstacle.");
      }
    }

    ask(oracle(UNPINNED));
    awaitObstacle("no measurement is pinned");
    assertThat(tee.inference().obstacle()).isPresent();
  }

  @Test
  void anEnclaveGetsNoEvidenceThatLacksWhatTheOraclesAccepted() throws Exception {
    ask(oracle(PINNED), oracle(PINNED), oracle(PINNED));
    awaitObstacle("No obstacle.");
    assertThat(tee.inference().attest(Bytes32.ZERO, 0).evidence()).isNotEmpty();

    expiredItems = 1;
    nowMs.addAndGet(60_000);
    ask();

    assertThatThrownBy(() -> tee.inference().attest(Bytes32.ZERO, 0))
        .hasMessageContaining("lacks this collateral");
  }

  @Test
  void oraclesWithoutTheCallCountAsAcceptingUntilTheyAreDownForLong() throws IOException {
    BindableService older = new OracleIngressGrpc.OracleIngressImplBase() {};
    ask(older, older, oracle(PINNED));
    awaitObstacle("No obstacle.");

    ask();
    assertThat(tee.obstacle()).isEmpty();

    nowMs.addAndGet(Duration.ofMinutes(11).toMillis());
    awaitObstacle("The others did not respond.");
  }
}
