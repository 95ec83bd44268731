package network.assay.oracle.tools.attest;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.oracle.verify.attest.Collateral;
import network.assay.oracle.verify.attest.Collateral.Kind;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.Hashes;
import network.assay.oracle.verify.attest.nvidia.OpaqueData;
import network.assay.oracle.verify.attest.x509.Cert;
import network.assay.oracle.verify.fixture.attest.LogForge;
import network.assay.oracle.verify.fixture.attest.NitroForge;
import network.assay.oracle.verify.fixture.attest.SnpForge;
import network.assay.oracle.verify.fixture.attest.TpmKit;
import network.assay.oracle.verify.fixture.ca.CertSpec;
import network.assay.oracle.verify.fixture.ca.DerWriter;
import network.assay.oracle.verify.fixture.ca.TestAuthority;
import network.assay.oracle.verify.fixture.ca.TestKey;
import network.assay.oracle.verify.fixture.ca.TestOcsp;
import network.assay.oracle.verify.fixture.dcap.TestCollateral;
import network.assay.oracle.verify.fixture.dcap.TestPlatform;
import network.assay.oracle.verify.fixture.dcap.TestQuote;
import network.assay.oracle.verify.fixture.nvidia.TestGpu;
import network.assay.oracle.verify.fixture.nvidia.TestRim;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Every attestation family through {@code assay attest verify}, with evidence from our own test
 * authority, so that a checkout without real evidence still tests each of them.
 */
class EveryFamilyTest {
  private static final byte[] KERNEL = "a kernel".getBytes(US_ASCII);
  private static final int EV_ACTION = 5;

  /** The public example key of Veraison's EAR project. */
  private static final String JWK =
      "{\"kty\":\"EC\",\"crv\":\"P-256\",\"x\":\"usWxHK2PmfnHKwXPS54m0kTcGJ90UiglWiGahtagnv8\","
          + "\"y\":\"IBOL-C3BttVivg-lSreASjpkttcsz-1rb7btKLv8EX4\"%s}";

  private static final String JWK_D = ",\"d\":\"V8kgd2ZBRuh2dgyVINBUqpPDr7BOMGcF22CQMIUHtNM\"";

  @TempDir Path folder;

  /** The certificates that the last sample's lists and responses cover. */
  private final List<Cert> revocable = new ArrayList<>();

  /** The position in that list which the next sample revokes. */
  private int revoked = -1;

  /** Evidence, the same with one signed bit flipped, and what a verifier needs beside it. */
  @SuppressWarnings("ArrayRecordComponent") // Samples are never compared.
  private record Sample(byte[] genuine, byte[] altered, List<byte[]> beside, List<byte[]> roots) {
    Sample(byte[] genuine, int signedOffset, List<byte[]> beside, byte[]... roots) {
      this(genuine, flipped(genuine, signedOffset), beside, List.of(roots));
    }
  }

  @ParameterizedTest
  @EnumSource
  void genuineEvidenceIsAcceptedOnlyUnderItsRootAndAlteredEvidenceIsRejected(Family family)
      throws Exception {
    Sample sample = sample(family);
    FrontDoor command = new FrontDoor(folder);
    assertThat(command.verdict(sample.genuine(), sample.beside(), sample.roots()))
        .startsWith("0 ")
        .contains("\"family\":\"" + family.label() + "\"");
    assertThat(command.verdict(sample.altered(), sample.beside(), sample.roots()))
        .as("altered")
        .startsWith("1 ");
    assertThat(command.verdict(sample.genuine(), sample.beside(), List.of()))
        .as("under the vendors' roots")
        .matches("(?s)[12] .*");
  }

  /** Nitro documents and EARs have no collateral. */
  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"NITRO", "EAR"})
  void alteringAnyCollateralChangesTheVerdict(Family family) throws Exception {
    Sample sample = sample(family);
    assertThat(verdict(sample, sample.beside())).startsWith("0 ").doesNotContain("unused");
    for (int i = 0; i < sample.beside().size(); i++) {
      List<byte[]> beside = new ArrayList<>(sample.beside());
      beside.set(i, altered(beside.get(i)));
      assertThat(verdict(sample, beside)).as("piece %d", i).matches("(?s)[12] .*");
    }
  }

  /** Changes signed content or a signature, so that the file still parses. */
  private static byte[] altered(byte[] piece) {
    String text = new String(piece, StandardCharsets.ISO_8859_1);
    if (text.startsWith("-----BEGIN")) {
      byte[] first = altered(Cert.parseAll(piece, 8).getFirst().der());
      return DerWriter.concat(
          TestAuthority.pem("CERTIFICATE", first),
          text.substring(text.indexOf("-----BEGIN", 1)).getBytes(US_ASCII));
    }
    Matcher signedDigit =
        Pattern.compile("DataNumber\":\\d|name=\"GH1|\\x18\\x0f\\d{14}").matcher(text);
    if (signedDigit.find()) {
      return flipped(piece, signedDigit.end() - (piece[0] == '{' ? 0 : 1));
    }
    boolean isQuote = piece[0] == 4 && piece.length > 1_000;
    return flipped(piece, isQuote ? 200 : piece.length - 1);
  }

  @ParameterizedTest
  @CsvSource({
    "SGX, 3",
    "TDX, 3",
    "EVENTLOG, 3",
    "SNP, 2",
    "TPM, 2",
    "NVIDIA_GPU, 5",
    "NVIDIA_SWITCH, 5"
  })
  void revokingAnyCertificateRejectsTheEvidence(Family family, int certificates) throws Exception {
    for (revoked = 0; revoked < certificates; revoked++) {
      Sample sample = sample(family);
      assertThat(revocable).hasSize(certificates);
      assertThat(verdict(sample, sample.beside()))
          .as("%s", revocable.get(revoked))
          .startsWith("1 ")
          .contains("REVOKED");
    }
  }

  @ParameterizedTest
  @EnumSource
  void collateralOfAnotherMachineIsListedAsUnused(Family family) throws Exception {
    Sample sample = sample(family);
    TestAuthority other = TestAuthority.root("Another CA");
    List<byte[]> foreign =
        List.of(
            other.crl(),
            other.pem(),
            TestRim.of("1.0").xml(),
            TestOcsp.response(TestGpu.hopper("other").statuses().getLast()));
    String output =
        verdict(sample, Stream.concat(sample.beside().stream(), foreign.stream()).toList());

    assertThat(output).startsWith("0 ");
    List<byte[]> listed = new ArrayList<>();
    for (JsonNode file : JsonMapper.shared().readTree(output.substring(2)).path("unused")) {
      listed.add(Files.readAllBytes(Path.of(file.asString())));
    }
    assertThat(listed).containsExactlyElementsOf(foreign);
  }

  private String verdict(Sample sample, List<byte[]> beside) throws Exception {
    return new FrontDoor(folder).verdict(sample.genuine(), beside, sample.roots());
  }

  private boolean isRevoked(Cert cert) {
    revocable.add(cert);
    return revocable.size() - 1 == revoked;
  }

  private List<BigInteger> revokedAmong(TestAuthority... subjects) {
    return Stream.of(subjects)
        .map(TestAuthority::cert)
        .filter(this::isRevoked)
        .map(Cert::serial)
        .toList();
  }

  private byte[] crl(TestAuthority issuer, TestAuthority... subjects) {
    return issuer.crl(
        TestAuthority.EPOCH, TestAuthority.NOW.plusSeconds(60), revokedAmong(subjects));
  }

  private Sample sample(Family family) throws Exception {
    revocable.clear();
    return switch (family) {
      case SGX, TDX -> intel(family == Family.TDX);
      case SNP -> snp();
      case NITRO -> nitro();
      case NVIDIA_GPU -> gpu();
      case NVIDIA_SWITCH -> nvSwitch();
      case TPM -> tpm();
      case EVENTLOG -> eventLog();
      case EAR -> ear();
    };
  }

  private Sample intel(boolean tdx) {
    TestPlatform platform = new TestPlatform();
    TestQuote quote = tdx ? TestQuote.tdx(platform, 4) : TestQuote.sgx(platform, 3);
    return new Sample(quote.bytes(), 200, collateral(platform, tdx), platform.root().pem());
  }

  private List<byte[]> collateral(TestPlatform platform, boolean tdx) {
    TestCollateral intel = new TestCollateral(platform, tdx);
    intel.revokedPcks = revokedAmong(platform.pck());
    intel.revokedByRoot = revokedAmong(platform.middle(), platform.signer());
    Collateral all = intel.build();
    return Stream.of(
            all.find(
                tdx ? Kind.INTEL_TCB_INFO_TDX : Kind.INTEL_TCB_INFO_SGX,
                Hashes.hex(platform.fmspc)),
            all.find(Kind.INTEL_QE_IDENTITY, tdx ? "TD_QE" : "QE"),
            all.find(Kind.INTEL_PCK_CRL, "platform"),
            all.find(Kind.INTEL_ROOT_CRL, "root"),
            all.find(Kind.INTEL_TCB_SIGNING_CHAIN, "tcb-signing"))
        .map(items -> items.getFirst().raw())
        .toList();
  }

  private Sample snp() {
    SnpForge forge = SnpForge.of(SnpForge.Line.GENOA);
    List<byte[]> chain =
        List.of(
            forge.leaf().der(),
            forge.intermediate().der(),
            crl(forge.root(), forge.intermediate(), forge.leaf()));
    return new Sample(forge.signed(), 0x90, chain, forge.root().pem());
  }

  private static Sample nitro() {
    NitroForge forge = new NitroForge();
    byte[] document = forge.signed();
    return new Sample(document, document.length - 1, List.of(), forge.root().pem());
  }

  private Sample gpu() {
    TestGpu gpu = TestGpu.hopper("a");
    return nvidia(
        gpu, TestRim.of("535.86.09", gpu, 0, 20), TestRim.of("96.00.5E.00.01", gpu, 20, 64));
  }

  /** A switch reports no driver, and its BIOS version as text. */
  private Sample nvSwitch() {
    TestGpu device =
        TestGpu.hopper("switch")
            .field(OpaqueData.DRIVER_VERSION, new byte[0])
            .field(OpaqueData.VBIOS_VERSION, "96.10.55.00.01".getBytes(US_ASCII));
    return nvidia(device, TestRim.of("96.10.55.00.01", device, 0, 64));
  }

  private Sample nvidia(TestGpu device, TestRim... manifests) {
    List<byte[]> beside = new ArrayList<>(Stream.of(manifests).map(TestRim::xml).toList());
    for (TestOcsp.Spec good : device.allStatuses()) {
      beside.add(
          TestOcsp.response(
              isRevoked(good.subject()) ? good.status(TestOcsp.Status.REVOKED) : good));
    }
    beside.add(device.chain());
    return new Sample(device.report(), 10, beside, device.root().pem(), manifests[0].root().pem());
  }

  private Sample tpm() {
    TestAuthority root = TestAuthority.root(CertSpec.ca("Test vTPM Root"), TestKey.p384("vtpm"));
    TestKey key = TestKey.p256("tpm ak");
    TpmKit kit = TpmKit.of(256, TpmKit.SHA256);
    TestAuthority ca = root.issue(CertSpec.ca("Test vTPM CA"));
    TestAuthority ak = ca.issue(CertSpec.leaf("Test AK"), key);
    byte[] quote = kit.message();
    List<byte[]> beside =
        List.of(key.sign(quote), kit.values(), ak.der(), ca.der(), crl(ca, ak), crl(root, ca));
    return new Sample(quote, quote.length - 1, beside, root.pem());
  }

  /** A boot log beside the TDX quote whose register it explains. */
  private Sample eventLog() {
    TestPlatform platform = new TestPlatform();
    TestQuote quote = TestQuote.tdx(platform, 4);
    quote.rtmrs = new byte[4][48];
    quote.rtmrs[1] = Hashes.sha384(new byte[48], Hashes.sha384(KERNEL));
    List<byte[]> beside = new ArrayList<>(collateral(platform, true));
    beside.add(quote.bytes());
    return new Sample(
        new LogForge(false).event(2, EV_ACTION, KERNEL).bytes(),
        new LogForge(false).event(2, EV_ACTION, flipped(KERNEL, 0)).bytes(),
        beside,
        List.of(platform.root().pem()));
  }

  /** The token that the command signs for an accepted Nitro document. */
  private Sample ear() throws Exception {
    Sample nitro = nitro();
    Path key = Files.writeString(folder.resolve("key.jwk"), JWK.formatted(JWK_D));
    String output =
        new FrontDoor(folder)
            .verdict(nitro.genuine(), List.of(), nitro.roots(), "--ear", key.toString());
    String token = JsonMapper.shared().readTree(output.substring(2)).path("ear").asString();
    int signatureAt = token.lastIndexOf('.') + 1;
    byte[] signature = flipped(Base64.getUrlDecoder().decode(token.substring(signatureAt)), 40);
    String altered =
        token.substring(0, signatureAt)
            + Base64.getUrlEncoder().withoutPadding().encodeToString(signature);
    return new Sample(
        token.getBytes(US_ASCII),
        altered.getBytes(US_ASCII),
        List.of(),
        List.of(JWK.formatted("").getBytes(US_ASCII)));
  }

  private static byte[] flipped(byte[] bytes, int offset) {
    byte[] copy = bytes.clone();
    copy[offset] ^= 1;
    return copy;
  }
}
