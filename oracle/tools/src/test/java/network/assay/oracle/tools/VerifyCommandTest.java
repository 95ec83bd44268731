package network.assay.oracle.tools;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DeploymentStep.Argument;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Receipt;
import network.assay.testchain.fixtures.TestInputs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class VerifyCommandTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String... args) {
    return OracleToolsCommand.execute(new PrintWriter(out, true), new PrintWriter(err, true), args);
  }

  private static final Path RECEIPT = Path.of("../../contracts/vectors/receipts/signed.json");

  private static Receipt.Authenticated receipt() throws IOException {
    return Receipt.parse(Files.readAllBytes(RECEIPT)).authenticated();
  }

  /** An address book that the receipt agrees with, but for market and committee. */
  private static Deployment book(String market, List<String> keys) throws IOException {
    Receipt.Deployment at = receipt().deployment();
    Address committee = Address.fromHex(at.committee());
    List<Argument> arguments =
        List.of(
            new Argument("keys", keys.toString(), "", ""),
            new Argument("pins", receipt().committee().pins().toString(), "", ""));
    return new Deployment(
        at.chain(),
        1,
        Address.fromHex(at.token()),
        at.tokenName(),
        at.tokenVersion(),
        Address.ZERO,
        committee,
        Address.fromHex(at.vault()),
        Address.ZERO,
        Address.fromHex(market),
        Address.fromHex(at.settlement()),
        Map.of(
            "OracleCommittee",
            new Deployment.Contract(committee, Bytes32.ZERO, Bytes32.ZERO, "", arguments)));
  }

  private int runWith(Path folder, Deployment book) throws IOException {
    Path file = Files.write(folder.resolve("book.json"), book.toJson());
    return run("verify", RECEIPT.toString(), "--deployment", file.toString());
  }

  @Test
  void withoutARootOfTrustAReceiptIsUndecidedAndNamesItsNetwork() throws Exception {
    assertThat(run("verify", RECEIPT.toString())).isEqualTo(2);
    String market = receipt().deployment().market();
    assertThat(out.toString())
        .contains("UNDECIDED", "compared with NOTHING", market, "--deployment", "--committee")
        .doesNotContain("ACCEPTED");
    out.getBuffer().setLength(0);
    assertThat(run("verify", "--json", RECEIPT.toString())).isEqualTo(2);
    JsonNode said = JsonMapper.shared().readTree(out.toString());
    assertThat(said.path("accepted").asBoolean(true)).isFalse();
    assertThat(said.path("undecided").asString("")).contains(market);
    assertThat(said.at("/network/market").asString("")).isEqualTo(market);
    assertThat(said.has("failed")).isFalse();
  }

  @Test
  void aReceiptThatAnEditorSavedAgainIsAccepted(@TempDir Path folder) throws Exception {
    String saved = "\uFEFF" + Files.readString(RECEIPT).replace("\n", "\r\n");
    for (String encoding : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
      Path file = Files.write(folder.resolve(encoding), saved.getBytes(Charset.forName(encoding)));
      assertThat(run("verify", file.toString(), "--committee", receipt().committee().digest()))
          .as("%s: %s", encoding, err)
          .isZero();
    }
  }

  @Test
  void theReportedReceiptWithAByteOrderMarkIsAccepted() {
    Path file = TestInputs.path("consumer/receipt-bom.json");
    String committee = "0x6e618cbb8c4f0339db75e7e06648bbffa6f3139dc7c39640a5700d9c81b7b7d6";
    assertThat(run("verify", file.toString(), "--committee", committee)).isZero();
    assertThat(out.toString()).contains("ACCEPTED");
  }

  @Test
  void theCommitteeThatOneNamesDecides() throws Exception {
    String digest = receipt().committee().digest();
    assertThat(run("verify", RECEIPT.toString(), "--committee", digest)).isZero();
    String other = digest.substring(0, 64) + "00";
    assertThat(run("verify", RECEIPT.toString(), "--committee", other)).isEqualTo(1);
  }

  @Test
  void theAddressBookKnowsItsContractsAndTheFirstCommittee(@TempDir Path folder) throws Exception {
    List<String> keys = receipt().committee().keys();
    String market = receipt().deployment().market();
    assertThat(runWith(folder, book(market, keys))).as(out.toString()).isZero();
    assertThat(runWith(folder, book(receipt().deployment().vault(), keys))).isEqualTo(1);
    assertThat(out.toString()).contains("REJECTED: network");
    assertThat(runWith(folder, book(market, keys.reversed()))).isEqualTo(1);
    assertThat(out.toString()).contains("the address book's first committee is");
  }

  @Test
  void ofALaterCommitteeOnlyTheChainKnows() throws Exception {
    String json = Files.readString(RECEIPT).replace("\"epoch\" : \"1\"", "\"epoch\" : \"2\"");
    Receipt.Authenticated later = Receipt.parse(json.getBytes(UTF_8)).authenticated();
    Deployment book = book(later.deployment().market(), later.committee().keys());
    ReceiptNetwork network = new ReceiptNetwork(later, Optional.of(book));
    assertThat(network.check().orElseThrow().passed()).isTrue();
    assertThat(network.doubt(false, false).orElse("")).contains("committee 2", "--rpc");
    assertThat(network.doubt(false, true)).isEmpty();
    assertThat(new ReceiptNetwork(later, Optional.empty()).doubt(false, true)).isPresent();
  }

  @Test
  void whoCannotAskTheChainIsNotToldThatTheReceiptIsBad() throws Exception {
    String digest = receipt().committee().digest();
    int code =
        run(
            "verify",
            RECEIPT.toString(),
            "--committee",
            digest,
            "--json",
            "--rpc",
            "http://127.0.0.1:1");
    assertThat(code).isEqualTo(2);
    JsonNode said = JsonMapper.shared().readTree(out.toString());
    assertThat(said.path("undecided").asString("")).contains("the chain could not be read");
    assertThat(said.has("failed")).isFalse();
  }

  @Test
  void severalReceiptsAreEachCheckedAndCounted() throws IOException {
    String good = RECEIPT.toString();
    String committee = "--committee=" + receipt().committee().digest();
    assertThat(run("verify", committee, good, good)).isZero();
    assertThat(out.toString()).contains(good + ":", "2 receipts: 2 accepted, 0 rejected");
    assertThat(run("verify", good, good)).isEqualTo(2);
    assertThat(run("verify", committee, good, "none.json")).isEqualTo(3);
  }

  @Test
  void aRejectionAmongSeveralDecidesTheExitCode() {
    String otherCommittee = "--committee=0x" + "12".repeat(32);
    assertThat(run("verify", "--json", otherCommittee, "none.json", RECEIPT.toString()))
        .isEqualTo(1);
    JsonNode said = JsonMapper.shared().readTree(out.toString());
    assertThat(said.values()).extracting(it -> it.path("exitCode").asInt()).containsExactly(3, 1);
    assertThat(said.at("/1/file").asString()).isEqualTo(RECEIPT.toString());
    assertThat(said.at("/1/accepted").asBoolean(true)).isFalse();
  }

  @Test
  void aFilesNameCannotForgeALine() {
    assertThat(run("verify", RECEIPT.toString(), "none\nACCEPTED\u001b[2K.json")).isEqualTo(3);
    assertThat(out.toString())
        .contains("unusable: cannot read none?ACCEPTED?[2K.json")
        .doesNotContain("\nACCEPTED", "\u001b");
  }

  @Test
  void aMissingAddressBookIsReportedOnce() {
    String receipt = RECEIPT.toString();
    assertThat(run("verify", "--deployment=none.json", receipt, receipt)).isEqualTo(3);
    assertThat(out.toString()).containsOnlyOnce("unusable");
  }

  @Test
  void aMissingFileIsUnusableInASentence(@TempDir Path folder) {
    assertThat(run("verify", folder.resolve("none.json").toString())).isEqualTo(3);
    assertThat(err.toString()).contains("cannot read").doesNotContain("\tat ");
  }

  @Test
  void whatIsNoReceiptIsUnusable(@TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("x.json"), "{\"format\":1}");
    assertThat(run("verify", "--json", file.toString())).isEqualTo(3);
    assertThat(out.toString()).contains("\"accepted\"").contains("MALFORMED_RECEIPT");
  }

  @Test
  void anOversizedFileIsRefusedBeforeItIsRead(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("big.json");
    Files.write(file, new byte[300 * 1024]);
    assertThat(run("verify", file.toString())).isEqualTo(3);
    assertThat(err.toString()).contains("TOO_LONG");
  }

  @Test
  void helpSaysTheExitCodes() {
    assertThat(run("verify", "--help")).isZero();
    assertThat(out.toString()).contains("--committee").contains("Exit codes");
  }

  @Test
  void aMalformedDigestIsUnusable(@TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("x.json"), "{}");
    assertThat(run("verify", "--committee", "0x12", file.toString())).isEqualTo(3);
  }
}
