package network.assay.coordinator.app.inference;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URLEncoder;
import java.util.List;
import java.util.Locale;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.coordinator.app.figures.History;
import network.assay.coordinator.app.flow.FakeChain;
import network.assay.coordinator.app.inference.InferenceRig.Reply;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The explorer's pages without chain events, and with text that an attacker chose. */
@Tag("integration")
class ExplorerTest extends RigTest {
  private static final String MARKUP = "<script>alert(\"x\")</script>";
  private static final Bytes32 UNKNOWN = Keccak.hashUtf8("unknown");

  @BeforeAll
  void readTheFirstBlock() {
    new History(rig.database, new FakeChain()).at(1_000);
  }

  private Reply open(String path) {
    return rig.send(rig.to(path));
  }

  private Reply search(String query) {
    return open("/explorer/search?q=" + URLEncoder.encode(query, UTF_8));
  }

  @ParameterizedTest
  @CsvSource({
    "/explorer, No window is committed yet",
    "/explorer/audits?show=failed, holds no such audit",
    "/explorer/accounts/0x00000000000000000000000000000000000000Aa, bought nothing",
    "/network, Nothing was sold"
  })
  void aPageWithoutDataSaysSo(String path, String sentence) {
    assertThat(open(path).status()).isEqualTo(200);
    assertThat(open(path).raw().body()).contains(sentence);
  }

  @ParameterizedTest
  @ValueSource(strings = {"receipts", "windows", "transactions", "models", "accounts"})
  void anUnknownOrMalformedIdIsNotFound(String kind) {
    assertThat(open("/explorer/" + kind + "/" + UNKNOWN).status()).isEqualTo(404);
    assertThat(open("/explorer/" + kind + "/0x12").raw().body()).contains("hexadecimal digits");
  }

  @Test
  void aQueryStaysTextAndNeverLeadsToAnotherSite() {
    for (String query :
        List.of(
            MARKUP,
            "' OR 1=1 --",
            "//example.org",
            "${7*7}",
            "__${7*7}__::x",
            "\u0000",
            "99999999999999999999",
            UNKNOWN.hex())) {
      Reply reply = search(query);
      assertThat(reply.status()).as(query).isEqualTo(404);
      assertThat(reply.raw().body()).contains("Nothing found").doesNotContain(MARKUP, ">49<");
    }
    assertThat(search(MARKUP).raw().body()).contains("&lt;script&gt;");
    assertThat(search("x".repeat(201)).raw().body()).contains("at most 200 characters");
  }

  @Test
  void aProvidersHardwareStaysText() {
    FakeDevice device = rig.connect();
    device.hello(
        device.key,
        device.offer(EchoWorkload.MODEL.id(), device.key, false).toBuilder()
            .setHardware(MARKUP)
            .build());
    Awaitility.await().atMost(InferenceRig.TIMEOUT).until(() -> rig.isOffered(device));

    String page = open("/explorer/models/" + EchoWorkload.MODEL.id()).raw().body();

    assertThat(page).contains("&lt;script&gt;").doesNotContain(MARKUP);
  }

  @Test
  void aReceiptIsFoundHoweverItsIdIsWrittenAndShowsNoText() {
    Bytes32 id = rig.buyer(rig.device(false)).ask("a secret prompt").receipt().id();

    Reply found = search(" " + id.hex().substring(2).toUpperCase(Locale.ROOT) + " ");

    assertThat(found.header("location")).endsWith("/explorer/receipts/" + id);
    assertThat(search("chatcmpl-" + id).header("location")).isEqualTo(found.header("location"));
    assertThat(open("/explorer/receipts/" + id).raw().body())
        .contains("not decided yet")
        .doesNotContain("secret");
  }
}
