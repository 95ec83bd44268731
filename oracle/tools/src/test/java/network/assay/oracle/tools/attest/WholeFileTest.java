package network.assay.oracle.tools.attest;

import static network.assay.oracle.tools.attest.SimulatedService.JSON;
import static network.assay.oracle.tools.attest.SimulatedService.bytes;
import static network.assay.oracle.tools.attest.SimulatedService.hash;
import static network.assay.oracle.tools.attest.SimulatedService.host;
import static network.assay.oracle.tools.attest.SimulatedService.withGpu;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import network.assay.oracle.verify.attest.Hashes;
import network.assay.oracle.verify.fixture.attest.SnpForge;
import network.assay.oracle.verify.fixture.dcap.TestQuote;
import network.assay.oracle.verify.fixture.nvidia.TestGpu;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/** A verdict covers every piece of a response. */
class WholeFileTest {
  private SimulatedService service;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    service = new SimulatedService(folder);
  }

  private static ObjectNode twoMachines() {
    ObjectNode response = JSON.createObjectNode();
    response.set("gateway", host("gateway", "1"));
    response.putArray("models").add(withGpu(host("model", "2")));
    return response;
  }

  @Test
  void eachPieceHasALineAndEachLogBelongsToItsOwnQuote() throws IOException {
    assertThat(service.verify(twoMachines()))
        .startsWith("0 ")
        .doesNotContain("NOT ")
        .contains(
            "tdx at $.gateway.intel_quote",
            "nvidia-gpu at $.models[0].gpu_evidence[0].evidence",
            "eventlog at $.models[0].event_log of $.models[0].intel_quote",
            "application compose-hash " + Hashes.hex(hash("model")));
    assertThat(service.verify(twoMachines(), "--all", "--json"))
        .startsWith("0 ")
        .contains("\"place\":\"$.gateway.event_log\"");
  }

  @Test
  void theLogOfAnotherMachineInTheFileIsRejected() throws IOException {
    ObjectNode response = twoMachines();
    response.withObject("/models/0").set("event_log", response.at("/gateway/event_log"));
    assertThat(service.verify(response)).startsWith("1 ").contains("EVENTLOG_RTMR3");
  }

  /** Samples the signed bytes, and more densely the header by which a piece is recognised. */
  @ParameterizedTest
  @CsvSource({
    "/gateway, intel_quote, 632",
    "/models/0, intel_quote, 632",
    "/models/1, report, 672",
    "/models/0/gpu_evidence/0, evidence, 9999",
    "/gateway/event_log/0, digest, 48",
    "/gateway/event_log/0, event_payload, 32",
    "/models/0/event_log/1, digest, 48",
    "/models/0/event_log/1, event_payload, 32"
  })
  void oneChangedSignedBitRejectsTheFile(String object, String field, int signedBytesMax)
      throws IOException {
    long seed = new SplittableRandom().nextLong();
    SplittableRandom random = new SplittableRandom(seed);
    // Missing collateral must not hide a broken piece.
    service.remove("driver", "vbios");
    ObjectNode genuine = twoMachines();
    genuine
        .withArrayProperty("models")
        .addObject()
        .put("report", Hashes.hex(trustedChip().signed()));
    assertThat(service.verify(genuine)).startsWith("0 ");
    for (int range : new int[] {2, 8, 48, 9999, 9999, 9999}) {
      byte[] piece = bytes(genuine, object + "/" + field);
      int at = random.nextInt(Math.min(range, Math.min(piece.length, signedBytesMax)));
      piece[at] = (byte) (piece[at] ^ (1 << random.nextInt(8)));
      ObjectNode changed = genuine.deepCopy();
      changed.withObject(object).put(field, Hashes.hex(piece));
      assertThat(service.verify(changed))
          .as("seed %d, byte %d", seed, at)
          .matches("(?s)[13] .*")
          .doesNotContain("INTERNAL");
    }
  }

  @Test
  void aBrokenGpuRejectsTheFileEvenWithoutItsManifests() throws IOException {
    service.remove("driver", "vbios");
    ObjectNode response = withGpu(host("model", "1"));
    byte[] report = bytes(response, "/gpu_evidence/0/evidence");
    report[report.length - 5] ^= 1;
    response.withObject("/gpu_evidence/0").put("evidence", Hashes.hex(report));
    assertThat(service.verify(response)).startsWith("1 ").contains("REPORT_SIGNATURE");
  }

  @Test
  void aGpuWithoutCollateralIsNamedInTheVerdictAndIsInconclusiveWithAll() throws IOException {
    service.remove("driver");
    ObjectNode response = withGpu(host("model", "1"));
    assertThat(service.verify(response))
        .startsWith("0 ")
        .contains("ACCEPTED, but unchecked: rim.driver");
    assertThat(service.verify(response, "--all"))
        .startsWith("2 ")
        .contains("the manifest of 535.86.09");
  }

  @Test
  void aRepeatedGpuIsRejected() throws IOException {
    assertThat(service.verify(withGpu(withGpu(host("model", "1")))))
        .startsWith("1 ")
        .contains("DEVICES_DISTINCT");
  }

  @Test
  void aNonceBesideOtherDataPointsToReportData() throws IOException {
    assertThat(service.verify(host("model", "1"), "--nonce", Hashes.hex(hash("nonce"))))
        .startsWith("1 ")
        .contains("at byte 32", "--report-data");
  }

  @Test
  void aGpuWithAnotherNonceIsUnchecked() throws IOException {
    String data = Hashes.hex(hash("key")) + Hashes.hex(hash("nonce"));
    ObjectNode response = withGpu(host("model", "1"));
    assertThat(service.verify(response, "--all", "--report-data", data))
        .startsWith("2 ")
        .contains("piece.nonce");
    response
        .withObject("/gpu_evidence/0")
        .put("evidence", Hashes.hex(TestGpu.hopper("a").nonce(hash("nonce")).report()));
    assertThat(service.verify(response, "--all", "--report-data", data)).startsWith("0 ");
  }

  @Test
  void allMissingCollateralIsListed() throws IOException {
    service.remove("signer");
    assertThat(service.verify(host("model", "1")))
        .startsWith("2 ")
        .contains("TCB-Info-Issuer-Chain");
    service.remove("tcb", "qe", "root-crl", "pck-crl");
    assertThat(service.verify(host("model", "1")).lines().toList().getLast())
        .contains(
            "INCONCLUSIVE", "crl.root", "crl.pck", "TCB info", "TD QE", "signing certificate");
  }

  @Test
  void paddingCannotHideAPiece() throws IOException {
    ObjectNode response = host("model", "1");
    for (int i = 0; i < 5000; i++) {
      response.withArrayProperty("padding").add("this text is only padding!");
    }
    response.set("late", host("other", "1").get("event_log"));
    assertThat(service.verify(response)).startsWith("1 ");
  }

  private SnpForge trustedChip() throws IOException {
    SnpForge chip = SnpForge.of(SnpForge.Line.GENOA);
    service.trust(chip.root());
    service.add("vcek", chip.leaf().der());
    service.add("ask", chip.intermediate().der());
    return chip;
  }

  @Test
  void aSecondSnpHostWithoutItsVcekIsUnchecked() throws IOException {
    SnpForge chip = trustedChip();
    ObjectNode response = JSON.createObjectNode().put("first", Hashes.hex(chip.signed()));
    int chipIdAt = 0x1a0;
    response.put("second", Hashes.hex(chip.report(bytes -> bytes[chipIdAt] ^= 1).signed()));
    assertThat(service.verify(response)).startsWith("0 ").contains("unchecked: vcek");
    assertThat(service.verify(response, "--all")).startsWith("2 ");
  }

  @Test
  void aBareGpuIsUncheckedWithoutItsChainAndRejectedIfThatDoesNotFit() throws IOException {
    TestGpu second = TestGpu.hopper("b");
    byte[] report = second.report();
    ObjectNode response = host("model", "1").put("second", Hashes.hex(report));
    response.put("first", Hashes.hex(SimulatedService.GPU.report()));
    service.add("first", SimulatedService.GPU.chain());
    assertThat(service.verify(response)).startsWith("0 ").contains("unchecked: device.chain");

    service.add("second", second.chain());
    report[report.length - 5] ^= 1;
    assertThat(service.verify(response.put("second", Hashes.hex(report)))).startsWith("1 ");
  }

  @Test
  void jsonThatOnlyALenientParserReadsHidesNothing() throws IOException {
    ObjectNode response = host("model", "1");
    assertThat(service.verify(response.put("more", "{\"name\":1,\"name\":1}")))
        .contains("REJECTED PIECE_FORMAT", "repeats a key");
    assertThat(service.verify(response.put("more", "{\"some number\":NaN}"), "--all"))
        .startsWith("2 ");
    assertThat(service.verify(response.put("more", "{\"some name\":\"café\"}"), "--all"))
        .startsWith("0 ");
  }

  @Test
  void aReportWithARuinedHeaderIsRejectedOrListed() throws IOException {
    byte[] quote = bytes(host("model", "2"), "/intel_quote");
    quote[0] ^= 0x70;
    assertThat(service.verify(host("model", "1").put("quote", Hashes.hex(quote))))
        .contains("REJECTED PIECE_FORMAT");
    assertThat(service.verify(host("model", "1").put("report", Hashes.hex(quote)), "--all"))
        .startsWith("2 ");
  }

  @Test
  void anOldQuoteOfTheSameMachineDoesNotMeetTheNonce() throws IOException {
    TestQuote quote = TestQuote.tdx(SimulatedService.PLATFORM, 4);
    String old = Hashes.hex(quote.bytes());
    quote.reportData = Arrays.copyOf(hash("nonce"), 64);
    ObjectNode response = JSON.createObjectNode().put("fresh", Hashes.hex(quote.bytes()));
    String data = Hashes.hex(quote.reportData);
    assertThat(service.verify(response.put("old", old), "--all", "--report-data", data))
        .startsWith("2 ")
        .contains("piece.nonce");
  }

  @Test
  void aLongPublicKeyIsNoEvidence() throws IOException {
    byte[] key = new byte[1184];
    new SplittableRandom(1).nextBytes(key);
    assertThat(service.verify(host("model", "1").put("key", Hashes.hex(key)), "--all"))
        .startsWith("0 ");
  }
}
