package network.assay.oracle.node.ingress;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.wire.EvidenceProbeRequest;
import network.assay.contracts.wire.EvidenceProbeResponse;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.compose.Verifiers;
import network.assay.oracle.verify.attest.job.DocumentRules;
import network.assay.oracle.verify.attest.job.EvidencePackage;
import network.assay.oracle.verify.attest.job.EvidenceProbe;
import network.assay.oracle.verify.attest.job.HardwareRules;
import network.assay.oracle.verify.attest.policy.PolicyParser;
import network.assay.oracle.verify.fixture.attest.SnpForge;
import network.assay.oracle.verify.fixture.ca.TestAuthority;
import org.junit.jupiter.api.Test;

class AttestationServiceTest {

  private static HardwareRules rules(String accept) {
    String policy =
        "{\"version\":1,\"name\":\"t\",\"families\":{\"snp\":{\"accept\":" + accept + "}}}";
    return new DocumentRules(
        Verifiers.all(),
        SnpForge.of(SnpForge.Line.GENOA).anchors(),
        PolicyParser.parse(policy.getBytes(UTF_8)));
  }

  private static byte[] evidence() {
    SnpForge snp =
        SnpForge.of(SnpForge.Line.GENOA)
            .report(report ->
                System.arraycopy(EvidenceProbe.REPORT_DATA.toArray(), 0, report, 0x50, 32));
    return new EvidencePackage(
            TestAuthority.NOW.getEpochSecond(),
            List.of(new Evidence(Family.SNP, snp.signed(), snp.certificates())),
            List.of())
        .encode();
  }

  private static EvidenceProbeResponse ask(Optional<HardwareRules> rules, byte[] evidence)
      throws InterruptedException {
    return new AttestationService(rules)
        .check(
            EvidenceProbeRequest.newBuilder().setEvidence(ByteString.copyFrom(evidence)).build());
  }

  @Test
  void pinnedEvidenceIsAcceptedUnderTheNamedPolicy() throws InterruptedException {
    HardwareRules pinned = rules("[{\"measurement\":\"" + "4d".repeat(48) + "\"}]");

    EvidenceProbeResponse response = ask(Optional.of(pinned), evidence());

    assertThat(response.getAccepted()).as(response.getReason()).isTrue();
    assertThat(response.getPolicy().toByteArray()).isEqualTo(pinned.policy().toArray());
  }

  private static Optional<HardwareRules> changed(HardwareRules atStart, HardwareRules current) {
    return Optional.of(
        new HardwareRules() {
          @Override
          public Bytes32 policy() {
            return atStart.policy();
          }

          @Override
          public Finding appraise(EvidencePackage evidence, Bytes32 binding) {
            return atStart.appraise(evidence, binding);
          }

          @Override
          public HardwareRules forInference() {
            return current;
          }
        });
  }

  @Test
  void aChangedFileAdmitsAMachineToInferenceButNotToJobs() throws InterruptedException {
    String own = "{\"measurement\":\"" + "4d".repeat(48) + "\"}";
    String other = own.replace("4d", "77");
    HardwareRules both = rules("[" + own + "," + other + "]");
    HardwareRules onlyOwn = rules("[" + own + "]");
    Optional<HardwareRules> admitting = changed(rules("[" + other + "]"), both);

    EvidenceProbeResponse newcomer = ask(admitting, evidence());
    assertThat(newcomer.getAccepted()).isTrue();
    assertThat(newcomer.getPolicy())
        .hasSize(32)
        .isNotEqualTo(ask(admitting, evidence()).getPolicy());
    assertThat(ask(changed(onlyOwn, both), evidence()).getPolicy().toByteArray())
        .isEqualTo(onlyOwn.policy().toArray());
    assertThat(ask(changed(onlyOwn, rules("[" + other + "]")), evidence()).getAccepted()).isFalse();
  }

  @Test
  void containersNeedTheirOwnPolicy() throws InterruptedException {
    HardwareRules pinned = rules("[{\"measurement\":\"" + "4d".repeat(48) + "\"}]");
    EvidenceProbeResponse response =
        new AttestationService(Optional.of(pinned))
            .check(
                EvidenceProbeRequest.newBuilder()
                    .setEvidence(ByteString.copyFrom(evidence()))
                    .setContainers(true)
                    .build());
    assertThat(response.getContainers()).isTrue();
    assertThat(response.getAccepted()).isFalse();
    assertThat(response.getReason()).contains("containerPolicyFile");
  }

  @Test
  void aRefusalNamesItsCause() throws InterruptedException {
    List<EvidenceProbeResponse> responses =
        List.of(
            ask(Optional.empty(), evidence()),
            ask(Optional.of(rules("[]")), evidence()),
            ask(Optional.of(rules("[]")), new byte[3]));

    assertThat(responses).noneMatch(EvidenceProbeResponse::getAccepted);
    assertThat(responses.get(0).getReason()).contains("no attestation policy");
    assertThat(responses.get(1).getReason())
        .contains("no measurement is pinned", "assay attest pin");
    assertThat(responses.get(2).getReason()).contains("malformed");
  }
}
