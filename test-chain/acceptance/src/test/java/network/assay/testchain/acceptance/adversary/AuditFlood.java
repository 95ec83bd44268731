package network.assay.testchain.acceptance.adversary;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.wire.OracleAuditsGrpc;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.WindowEntry;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.models.chat.ChatCodec;
import network.assay.testchain.devnet.Devnet;

/** Requests audits of responses that a device sells to its own consumer and never commits. */
final class AuditFlood implements AutoCloseable {
  /** Far above any offer, so that these audits look the most valuable. */
  private static final TokenPrices PRICES = new TokenPrices(200_000_000_000L, 200_000_000_000L);

  static final BigInteger BUDGET = BigInteger.valueOf(10_000_000);

  private final InferenceCalls market;
  private final Secp256k1.PrivateKey consumer;
  private final Secp256k1.PrivateKey device;
  private final InferenceSession session;
  private final Call call =
      new Call("{\"prompt\":\"a\",\"max_tokens\":1}".getBytes(UTF_8), Bytes32.ZERO);
  private final Answer answer;
  private final int auditFactor;
  private final List<ManagedChannel> oracles;
  private final Thread thread = Thread.ofVirtual().unstarted(this::flood);

  AuditFlood(HostileNetwork network, Wallet consumer, String provider) {
    Devnet devnet = network.devnet;
    this.market = devnet.contracts().inference();
    this.consumer = consumer.key;
    this.device =
        KeyFiles.load(devnet.layout().agent(provider).resolve("device.key"), Optional.empty());
    this.auditFactor = market.params().auditFactor();
    this.oracles = IntStream.range(0, devnet.oracleCount()).mapToObj(network::ingress).toList();
    long expiry = devnet.rpc().heads().poll().timestampS() + market.params().sessionMaxS() - 10;
    session =
        new InferenceSession(
            consumer.key.address(),
            consumer.key.address(),
            device.address(),
            ManifestJson.id(network.model.manifest()),
            PRICES.input(),
            PRICES.output(),
            BUDGET,
            PaymentMethods.PRIOR_BALANCE,
            expiry,
            1);
    try (ChatCodec codec = new ChatCodec(network.model)) {
      answer = StandInEngine.write(codec, call, 1, 0);
    }
    consumer.send(id -> market.open(id, session, new MarketCalls.Payment(0, 0, Signature.NONE)));
  }

  void start() {
    thread.start();
  }

  private void flood() {
    for (int number = 0; !Thread.currentThread().isInterrupted(); number++) {
      ResponseOpening opening =
          opening(new Payload(Keccak.hashUtf8("salt " + number), call.body()));
      oracles.forEach(oracle -> offer(oracle, opening));
      // The first few fill the queues. After that it sends as fast as an oracle re-runs.
      LockSupport.parkNanos(number < 8 ? 0 : StandInAuditor.RERUN.toNanos());
    }
  }

  private static void offer(ManagedChannel oracle, ResponseOpening opening) {
    try {
      var _ = OracleAuditsGrpc.newBlockingStub(oracle).audit(opening);
    } catch (StatusRuntimeException _) {
      // A refusal is the oracle's defence, and the flood goes on.
    }
  }

  private ResponseOpening opening(Payload payload) {
    var request =
        new InferenceRequest(
            session.digest(market.domain()),
            payload.hash(),
            BUDGET,
            InferenceRequest.AUDIT | call.rules().flags(),
            Instant.now().getEpochSecond());
    Usage usage = answer.usage();
    BigInteger amount = PRICES.amount(usage.inputTokens(), usage.outputTokens());
    var response =
        new InferenceResponse(
            request.digest(market.domain()),
            request.session(),
            payload.commit(answer.output()),
            payload.commit(answer.transcript()),
            usage.inputTokens(),
            usage.outputTokens(),
            amount,
            amount.multiply(BigInteger.valueOf(auditFactor)));
    return ResponseOpening.newBuilder()
        .setEntry(
            WindowEntry.newBuilder()
                .setRequest(signed(request, consumer))
                .setResponse(signed(response, device))
                .setSession(ByteString.copyFrom(session.words())))
        .setPayload(ByteString.copyFrom(payload.toBytes()))
        .setOutput(ByteString.copyFrom(answer.output()))
        .setTranscript(ByteString.copyFrom(answer.transcript()))
        .build();
  }

  private SignedStruct signed(TypedStruct message, Secp256k1.PrivateKey key) {
    return SignedStruct.newBuilder()
        .setWords(ByteString.copyFrom(message.words()))
        .setSignature(ByteString.copyFrom(message.sign(market.domain(), key).toArray()))
        .build();
  }

  @Override
  public void close() {
    thread.interrupt();
    oracles.forEach(ManagedChannel::shutdownNow);
  }
}
