package network.assay.oracle.node.inference.audit;

import static network.assay.oracle.node.inference.AuditCommittee.ALL;
import static network.assay.oracle.node.inference.AuditCommittee.CERTIFIERS;
import static network.assay.oracle.node.inference.AuditCommittee.refusal;
import static network.assay.oracle.node.inference.FakeAuditor.HONEST;
import static network.assay.oracle.node.inference.ModelledMarket.DOMAIN;
import static network.assay.oracle.node.inference.ModelledMarket.PARAMS;
import static network.assay.oracle.node.inference.TestDevice.billed;
import static network.assay.oracle.node.inference.TestDevice.propose;
import static network.assay.oracle.node.inference.TestDevice.signed;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.protocol.inference.Enclave;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.contracts.service.AssayVersion;
import network.assay.contracts.wire.Accepted;
import network.assay.contracts.wire.EnclaveEvidence;
import network.assay.contracts.wire.OpeningMessage;
import network.assay.contracts.wire.OracleIngressGrpc;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.WindowEntry;
import network.assay.contracts.wire.WindowProposal;
import network.assay.contracts.wire.WindowQuery;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.inference.AuditCommittee;
import network.assay.oracle.node.inference.AuditCommittee.Committed;
import network.assay.oracle.node.inference.FakeAuditor;
import network.assay.oracle.node.inference.TestDevice;
import network.assay.oracle.node.inference.market.Claim;
import network.assay.oracle.node.inference.market.Opening;
import network.assay.oracle.node.testing.TestChain;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.job.EvidencePackage;
import network.assay.oracle.verify.attest.job.HardwareRules;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which windows an oracle acknowledges, and when it reveals its seed. */
@Tag("integration")
class CertifyTest {
  private static final int CONFIRMATIONS = 100_000;
  private static final Secp256k1.PrivateKey ENCLAVE_KEY = TestDevice.key("enclave");
  private static final Enclave ENCLAVE =
      new Enclave(TestDevice.KEY.address(), FakeAuditor.MODEL, ENCLAVE_KEY.address(), Bytes32.ZERO);

  /** Accepts evidence that consists of the value that it should bind. */
  private static final HardwareRules POLICY =
      new HardwareRules() {
        @Override
        public Bytes32 policy() {
          return Bytes32.ZERO;
        }

        @Override
        public Finding appraise(EvidencePackage evidence, Bytes32 binding) {
          return Arrays.equals(evidence.evidence().getFirst().raw(), binding.toArray())
              ? Finding.accepted("bound")
              : Finding.rejected("WRONG_BINDING", "another value", binding);
        }
      };

  private AuditCommittee committee;
  private TestDevice device;

  @BeforeEach
  void create(@TempDir Path folder) {
    committee = new AuditCommittee(folder);
    device = committee.device(1_000_000, 500_000);
  }

  @AfterEach
  void stop() {
    committee.close();
  }

  private String refused(WindowProposal proposal) {
    return refusal(() -> committee.ingress(0).certify(proposal));
  }

  private String refused(WindowEntry... entries) {
    return refused(propose(1, Bytes32.ZERO, List.of(entries)));
  }

  @Test
  void wrongBillsAndSignaturesAreRefusedAndUseUpNoRequest() {
    committee.start(List.of(0), 0, Optional.empty());
    Opening served = device.serve(HONEST);
    Claim claim = served.claim();
    assertThat(refused(billed(served, 20, 51, 0))).isEqualTo("WRONG_AMOUNT");
    assertThat(refused(billed(served, 20, 50, 100))).isEqualTo("WRONG_AMOUNT");
    assertThat(refused(billed(served, 100, 210, 0))).isEqualTo("OVER_AMOUNT_MAX");
    assertThat(
            refused(
                claim.entry().toBuilder()
                    .setRequest(signed(claim.request(), TestDevice.KEY))
                    .build()))
        .isEqualTo("WRONG_SIGNATURE");
    assertThat(
            refused(
                claim.entry().toBuilder()
                    .setResponse(signed(claim.response(), TestDevice.SIGNER))
                    .build()))
        .isEqualTo("WRONG_SIGNATURE");
    TestDevice poor = committee.device(99, 500_000);
    assertThat(
            refused(
                claim.entry().toBuilder()
                    .setSession(ByteString.copyFrom(poor.session.words()))
                    .build()))
        .isEqualTo("MISMATCHED_ENTRY");
    assertThat(refused(propose(poor.serve(HONEST), poor.serve(HONEST)))).isEqualTo("OVER_BUDGET");
    assertThat(refused(propose(served, device.serve(HONEST)).toBuilder().removeEntries(1).build()))
        .isEqualTo("WRONG_WINDOW");
    assertThat(refused(propose(served, served))).isEqualTo("REQUEST_REPLAYED");

    assertThat(committee.certify(0, propose(served)))
        .isEqualTo(committee.certify(0, propose(served)));
    assertThat(refused(propose(device.serve(HONEST), served))).isEqualTo("REQUEST_REPLAYED");
  }

  @Test
  void theDeviceIsCheckedBeforeAnyEntry() {
    committee.start(List.of(0), 0, Optional.empty());
    WindowProposal empty = propose(device.serve(HONEST)).toBuilder().clearEntries().build();
    SignedStruct forged =
        empty.getWindow().toBuilder()
            .setSignature(signed(ENCLAVE, ENCLAVE_KEY).getSignature())
            .build();
    assertThat(refused(empty.toBuilder().setWindow(forged).build())).isEqualTo("WRONG_SIGNATURE");
    assertThat(committee.market.reads).isEmpty();

    committee.market.redeploy();
    assertThat(refused(empty)).isEqualTo("UNKNOWN_DEVICE");
    committee.market.register(TestDevice.KEY.address(), TestDevice.PROVIDER);
    assertThat(refused(empty)).isEqualTo("NOT_BONDED");
    committee.market.join(TestDevice.PROVIDER);
    committee.auditors.getFirst().loaded = false;
    assertThat(refused(empty)).isEqualTo("MODEL_NOT_LOADED");
    assertThat(committee.ingress(0).listModels(Accepted.getDefaultInstance()).getModelsList())
        .isEmpty();
    committee.auditors.getFirst().loaded = true;
    assertThat(committee.ingress(0).listModels(Accepted.getDefaultInstance()).getModelsList())
        .containsExactly(Wire.bytes(FakeAuditor.MODEL));
    assertThat(committee.ingress(0).listModels(Accepted.getDefaultInstance()).getVersion())
        .isEqualTo(AssayVersion.NUMBER);
  }

  @Test
  void endedSessionsAndEarlierEpochsArePaidWhileTheMarketAllowsIt() {
    committee.start(ALL, 0, Optional.empty());
    TestDevice expired = committee.device(1_000, -PARAMS.noticeS() - 1);
    assertThat(committee.certify(propose(committee.device(1_000, -1).serve(HONEST)))).hasSize(3);
    assertThat(committee.certify(propose(expired.serve(HONEST), device.serve(HONEST)))).hasSize(3);
    assertThat(refused(propose(expired.serve(HONEST)))).isEqualTo("SESSIONS_EXPIRED");
    assertThat(refused(propose(new TestDevice(1_000, 2_000_000).serve(HONEST))))
        .isEqualTo("UNKNOWN_SESSION");

    committee.nodes.rotate(List.of(1, 2, 3, committee.nodes.join()));
    WindowProposal otherEpoch =
        propose(2, Bytes32.ZERO, List.of(device.serve(HONEST).claim().entry()));
    assertThat(refusal(() -> committee.ingress(1).certify(otherEpoch))).isEqualTo("WRONG_EPOCH");
    Opening cheap = device.serve(FakeAuditor.OTHER_WEIGHTS);
    committee.openSamples(List.of(0), committee.commit(BigInteger.ZERO, cheap), cheap);
    assertThat(committee.failure(cheap).kind()).isEqualTo(AuditFailure.SAMPLED);

    committee.pass(TestChain.OVERLAP_S + 1);
    assertThat(refused(propose(device.serve(HONEST)))).isEqualTo("NOT_SEATED");
  }

  @Test
  void nothingShowsTheSampleBeforeTheCommitmentIsConfirmed() {
    committee.start(CERTIFIERS, CONFIRMATIONS, Optional.empty());
    Opening served = device.serve(HONEST);
    WindowQuery query =
        WindowQuery.newBuilder().setWindow(Wire.bytes(TestDevice.id(propose(served)))).build();
    var _ = committee.certify(propose(served));
    assertThat(refusal(() -> committee.ingress(0).reveal(query))).isEqualTo("NOT_COMMITTED");

    Committed window = committee.commit(BigInteger.ZERO, served);
    committee.pass(PARAMS.holdS() / 4);
    committee.passBlocks();
    assertThat(refusal(() -> committee.ingress(0).reveal(query))).isEqualTo("NOT_COMMITTED");
    assertThat(refusal(() -> committee.open(0, window, served))).isEqualTo("NOT_SELECTED");
    assertThat(committee.state(0, served).getWindow()).isEqualTo(query.getWindow());
    assertThat(committee.state(0, served).getSelected()).isFalse();
  }

  @Test
  void anOracleOutsideTheCertificateKeepsItsSeedAndAuditsNothing() {
    committee.start(ALL, 0, Optional.empty());
    Opening served = device.serve(HONEST);
    var _ = committee.ingress(3).certify(propose(served));
    Committed window = committee.commit(BigInteger.ZERO, served);
    WindowQuery query = WindowQuery.newBuilder().setWindow(Wire.bytes(window.id())).build();
    assertThat(refusal(() -> committee.ingress(3).reveal(query))).isEqualTo("NOT_CERTIFIER");
    assertThat(committee.state(3, served).getSelected()).isFalse();
  }

  @Test
  void aProviderHasALimitOfUncommittedWindows() {
    committee.start(List.of(0), 0, Optional.empty());
    WindowProposal first = propose(device.serve(HONEST));
    var acks = committee.acks(List.of(0), first);
    for (int window = 1; window < Certifier.UNCOMMITTED_MAX; window++) {
      var _ = committee.ingress(0).certify(propose(device.serve(HONEST)));
    }
    WindowProposal next = propose(device.serve(HONEST));
    assertThat(refused(next)).isEqualTo("TOO_MANY_WINDOWS");

    Bytes32 _ = committee.reveal(0, committee.market.commit(first, acks, BigInteger.ZERO));
    Bytes32 _ = committee.certify(0, next);
  }

  private WindowProposal attested(
      Enclave enclave, Bytes32 bound, Secp256k1.PrivateKey countersigner, int... flags) {
    List<WindowEntry> entries =
        IntStream.of(flags)
            .mapToObj(each -> device.serve(HONEST, each, new byte[1]).claim())
            .map(claim ->
                claim.entry().toBuilder()
                    .setEnclaveSignature(signed(claim.response(), countersigner).getSignature())
                    .build())
            .toList();
    Evidence quote = new Evidence(Family.TDX, bound.toArray(), List.of());
    byte[] evidence =
        new EvidencePackage(committee.market.nowS(), List.of(quote), List.of()).encode();
    return propose(1, enclave.digest(DOMAIN), entries).toBuilder()
        .setEnclave(
            EnclaveEvidence.newBuilder()
                .setEnclave(ByteString.copyFrom(enclave.words()))
                .setEvidence(ByteString.copyFrom(evidence)))
        .build();
  }

  @Test
  void anAttestedWindowNeedsAcceptedEvidenceAndEveryCountersignature() {
    committee.start(List.of(0), 0, Optional.of(POLICY));
    Bytes32 id = ENCLAVE.digest(DOMAIN);
    Bytes32 _ = committee.certify(0, attested(ENCLAVE, id, ENCLAVE_KEY, InferenceRequest.SEALED));
    assertThat(refused(attested(ENCLAVE, Bytes32.ZERO, ENCLAVE_KEY, 0)))
        .isEqualTo("ENCLAVE_REJECTED");
    assertThat(refused(attested(ENCLAVE, id, TestDevice.KEY, 0))).isEqualTo("WRONG_SIGNATURE");
    Enclave otherModel =
        new Enclave(ENCLAVE.device(), Bytes32.ZERO, ENCLAVE.signer(), Bytes32.ZERO);
    assertThat(refused(attested(otherModel, otherModel.digest(DOMAIN), ENCLAVE_KEY, 0)))
        .isEqualTo("WRONG_ENCLAVE");
    assertThat(
            refused(
                attested(
                    ENCLAVE, id, ENCLAVE_KEY, InferenceRequest.SEALED | InferenceRequest.AUDIT)))
        .isEqualTo("WRONG_SEALING");
    assertThat(refused(propose(device.serve(HONEST, InferenceRequest.SEALED, new byte[1]))))
        .isEqualTo("WRONG_SEALING");
  }

  @Test
  void aModelsSurchargeMustBeChargedExactlyAndUnderItsRules() {
    committee.auditors.getFirst().surcharge = new Surcharge(40);
    committee.start(List.of(0), 0, Optional.empty());
    int newest = new InferenceRules(InferenceRules.NEWEST, InferenceTier.FULL).flags();
    Opening served = device.serve(HONEST, newest, new byte[1]);
    Opening older = device.serve(HONEST, InferenceRules.FULL.flags(), new byte[1]);

    assertThat(refused(billed(served, 20, 50, 0))).isEqualTo("WRONG_AMOUNT");
    assertThat(refused(billed(served, 20, 50, 21))).isEqualTo("WRONG_AMOUNT");
    assertThat(refused(billed(older, 20, 50, 0))).isEqualTo("UNKNOWN_RULES");
    Bytes32 _ = committee.certify(0, propose(1, Bytes32.ZERO, List.of(billed(served, 20, 50, 20))));
  }

  @Test
  void aSealedOnlyModelNeedsAWhollySealedWindow() {
    committee.auditors.getFirst().sealedOnly = true;
    committee.start(List.of(0), 0, Optional.of(POLICY));
    Bytes32 id = ENCLAVE.digest(DOMAIN);
    int sealed = InferenceRequest.SEALED;

    Bytes32 _ = committee.certify(0, attested(ENCLAVE, id, ENCLAVE_KEY, sealed, sealed));
    assertThat(refused(attested(ENCLAVE, id, ENCLAVE_KEY, sealed, 0))).isEqualTo("SEALED_ONLY");
    assertThat(refused(propose(device.serve(HONEST)))).isEqualTo("SEALED_ONLY");
  }

  @Test
  void anOracleWithoutAHardwarePolicyCertifiesNoAttestedWindow() {
    committee.start(List.of(0), 0, Optional.empty());
    assertThat(refused(attested(ENCLAVE, ENCLAVE.digest(DOMAIN), ENCLAVE_KEY, 0)))
        .isEqualTo("NO_HARDWARE_POLICY");
  }

  @Test
  void onlyTheAuditServiceReadsLargeMessagesAndItReturnsTheirMemory() {
    committee.start(List.of(0), 0, Optional.empty());
    ByteString padding = ByteString.copyFrom(new byte[12 << 20]);
    ResponseOpening large =
        device.serve(HONEST).message().toBuilder().setTranscript(padding).build();
    for (int call = 0; call < 13; call++) { // More than the whole budget.
      assertThat(refusal(() -> committee.ingress(0).complain(large))).isEqualTo("TOO_LONG");
    }
    OpeningMessage other =
        OpeningMessage.newBuilder()
            .setUnknownFields(
                UnknownFieldSet.newBuilder()
                    .addField(
                        999,
                        UnknownFieldSet.Field.newBuilder()
                            .addLengthDelimited(padding.substring(0, 2 << 20))
                            .build())
                    .build())
            .build();
    assertThat(
            refusal(
                () -> OracleIngressGrpc.newBlockingStub(committee.channel(0)).putOpening(other)))
        .isIn("RESOURCE_EXHAUSTED", "CANCELLED");
  }

  @Test
  void anOracleWhoseEngineIsDownListsNothingAndCertifiesOnlyEarlierSales() {
    FakeAuditor engine = committee.auditors.getFirst();
    committee.start(List.of(0), 0, Optional.empty());
    Supplier<Integer> listed =
        () -> committee.ingress(0).listModels(Accepted.getDefaultInstance()).getModelsCount();
    device.issuedAt = Instant.now().getEpochSecond();
    Opening before = device.serve(HONEST);
    device.issuedAt += 3_600;
    Opening during = device.serve(HONEST);

    engine.down = true;
    assertThat(engine.find(FakeAuditor.MODEL).orElseThrow().judge(before.signed())).isEmpty();
    AuditCommittee.await("the end of the listing").until(() -> listed.get() == 0);
    assertThat(refused(propose(during))).isEqualTo("ENGINE_DOWN");
    assertThat(committee.certify(0, propose(before))).isNotNull();

    engine.down = false;
    AuditCommittee.await("the listing").until(() -> listed.get() == 1);
    assertThat(committee.certify(0, propose(during))).isNotNull();
  }

  @Test
  void aResponseBeyondTheStatedContextIsNotCertified() {
    committee.auditors.getFirst().contextTokens = OptionalInt.of(29);
    committee.start(List.of(0), 0, Optional.empty());
    Opening thirtyTokens = device.serve(HONEST);
    assertThat(
            committee.ingress(0).listModels(Accepted.getDefaultInstance()).getContextTokensList())
        .containsExactly(29);
    assertThat(refused(propose(thirtyTokens))).isEqualTo("CONTEXT_TOO_LONG");
    committee.auditors.getFirst().contextTokens = OptionalInt.of(30);
    assertThat(committee.certify(0, propose(thirtyTokens))).isNotNull();
  }
}
