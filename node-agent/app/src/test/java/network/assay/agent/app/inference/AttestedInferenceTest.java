package network.assay.agent.app.inference;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.agent.app.inference.ModelledMarket.DOMAIN;
import static network.assay.agent.app.inference.Provider.until;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import network.assay.agent.app.inference.FakeCoordinator.Exchange;
import network.assay.agent.app.link.ApprovedTee;
import network.assay.agent.evidence.tee.AttestingTee;
import network.assay.agent.evidence.tee.simulator.SimulatedTdx;
import network.assay.agent.evidence.tee.simulator.TdxSimulator;
import network.assay.agent.execute.Clock;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Tee;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.Enclave;
import network.assay.contracts.protocol.inference.InferenceOffer;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.protocol.inference.PayloadSealing;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.Windows;
import network.assay.contracts.wire.InferenceError;
import network.assay.contracts.wire.InferenceOfferMessage;
import network.assay.contracts.wire.InferenceResult;
import network.assay.contracts.wire.RecentResponse;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.Anchor;
import network.assay.oracle.verify.attest.Attestation;
import network.assay.oracle.verify.attest.TrustAnchors;
import network.assay.oracle.verify.attest.compose.Verifiers;
import network.assay.oracle.verify.attest.job.DocumentRules;
import network.assay.oracle.verify.attest.job.EvidencePackage;
import network.assay.oracle.verify.attest.job.HardwareRules;
import network.assay.oracle.verify.attest.job.Simulator;
import network.assay.oracle.verify.attest.policy.PolicyParser;
import network.assay.oracle.verify.attest.x509.Cert;
import network.assay.oracle.verify.inference.EnclaveCheck;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AttestedInferenceTest extends ProviderTestBase {
  private static final byte[] SECRET = "the simulator's secret".getBytes(UTF_8);

  private Enclave enclave;
  private InferenceSession session;

  @BeforeEach
  void startInATee() {
    SimulatedTdx tdx = SimulatedTdx.start(SECRET, Simulator.SENTENCE, 31_337);
    provider.tee = new AttestingTee(tdx, tdx::collateral, market, List.of());
    provider.start();
    enclave =
        Enclave.fromWords(coordinator.offers.getFirst().getEnclave().getEnclave().toByteArray());
    session = provider.open(1_000);
  }

  private static HardwareRules rules(TrustAnchors anchors) {
    String policy =
        """
        {"version":1,"name":"test","families":{"tdx":{"tcbStatuses":["UpToDate"],"accept":[{"mrtd":"%s"}]}}}\
        """
            .formatted(TdxSimulator.MRTD);
    return new DocumentRules(Verifiers.all(), anchors, PolicyParser.parse(policy.getBytes(UTF_8)));
  }

  private Exchange sendSealed(Payload payload) {
    InferenceRequest request = provider.request(session, payload, 30, InferenceRequest.SEALED);
    return coordinator.send(
        Provider.call(
            session,
            request,
            PayloadSealing.seal(enclave.sealKey(), request.digest(DOMAIN), payload)));
  }

  @Test
  void aSealedResponseIsReportedWithItsOwnEnclaveAfterARestart() {
    InferenceResult sealed = sendSealed(provider.payload("secret")).result();
    provider.kill();
    provider.start();
    until("the report", () -> !coordinator.recent.isEmpty());

    assertThat(coordinator.recent)
        .containsExactly(
            RecentResponse.newBuilder()
                .setResponse(sealed.getResponse())
                .setEnclaveSignature(sealed.getEnclaveSignature())
                .setEnclave(ByteString.copyFrom(enclave.words()))
                .build());
  }

  @Test
  void theOfferedEvidenceBindsTheEnclave() {
    InferenceOfferMessage offer = coordinator.offers.getFirst();
    byte[] evidence = offer.getEnclave().getEvidence().toByteArray();
    HardwareRules rules =
        rules(
            TrustAnchors.builder()
                .trust(Anchor.INTEL_SGX, Cert.parse(new TdxSimulator(SECRET).root()))
                .build());
    Enclave otherKey =
        new Enclave(
            enclave.device(), enclave.model(), Provider.DEVICE.address(), enclave.sealKey());
    long nowS = market.timeS();

    assertThat(InferenceOffer.fromWords(offer.getOffer().getWords().toByteArray()).attestation())
        .isEqualTo(enclave.digest(DOMAIN));
    assertThat(EnclaveCheck.check(DOMAIN, enclave, evidence, rules, nowS))
        .isInstanceOf(Finding.Accepted.class);
    assertThat(
            List.of(
                EnclaveCheck.check(DOMAIN, otherKey, evidence, rules, nowS),
                EnclaveCheck.check(
                    DOMAIN, enclave, evidence, rules(TrustAnchors.production()), nowS),
                EnclaveCheck.check(
                    DOMAIN, enclave, evidence, rules, nowS + EnclaveCheck.AGE_MAX_S + 1),
                EnclaveCheck.check(DOMAIN, enclave, Arrays.copyOf(evidence, 100), rules, nowS),
                EnclaveCheck.check(
                    DOMAIN, enclave, new byte[EnclaveCheck.EVIDENCE_BYTES_MAX + 1], rules, nowS)))
        .hasOnlyElementsOfType(Finding.Rejected.class);
  }

  @Test
  void sealedTextReachesNeitherCoordinatorNorOraclesNorJournal() throws IOException {
    Payload payload = provider.payload("top secret");
    Exchange exchange = sendSealed(payload);
    InferenceResult result = exchange.result();
    assertThat(PayloadSealing.openReply(payload, exchange.deltas().getFirst().toByteArray()))
        .isEqualTo(payload.body());
    assertThat(PayloadSealing.openReply(payload, result.getOutput().toByteArray()))
        .isEqualTo(payload.body());
    assertThat(
            payload.commit(PayloadSealing.openReply(payload, result.getTranscript().toByteArray())))
        .isEqualTo(exchange.response().transcriptHash());
    assertThat(
            new SignedMessage<>(
                    exchange.response(), Signature.of(result.getEnclaveSignature().toByteArray()))
                .isSignedBy(DOMAIN, enclave.signer()))
        .isTrue();

    InferenceError invalid = sendSealed(provider.payload("invalid secret")).last().getError();
    InferenceError crashed = sendSealed(provider.payload("crash secret")).last().getError();
    assertThat(List.of(invalid.getStatus(), crashed.getStatus())).containsExactly(400, 503);
    assertThat(invalid + " " + crashed).doesNotContain("secret");
    provider.ask(session, "plain text").result();
    assertThat(journalBytes()).contains("plain text").doesNotContain("top secret");

    // The next start has other keys, but still claims this window with the stored evidence.
    provider.kill();
    provider.start();
    assertThat(sendSealed(provider.payload("too late")).error())
        .isEqualTo("503 DEVICE_UNAVAILABLE");
    assertThat(provider.commitWindow().window().attestation()).isEqualTo(enclave.digest(DOMAIN));
    assertThat(provider.oracles.stream().flatMap(oracle -> oracle.proposals.stream()))
        .allSatisfy(proposal ->
            assertThat(proposal.getEnclave().getEnclave().toByteArray())
                .isEqualTo(enclave.words()));
  }

  private void restartSealedOnly() {
    provider.kill();
    provider.modelName = "test/echo";
    provider.catalog =
        List.of(
            new ListedModel(
                Provider.MODEL, Address.ZERO, Provider.LISTING.manifest().sealedOnly()));
    provider.launch();
  }

  private void awaitAnotherEnclave() {
    ByteString old = ByteString.copyFrom(enclave.words());
    until(
        "another enclave",
        () ->
            coordinator.offers.stream()
                .anyMatch(offer -> !offer.getEnclave().getEnclave().equals(old)));
    enclave =
        Enclave.fromWords(coordinator.offers.getFirst().getEnclave().getEnclave().toByteArray());
  }

  @Test
  void aSealedOnlyModelIsNeverSoldPlainAndKeepsItsPayThroughARefusal() {
    restartSealedOnly();
    awaitAnotherEnclave();
    assertThat(provider.ask(session, "plain").error()).isEqualTo("400 SEALED_ONLY");

    provider.oracles.forEach(oracle -> oracle.behaviour = FakeOracle.Behaviour.REFUSES_ENCLAVES);
    InferenceResponse sealed = sendSealed(provider.payload("secret")).response();
    market.skip(Provider.WINDOW_S);
    provider.awaitProblem("sold only while it is attested");
    until("no offer", () -> coordinator.offers.isEmpty());

    provider.oracles.forEach(oracle -> oracle.behaviour = FakeOracle.Behaviour.HONEST);
    until("the commit", () -> !market.commits.isEmpty());
    assertThat(market.commits.getFirst().window().root())
        .isEqualTo(Windows.tree(List.of(sealed)).root());
  }

  @Test
  void anAttachedServerIsNeverAttested() {
    provider.kill();
    provider.chat = ChatServing.on(ChatServing.Vllm.at("http://127.0.0.1:1"));
    provider.start();
    until(
        "an offer without an enclave",
        () -> coordinator.offers.stream().anyMatch(offer -> !offer.hasEnclave()));

    restartSealedOnly();

    provider.awaitProblem("takes no 'vllm' or 'server'");
    until("no offer", () -> coordinator.offers.isEmpty());
  }

  private String journalBytes() throws IOException {
    return Files.readString(folder.resolve("inference.db"), StandardCharsets.ISO_8859_1)
        + Files.readString(folder.resolve("inference.db-wal"), StandardCharsets.ISO_8859_1);
  }

  @Test
  void otherRefusalsDoNotGiveUpSealedResponses() {
    provider.oracles.forEach(oracle -> oracle.behaviour = FakeOracle.Behaviour.NOT_READY);
    InferenceResponse sealed = sendSealed(provider.payload("secret")).response();
    market.skip(Provider.WINDOW_S);
    provider.awaitProblem("MODEL_NOT_LOADED");
    provider.oracles.forEach(oracle -> oracle.behaviour = FakeOracle.Behaviour.HONEST);
    Provider.until("the commit", () -> !market.commits.isEmpty());
    assertThat(market.commits.getFirst().window().root())
        .isEqualTo(Windows.tree(List.of(sealed)).root());
  }

  @Test
  void evidenceThatTheOraclesHaveNotAcceptedIsNotSold() {
    provider.kill();
    Supplier<Committee> unknown =
        () -> {
          throw new IllegalStateException("This test never asks the oracles.");
        };
    try (ApprovedTee unapproved =
        new ApprovedTee(
            provider.tee,
            unknown,
            (_, _) -> {
              throw new PortException("unused");
            },
            () -> 0)) {
      provider.tee = unapproved;
      provider.start();

      until(
          "an offer without an enclave",
          () -> coordinator.offers.stream().anyMatch(offer -> !offer.hasEnclave()));
      assertThat(provider.ask(session, "plain").result().getEnclaveSignature().isEmpty()).isTrue();
    }
  }

  /** The oracles accept its probe exactly while the vendor's collateral can be fetched. */
  private static final class VendorOutage implements Tee {
    private final Tee hardware;
    volatile boolean isDown = true;

    VendorOutage(Clock clock) {
      SimulatedTdx tdx = SimulatedTdx.start(SECRET, Simulator.SENTENCE, 31_337);
      hardware =
          new AttestingTee(tdx, at -> isDown ? List.of() : tdx.collateral(at), clock, List.of());
    }

    @Override
    public Attestation attest(Bytes32 reportData, long notBeforeS) throws PortException {
      return hardware.attest(reportData, notBeforeS);
    }

    @Override
    public boolean attests() {
      return true;
    }

    @Override
    public Optional<String> obstacle() {
      return Optional.of("The collateral is missing.").filter(_ -> isDown);
    }

    @Override
    public String describe() {
      return hardware.describe();
    }
  }

  @Test
  void evidenceFromAVendorsOutageIsNeverOffered() {
    provider.kill();
    var vendor = new VendorOutage(market);
    provider.tee = vendor;
    provider.start();
    until("no enclave", () -> coordinator.offers.stream().anyMatch(offer -> !offer.hasEnclave()));

    vendor.isDown = false;

    until("an enclave", () -> coordinator.offers.stream().anyMatch(offer -> offer.hasEnclave()));
    byte[] evidence = coordinator.offers.getFirst().getEnclave().getEvidence().toByteArray();
    assertThat(EvidencePackage.parse(evidence).collateral()).isNotEmpty();
  }

  @Test
  void aRefusalOfTheEnclaveLosesNeitherPlainNorSealedPay() {
    provider.oracles.forEach(oracle -> oracle.behaviour = FakeOracle.Behaviour.REFUSES_ENCLAVES);
    InferenceResponse sealed = sendSealed(provider.payload("secret")).response();
    InferenceResponse plain = provider.ask(session, "plain").response();

    assertThat(provider.commitWindow().window())
        .isEqualTo(
            Windows.of(Provider.DEVICE.address(), Provider.MODEL, 1, Bytes32.ZERO, List.of(plain)));
    provider.awaitProblem("Oracles refused an attested window");
    until(
        "an offer without an enclave",
        () -> coordinator.offers.stream().anyMatch(offer -> !offer.hasEnclave()));

    provider.oracles.forEach(oracle -> oracle.behaviour = FakeOracle.Behaviour.HONEST);
    until("the second commit", () -> market.commits.size() == 2);
    assertThat(market.commits.getLast().window().root())
        .isEqualTo(Windows.tree(List.of(sealed)).root());
  }
}
