package network.assay.oracle.verify.receipt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.VerdictCode;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

class ReceiptVerifierTest {
  private static final JsonMapper JSON = new JsonMapper();

  @Test
  void acceptsAnHonestReceiptAndRunsEveryCheck() {
    ReceiptVerdict verdict = ReceiptVerifier.verify(ReceiptFixture.receipt(), null);
    assertThat(verdict.checks()).allMatch(ReceiptVerdict.Check::passed);
    assertThat(verdict.checks())
        .extracting(ReceiptVerdict.Check::name)
        .isEqualTo(ReceiptVerifier.checkNames());
    assertThat(verdict.accepted()).isTrue();
    assertThat(verdict.verdict()).extracting(PackedVerdict::code).isEqualTo(VerdictCode.OK);
  }

  /** contracts/vectors/receipts/made-KIND.json, which the other verifiers read, too. */
  @Test
  void acceptsEveryKindOfJobAndTheCommittedVectorsAreThese() throws IOException {
    Path vectors = Path.of("../../contracts/vectors/receipts");
    for (Map.Entry<String, Receipt> each : ReceiptFixture.ofEachKind().entrySet()) {
      ReceiptVerdict verdict = ReceiptVerifier.verify(each.getValue(), null);
      assertThat(verdict.accepted()).as("%s: %s", each.getKey(), verdict).isTrue();
      Path file = vectors.resolve("made-" + each.getKey() + ".json");
      if (Boolean.getBoolean("vectors.write")) { // -Dvectors.write=true, after a change of a format
        Files.write(file, each.getValue().toJson());
      }
      assertThat(Files.readAllBytes(file)).isEqualTo(each.getValue().toJson());
    }
  }

  @Test
  void comparesTheCommitteeThatTheReaderTrusts() {
    Receipt receipt = ReceiptFixture.receipt();
    var digest = ReceiptFixture.committee().digest(ReceiptFixture.CHAIN, ReceiptFixture.COMMITTEE);
    assertThat(ReceiptVerifier.verify(receipt, digest).accepted()).isTrue();
    ReceiptVerdict other = ReceiptVerifier.verify(receipt, Keccak.hashUtf8("another"));
    assertThat(other.accepted()).isFalse();
    assertThat(other.checks().getLast().name()).isEqualTo("committee");
  }

  @Test
  void survivesJson() {
    byte[] json = ReceiptFixture.receipt().toJson();
    assertThat(Receipt.parse(json)).isEqualTo(ReceiptFixture.receipt());
  }

  @Test
  void aReceiptOfSecondsNamesTheMarketThatTheyWereSoldIn() {
    Receipt receipt = ReceiptFixture.metered();
    ReceiptVerdict verdict = ReceiptVerifier.verify(receipt, null);
    assertThat(verdict.checks()).allMatch(ReceiptVerdict.Check::passed);
    assertThat(verdict.accepted()).isTrue();
    assertThat(Receipt.parse(receipt.toJson())).isEqualTo(receipt);
    String json = new String(receipt.toJson(), StandardCharsets.UTF_8);
    assertThat(refusal(mutate(json, "/authenticated/deployment/meteredMarket", new Random(1))))
        .isNotBlank();
    String without = json.replaceFirst(",\\s*\"meteredMarket\" : \"0x[0-9a-f]{40}\"", "");
    assertThat(without).doesNotContain("meteredMarket");
    assertThat(refusal(without.getBytes(StandardCharsets.UTF_8))).isEqualTo("order");
  }

  @Test
  void aFixedPriceNamesNoOtherMarket() {
    String json = new String(ReceiptFixture.receipt().toJson(), StandardCharsets.UTF_8);
    assertThat(json).doesNotContain("meteredMarket");
    String more =
        json.replaceFirst(
            "\"tokenVersion\"",
            "\"meteredMarket\" : \"" + ReceiptFixture.RATE_MARKET.hex() + "\", \"tokenVersion\"");
    assertThat(refusal(more.getBytes(StandardCharsets.UTF_8))).isEqualTo("order");
  }

  @Test
  void hintsChangeNothing() {
    Receipt receipt = ReceiptFixture.receipt();
    Receipt other = new Receipt(receipt.format(), receipt.authenticated(), Map.of("x", "y"));
    assertThat(ReceiptVerifier.verify(other, null).accepted()).isTrue();
  }

  @Test
  void acceptsAnOrderThatItsConsumerFundedWithoutASignature() {
    assertThat(ReceiptVerifier.verify(ReceiptFixture.selfFunded(), null).checks())
        .allMatch(ReceiptVerdict.Check::passed);
  }

  @Test
  void aChangedCharacterInAnyAuthenticatedMemberFailsByName() {
    changeEach(ReceiptFixture.receipt());
    changeEach(ReceiptFixture.selfFunded());
  }

  private static void changeEach(Receipt receipt) {
    long seed = 4;
    Random random = new Random(seed);
    String json = new String(receipt.toJson(), StandardCharsets.UTF_8);
    List<String> paths = new ArrayList<>();
    collect(JSON.readTree(json).get("authenticated"), "/authenticated", paths);
    assertThat(paths).hasSizeGreaterThan(80);
    for (String path : paths) {
      for (int i = 0; i < 3; i++) {
        byte[] mutated = mutate(json, path, random);
        assertThat(refusal(mutated)).as("%s, seed %d", path, seed).isNotBlank();
      }
    }
  }

  private static String refusal(byte[] json) {
    try {
      ReceiptVerdict verdict = ReceiptVerifier.verify(Receipt.parse(json), null);
      assertThat(verdict.accepted()).isFalse();
      ReceiptVerdict.Check last = verdict.checks().getLast();
      assertThat(last.passed()).isFalse();
      return last.name();
    } catch (ProtocolException e) {
      return e.reason();
    }
  }

  /** Adds the JSON pointer of every value below a node. */
  static void collect(JsonNode node, String path, List<String> paths) {
    switch (node) {
      case ObjectNode object ->
          object.properties().forEach(e -> collect(e.getValue(), path + "/" + e.getKey(), paths));
      case ArrayNode array -> {
        for (int i = 0; i < array.size(); i++) {
          collect(array.get(i), path + "/" + i, paths);
        }
      }
      default -> paths.add(path);
    }
  }

  /** The receipt with another value at a JSON pointer. */
  static byte[] mutate(String json, String path, Random random) {
    JsonNode root = JSON.readTree(json);
    int slash = path.lastIndexOf('/');
    JsonNode parent = root.at(path.substring(0, slash));
    String name = path.substring(slash + 1);
    if (parent instanceof ObjectNode object) {
      JsonNode old = object.get(name);
      if (old.isNumber()) {
        object.put(name, old.intValue() + 1);
      } else {
        object.put(name, changed(old.stringValue(), random));
      }
    } else if (parent instanceof ArrayNode array) {
      int index = Integer.parseInt(name);
      array.set(index, array.stringNode(changed(array.get(index).stringValue(), random)));
    }
    return JSON.writeValueAsBytes(root);
  }

  private static String changed(String text, Random random) {
    if (text.isEmpty()) {
      return "1";
    }
    int at = random.nextInt(text.length());
    char old = text.charAt(at);
    char other =
        Character.isUpperCase(old) ? Character.toLowerCase(old) : Character.toUpperCase(old);
    if (other == old || random.nextBoolean()) {
      other = old == '1' ? '2' : '1';
    }
    return text.substring(0, at) + other + text.substring(at + 1);
  }

  @Test
  void refusesWhatIsNoReceipt() {
    for (String bad : new String[] {"", "null", "{}", "[]", "{\"format\":\"assay-receipt/2\"}"}) {
      assertThatThrownBy(() -> Receipt.parse(bad.getBytes(StandardCharsets.UTF_8)))
          .as(bad)
          .hasMessageContaining("MALFORMED_RECEIPT");
    }
    assertThatThrownBy(() -> Receipt.parse(new byte[Receipt.BYTES_MAX + 1]))
        .hasMessageContaining("TOO_LONG");
  }

  @Test
  void aMalformedReceiptIsDescribedWithoutParserInternals() {
    assertThatThrownBy(() -> Receipt.parse("{\n// note\n}".getBytes(StandardCharsets.UTF_8)))
        .hasMessageEndingWith("invalid JSON on line 2");
    assertThatThrownBy(() -> Receipt.parse("{\"format\":[]}".getBytes(StandardCharsets.UTF_8)))
        .hasMessageEndingWith("a bad or unknown format");
  }
}
