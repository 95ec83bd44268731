package network.assay.coordinator.client.inference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.RequestRefused;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** A later model has the lower-case name of the first one, and a cheaper offer. */
class LookAlikeNamesTest {
  private static final String LISTED = "Acme/Echo";
  private static final String LOWER_CASE = "acme/echo";
  private static final List<String> SPELLINGS = List.of(LISTED, LOWER_CASE, "ACME/ECHO");
  private static final Bytes32 FIRST = FakeCoordinator.MODEL;
  private static final Bytes32 LATER = Keccak.hashUtf8("later");

  @AutoClose private final FakeCoordinator market = new FakeCoordinator();
  @AutoClose private final HttpClient http = HttpClient.newHttpClient();
  private final Path folder;

  LookAlikeNamesTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    market.dear.modelName = LISTED;
    market.cheap.modelName = LOWER_CASE;
    market.cheap.model = LATER;
  }

  private static ListedModel listed(Bytes32 id, String name) {
    var source = new Manifest.Source("", "", List.of());
    var manifest =
        new Manifest(name, "echo", "", 1, source, Map.of(), Map.of(), Map.of(), Map.of());
    return new ListedModel(id, Address.ZERO, manifest, true);
  }

  private InferenceClient open(boolean withRpc) throws IOException {
    List<ListedModel> catalog =
        List.of(listed(FIRST, market.dear.modelName), listed(LATER, market.cheap.modelName));
    ChainView chain =
        new ChainView() {
          @Override
          public Optional<ListedModel> model(String nameOrId) {
            return ModelCatalog.resolveForBuyer(catalog, nameOrId);
          }

          @Override
          public Optional<Charge> charge(Bytes32 session) {
            return Optional.empty();
          }
        };
    InferenceClient.Builder settings = market.client(folder);
    settings.chain = withRpc ? Optional.of(chain) : Optional.empty();
    return settings.open();
  }

  /** Returns the model that was paid. */
  private static Bytes32 buy(InferenceClient client, String model, String key) {
    ApiRequest request = ApiRequest.of(EchoWorkload.ROUTE, "{\"model\":\"" + model + "\"}");
    return client.buy(request, client.caller(_ -> {}, key)).receipt().session().model();
  }

  private static void createKey(InferenceClient client, String name, String model)
      throws IOException {
    var _ =
        client
            .ledger()
            .keys()
            .create(name, BigInteger.valueOf(100_000), NamedKey.Reset.DAY, List.of(model));
  }

  private JsonNode get(ProxyServer proxy, String path) throws Exception {
    HttpRequest request = HttpRequest.newBuilder(URI.create(proxy.baseUrl() + path)).build();
    return MarketApi.JSON.readTree(http.send(request, HttpResponse.BodyHandlers.ofString()).body());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void everySpellingBuysTheFirstModelAndTheIdBuysTheLaterOne(boolean withRpc) throws IOException {
    try (InferenceClient client = open(withRpc)) {
      for (String spelling : SPELLINGS) {
        assertThat(buy(client, spelling, NamedKey.OWNER)).as(spelling).isEqualTo(FIRST);
      }
      assertThat(buy(client, LATER.hex(), NamedKey.OWNER)).isEqualTo(LATER);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theLaterModelGetsNoSpellingWhileTheFirstIsNotOnSale(boolean withRpc) throws IOException {
    market.devices.remove(market.dear);
    try (InferenceClient client = open(withRpc)) {
      for (String spelling : SPELLINGS) {
        assertThatThrownBy(() -> buy(client, spelling, NamedKey.OWNER))
            .isInstanceOf(RequestRefused.class)
            .hasMessageContaining("offer");
      }
    }
    assertThat(market.payloads).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNameInAKeysListAllowsOnlyTheFirstModel(boolean withRpc) throws IOException {
    try (InferenceClient client = open(withRpc)) {
      createKey(client, "named", LOWER_CASE);
      createKey(client, "later", LATER.hex());
      for (String spelling : SPELLINGS) {
        assertThat(buy(client, spelling, "named")).isEqualTo(FIRST);
        assertThatThrownBy(() -> buy(client, spelling, "later"))
            .hasMessageContaining("may use only");
      }
      assertThatThrownBy(() -> buy(client, LATER.hex(), "named"))
          .hasMessageContaining("may use only");
      assertThat(buy(client, LATER.hex(), "later")).isEqualTo(LATER);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theListOfModelsGivesTheNameToTheFirstModel(boolean withRpc) throws Exception {
    try (InferenceClient client = open(withRpc);
        ProxyServer proxy = ProxyServer.start(client, 0, false)) {
      for (String spelling : SPELLINGS) {
        assertThat(get(proxy, "/models/" + spelling).path("id").asString()).isEqualTo(LISTED);
      }
      assertThat(get(proxy, "/models").findValuesAsString("id"))
          .isEqualTo(List.of(LATER.hex(), LISTED));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLaterModelKeepsAnExactNameWithCapitals(boolean withRpc) throws Exception {
    market.dear.modelName = LOWER_CASE;
    market.cheap.modelName = LISTED;
    try (InferenceClient client = open(withRpc);
        ProxyServer proxy = ProxyServer.start(client, 0, false)) {
      assertThat(buy(client, LISTED, NamedKey.OWNER)).isEqualTo(LATER);
      assertThat(buy(client, LOWER_CASE, NamedKey.OWNER)).isEqualTo(FIRST);
      assertThat(buy(client, "ACME/ECHO", NamedKey.OWNER)).isEqualTo(FIRST);
      assertThat(get(proxy, "/models").findValuesAsString("id"))
          .containsExactly(LISTED, LOWER_CASE);
      createKey(client, "named", LISTED);
      assertThat(buy(client, LISTED, "named")).isEqualTo(LATER);
      assertThatThrownBy(() -> buy(client, LOWER_CASE, "named"))
          .hasMessageContaining("may use only");
    }
  }

  @Test
  void withAnRpcEndpointAnEarlierCoordinatorChangesNothing() throws IOException {
    market.exactNames = true;
    try (InferenceClient client = open(true)) {
      assertThat(buy(client, LOWER_CASE, NamedKey.OWNER)).isEqualTo(FIRST);
    }
  }

  @Test
  void aKeysExactNameHoldsAtAnEarlierCoordinator() throws IOException {
    market.exactNames = true;
    try (InferenceClient client = open(false)) {
      createKey(client, "named", LISTED);
      assertThat(buy(client, LISTED, "named")).isEqualTo(FIRST);
      assertThatThrownBy(() -> buy(client, LOWER_CASE, "named"))
          .hasMessageContaining("may use only");
    }
  }
}
