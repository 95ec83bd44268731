package network.assay.testchain.acceptance.rentals;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import network.assay.agent.runtime.container.TestImage;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.coordinator.client.inference.ApiRequest;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.coordinator.client.inference.ModelOffer;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.models.gguf.ByteModel;
import network.assay.oracle.models.store.ModelImport;
import network.assay.oracle.models.store.ModelStore;
import network.assay.testchain.acceptance.Role;
import network.assay.testchain.acceptance.RoleSettings;
import network.assay.testchain.devnet.Devnet;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Two tiny models on real llama.cpp, and a rental, share one stand-in GPU. The agent is a process,
 * and the oracles audit every answer.
 */
@Tag("integration")
@Tag("deep")
@Timeout(900)
class SharedCardTest {
  private static final int KEEP_S = 5;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final List<String> progress = new CopyOnWriteArrayList<>();
  private final List<Bytes32> bought = new ArrayList<>();
  private final List<String> models = new ArrayList<>();
  private final int statusPort = LoopbackPorts.reserve();
  private ContainerMarket market;
  private Devnet devnet;
  private InferenceClient client;
  private Role agent;
  private String image;

  @Test
  void modelsAlternateYieldToARentalAndLoseNoPayWhenTheAgentIsKilledInASwap() throws Exception {
    awaitBothOffers();
    BigInteger before = wallet();
    String awake = modelIn("awake").orElseThrow();
    String asleep = modelIn("asleep").orElseThrow();
    assertThat(market.get("/v1/inference/offers")).contains(awake).doesNotContain(asleep);
    List.of(awake, asleep, awake).forEach(this::buy);
    assertThat(progress).anyMatch(line -> line.startsWith("Waking " + asleep));

    BigInteger ofOtherClient = killWhileWaking(asleep);
    awaitBothOffers();
    buy(asleep);

    var machine =
        market.rent("--image=" + image, "--gpus=1", "--cpu=1", "--memory=256Mi", "--disk=64Mi");
    assertThat(machine.ssh("ls /dev")).contains("nvidia97");
    assertThat(states()).containsExactly("asleep", "asleep");
    assertThatThrownBy(() -> client.complete(request(asleep)))
        .hasMessageContaining("no acceptable offer");
    await("the pay during the rental").until(this::isPaid);
    market.stop(machine);
    await("the displaced model").until(() -> modelIn("awake").equals(Optional.of(asleep)));
    List.of(asleep, awake).forEach(this::buy);

    for (Bytes32 id : bought) {
      await("an audit")
          .until(() -> client.receipt(id).audit().state() == InferenceReceipt.AuditState.PASSED);
    }
    BigInteger spent = client.spent().add(ofOtherClient);
    client.close();
    await("the last pay").until(this::isPaid);
    await("the refunds")
        .untilAsserted(() -> assertThat(before.subtract(wallet())).isEqualTo(spent));
    assertThat(inference().path("failedAudits").asLong()).isZero();
    assertThat(inference().path("debt").asLong()).isZero();
  }

  /** Returns what the waiting client has paid, if the restarted agent served it in time. */
  private BigInteger killWhileWaking(String model) throws IOException {
    awaitOffer(model);
    try (InferenceClient other = devnet.inferenceClient("other").open()) {
      var waiting = CompletableFuture.runAsync(() -> other.complete(request(model)));
      await("the swap")
          .pollInterval(Duration.ofMillis(10))
          .until(() -> modelIn("loading").equals(Optional.of(model)));
      agent.kill();
      agent.restart();
      await("the waiting request").until(waiting::isDone);
      return other.spent();
    }
  }

  private static ApiRequest request(String model) {
    String body =
        "{\"model\":\"%s\",\"max_tokens\":8,\"messages\":[{\"role\":\"user\",\"content\":\"hi\"}]}"
            .formatted(model);
    return ApiRequest.of("/v1/chat/completions", body).audited();
  }

  private void buy(String model) {
    awaitOffer(model);
    bought.add(client.complete(request(model)).receipt().id());
  }

  /** A sleeping model has none while the other has just sold. */
  private void awaitOffer(String model) {
    await("an offer of " + model)
        .until(() -> client.offers().stream().map(ModelOffer::name).anyMatch(model::equals));
  }

  private void awaitBothOffers() {
    await("both offers").until(() -> client.offers().size() == 2 && modelIn("awake").isPresent());
  }

  private boolean isPaid() throws IOException {
    JsonNode status = inference();
    return status.path("windows").asInt() == 0 && status.path("unclaimed").asLong() == 0;
  }

  private BigInteger wallet() {
    return devnet.contracts().money().tokenBalance(devnet.layout().key("token-buyer").address());
  }

  private JsonNode inference() throws IOException {
    try (InputStream in =
        URI.create("http://127.0.0.1:" + statusPort + "/status").toURL().openStream()) {
      return JsonMapper.shared()
          .readTree(new String(in.readAllBytes(), UTF_8))
          .required("inference");
    }
  }

  private List<String> states() throws IOException {
    return inference()
        .path("models")
        .valueStream()
        .map(model -> model.path("state").asString())
        .toList();
  }

  private Optional<String> modelIn(String state) throws IOException {
    return inference()
        .path("models")
        .valueStream()
        .filter(model -> model.path("state").asString().equals(state))
        .map(model -> model.path("name").asString())
        .findFirst();
  }

  private static ConditionFactory await(String what) {
    return Awaitility.await(what)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptionsInstanceOf(IOException.class)
        .atMost(Duration.ofMinutes(3));
  }

  @BeforeEach
  void start() throws Exception {
    Path images = folder.resolve("images");
    image = TestImage.busybox(images.resolve("busybox")).text();
    var host = new ContainerMarket.Provider("host", 1 << 20, ports -> ports);
    market = closing(new ContainerMarket(folder, images, images, UnaryOperator.identity(), host));
    devnet = market.devnet;
    list("first.gguf", ByteModel.Layout.DENSE);
    list("second.gguf", ByteModel.Layout.EXPERTS);
    for (int oracle = 0; oracle < devnet.oracleCount(); oracle++) {
      RoleSettings.set(
          devnet.layout().oracleConfig(oracle),
          Map.of("inference", Map.of("models", models, "threads", 1)));
    }
    Path config = devnet.layout().agentConfig("host");
    RoleSettings.set(config, Map.of("healthPort", statusPort, "inference", sales()));
    devnet.startServices(true);
    StandInCard card = closing(new StandInCard(folder));
    agent = closing(new Role("agent", config, Map.of("PATH", card.path())));
    client = closing(devnet.inferenceClient("buyer").warnings(progress::add).open());
  }

  private void list(String file, ByteModel.Layout layout) throws IOException {
    Path source = ByteModel.publish(folder.resolve(file), layout);
    Manifest manifest =
        new ModelImport(ModelStore.defaults())
            .run(source.toString(), Optional.empty(), _ -> {})
            .manifest();
    devnet.list(manifest);
    models.add(manifest.name());
  }

  /** The window is long enough that answers from before the kill are claimed after it. */
  private Map<String, Object> sales() {
    return Map.of(
        "models", models.stream().map(name -> Map.of("name", name, "contextTokens", 512)).toList(),
        "inputPrice", 100_000,
        "outputPrice", 400_000,
        "threads", 1,
        "windowS", 20,
        "onDemand", Map.of("gpus", List.of("0"), "keepS", KEEP_S));
  }

  private <T extends AutoCloseable> T closing(T resource) {
    opened.push(resource);
    return resource;
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable resource : opened) {
      resource.close();
    }
  }
}
