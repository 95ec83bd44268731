package network.assay.coordinator.client.inference;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.inference.Charge;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.protocol.inference.TeeSummary;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.chat.Channel;
import network.assay.oracle.inference.chat.ChatOutput;
import network.assay.oracle.inference.chat.ParsedAnswer;
import network.assay.oracle.inference.chat.request.ToolCall;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.inference.sealed.ProofFolder;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.Workload;
import network.assay.oracle.models.checkpoint.CheckpointWorkload;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.Hashes;
import network.assay.oracle.verify.attest.job.EvidencePackage;
import network.assay.oracle.verify.attest.job.HardwareRules;
import network.assay.oracle.verify.attest.job.TeeMachine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/** A model that is sold sealed only, through the proxy. Its device's answer is scripted. */
class SealedApisTest {
  private static final ModelKind KIND = ModelKind.SEALED_CHECKPOINT;
  private static final String HASH = "ab".repeat(32);
  private static final String ASKED = "[{'role':'user','content':'aubergine'}]";

  @TempDir Path folder;
  private FakeCoordinator market;

  private static final class AnyTee implements HardwareRules {
    @Override
    public Bytes32 policy() {
      return Bytes32.ZERO;
    }

    @Override
    public Finding appraise(EvidencePackage evidence, Bytes32 binding) {
      return Finding.accepted("a TEE");
    }

    @Override
    public Optional<TeeMachine> describe(EvidencePackage evidence, Bytes32 binding) {
      return Optional.of(new TeeMachine("TDX", "mrconfigid 01"));
    }
  }

  private record Catalog(Manifest manifest) implements ChainView {
    @Override
    public Optional<ListedModel> model(String nameOrId) {
      return Optional.of(new ListedModel(FakeCoordinator.MODEL, Address.ZERO, manifest));
    }

    @Override
    public Optional<Charge> charge(Bytes32 session) {
      return Optional.empty();
    }
  }

  @BeforeEach
  void start() throws IOException {
    market = new FakeCoordinator();
    var message =
        new ParsedAnswer("Pondering", "", List.of(new ToolCall("weather", "{\"city\":\"Oslo\"}")));
    String raw =
        "<think>Pondering</think><tool_call>{\"name\":\"weather\",\"arguments\":{\"city\":\"Oslo\"}}</tool_call>";
    for (FakeDevice device : market.devices) {
      device.kind = KIND.id();
      device.inTee = true;
      device.pieces = List.of(Channel.REASONING.mark() + "Pondering");
      device.output = new ChatOutput(raw, ChatOutput.Finish.STOP).parsedAs(message, 1).encode();
    }
  }

  @AfterEach
  void stop() {
    market.close();
  }

  /** The real workload, apart from the tokenizer's checks. */
  private InferenceClient.Builder settings() {
    Object workload =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Workload.class},
            (_, method, arguments) ->
                method.invoke(
                    method.getName().equals("openCodec")
                        ? new EchoWorkload()
                        : new CheckpointWorkload(KIND),
                    arguments));
    var source = new Manifest.Source("a/b", "c0ffee", List.of());
    var files = Map.of(Manifest.WEIGHTS, new ModelFile("weights.sha256", HASH, 1));
    InferenceClient.Builder settings = market.client(folder);
    settings.workloads = List.of((Workload) workload);
    settings.tokenizers = listed -> new LocalModel(listed, Map.of());
    settings.chain =
        Optional.of(
            new Catalog(
                new Manifest(
                    FakeCoordinator.NAME,
                    KIND.id(),
                    "BF16",
                    100,
                    source,
                    files,
                    Map.of(),
                    Map.of(),
                    Map.of())));
    return settings;
  }

  private static String body(String fields) {
    return ("{'model':'"
            + FakeCoordinator.NAME
            + "','stream':true,"
            + fields.formatted(ASKED)
            + "}")
        .replace('\'', '"');
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          /chat/completions | 'messages':%s,'tools':[{'type':'function','function':{'name':'weather'}}] | reasoning_content | [DONE]
          /responses | 'input':%s,'tools':[{'type':'function','name':'weather'}] | reasoning | response.completed
          /messages | 'messages':%s,'max_tokens':2000,'thinking':{'type':'enabled','budget_tokens':1024},'tools':[{'name':'weather','input_schema':{'type':'object'}}] | thinking_delta | message_stop
          """)
  void reasoningAndAToolCallAreStreamed(String route, String fields, String reasoning, String end)
      throws Exception {
    try (InferenceClient client = settings().sealed(new AnyTee()).open();
        ProxyServer proxy = ProxyServer.start(client, 0, false);
        HttpClient http = HttpClient.newHttpClient()) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(proxy.baseUrl() + route))
              .POST(HttpRequest.BodyPublishers.ofString(body(fields)))
              .build();

      assertThat(http.send(request, HttpResponse.BodyHandlers.ofString()).body())
          .containsSubsequence(reasoning, "Pondering", "weather", "Oslo", end);
      assertThat(market.payloads).singleElement().asString().doesNotContain("aubergine");
      Path kept =
          client.receiptFolder().resolve(market.receipts.keySet().iterator().next() + ".json");
      assertThat(kept).content().contains(TeeSummary.TRUST);
      assertThat(
              InferenceReceipt.parse(Files.readAllBytes(kept))
                  .countersignature()
                  .orElseThrow()
                  .tee())
          .contains(new TeeSummary("TDX", "mrconfigid 01", "a/b@c0ffee, SHA-256 " + HASH));
    }
  }

  private static Completion ask(InferenceClient client) {
    String fields = "'messages':%s,'tools':[{'type':'function','function':{'name':'weather'}}]";
    return client.complete(ApiRequest.of("/v1/chat/completions", body(fields)), _ -> {});
  }

  @Test
  void twoRequestsShareOneFileOfEvidence() throws IOException {
    market.devices.subList(1, market.devices.size()).clear();
    try (InferenceClient client = settings().sealed(new AnyTee()).open()) {
      for (Completion answer : List.of(ask(client), ask(client))) {
        assertThat(new ProofFolder(client.receiptFolder()).find(answer.receipt())).isPresent();
      }
    }
    assertThat(folder.resolve("evidence").toFile().list()).hasSize(1);
  }

  /** Makes the list that of a coordinator of this release. */
  private void listAsThisRelease() {
    String hash = Hex.encode(Hashes.sha256(FakeDevice.evidence()));
    market.devices.remove(market.dear);
    market.listingEdit =
        listing ->
            ((ObjectNode) listing.at("/offers/0"))
                .put("rules", 3)
                .put("sealedRules", 5)
                .put("evidenceHash", hash)
                .remove("evidence");
  }

  @Test
  void evidenceIsFetchedOnceByItsHash() throws IOException {
    listAsThisRelease();
    List<String> routes = new CopyOnWriteArrayList<>();
    market.onRoute = routes::add;
    try (InferenceClient client = settings().sealed(new AnyTee()).open()) {
      assertThat(client.offers().getFirst().evidence()).isEqualTo(FakeDevice.evidence());
      assertThat(new ProofFolder(client.receiptFolder()).find(ask(client).receipt())).isPresent();
    }
    assertThat(routes).containsOnlyOnce("evidence");
  }

  @Test
  void otherEvidenceThanTheListNamesGetsNoPrompt() throws IOException {
    listAsThisRelease();
    market.evidence = new byte[10];
    try (InferenceClient client = settings().sealed(new AnyTee()).open()) {
      assertThatThrownBy(() -> ask(client)).hasMessageContaining("other evidence");
    }
    assertThat(market.payloads).isEmpty();
  }

  @Test
  void theSecretScopeIsInNoReceipt() throws IOException {
    listAsThisRelease();
    try (InferenceClient client = settings().sealed(new AnyTee()).open()) {
      InferenceReceipt receipt = ask(client).receipt();
      ask(client);

      assertThat(market.secrets).hasSize(2).containsOnly(market.secrets.getFirst());
      Payload kept = receipt.content().orElseThrow().payload();
      assertThat(Hex.encode(kept.toBytes()) + new String(kept.body(), UTF_8))
          .doesNotContain(market.secrets.getFirst().hex().substring(2), "prompt_cache_key");
    }
  }

  @ParameterizedTest
  @CsvSource({"5, true", "3, false"})
  void aSealedTurnNeedsTheNewRulesAndAProofOfItsDiscount(int sealedRules, boolean isTurn)
      throws IOException {
    listAsThisRelease();
    market.listingEdit =
        market.listingEdit.andThen(listing ->
            ((ObjectNode) listing.at("/offers/0"))
                .put("sealedRules", sealedRules)
                .put("cachedPrice", 1)
                .put("cacheS", 300));
    try (InferenceClient client = settings().sealed(new AnyTee()).open()) {
      if (isTurn) {
        assertThatThrownBy(() -> ask(client)).hasMessageContaining("WRONG_DISCOUNT");
      } else {
        assertThat(ask(client).receipt().request().message().turn()).isEmpty();
      }
    }
  }

  @Test
  void aWaitingRequestIsSealedAgainToTheEnclaveOfARestartedAgent() throws IOException {
    market.devices.remove(market.dear);
    market.onRequest =
        _ -> {
          if (market.requests.getLast().equals(market.requests.getFirst())) {
            market.cheap.enclaveKey = "after the restart";
            throw new RequestRefused(503, "DEVICE_UNAVAILABLE", "", "It is not sealed to me.");
          }
        };
    InferenceClient.Builder settings = settings().restartWait(Duration.ofMinutes(3));
    try (InferenceClient client = settings.sealed(new AnyTee()).open()) {
      assertThat(new ProofFolder(client.receiptFolder()).find(ask(client).receipt())).isPresent();
    }
    assertThat(market.requests).hasSize(2);
  }

  @Test
  void noPromptIsSentBeforeItsEvidenceIsStored() throws IOException {
    Files.createFile(folder.resolve("evidence"));
    try (InferenceClient client = settings().sealed(new AnyTee()).open()) {
      assertThatThrownBy(() -> ask(client)).hasMessageContaining("evidence cannot be stored");
      assertThat(client.spent()).isZero();
    }
    assertThat(market.payloads).isEmpty();
  }

  @Test
  void aPlainClientIsRefusedBeforeItPaysOrSends() throws IOException {
    try (InferenceClient client = settings().open()) {
      assertThatThrownBy(() ->
              client.complete(
                  ApiRequest.of("/v1/chat/completions", body("'messages':%s")), _ -> {}))
          .hasMessageContaining("assay proxy --sealed");
    }
    assertThat(market.sessions).isEmpty();
    assertThat(market.payloads).isEmpty();
  }
}
