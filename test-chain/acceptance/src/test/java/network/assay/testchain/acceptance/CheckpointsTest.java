package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.awt.image.BufferedImage;
import java.awt.image.DataBufferInt;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import network.assay.agent.app.AgentNode;
import network.assay.agent.engines.Engines;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceReceipt.AuditState;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.coordinator.client.inference.ApiRequest;
import network.assay.coordinator.client.inference.Completion;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.coordinator.client.inference.ModelOffer;
import network.assay.coordinator.client.inference.ProxyServer;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.models.listing.EngineSetup;
import network.assay.oracle.models.reference.ReferenceOptions;
import network.assay.oracle.models.reference.ReferenceServer;
import network.assay.oracle.models.store.ModelStore;
import network.assay.oracle.models.vllm.RendererInstallation;
import network.assay.oracle.models.vllm.VllmProcess;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.DevnetCheckpoint;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.devnet.TokenSales;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Published checkpoints on real vLLM engines, through every role. The first run installs and
 * calibrates them.
 */
@Tag("integration")
@Tag("deep")
@Timeout(5_400)
class CheckpointsTest {
  private static final String GRANITE = "ibm-granite/granite-3.1-1b-a400m-instruct";
  private static final String SMOLLM = "HuggingFaceTB/SmolLM2-360M-Instruct";
  private static final String UNQUALIFIED = "unqualified";
  private static final String HONEST = "honest";
  private static final String ALTERING = "altering";
  private static final String FEWER_EXPERTS = "fewer-experts";
  private static final Progress PROGRESS = new Progress(new PrintWriter(System.out, true, UTF_8));
  private static final JsonMapper JSON = JsonMapper.shared();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private final Deque<AutoCloseable> started = new ArrayDeque<>();
  private Devnet devnet;
  private InferenceClient client;
  private ProxyServer proxy;

  @AfterEach
  void stop() throws Exception {
    while (!started.isEmpty()) {
      started.pop().close();
    }
  }

  private <T extends AutoCloseable> T opened(T part) {
    started.push(part);
    return part;
  }

  private DevnetCheckpoint engine(String hubId, EngineSetup setup) {
    assumeTrue(
        RendererInstallation.obstacle().isEmpty(), RendererInstallation.obstacle().orElse(""));
    return opened(
        DevnetCheckpoint.start(
            ModelStore.defaults()
                .checkpoints()
                .calibrate(hubId, DevnetCheckpoint.options(), PROGRESS::say)
                .manifest(),
            setup,
            folder.resolve(setup.name().replace(' ', '-')),
            PROGRESS));
  }

  private static ProviderSetup provider(
      String name, BiFunction<LocalModel, EngineOptions, Engine> engines) {
    TokenSales sales = name.equals(HONEST) ? TokenSales.honest() : TokenSales.dearer(engines);
    return ProviderSetup.honest(name, "cpu/" + name, BigInteger.valueOf(800_000), 1)
        .selling(new TokenSales("*", sales.prices(), sales.engine(), sales.windowS(), 0, engines));
  }

  /** The oracles share an engine with the providers, unless the map names another for one. */
  private void start(
      DevnetCheckpoint shared, List<ProviderSetup> cheats, Map<String, DevnetCheckpoint> own)
      throws IOException {
    start(shared, shared::attachToOracles, cheats, own);
  }

  private void start(
      DevnetCheckpoint shared,
      Consumer<Devnet> setUpOracles,
      List<ProviderSetup> cheats,
      Map<String, DevnetCheckpoint> own)
      throws IOException {
    List<ProviderSetup> providers =
        Stream.concat(Stream.of(provider(HONEST, AgentNode::openEngine)), cheats.stream()).toList();
    devnet =
        opened(
            Devnet.prepare(
                StoryChain.kind(),
                Files.createDirectory(folder.resolve("network")),
                providers,
                PROGRESS));
    setUpOracles.accept(devnet);
    providers.forEach(provider ->
        own.getOrDefault(provider.name(), shared).attachToProvider(devnet, provider.name()));
    devnet.startRoles(true);
    devnet.list(shared.manifest());
    client =
        opened(
            devnet
                .inferenceClient("proxy")
                .tier(InferenceTier.REDUCED)
                .warnings(System.out::println)
                .open());
    providers.forEach(
        provider -> devnet.awaitTokenOffer(client, provider.name(), shared.manifest().name()));
    proxy = opened(ProxyServer.start(client, 0, true));
  }

  private ApiRequest ask(String provider, String fields) {
    return ApiRequest.of(
            "/v1/chat/completions",
            ("{'model':'" + GRANITE + "','max_tokens':24," + fields + "}").replace('\'', '"'))
        .pinnedTo(devnet.deviceAddress(provider))
        .audited();
  }

  private JsonNode post(String route, String body) throws Exception {
    try (HttpClient http = HttpClient.newHttpClient()) {
      String response =
          http.send(
                  HttpRequest.newBuilder(URI.create(proxy.baseUrl() + route))
                      .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                      .build(),
                  HttpResponse.BodyHandlers.ofString())
              .body();
      PROGRESS.say(response);
      return JSON.readTree(response);
    }
  }

  private AuditState audit(Bytes32 request) {
    return Steps.polling("an audit")
        .atMost(Duration.ofMinutes(20))
        .until(() -> client.receipt(request).audit().state(), state -> state != AuditState.PENDING);
  }

  private void assertEveryAnswerPassesAndIsPaid(int count) throws IOException {
    try (Stream<Path> files = Files.list(client.receiptFolder())) {
      assertThat(
              files
                  .map(file -> file.getFileName().toString())
                  .filter(name -> name.endsWith(".json"))
                  .map(name -> audit(Bytes32.fromHex(name.replace(".json", "")))))
          .hasSize(count)
          .containsOnly(AuditState.PASSED);
    }
    Address provider = devnet.providerAddress(HONEST);
    Steps.polling("the provider's pay")
        .atMost(Duration.ofMinutes(10))
        .until(() -> devnet.contracts().money().credit(provider).signum() > 0);
    assertThat(devnet.contracts().inference().account(provider).debt()).isZero();
  }

  @Test
  void fp8WeightsPassAtTheTierThatTheirAgentPicksAndAreRefundedAtFull() throws Exception {
    DevnetCheckpoint fp8 = engine(SMOLLM, EngineSetup.FP8.like(EngineSetup.FLOAT32));
    ReferenceServer reference =
        opened(
            ModelStore.defaults()
                .startReference(
                    fp8.manifest(), ReferenceOptions.DEFAULT, VllmProcess.ANY_PORT, PROGRESS::say));
    // A quorum needs the third oracle, which starts its own server. The fourth lacks the model.
    Consumer<Devnet> oracles =
        network -> {
          IntStream.of(0, 1).forEach(index -> fp8.attachToOracle(network, index, reference.url()));
          fp8.nameToOracle(network, 2);
        };
    start(fp8, oracles, List.of(provider(UNQUALIFIED, Engines::open)), Map.of());

    assertThat(client.offers())
        .extracting(ModelOffer::device, ModelOffer::rules)
        .containsExactlyInAnyOrder(
            tuple(
                devnet.deviceAddress(HONEST),
                new InferenceRules(InferenceRules.RATIOS, InferenceTier.REDUCED)),
            tuple(
                devnet.deviceAddress(UNQUALIFIED),
                new InferenceRules(InferenceRules.RATIOS, InferenceTier.FULL)));
    RatioLimits limits = RatioLimits.of(fp8.manifest()).orElseThrow();
    for (String provider : List.of(HONEST, UNQUALIFIED)) {
      String body =
          "{\"model\":\"%s\",\"max_tokens\":64,\"seed\":1,\"messages\":[{\"role\":\"user\",\"content\":\"Write a long essay on rivers.\"}]}"
              .formatted(SMOLLM);
      Bytes32 id =
          client
              .complete(
                  ApiRequest.of("/v1/chat/completions", body)
                      .pinnedTo(devnet.deviceAddress(provider))
                      .audited())
              .receipt()
              .id();
      assertThat(audit(id))
          .isEqualTo(provider.equals(HONEST) ? AuditState.PASSED : AuditState.FAILED);
      assertThat(client.receipt(id).audit().ratios())
          .isNotEmpty()
          .allSatisfy(signed ->
              assertThat(signed.message().thousandths() / 1_000.0)
                  .isBetween(limits.full(), limits.reduced()));
      assertThat(devnet.contracts().inference().account(devnet.providerAddress(provider)).debt())
          .isZero();
    }
  }

  @Test
  void theAgentsSdkCompletesAToolLoopAndTwoCheatsAreCaught() throws Exception {
    start(
        engine(GRANITE, EngineSetup.FLOAT32),
        List.of(
            provider(
                ALTERING, (model, options) -> Cheats.alteringCalls(Engines.open(model, options))),
            provider(FEWER_EXPERTS, Engines::open)),
        Map.of(
            HONEST,
            engine(GRANITE, EngineSetup.PUBLISHED),
            FEWER_EXPERTS,
            engine(GRANITE, EngineSetup.FEWER_EXPERTS)));

    JsonNode loop =
        new PublicClients(
                folder,
                Map.of(
                    "OPENAI_BASE_URL",
                    proxy.baseUrl().toString(),
                    "OPENAI_API_KEY",
                    "unused",
                    "CHAT_MODEL",
                    GRANITE,
                    "OPENAI_AGENTS_DISABLE_TRACING",
                    "1"))
            .python("frameworks.txt", "checkpoints.py");
    PROGRESS.say(loop.toString());
    assertThat(loop.path("called")).hasToString("[\"Paris\"]");
    assertThat(loop.path("answer").asString()).contains("17");
    assertEveryAnswerPassesAndIsPaid(2);

    Completion cheap =
        client.complete(
            ask(FEWER_EXPERTS, "'messages':[{'role':'user','content':'Describe a harbour.'}]"));
    assertThat(audit(cheap.receipt().id())).isEqualTo(AuditState.FAILED);

    assertThatThrownBy(() ->
            client.complete(
                ask(
                    ALTERING,
                    "'tool_choice':'required','temperature':0,'messages':[{'role':'user','content':'Open Paris.'}],"
                        + "'tools':[{'type':'function','function':{'name':'open','parameters':{'type':'object','properties':{'city':{'const':'Paris'}},'required':['city']}}}]")))
        .hasMessageContaining("WRONG_OUTPUT");
    Steps.until(
        "the penalty",
        () ->
            devnet.contracts().inference().account(devnet.providerAddress(ALTERING)).debt().signum()
                > 0);
  }

  @Test
  void smolLm3ReturnsItsOwnReasoning() throws Exception {
    String model = "HuggingFaceTB/SmolLM3-3B";
    // In 32 bits, its context needs more than the gigabyte of cache that vllm-cpu.sh sets.
    EngineSetup setup = EngineSetup.honest("--dtype float32 --kv-cache-memory-bytes 1500000000");
    start(engine(model, setup), List.of(), Map.of());

    JsonNode message =
        post(
            "/messages",
            "{'model':'"
                + model
                + "','max_tokens':24,'thinking':{'type':'enabled'},'temperature':0,'messages':[{'role':'user','content':'What is 2 + 3?'}]}");

    assertThat(message.at("/content/0/thinking").asString(""))
        .hasSizeGreaterThan(20)
        .doesNotContain("<think>");
    assertEveryAnswerPassesAndIsPaid(1);
  }

  @Test
  void smolVlmReadsAPhonesPhotoAndAnswersQuestions() throws Exception {
    String model = "HuggingFaceTB/SmolVLM-256M-Instruct";
    start(engine(model, EngineSetup.FLOAT32), List.of(), Map.of());
    BufferedImage photo = new BufferedImage(4032, 3024, BufferedImage.TYPE_INT_RGB);
    Random noise = new Random(1);
    Arrays.setAll(
        ((DataBufferInt) photo.getRaster().getDataBuffer()).getData(),
        _ -> 0xC00000 + 0x010101 * noise.nextInt(60));
    ByteArrayOutputStream jpeg = new ByteArrayOutputStream();
    ImageIO.write(photo, "jpeg", jpeg);

    JsonNode response =
        post(
            "/responses",
            "{'model':'"
                + model
                + "','max_output_tokens':16,'temperature':0,'input':[{'role':'user','content':[{'type':'input_image','image_url':'data:image/jpeg;base64,"
                + Base64.getEncoder().encodeToString(jpeg.toByteArray())
                + "'},{'type':'input_text','text':'Which colour is this?'}]}]}");

    assertThat(jpeg.size()).isGreaterThan(Payload.BODY_BYTES_MAX);
    assertThat(response.at("/output/0/content/0/text").asString()).containsIgnoringCase("red");
    assertThat(response.at("/usage/input_tokens").asInt()).isGreaterThan(800);
    assertEveryAnswerPassesAndIsPaid(1);

    new CheckpointQuestions(devnet, model).assertChoicesAndATextAreAnswered();
  }
}
