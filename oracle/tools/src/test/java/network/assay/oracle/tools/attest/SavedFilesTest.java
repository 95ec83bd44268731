package network.assay.oracle.tools.attest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import network.assay.oracle.tools.OracleToolsCommand;
import network.assay.oracle.verify.fixture.attest.NitroForge;
import network.assay.oracle.verify.fixture.attest.SnpForge;
import network.assay.oracle.verify.fixture.ca.DerWriter;
import network.assay.oracle.verify.fixture.ca.TestAuthority;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files give the same result however they were saved. */
class SavedFilesTest {
  private static final SnpForge SNP = SnpForge.of(SnpForge.Line.GENOA);
  private static final byte[] REPORT = SNP.signed();

  @TempDir Path folder;

  static byte[] gzip(byte[] bytes) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
      out.write(bytes);
    }
    return packed.toByteArray();
  }

  private static byte[] saved(String how, String text) throws IOException {
    return switch (how) {
      case "CRLF" -> text.replace("\n", "\r\n").getBytes(UTF_8);
      case "CR" -> text.replace("\n", "\r").getBytes(UTF_8);
      case "gzip" -> gzip(text.getBytes(UTF_8));
      case "UTF-16LE without a mark" -> text.getBytes(StandardCharsets.UTF_16LE);
      default -> ("\uFEFF" + text).getBytes(Charset.forName(how));
    };
  }

  private static String pem(TestAuthority authority) {
    return new String(authority.pem(), UTF_8);
  }

  private String verdict(byte[] evidence, byte[]... collateral) throws Exception {
    return new FrontDoor(folder).verdict(evidence, List.of(collateral), List.of(SNP.root().pem()));
  }

  private static byte[] chain() {
    return DerWriter.concat(SNP.leaf().pem(), SNP.intermediate().pem());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UTF-8",
        "UTF-16LE",
        "UTF-16BE",
        "UTF-32LE",
        "UTF-16LE without a mark",
        "CRLF",
        "CR",
        "gzip"
      })
  void everyTextFormInEveryEncoding(String how) throws Exception {
    String base64 = Base64.getEncoder().encodeToString(REPORT);
    String chain =
        "Certificate:\n    Issuer: Zürich\n"
            + pem(SNP.leaf())
            + "subject=CN = ASK\n"
            + pem(SNP.intermediate())
            + "done\n";
    for (String evidence :
        List.of(
            HexFormat.of().formatHex(REPORT) + "\n",
            HexFormat.ofDelimiter(":").withUpperCase().formatHex(REPORT),
            HexFormat.ofDelimiter(",\n").withPrefix("0x").formatHex(REPORT),
            base64.replaceAll(".{64}", "$0\n"),
            "```text\n" + base64 + "\n```\n",
            "the report\n" + new String(TestAuthority.pem("REPORT", REPORT), UTF_8),
            "{\n\"report\": \"" + Base64.getEncoder().encodeToString(gzip(REPORT)) + "\"\n}\n",
            "note: [\n  1, # one\n  two\n]\nreport: !!binary " + base64 + "\n")) {
      assertThat(
              new FrontDoor(folder)
                  .verdict(
                      saved(how, evidence),
                      List.of(saved(how, chain)),
                      List.of(saved(how, "root\n" + pem(SNP.root())))))
          .as(evidence)
          .startsWith("0 ")
          .doesNotContain("notRead");
    }
  }

  @Test
  void certificatesBesideACompressedReportAreFound() throws Exception {
    Base64.Encoder base64 = Base64.getEncoder();
    String json =
        "{\"report\":\"%s\",\"chain\":\"%s\"}"
            .formatted(base64.encodeToString(gzip(REPORT)), base64.encodeToString(chain()));

    assertThat(verdict(json.getBytes(UTF_8))).startsWith("0 ");
  }

  @Test
  void aSyntaxErrorInJsonIsNamed() throws Exception {
    assertThat(verdict("{\"report\": \"00\",}".getBytes(UTF_8)))
        .startsWith("3 ")
        .contains("Unexpected character");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void aBatchMayHaveAByteOrderMark(String how) throws IOException {
    String line = "{\"evidence\":\"" + Files.write(folder.resolve("report"), REPORT) + "\"}\r\n";
    Path batch = Files.write(folder.resolve("batch"), saved(how, line));
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);

    assertThat(
            OracleToolsCommand.execute(out, out, "attest", "verify", "--batch", batch.toString()))
        .isEqualTo(2);
    assertThat(text.toString()).contains("\"family\":\"snp\"");
  }

  @Test
  void anXxdListingIsRead() throws Exception {
    StringBuilder listing = new StringBuilder();
    for (int at = 0; at < REPORT.length; at += 16) {
      listing.append(
          "%08x: %s ..abc...\n"
              .formatted(
                  at, HexFormat.of().formatHex(REPORT, at, at + 16).replaceAll("....", "$0 ")));
    }

    assertThat(verdict(listing.toString().getBytes(UTF_8), chain())).startsWith("0 ");
  }

  @Test
  void aRevocationListAfterCertificatesCounts() throws Exception {
    byte[] crl =
        SNP.root()
            .crl(
                TestAuthority.EPOCH,
                TestAuthority.NOW.plusSeconds(60),
                List.of(SNP.intermediate().cert().serial()));
    TestAuthority amd = TestAuthority.root("other");
    byte[] file =
        DerWriter.concat(
            chain(), TestAuthority.pem("X509 CRL", amd.crl()), TestAuthority.pem("X509 CRL", crl));

    assertThat(verdict(REPORT, file)).startsWith("1 ").contains("\"reason\":\"REVOKED\"");
  }

  @Test
  void aReportCutFromAzuresStructureMayHaveItsRuntimeDataAfterIt() throws Exception {
    byte[] runtime =
        HexFormat.of()
            .parseHex("16000000" + "01000000" + "02000000" + "01000000" + "02000000" + "7b7d");

    assertThat(verdict(DerWriter.concat(REPORT, runtime), chain()))
        .startsWith("0 ")
        .contains("22 bytes after the report");
    assertThat(verdict(DerWriter.concat(REPORT, "anything else".getBytes(UTF_8)), chain()))
        .startsWith("3 ");
  }

  @Test
  void aFileThatInflatesBeyondTheLimitIsUnusable() throws Exception {
    assertThat(verdict(gzip(Arrays.copyOf(REPORT, 9 << 20)), chain())).startsWith("3 ");
  }

  @Test
  void nitroUserDataMayHave1024Bytes() throws Exception {
    NitroForge nitro = new NitroForge().with("user_data", new byte[1024]);

    assertThat(
            new FrontDoor(folder).verdict(nitro.signed(), List.of(), List.of(nitro.root().pem())))
        .startsWith("0 ");
  }
}
