package network.assay.testchain.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.KeyFiles;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.devnet.KeyOwner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Hosted keys on real models. KeyWeekTest has their life over time. */
@Tag("integration")
@Tag("sharedInference")
@ExtendWith(InferenceNetwork.Shared.class)
class HostedKeysTest {
  private static final long DOLLAR = 1_000_000;
  private static final String CHAT =
      "{'model':'"
          + InferenceNetwork.CHAT
          + "','max_tokens':4,'messages':[{'role':'user','content':'Hi'}]}";
  private static final String RESPONSE =
      "{'model':'" + InferenceNetwork.CHAT + "','input':'Hi','max_output_tokens':16";
  private static final String EMBEDDING =
      "{'model':'" + InferenceNetwork.EMBEDDINGS + "','input':'Hi'}";

  private final HttpClient http = HttpClient.newHttpClient();
  private final Devnet devnet;
  private final KeyOwner owner;

  HostedKeysTest(InferenceNetwork network) {
    devnet = network.devnet();
    owner =
        new KeyOwner(devnet.coordinatorUrl(), devnet.contracts().deployment(), KeyFiles.random());
    var faucet =
        call("", "/v1/faucet", "{'address':'" + owner.wallet().address() + "','dollarsOnly':true}");
    assertThat(faucet.statusCode()).as(faucet.body()).isEqualTo(200);
  }

  private HttpResponse<String> call(String secret, String path, String body) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(devnet.coordinatorUrl().resolve(path))
            .header("Content-Type", "application/json")
            .header("Authorization", "Bearer " + secret);
    if (!body.isEmpty()) {
      request.POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
    }
    return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
  }

  private JsonNode served(KeyOwner.Key key, String path, String body) {
    HttpResponse<String> response = call(key.secret(), path, body);
    assertThat(response.statusCode()).as("%s: %s", path, response.body()).isEqualTo(200);
    return JsonMapper.shared().readTree(response.body());
  }

  private void isRefused(String secret, String path, String body, int status, String cause) {
    HttpResponse<String> response = call(secret, path, body);
    assertThat(response.body()).contains(cause);
    assertThat(response.statusCode()).isEqualTo(status);
  }

  private long tokens(Address account) {
    return devnet.contracts().money().tokenBalance(account).longValueExact();
  }

  @Test
  void oneKeyServesEveryApiAndItsWalletPaysExactlyItsReceipts() {
    KeyOwner.Key key = owner.create("app", DOLLAR);

    assertThat(
            served(key, "/v1/chat/completions", CHAT).at("/choices/0/message/content").asString())
        .isNotEmpty();
    assertThat(served(key, "/v1/messages", CHAT).at("/content/0/text").asString()).isNotEmpty();
    assertThat(served(key, "/v1/responses", RESPONSE + "}").path("store").asBoolean()).isFalse();
    String prompt = "{'model':'" + InferenceNetwork.CHAT + "','prompt':'One, two,','max_tokens':4}";
    assertThat(served(key, "/v1/completions", prompt).at("/choices/0/text").asString())
        .isNotEmpty();
    assertThat(served(key, "/v1/embeddings", EMBEDDING).at("/data/0/embedding")).hasSize(384);
    String ranking =
        "{'model':'" + HubModels.RERANKER + "','query':'fruit','documents':['hammer','apple']}";
    assertThat(served(key, "/v1/rerank", ranking).path("results")).hasSize(2);
    assertThat(served(key, "/v1/models", "").path("data").findValuesAsString("id"))
        .contains(InferenceNetwork.SURCHARGED);

    List<JsonNode> receipts = owner.receipts(key.account());
    long cost =
        receipts.stream().mapToLong(each -> owner.receipt(each).cost().longValueExact()).sum();
    assertThat(receipts).hasSize(6);
    JsonNode status = served(key, "/v1/key", "").path("data");
    assertThat(status.path("label").asString()).isEqualTo("app");
    assertThat(status.path("limit").isNull()).isTrue();
    assertThat(status.path("limit_remaining").asDecimal().movePointRight(6).longValueExact())
        .isEqualTo(DOLLAR - cost);

    owner.revoke(key.account());
    isRefused(key.secret(), "/v1/embeddings", EMBEDDING, 401, "revoked");
    await()
        .atMost(Duration.ofMinutes(3))
        .until(() -> tokens(owner.wallet().address()) == 100 * DOLLAR - cost);
    assertThatThrownBy(() -> owner.refill(key.account(), DOLLAR)).hasMessageContaining("in use");
  }

  @Test
  void whatAKeyCannotDoIsRefusedBeforeAnyPayment() {
    KeyOwner.Key key = owner.create("limited", DOLLAR, 1, List.of(InferenceNetwork.CHAT));
    String secret = key.secret();

    isRefused(secret, "/v1/chat/completions", CHAT, 402, "left of its $0.000001 a day");
    isRefused(secret, "/v1/embeddings", EMBEDDING, 403, "may use only");
    isRefused(secret, "/v1/responses", RESPONSE + ",'store':true}", 400, "assay proxy");
    isRefused(
        secret,
        "/v1/responses",
        RESPONSE + ",'previous_response_id':'resp_1'}",
        400,
        "assay proxy");
    isRefused(secret, "/v1/batches", "{}", 404, "assay proxy");
    isRefused(
        secret.substring(0, secret.length() - 1),
        "/v1/chat/completions",
        CHAT,
        401,
        "missing or wrong");
    isRefused('"' + secret + '"', "/v1/batches/", "{}", 404, "assay proxy");
    isRefused("sk-or-v1-0123", "/v1/chat/completions", CHAT, 402, "or an API key from");
    isRefused("assay-0x12", "/v1/chat/completions", CHAT, 401, "WRONG_API_KEY");
    isRefused("", "/api/v1/chat/completions", CHAT, 401, "\"code\":401");
    assertThat(tokens(key.account())).isEqualTo(DOLLAR);

    assertThatThrownBy(() -> owner.create("typo", DOLLAR, 0, List.of("no/such")))
        .hasMessageContaining("no model");
    assertThatThrownBy(() -> owner.create("rich", 101 * DOLLAR))
        .hasMessageContaining("at most $100");
    assertThat(owner.list().path("keys")).hasSize(1);
  }

  @Test
  void onlyItsWalletRevokesAKeyOrReadsItsReceipts() {
    KeyOwner.Key key = owner.create("mine", DOLLAR);
    var other = new KeyOwner(owner.coordinator(), owner.deployment(), devnet.consumer());

    assertThatThrownBy(() -> other.revoke(key.account())).hasMessageContaining("wallet must sign");
    assertThatThrownBy(() -> other.receipts(key.account()))
        .hasMessageContaining("wallet must sign");
    assertThat(owner.list().at("/keys/0/state").asString()).isEqualTo("ACTIVE");
  }

  @Test
  void whatAKeyHoldsAboveTheCapReturnsToItsWallet() {
    KeyOwner.Key key = owner.create("full", 100 * DOLLAR);
    assertThat(
            call("", "/v1/faucet", "{'address':'" + key.account() + "','dollarsOnly':true}")
                .statusCode())
        .isEqualTo(200);

    var _ = owner.list();

    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> tokens(owner.wallet().address()) == 100 * DOLLAR);
    assertThat(tokens(key.account())).isEqualTo(100 * DOLLAR);
  }
}
