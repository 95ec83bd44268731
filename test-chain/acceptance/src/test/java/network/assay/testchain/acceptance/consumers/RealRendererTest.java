package network.assay.testchain.acceptance.consumers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.models.hub.Hub;
import network.assay.oracle.models.listing.PublishedFiles;
import network.assay.oracle.models.vllm.Renderer;
import network.assay.oracle.models.vllm.RendererInstallation;
import network.assay.oracle.models.vllm.RendererSetup;
import network.assay.oracle.models.vllm.VllmProcess;
import network.assay.testchain.fixtures.TestScale;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The hostile consumer against vLLM's renderer, with the tokenizers of Granite and SmolVLM. */
@Tag("integration")
@Tag("deep")
class RealRendererTest {
  private static final long SEED = Long.getLong("assay.seed", 1);
  private static final String GRANITE =
      "ibm-granite/granite-3.1-1b-a400m-instruct@0da7a48b0276d500ce5922fd2b33944091fc6c09";
  private static final String SMOL_VLM = "HuggingFaceTB/SmolVLM-256M-Instruct";

  /** From Granite's listed manifest. */
  private static final String GRANITE_RENDERING =
      "884b339ebc5241da5ccbe2acfb0687dd87144ac20291acae6b9323fa0b628874";

  private static final Duration START_TIMEOUT = Duration.ofMinutes(10);

  @TempDir static Path folder;
  private static RendererSetup setup;
  private static VllmProcess process;
  private static Checkpoint granite;

  @BeforeAll
  static void startGranite() {
    assumeTrue(
        RendererInstallation.obstacle().isEmpty(), RendererInstallation.obstacle().orElse(""));
    setup = download(GRANITE, "granite");
    process = setup.start(VllmProcess.ANY_PORT, System.out::println);
    granite = describe(ModelKind.CHECKPOINT, setup, process.url());
  }

  @AfterAll
  static void stop() {
    Optional.ofNullable(process).ifPresent(VllmProcess::close);
  }

  private static RendererSetup download(String source, String toolParser) {
    try {
      PublishedFiles files =
          PublishedFiles.of(new Hub(System.getenv()), source, System.out::println);
      return new RendererSetup(files.small(), toolParser, "", Checkpoint.DATE);
    } catch (ModelException e) {
      return Assumptions.abort("The model hub is not available: " + e.getMessage());
    }
  }

  private static Checkpoint describe(ModelKind kind, RendererSetup files, String url) {
    JsonNode model = new Renderer(() -> url, START_TIMEOUT).describe();
    return new Checkpoint(
        kind,
        Objects.requireNonNull(files.files().get("tokenizer.json")),
        files.toolParser(),
        model.path("vocabulary_size").asInt(),
        model.path("context_tokens").asInt(),
        model.path("end_token").asInt(),
        url);
  }

  private static Duration cpuOf(VllmProcess renderer) {
    assertThat(renderer.process().isAlive()).as("the renderer runs").isTrue();
    return renderer.process().info().totalCpuDuration().orElseThrow();
  }

  private static void assertHarmless(
      Checkpoint checkpoint, VllmProcess renderer, long seed, Consumer<Moves> play)
      throws IOException {
    try (Target target = new Target(checkpoint, () -> cpuOf(renderer), folder, seed)) {
      Moves moves = new Moves(target, seed);
      play.accept(moves);
      assertThat(moves.violations()).isEmpty();
      Map<String, Object> ordinary =
          new TreeMap<>(Moves.enforcing(Map.of("type", "string"), false));
      ordinary.put("max_tokens", 4);
      assertThat(target.send(ordinary, Target.Turn.NONE)).isEqualTo(Target.SIGNED);
    }
  }

  /** Sends a request past Java's limits. */
  private static Renderer.Rendering render(Renderer renderer, Map<String, ?> request) {
    return renderer.render(JsonMapper.shared().valueToTree(request), List.of());
  }

  private static String grammarOf(String pattern) {
    Renderer renderer = new Renderer(process::url, START_TIMEOUT);
    return render(renderer, Moves.enforcing(HostileSchemas.pattern(pattern), false)).grammar();
  }

  /** Follows an opening quote and then one token again and again, without any candidate. */
  private static List<Renderer.Mask> masks(
      String grammar, String token, int count, Duration timeout) {
    JsonNode ids = JsonMapper.shared().readTree(granite.tokenizer()).at("/model/vocab");
    int[] answer =
        IntStream.rangeClosed(0, count)
            .map(at -> ids.path(at == 0 ? "\"" : token).asInt())
            .toArray();
    return new Renderer(process::url, timeout)
        .masks(
            grammar,
            List.of(granite.endToken()),
            answer,
            Collections.nCopies(answer.length, TopLogits.NONE));
  }

  @Test
  void noSchemaHarmsAnHonestNode() throws IOException {
    for (int round = 0; round < TestScale.scaled(2, 1); round++) {
      assertHarmless(granite, process, SEED + round, Moves::schemas);
    }
  }

  @Test
  void noTokensOrSettingsHarmAnHonestNode() throws IOException {
    assertHarmless(
        granite,
        process,
        SEED,
        moves -> {
          moves.longAnswers(Target.Turn.FIRST);
          moves.tokens();
          moves.settings(TestScale.scaled(500, 100));
        });
  }

  @Test
  void noImageHarmsAnHonestNode() throws IOException {
    RendererSetup vision = download(SMOL_VLM, "");
    try (VllmProcess renderer = vision.start(VllmProcess.ANY_PORT, _ -> {})) {
      assertHarmless(
          describe(ModelKind.VISION_CHECKPOINT, vision, renderer.url()),
          renderer,
          SEED,
          Moves::images);
    }
  }

  @Test
  void theListedRenderingIsUnchanged() {
    assertThat(granite.rendering()).isEqualTo(GRANITE_RENDERING);
  }

  @Test
  void aTurnAtTheLimitOfBytesCanBeOpened() throws IOException {
    Map<String, ?> request =
        Map.of(
            "prompt",
            List.of(100, 101, 102),
            "temperature",
            0,
            "logit_bias",
            Map.of(31_902, 100),
            "max_tokens",
            33_144);
    try (Target target = new Target(granite, () -> cpuOf(process), folder, SEED)) {
      assertThat(target.send(request, Target.Turn.FIRST)).isEqualTo(Target.SIGNED);
    }
  }

  @Test
  void theLengthOfForcedTextCostsAnAuditNothing() {
    String grammar = grammarOf("((ing){1000}){1000}");
    Duration start = cpuOf(process);

    List<Renderer.Mask> masks = masks(grammar, "ing", 100, START_TIMEOUT);

    assertThat(masks).hasSize(101).allMatch(mask -> mask.choices().isEmpty());
    assertThat(cpuOf(process).minus(start)).isLessThan(Duration.ofSeconds(5));
    assertThat(masks(grammarOf("(a|b){3}"), "a", 1, START_TIMEOUT).getLast().choices())
        .isNotEmpty();
  }

  @Test
  void slowMasksStopAndTheRendererRunsOn() {
    String grammar = grammarOf("(.{200})*");

    assertThatThrownBy(() -> masks(grammar, "a", 50_000, Duration.ofSeconds(30)))
        .isInstanceOf(RequestRefused.class)
        .hasMessageContaining("takes too long");
    assertThat(granite.rendering()).isEqualTo(GRANITE_RENDERING);
  }

  /** The rows of a text's characters, from a position on. */
  private static List<JsonNode> timedRows(String grammar, String text, int from) throws Exception {
    JsonMapper json = JsonMapper.shared();
    JsonNode ids = json.readTree(granite.tokenizer()).at("/model/vocab");
    List<JsonNode> answer = text.chars().mapToObj(Character::toString).map(ids::path).toList();
    JsonNode request =
        json.createObjectNode()
            .put("tag", grammar)
            .put("timed_from", from)
            .putPOJO("end_tokens", List.of(granite.endToken()))
            .putPOJO("answer", answer)
            .putPOJO("candidates", Collections.nCopies(answer.size(), List.of()));
    JsonNode response =
        json.readTree(post("/assay/masks", json.writeValueAsString(request)).body());
    assertThat(response.has("took_ns")).as("%s", response).isTrue();
    return response.path("rows").valueStream().toList();
  }

  @Test
  void aMeasurementComputesOnlyTheNewMasks() throws Exception {
    String grammar = grammarOf("[a-z]{2}[0-9]{2}");
    List<JsonNode> all = timedRows(grammar, "\"ab12", 0);

    assertThat(timedRows(grammar, "\"ab", 0)).isEqualTo(all.subList(0, 3));
    assertThat(timedRows(grammar, "\"ab12", 3)).as("resumed").isEqualTo(all.subList(3, 5));
    assertThat(timedRows(grammar, "\"ab12", 3)).as("replayed").isEqualTo(all.subList(3, 5));
    assertThat(timedRows(grammar, "\"0b12", 3)).as("forbidden").isEmpty();
  }

  private static HttpResponse<String> post(String route, String body) throws Exception {
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return http.send(
          HttpRequest.newBuilder(URI.create(process.url() + route))
              .timeout(START_TIMEOUT)
              .POST(HttpRequest.BodyPublishers.ofString(body))
              .build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }

  private static void assertError(HttpResponse<String> response, int status, String cause) {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    assertThat(JsonMapper.shared().readTree(response.body()).at("/error/message").asString())
        .contains(cause);
  }

  @Test
  void anInvalidRequestGets400() throws Exception {
    Map<String, ?> unclosedGroup =
        Map.of("structured_outputs", Map.of("regex", "(a"), "strict", false, "in_reasoning", false);

    assertError(post("/assay/grammar", "{"), 400, "Expecting");
    assertError(
        post("/assay/grammar", JsonMapper.shared().writeValueAsString(unclosedGroup)),
        400,
        "/cpp/");
    assertError(post("/assay/masks", "{\"tag\": \"{}\"}"), 400, "structural tag");
  }

  /** Python's stack overflows, which depends on the machine like a lack of memory does. */
  @Test
  void theRenderersOwnErrorGets500() throws Exception {
    String nested = "[".repeat(1_000_000) + "]".repeat(1_000_000);

    assertError(post("/assay/grammar", nested), 500, "while decoding a JSON array");
    assertThat(granite.rendering()).isEqualTo(GRANITE_RENDERING);
  }

  @Test
  void theRendererCountsPixelsBeforeItDecodesThem() {
    Renderer renderer = new Renderer(process::url, START_TIMEOUT);
    for (List<String> images :
        List.of(
            List.of(HostileImages.png(13_000, 13_000, true)),
            Collections.nCopies(5, HostileImages.png(4_096, 4_096, false)))) {
      assertThatThrownBy(() -> render(renderer, Map.of("messages", HostileImages.messages(images))))
          .hasMessageContainingAll("HTTP 413", "67108864 pixels");
    }
  }

  @Test
  void aRunawayAttachedRendererEndsAndStartsAgain() throws Exception {
    CompletableFuture<String> ready = new CompletableFuture<>();
    List<String> progress = new CopyOnWriteArrayList<>();
    FutureTask<Boolean> serving =
        new FutureTask<>(() -> {
          setup.serve(VllmProcess.ANY_PORT, progress::add, ready::complete);
          return true;
        });
    Thread thread = Thread.startVirtualThread(serving);
    try {
      String url = ready.get(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      Map<String, ?> runaway = Moves.enforcing(HostileSchemas.pattern("(ing){12000}"), false);
      assertThatThrownBy(() -> render(new Renderer(() -> url, Duration.ofSeconds(2)), runaway))
          .hasMessageContaining("more than 2 s");

      await("the renderer's end")
          .atMost(START_TIMEOUT)
          .until(() -> progress.contains("The renderer ended with status 1"));
      await("a new renderer")
          .atMost(START_TIMEOUT)
          .ignoreException(ModelException.class)
          .until(() ->
              describe(ModelKind.CHECKPOINT, setup, url).rendering().equals(GRANITE_RENDERING));
    } finally {
      thread.interrupt();
      thread.join();
    }
  }

  @Test
  void aCachedConversationHasTheTokensOfAWholeOne() {
    Renderer renderer = new Renderer(process::url, START_TIMEOUT);
    Optional<Bytes32> scope = Optional.of(Keccak.hashUtf8("a wallet"));
    ObjectNode request = JsonMapper.shared().createObjectNode();
    for (int turn = 0; turn < 6; turn++) {
      request
          .withArrayProperty("messages")
          .addObject()
          .put("role", turn % 2 == 0 ? "user" : "assistant")
          .put("content", (turn + " é語 <|end_of <|end_of_text|>\n ").repeat(20));
      assertThat(renderer.render(request, List.of(), scope).prompt().tokens())
          .isEqualTo(renderer.render(request, List.of()).prompt().tokens());
    }
    request.withObject("/messages/5").put("content", "1 ".repeat(100_000));
    assertThatThrownBy(() -> renderer.render(request, List.of(), scope))
        .hasMessageContaining("131072");
  }
}
