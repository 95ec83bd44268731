package network.assay.agent.app.inference;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.agent.app.link.Wire;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.protocol.inference.WindowAck;
import network.assay.contracts.wire.Accepted;
import network.assay.contracts.wire.AuditSeed;
import network.assay.contracts.wire.AuditedModels;
import network.assay.contracts.wire.FailedAudit;
import network.assay.contracts.wire.FailedAudits;
import network.assay.contracts.wire.FailureQuery;
import network.assay.contracts.wire.OracleAuditsGrpc;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.WindowProposal;
import network.assay.contracts.wire.WindowQuery;

/** An oracle that acknowledges what it is sent and records it, or misbehaves on request. */
final class FakeOracle extends OracleAuditsGrpc.OracleAuditsImplBase {
  enum Behaviour {
    HONEST,
    SILENT,
    FORGES_ACK,
    REFUSES_ENCLAVES,
    NOT_READY
  }

  final Secp256k1.PrivateKey key;
  final Bytes32 seed;
  final List<WindowProposal> proposals = new CopyOnWriteArrayList<>();
  final Map<Bytes32, ResponseOpening> openings = new ConcurrentHashMap<>();
  final AtomicInteger reveals = new AtomicInteger();
  volatile Behaviour behaviour = Behaviour.HONEST;
  volatile List<Bytes32> models = List.of(Provider.MODEL);
  volatile Bytes32 revealed;
  volatile int outputBytesMax = Integer.MAX_VALUE;

  volatile int rules = InferenceRules.VERSION;
  volatile int contextTokens;
  volatile boolean outOfGas;
  final List<FailedAudit> failures = new CopyOnWriteArrayList<>();

  FakeOracle(int index) {
    key = Provider.key("oracle " + index);
    seed = Keccak.hashUtf8("seed " + index);
    revealed = seed;
  }

  private <T> void reply(StreamObserver<T> observer, T value) {
    if (behaviour != Behaviour.SILENT) {
      observer.onNext(value);
      observer.onCompleted();
    }
  }

  @Override
  public void listModels(Accepted request, StreamObserver<AuditedModels> observer) {
    reply(
        observer,
        AuditedModels.newBuilder()
            .setRules(rules)
            .addContextTokens(contextTokens)
            .setOutOfGas(outOfGas)
            .addAllModels(models.stream().map(id -> ByteString.copyFrom(id.toArray())).toList())
            .build());
  }

  @Override
  public void listFailures(FailureQuery query, StreamObserver<FailedAudits> observer) {
    reply(observer, FailedAudits.newBuilder().addAllFailures(failures).build());
  }

  @Override
  public void certify(WindowProposal proposal, StreamObserver<SignedStruct> observer) {
    proposals.add(proposal);
    if (behaviour == Behaviour.REFUSES_ENCLAVES && proposal.hasEnclave()) {
      observer.onError(
          Status.FAILED_PRECONDITION.withDescription("NO_HARDWARE_POLICY").asException());
      return;
    }
    if (behaviour == Behaviour.NOT_READY) {
      observer.onError(
          Status.FAILED_PRECONDITION.withDescription("MODEL_NOT_LOADED").asException());
      return;
    }
    Bytes32 window =
        InferenceWindow.fromWords(proposal.getWindow().getWords().toByteArray())
            .digest(FakeMarket.DOMAIN);
    WindowAck ack = new WindowAck(window, AuditSampling.seedHash(seed));
    reply(
        observer,
        Wire.struct(
            ack,
            ack.sign(
                FakeMarket.DOMAIN,
                behaviour == Behaviour.FORGES_ACK ? Provider.key("other") : key)));
  }

  @Override
  public void reveal(WindowQuery query, StreamObserver<AuditSeed> observer) {
    reveals.incrementAndGet();
    reply(
        observer, AuditSeed.newBuilder().setSeed(ByteString.copyFrom(revealed.toArray())).build());
  }

  @Override
  public void open(ResponseOpening opening, StreamObserver<Accepted> observer) {
    if (opening.getOutput().size() > outputBytesMax) {
      observer.onError(Status.RESOURCE_EXHAUSTED.asException());
      return;
    }
    openings.put(
        InferenceResponse.fromWords(opening.getEntry().getResponse().getWords().toByteArray())
            .request(),
        opening);
    reply(observer, Accepted.getDefaultInstance());
  }
}
