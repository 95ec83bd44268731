package network.assay.agent.app.inference;

import static network.assay.agent.app.inference.ModelledMarket.DOMAIN;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.agent.app.inference.FakeCoordinator.Exchange;
import network.assay.agent.app.link.Wire;
import network.assay.agent.evidence.tee.AttestingTee;
import network.assay.agent.evidence.tee.simulator.SimulatedTdx;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.inference.CacheTerms;
import network.assay.contracts.protocol.inference.ConversationTurn;
import network.assay.contracts.protocol.inference.Enclave;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.protocol.inference.PayloadSealing;
import network.assay.contracts.protocol.inference.internal.ScopedPayload;
import network.assay.contracts.wire.InferenceOfferMessage;
import network.assay.oracle.inference.conversation.internal.TurnOutput;
import network.assay.oracle.inference.workload.EngineProfile;
import network.assay.oracle.inference.workload.Sampler;
import network.assay.oracle.verify.attest.job.Simulator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A sealed prompt of 32 tokens, with an answer of 5, costs 42. If all of it is cached, it costs 10.
 */
class SealedTurnsTest extends ProviderTestBase {
  private static final Bytes32 SECRET = Keccak.hashUtf8("the proxy's secret");
  private static final int SCOPED =
      new InferenceRules(InferenceRules.NEWEST, InferenceTier.FULL).flags()
          | InferenceRequest.SEALED;
  private static final int RELEASED = InferenceRules.FULL.flags() | InferenceRequest.SEALED;

  private Payload payload;
  private long runs;

  @BeforeEach
  void prepare() {
    SimulatedTdx tdx = SimulatedTdx.start(SECRET.toArray(), Simulator.SENTENCE, 31_337);
    provider.tee = new AttestingTee(tdx, tdx::collateral, market, List.of());
    provider.cache =
        Optional.of(new InferenceConfig.Cache(new CacheTerms(0, 300), Optional.empty()));
    provider.engine.promptTokens = 32;
    provider.engine.profile =
        Optional.of(new EngineProfile(Sampler.VLLM_CPU, InferenceTier.FULL, 2, 100));
    for (FakeOracle oracle : provider.oracles) {
      oracle.rules = InferenceRules.NEWEST;
      oracle.modelRules = List.of(InferenceRules.VERSION);
    }
  }

  /**
   * Each request has a new session with a new signer. Without a secret, it is sealed as in 0.6.0.
   */
  private Exchange send(int flags, Optional<Bytes32> secret, Optional<Bytes32> predecessor) {
    Secp256k1.PrivateKey signer = Provider.key("signer " + runs++);
    InferenceSession usual = provider.terms(1_000, Provider.PRICES);
    Map<String, String> fields = new HashMap<>(usual.toText());
    fields.put("signer", signer.address().hex());
    var session = InferenceSession.fromWords(InferenceSession.TYPE.wordsFromText(fields));
    market.open(session);
    payload = provider.payload(EchoEngine.CHAT + 1_000);
    var request =
        new InferenceRequest(
            session.digest(DOMAIN),
            payload.hash(),
            BigInteger.valueOf(100),
            flags,
            market.timeS(),
            predecessor.map(id -> new ConversationTurn(0, id, runs, BigInteger.ZERO)));
    return coordinator.send(
        Provider.call(session, request, seal(request.digest(DOMAIN), secret)).toBuilder()
            .setRequest(Wire.struct(request, request.sign(DOMAIN, signer)))
            .build());
  }

  private byte[] seal(Bytes32 request, Optional<Bytes32> secret) {
    Bytes32 key =
        Enclave.fromWords(coordinator.offers.getFirst().getEnclave().getEnclave().toByteArray())
            .sealKey();
    return secret
        .map(each -> new ScopedPayload(each, payload).seal(key, request))
        .orElseGet(() -> PayloadSealing.seal(key, request, payload));
  }

  /** Returns the prefix id of its response. */
  private Optional<Bytes32> firstTurn() {
    Exchange first = send(SCOPED, Optional.of(SECRET), Optional.of(Bytes32.ZERO));
    assertThat(first.response().amount()).isEqualTo(42);
    byte[] output = PayloadSealing.openReply(payload, first.result().getOutput().toByteArray());
    return TurnOutput.parse(output).map(TurnOutput::id);
  }

  private long engineCaches() {
    return provider.engine.calls.stream().map(call -> call.serving().cacheKey()).distinct().count();
  }

  @Test
  void theDiscountAndTheEnginesCacheOutlastASession() {
    provider.start();
    Optional<Bytes32> first = firstTurn();

    assertThat(send(SCOPED, Optional.of(SECRET), first).response().amount()).isEqualTo(10);
    assertThat(engineCaches()).isOne();
  }

  @Test
  void aHostThatFakesTheWalletCannotTestAGuess() {
    provider.start();
    Optional<Bytes32> first = firstTurn();
    Optional<Bytes32> guessed = Optional.of(Keccak.hashUtf8("the host's secret"));

    assertThat(send(SCOPED, guessed, first).error()).isEqualTo("409 NOT_CACHED");
    assertThat(send(RELEASED, Optional.empty(), first).error()).isEqualTo("400 INVALID_REQUEST");
    assertThat(send(SCOPED, Optional.empty(), first).error()).isEqualTo("503 DEVICE_UNAVAILABLE");
    assertThat(send(SCOPED, guessed, Optional.empty()).response().amount()).isEqualTo(42);
    assertThat(engineCaches()).isEqualTo(2);
  }

  @Test
  void aReleasedProxyKeepsACacheForEachSigner() {
    provider.start();

    send(RELEASED, Optional.empty(), Optional.empty()).result();
    send(RELEASED, Optional.empty(), Optional.empty()).result();

    assertThat(engineCaches()).isEqualTo(2);
  }

  @Test
  void plainRequestsKeepTheirRulesAndNobodyGetsRatiosThatTheOraclesLack() {
    provider.start();
    int ratios = new InferenceRules(InferenceRules.RATIOS, InferenceTier.FULL).flags();

    assertThat(coordinator.offers.getFirst())
        .returns(InferenceRules.VERSION, InferenceOfferMessage::getRules)
        .returns(InferenceRules.NEWEST, InferenceOfferMessage::getSealedRules);
    assertThat(send(ratios | InferenceRequest.SEALED, Optional.empty(), Optional.empty()).error())
        .isEqualTo("409 SESSION_ENDED");
  }

  @Test
  void aReleasedOracleKeepsTheOlderRulesOnSale() {
    provider.spareOracles = 1;
    provider.oracles.getLast().rules = InferenceRules.VERSION;
    provider.start();

    assertThat(coordinator.offers.getFirst().getSealedRules()).isEqualTo(InferenceRules.VERSION);
    assertThat(send(SCOPED, Optional.of(SECRET), Optional.empty()).error())
        .isEqualTo("409 SESSION_ENDED");
    assertThat(send(RELEASED, Optional.empty(), Optional.empty()).response().amount())
        .isEqualTo(42);
  }
}
