package network.assay.coordinator.client.inference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.coordinator.client.keys.internal.NamedKey;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** What OpenRouter's SDKs and a monitor read. The deep tier runs the SDKs themselves. */
class OpenRouterRoutesTest {
  @AutoClose private final FakeCoordinator market = new FakeCoordinator();
  @AutoClose private final HttpClient http = HttpClient.newHttpClient();
  private final InferenceClient client;
  private ProxyServer proxy;

  OpenRouterRoutesTest(@TempDir Path folder) throws IOException {
    client = market.client(folder).open();
    proxy = ProxyServer.start(client, 0, false);
  }

  @AfterEach
  void stop() {
    proxy.close();
    client.close();
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private HttpRequest.Builder to(String path) {
    return HttpRequest.newBuilder(proxy.baseUrl().resolve(path));
  }

  private JsonNode get(String path) throws Exception {
    return MarketApi.JSON.readTree(send(to(path)).body());
  }

  private HttpResponse<String> ask(String fields) throws Exception {
    String body = ("{" + fields + "}").replace('\'', '"');
    return send(to("/api/v1/echo").POST(HttpRequest.BodyPublishers.ofString(body)));
  }

  @Test
  void anErrorsCodeIsANumberOnlyUnderOpenRoutersPath() throws Exception {
    JsonNode error = get("/api/v1/models/none").path("error");

    assertThat(error.path("code").intValue()).isEqualTo(404);
    assertThat(error.at("/metadata/code")).isEqualTo(get("/v1/models/none").at("/error/code"));
  }

  @Test
  void aGenerationHasTheCostOfItsReceipt() throws Exception {
    String id = ask("'model':'acme/echo'").headers().firstValue("Assay-Receipt").orElseThrow();

    JsonNode data = get("/api/v1/generation?id=chatcmpl-" + id).path("data");

    assertThat(data.path("total_cost").decimalValue()).isEqualByComparingTo("0.0001");
    assertThat(data.path("provider_name").asString()).isEqualTo(market.cheap.key.address().hex());
    assertThat(get("/api/v1/key").at("/data/usage_daily").decimalValue())
        .isEqualByComparingTo("0.0001");
    assertThat(send(to("/api/v1/generation?id=" + Bytes32.ZERO.hex())).statusCode()).isEqualTo(404);
    assertThat(send(to("/api/v1/generation?id=../key")).statusCode()).isEqualTo(400);
  }

  @Test
  void aChatsFingerprintIsTheIdOfItsModel() {
    ModelOffer offer = client.offers().getFirst();
    ObjectNode chat = MarketApi.JSON.createObjectNode().put("object", "chat.completion");

    JsonNode fingerprint = AnswerLabels.withProvider(chat, offer).path("system_fingerprint");

    assertThat(fingerprint.asString("")).isEqualTo(offer.model().hex());
  }

  /** The dear device is first in the list, and faster in both ways. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'model':'acme/echo:nitro'                           | 2000000 | 2000000
          'model':'acme/echo','provider':{'sort':'latency'}    | 2000000 | 2000000
          'model':'acme/echo','provider':{'sort':'throughput'} | 5000001 | 1000000
          'model':'acme/echo:floor'                           | 2000000 | 1000000
          """)
  void theFastestOfferIsChosenUnlessItCostsFiveTimesAsMuch(String fields, long asked, long paid)
      throws Exception {
    market.dear.price = asked;
    market.listingEdit =
        listing -> {
          ((ObjectNode) listing.at("/offers/0")).put("tokensPerS", 90).put("firstTokenMs", 100);
          ((ObjectNode) listing.at("/offers/1")).put("tokensPerS", 30).put("firstTokenMs", 900);
        };

    assertThat(ask(fields).statusCode()).isEqualTo(200);

    assertThat(market.sessions.values())
        .extracting(InferenceSession::inputPrice)
        .containsExactly(paid);
  }

  /** One device holds its text back to seem fast, and the other is fast but full. */
  @ParameterizedTest
  @CsvSource({"60000, 1", "100, 0"})
  void aDeviceThatWouldAnswerLaterIsNotTheFastest(int firstTokenMs, int freeSlots)
      throws Exception {
    market.listingEdit =
        listing -> {
          ((ObjectNode) listing.at("/offers/0"))
              .put("tokensPerS", 9_000)
              .put("firstTokenMs", firstTokenMs)
              .put("freeSlots", freeSlots);
          ((ObjectNode) listing.at("/offers/1")).put("tokensPerS", 30).put("firstTokenMs", 900);
        };

    assertThat(ask("'model':'acme/echo:nitro'").statusCode()).isEqualTo(200);

    assertThat(market.sessions.values())
        .extracting(InferenceSession::device)
        .containsExactly(market.cheap.key.address());
  }

  @Test
  void healthNeedsNoKeyAndTheMetricsNeedTheOwners() throws Exception {
    ask("'model':'acme/echo'");
    proxy.close();
    String secret = "the-owners-secret-key";
    var access = new ProxyAccess(InetAddress.getLoopbackAddress(), Set.of(), Optional.of(secret));
    proxy = ProxyServer.start(client, 0, false, access);
    String named =
        client.ledger().keys().create("ci", BigInteger.TEN, NamedKey.Reset.DAY, List.of());

    assertThat(get("/health").path("status").asString()).isEqualTo("UP");
    assertThat(send(to("/metrics")).statusCode()).isEqualTo(401);
    assertThat(send(to("/metrics").header("X-Api-Key", named)).statusCode()).isEqualTo(403);
    assertThat(send(to("/metrics").header("X-Api-Key", secret)).body().lines())
        .contains(
            "assay_proxy_requests_total 4",
            "assay_proxy_errors_total{status=\"401\"} 1",
            "assay_proxy_spent_dollars_total 0.000100");
  }
}
