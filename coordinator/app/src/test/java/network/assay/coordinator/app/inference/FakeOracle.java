package network.assay.coordinator.app.inference;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.inference.AuditRatio;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.wire.Accepted;
import network.assay.contracts.wire.AuditQuery;
import network.assay.contracts.wire.AuditSeed;
import network.assay.contracts.wire.AuditState;
import network.assay.contracts.wire.AuditStates;
import network.assay.contracts.wire.AuditedModels;
import network.assay.contracts.wire.OracleAuditsGrpc;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.WindowQuery;
import network.assay.coordinator.app.flow.TestParties;

/** One of four oracles. The first three certify every window. */
final class FakeOracle extends OracleAuditsGrpc.OracleAuditsImplBase implements AutoCloseable {
  static final List<Bytes32> SEED_HASHES =
      IntStream.range(0, 3)
          .boxed()
          .sorted(Comparator.comparing(i -> key(i).address()))
          .map(i -> AuditSampling.seedHash(seed(i)))
          .toList();

  final Map<Bytes32, AuditState> states = new ConcurrentHashMap<>();
  final List<ResponseOpening> complaints = new CopyOnWriteArrayList<>();
  final AtomicInteger queries = new AtomicInteger();
  final AtomicReference<Bytes32> revealed;
  final ManagedChannel channel;
  final Set<Bytes32> asked = ConcurrentHashMap.newKeySet();
  final List<Context> hungCalls = new CopyOnWriteArrayList<>();
  volatile boolean hangs;
  volatile int contextTokens;
  volatile String version = "";

  /** What it says about questions. A released oracle says nothing. */
  volatile AuditedModels questions = AuditedModels.getDefaultInstance();

  private final int index;
  private final Server server;

  FakeOracle(int index) throws IOException {
    this.index = index;
    this.revealed = new AtomicReference<>(seed(index));
    this.server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(this)
            .build()
            .start();
    this.channel =
        Grpc.newChannelBuilderForAddress(
                "127.0.0.1", server.getPort(), InsecureChannelCredentials.create())
            .build();
  }

  static Secp256k1.PrivateKey key(int index) {
    return TestParties.key(150 + index);
  }

  static Bytes32 pin(int index) {
    return Keccak.hash(key(index).address().toArray());
  }

  static Bytes32 seed(int index) {
    return Keccak.hashUtf8("seed " + index);
  }

  void certify(SignedMessage<InferenceResponse> claimed, Bytes32 window) {
    states.put(
        claimed.message().request(),
        AuditState.newBuilder()
            .setResponse(WireMessages.write(claimed))
            .setWindow(ByteString.copyFrom(window.toArray()))
            .build());
  }

  void audit(InferenceReceipt receipt, int outcome) {
    audit(receipt, outcome, key(index));
  }

  void audit(InferenceReceipt receipt, int outcome, Secp256k1.PrivateKey signer) {
    AuditResult result =
        new AuditResult(receipt.id(), receipt.response().message().transcriptHash(), outcome);
    SignedStruct signed =
        WireMessages.write(new SignedMessage<>(result, result.sign(ModelledMarket.DOMAIN, signer)));
    states.computeIfPresent(
        receipt.id(), (_, state) -> state.toBuilder().setSelected(true).setResult(signed).build());
  }

  void measure(InferenceReceipt receipt, long thousandths) {
    measure(receipt, thousandths, key(index));
  }

  void measure(InferenceReceipt receipt, long thousandths, Secp256k1.PrivateKey signer) {
    var ratio =
        new AuditRatio(
            receipt.id(), receipt.response().message().transcriptHash(), thousandths, 80);
    SignedStruct signed =
        WireMessages.write(new SignedMessage<>(ratio, ratio.sign(ModelledMarket.DOMAIN, signer)));
    states.computeIfPresent(receipt.id(), (_, state) -> state.toBuilder().setRatio(signed).build());
  }

  @Override
  public void getAudits(AuditQuery query, StreamObserver<AuditStates> reply) {
    queries.incrementAndGet();
    query.getRequestsList().forEach(id -> asked.add(Bytes32.of(id.toByteArray())));
    List<AuditState> known =
        query.getRequestsList().stream()
            .map(id -> states.get(Bytes32.of(id.toByteArray())))
            .filter(Objects::nonNull)
            .toList();
    answer(reply, AuditStates.newBuilder().addAllStates(known).build());
  }

  @Override
  public void reveal(WindowQuery query, StreamObserver<AuditSeed> reply) {
    answer(
        reply,
        AuditSeed.newBuilder()
            .setSeed(ByteString.copyFrom(Objects.requireNonNull(revealed.get()).toArray()))
            .build());
  }

  @Override
  public void complain(ResponseOpening opening, StreamObserver<Accepted> reply) {
    complaints.add(opening);
    answer(reply, Accepted.getDefaultInstance());
  }

  private <T> void answer(StreamObserver<T> reply, T value) {
    if (hangs) {
      hungCalls.add(Context.current());
      return;
    }
    reply.onNext(value);
    reply.onCompleted();
  }

  @Override
  public void close() {
    channel.shutdownNow();
    server.shutdownNow();
  }

  @Override
  public void listModels(Accepted request, StreamObserver<AuditedModels> reply) {
    reply.onNext(
        AuditedModels.newBuilder()
            .addModels(ByteString.copyFrom(EchoWorkload.MODEL.id().toArray()))
            .addContextTokens(contextTokens)
            .setVersion(version)
            .mergeFrom(questions)
            .build());
    reply.onCompleted();
  }
}
