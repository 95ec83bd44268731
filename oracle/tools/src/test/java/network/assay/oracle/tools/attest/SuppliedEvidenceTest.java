package network.assay.oracle.tools.attest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import network.assay.oracle.verify.attest.Hashes;
import network.assay.oracle.verify.fixture.attest.LogForge;
import network.assay.oracle.verify.fixture.attest.SnpForge;
import network.assay.oracle.verify.fixture.ca.DerWriter;
import network.assay.oracle.verify.fixture.dcap.TestCollateral;
import network.assay.oracle.verify.fixture.dcap.TestPlatform;
import network.assay.oracle.verify.fixture.dcap.TestQuote;
import network.assay.oracle.verify.fixture.nvidia.TestGpu;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Evidence that was supplied is verified, or the result says that it was not read. */
class SuppliedEvidenceTest {
  private static final TestPlatform PLATFORM = new TestPlatform();
  private static final HexFormat HEX = HexFormat.of();
  private static final byte[] EVENT = "the kernel".getBytes(UTF_8);
  private static final byte[] OTHER = "another kernel".getBytes(UTF_8);

  @TempDir Path folder;

  private static byte[] log(byte[] event) {
    return new LogForge(false).event(1, 0xd, event).padded(0xff, 4096);
  }

  private static TestQuote quote() {
    TestQuote quote = TestQuote.tdx(PLATFORM, 4);
    quote.rtmrs[0] = Hashes.sha384(DerWriter.concat(new byte[48], Hashes.sha384(EVENT)));
    // No application was measured. Otherwise a JSON log would have to prove it.
    quote.rtmrs[3] = new byte[48];
    return quote;
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  private static byte[] withQuote(String member) {
    return ("{\"quote\":\"" + base64(quote().bytes()) + "\"," + member + "}").getBytes(UTF_8);
  }

  private String verdict(byte[] evidence, List<byte[]> beside, String... more) throws Exception {
    TestCollateral intel = new TestCollateral(PLATFORM, true);
    List<byte[]> files =
        new ArrayList<>(
            List.of(
                intel.tcbInfo(),
                intel.identity(),
                PLATFORM.signer().pem(),
                PLATFORM.root().crl(),
                PLATFORM.middle().crl()));
    files.addAll(beside);
    return new FrontDoor(folder).verdict(evidence, files, List.of(PLATFORM.root().pem()), more);
  }

  private String withLog(String where, byte[] event) throws Exception {
    String listed =
        "[{\"imr\":0,\"event_type\":13,\"digest\":\""
            + HEX.formatHex(Hashes.sha384(event))
            + "\"}]";
    byte[] quote = quote().bytes();
    return switch (where) {
      case "file" -> verdict(quote, List.of(log(event)));
      case "second file" -> verdict(quote, List.of(log(EVENT), log(event)));
      case "hex file" ->
          verdict(quote, List.of(HEX.formatHex(log(event)).getBytes(StandardCharsets.UTF_16)));
      case "JSON file" ->
          verdict(quote, List.of(("{\"x\":\"" + base64(log(event)) + "\"}").getBytes(UTF_8)));
      case "member" ->
          verdict(withQuote("\"cc_eventlog\":\"" + base64(log(event)) + "\""), List.of());
      case "gzip member" ->
          verdict(
              withQuote("\"x\":\"" + base64(SavedFilesTest.gzip(log(event))) + "\""), List.of());
      case "list" -> verdict(withQuote("\"event_log\":" + listed), List.of());
      default ->
          verdict(withQuote("\"event_log\":\"" + listed.replace("\"", "\\\"") + "\""), List.of());
    };
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "file",
        "second file",
        "hex file",
        "JSON file",
        "member",
        "gzip member",
        "list",
        "list in a string"
      })
  void aLogIsReplayedWhereverItIs(String where) throws Exception {
    assertThat(withLog(where, EVENT))
        .startsWith("0 ")
        .contains("eventlog.rtmr0")
        .doesNotContain("notRead");
    assertThat(withLog(where, OTHER)).startsWith("1 ").contains("\"reason\":\"EVENTLOG_RTMR0\"");
  }

  @Test
  void aDamagedLogIsRejected() throws Exception {
    assertThat(verdict(quote().bytes(), List.of(Arrays.copyOf(log(EVENT), 100))))
        .startsWith("1 ")
        .contains("EVENTLOG_FORMAT");
  }

  @Test
  void whatIsNotVerifiedIsNamed() throws Exception {
    byte[] quote = quote().bytes();
    byte[] snp = SnpForge.of(SnpForge.Line.GENOA).signed();
    String gpu = base64(TestGpu.hopper("a").report());

    assertThat(notRead(verdict(quote, List.of(snp)))).contains("snp evidence in ");
    assertThat(notRead(verdict(quote, List.of(TestQuote.tdx(PLATFORM, 5).bytes()))))
        .contains("tdx evidence in ");
    assertThat(notRead(verdict(quote, List.of(new LogForge(true).event(0, 8, EVENT).bytes()))))
        .contains("eventlog evidence in ");
    assertThat(notRead(verdict(quote, List.of(EVENT))))
        .contains("no evidence or collateral of a known format");
    assertThat(notRead(verdict(withQuote("\"gpu\":\"" + gpu + "\""), List.of())))
        .contains("nvidia-gpu evidence in ");
    assertThat(notRead(verdict(withQuote("\"eventLog\":[{\"pcr\":1}]"), List.of())))
        .contains("eventLog");
  }

  private static String notRead(String result) {
    assertThat(result).startsWith("0 ").contains("some input was not read");
    return result.substring(result.indexOf("\"notRead\""));
  }

  @Test
  void theRulesOfAQuoteApplyBelowItsLog() throws Exception {
    TestQuote quote = quote();
    quote.teeTcbSvn[0] = 3;

    assertThat(belowLog(quote, "11", "INTEL-SA-00002")).startsWith("0 ").doesNotContain("notRead");
    assertThat(belowLog(quote, "11", "INTEL-SA-00001"))
        .startsWith("1 ")
        .contains("TDX_POLICY_ADVISORIES");
    assertThat(belowLog(quote, "22", "INTEL-SA-00002"))
        .startsWith("1 ")
        .contains("TDX_MEASUREMENTS");
  }

  private String belowLog(TestQuote quote, String mrtdByte, String tolerated) throws Exception {
    String policy =
        """
        {"version":1,"name":"t","families":{"eventlog":{"accept":"not compared with anything"},
         "tdx":{"tcbStatuses":["OutOfDate"],"advisoriesTolerated":["%s"],"accept":[{"mrtd":"%s"}]}}}
        """
            .formatted(tolerated, mrtdByte.repeat(48));
    return verdict(
        log(EVENT),
        List.of(quote.bytes()),
        "--policy",
        Files.writeString(folder.resolve("policy"), policy).toString());
  }

  @Test
  void aQuoteWithTheExtendedBodyIsAccepted() throws Exception {
    TestQuote quote = quote();
    quote.version = 5;
    quote.bodyType = 4;

    assertThat(verdict(quote.bytes(), List.of(log(EVENT))))
        .startsWith("0 ")
        .contains("eventlog.rtmr0");
  }
}
