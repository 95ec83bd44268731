package network.assay.agent.evidence.tee;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.compose.Verifiers;
import network.assay.oracle.verify.attest.job.DocumentRules;
import network.assay.oracle.verify.attest.job.EvidencePackage;
import network.assay.oracle.verify.attest.policy.PolicyParser;
import network.assay.oracle.verify.fixture.attest.TpmForge;
import network.assay.oracle.verify.fixture.ca.TestKey;
import org.junit.jupiter.api.Test;

/** The TPM and the paravisor are scripted. This has never run on Azure. */
class AzureVtpmTest {
  private static final Bytes32 JOB = Keccak.hashUtf8("a job");
  private static final int INDEX_BYTES = 2_600;

  private final FakeTpm tpm = new FakeTpm(TestKey.of(TestKey.Kind.RSA_2048, "tpm ak"));
  private final Map<Integer, byte[]> indexes =
      new HashMap<>(Map.of(AzureVtpm.REPORT_INDEX, reportOf(new byte[64])));
  private int staleReads = 2;

  private static byte[] reportOf(byte[] data) {
    return Arrays.copyOf(
        new TpmForge().userData(HexFormat.of().withUpperCase().formatHex(data)).hclReport(),
        INDEX_BYTES);
  }

  private byte[] ask(byte[] command) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(command);
    assertThat(in.getInt(2)).isEqualTo(command.length);
    return switch (in.getInt(6)) {
      case 0x169 ->
          indexes.containsKey(in.getInt(10))
              ? answer(
                  0,
                  ByteBuffer.allocate(16)
                      .putShort((short) 14)
                      .putShort(14, (short) indexes.get(in.getInt(10)).length))
              : answer(0x18b, ByteBuffer.allocate(0));
      case 0x12a -> store(in.getInt(31), new byte[in.getShort(43)]);
      case 0x137 ->
          indexes.containsKey(in.getInt(14))
              ? store(in.getInt(14), Arrays.copyOfRange(command, 33, 33 + in.getShort(31)))
              : answer(0x28b, ByteBuffer.allocate(0));
      case 0x14e -> read(in.getInt(14), in.getShort(31), in.getShort(33));
      default -> tpm.ask(command);
    };
  }

  private byte[] store(int index, byte[] data) {
    indexes.put(index, data);
    return answer(0, ByteBuffer.allocate(9));
  }

  private byte[] read(int index, short size, short offset) {
    if (offset == 0 && staleReads-- <= 0) {
      indexes.put(index, reportOf(indexes.get(AzureVtpm.REPORT_DATA_INDEX)));
    }
    return answer(
        0,
        ByteBuffer.allocate(11 + size)
            .putInt(2 + size)
            .putShort(size)
            .put(indexes.get(index), offset, size));
  }

  private static byte[] answer(int code, ByteBuffer body) {
    int length = 10 + body.capacity();
    return ByteBuffer.allocate(length)
        .putShort((short) 0x8002)
        .putInt(length)
        .putInt(code)
        .put(body.clear())
        .array();
  }

  private Evidence report() throws PortException {
    var quotes =
        new TpmCompanion(
            this::ask,
            TpmQuote.AZURE_AK,
            0xffffff,
            new TpmForge().certificates(),
            Optional.empty());
    return new AzureVtpm(this::ask, quotes, Duration.ZERO).report(Arrays.copyOf(JOB.toArray(), 64));
  }

  private static Finding judged(Evidence evidence, Bytes32 job) {
    String policy =
        """
        {"version": 1, "name": "azure", "gradeMin": "processor", "families": {
          "snp": {"accept": [{"measurement": "%s"}]}, "tpm": {"accept": [{"pcr4": "%s"}]}}}\
        """
            .formatted(
                HexFormat.of().formatHex(new TpmForge().snp().signed(), 0x90, 0xc0),
                "00".repeat(32));
    var rules =
        new DocumentRules(
            Verifiers.all(), new TpmForge().anchors(), PolicyParser.parse(policy.getBytes(UTF_8)));
    return rules.appraise(
        new EvidencePackage(
            Instant.parse("2026-11-21T12:00:00Z").getEpochSecond(), List.of(evidence), List.of()),
        job);
  }

  @Test
  void anOracleAcceptsTheFreshReportOnlyForItsJobAndItsBoot() throws PortException {
    Evidence evidence = report();
    Finding found = judged(evidence, JOB);
    assertThat(found).as("%s", found).isInstanceOf(Finding.Accepted.class);
    assertThat(judged(evidence, Keccak.hashUtf8("another job")))
        .isInstanceOf(Finding.Rejected.class);
    tpm.pcrs.set(4, Keccak.hashUtf8("another kernel").toArray());
    assertThat(judged(report(), JOB)).isInstanceOf(Finding.Rejected.class);
  }

  @Test
  void theVtpmAloneDoesNotHaveTheProcessorsGrade() throws PortException {
    assertThat(judged(Evidence.of(Family.TPM, report().raw()), JOB))
        .isInstanceOf(Finding.Rejected.class);
  }

  @Test
  void aReportThatStaysStaleAndAnotherCloudsTpmAreNamed() {
    staleReads = Integer.MAX_VALUE;
    assertThatThrownBy(this::report).hasMessageContaining("lacks this agent's data");
    indexes.clear();
    assertThatThrownBy(this::report).hasMessageContaining("no confidential VM of Azure");
  }
}
