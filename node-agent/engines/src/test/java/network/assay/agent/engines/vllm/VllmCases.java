package network.assay.agent.engines.vllm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import network.assay.agent.engines.EditedModels;
import network.assay.agent.engines.Engines;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.audit.chat.ChatAuditor;
import network.assay.oracle.audit.chat.Judge;
import network.assay.oracle.inference.chat.ChatOutput;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.inference.workload.EngineProfile;
import network.assay.oracle.inference.workload.Sampler;
import network.assay.oracle.models.llama.LlamaInstallation;
import network.assay.oracle.models.llama.RerunOptions;
import network.assay.oracle.models.store.ModelImport;
import network.assay.oracle.models.store.ModelStore;
import network.assay.oracle.verify.Finding;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** vLLM's answers, audited against the real reference. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class VllmCases {
  static final String WEATHER = "What is the weather in 東京? 🌧";

  private static final String REVISION = "12fd25f77366fa6b3b4b768ec3050bf629380bac";
  private static final String SCHEMA =
      """
      {"type":"object","required":["city","days"],"additionalProperties":false,
       "properties":{"city":{"enum":["Zürich","東京"]},"days":{"type":"integer","minimum":1,"maximum":9}}}\
      """;
  private static final String TOOLS =
      "\"tools\":[{\"type\":\"function\",\"function\":{\"name\":\"weather\",\"parameters\":"
          + SCHEMA
          + "}}]";

  @AutoClose private Recording server;
  @AutoClose private Engine engine;
  @AutoClose private ChatAuditor auditor;
  private LocalModel model;
  private Path folder;

  /** The real server, or empty for the recording. */
  abstract Optional<URI> real() throws IOException;

  @BeforeAll
  void start(@TempDir Path keys) throws IOException {
    assumeTrue(LlamaInstallation.find().isPresent(), "llama.cpp is not installed");
    try {
      model =
          new ModelImport(ModelStore.defaults())
              .run(Recording.MODEL + "@" + REVISION, Optional.empty(), _ -> {});
    } catch (ModelException e) {
      assumeTrue(
          !e.getMessage().matches("(?s)Cannot download.*|.*HF_HUB_OFFLINE.*"), e.getMessage());
      throw e;
    }
    folder = keys;
    server = new Recording(real());
    engine = Engines.qualified(model, options("\uFEFF" + Recording.KEY + "\r\n"));
    assertThat(engine.isReady()).as(engine.obstacle()).isTrue();
    auditor = new ChatAuditor(model, RerunOptions.cpu(1));
  }

  @AfterEach
  void restore() {
    server.edit = UnaryOperator.identity();
    server.editRequest = UnaryOperator.identity();
    server.metrics = "";
  }

  private EngineOptions options(String key) throws IOException {
    return new EngineOptions(
        4,
        1,
        ChatServing.on(
            new ChatServing.Vllm(
                server.url(),
                Optional.of(Files.writeString(folder.resolve("key"), key)),
                Optional.empty(),
                Optional.empty())));
  }

  private static Call call(String settings) {
    return call(WEATHER, settings);
  }

  private static Call call(String prompt, String settings) {
    String body =
        "{\"max_tokens\":48,\"messages\":[{\"role\":\"user\",\"content\":\"%s\"}],%s}"
            .formatted(prompt, settings);
    return new Call(body.getBytes(UTF_8), Keccak.hashUtf8(body));
  }

  /** The server answers with prose, as it does with a reasoning parser while a trace is open. */
  private void ignoreGrammars() {
    audited(call("\"top_p\":0.8"));
    String prose = server.lastRequest;
    server.editRequest = request -> request.contains("structured_outputs") ? prose : request;
  }

  private String audited(Call call) {
    StringBuilder streamed = new StringBuilder();
    Answer answer = engine.answer(call, streamed::append, () -> false);
    assertThat(auditor.audit(call, answer)).isInstanceOf(Finding.Accepted.class);
    assertThat(streamed).hasToString(ChatOutput.decode(answer.output()).text());
    return streamed.toString();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\"temperature\":0",
        "\"temperature\":0,\"stop\":\".\"",
        "\"top_p\":0.8",
        TOOLS,
        "\"top_k\":4,\"min_p\":0.2,\"top_p\":0.9,\"logprobs\":true",
        "\"frequency_penalty\":1,\"presence_penalty\":1.5,\"repetition_penalty\":1.2,\"logit_bias\":{\"260\":-100,\"9000\":12}"
      })
  void textIsStreamedAndPassesItsAudit(String settings) {
    assertThat(audited(call(settings))).isNotBlank();
  }

  @Test
  void schemasAndToolCallsAreEnforcedAndPassTheirAudit() {
    String json =
        audited(
            call(
                "\"response_format\":{\"type\":\"json_schema\",\"json_schema\":{\"name\":\"n\",\"schema\":"
                    + SCHEMA
                    + "}}"));
    String tool =
        audited(
            call(
                "\"temperature\":0.1,\"parallel_tool_calls\":false,\"tool_choice\":\"required\","
                    + TOOLS));
    for (String value :
        List.of(json, tool.substring(tool.indexOf(": {") + 2, tool.lastIndexOf('}')))) {
      assertThat(JsonMapper.shared().readTree(value).path("city").asString()).isIn("Zürich", "東京");
    }
  }

  @Test
  void formatsPatternsAndBoundsAreEnforced() {
    String schema =
        """
        {"type":"array","minItems":3,"prefixItems":[{"format":"date"},{"pattern":"^[à-ü][^a-z]$"},{"minimum":0.25,"maximum":1,"multipleOf":0.25}]}\
        """;
    JsonNode answer =
        JsonMapper.shared()
            .readTree(
                audited(
                    call(
                        "\"presence_penalty\":1,\"response_format\":{\"type\":\"json_schema\",\"json_schema\":{\"strict\":true,\"schema\":"
                            + schema
                            + "}}")));
    assertThat(LocalDate.parse(answer.path(0).asString()).getYear()).isPositive();
    assertThat(answer.path(1).asString()).matches("[à-ü][^a-z]");
    assertThat(answer.path(2).asDouble()).isIn(0.25, 0.5, 0.75, 1.0);
  }

  /** The answer differs between CPUs, so the prompt must make it repeat tokens on any of them. */
  @Test
  void ignoringAPenaltyFails() {
    assertThatIgnoringPenaltiesFails("List the numbers from 1 to 30, separated by commas.");
  }

  void assertThatIgnoringPenaltiesFails(String prompt) {
    Call served = call(prompt, "\"temperature\":0");
    String penalties = "\"temperature\":0,\"presence_penalty\":1.5,\"frequency_penalty\":1";
    Call asked = new Call(call(prompt, penalties).body(), served.nonce());
    assertThat(auditor.audit(asked, engine.answer(served, _ -> {}, () -> false)).toString())
        .contains(Judge.WRONG_SAMPLING);
  }

  @Test
  void anotherSeedFailsAlthoughTheLogitsAreRight() {
    Call call = call("\"top_p\":0.8");
    assertThat(
            auditor
                .audit(
                    new Call(call.body(), Bytes32.ZERO), engine.answer(call, _ -> {}, () -> false))
                .toString())
        .contains(Judge.WRONG_SAMPLING);
  }

  @Test
  void anUnknownSamplerIsNamedAndItsAnswerIsNotReturned() {
    // The noise depends on the id, so the same logits under other ids pick other tokens.
    server.edit =
        stream ->
            Pattern.compile("token_id:(\\d+)")
                .matcher(stream)
                .replaceAll(id -> "token_id:" + (Integer.parseInt(id.group(1)) ^ 1));
    assertThatThrownBy(() -> Engines.open(model, options(Recording.KEY)))
        .hasMessageContaining("unknown sampler");
    assertThatThrownBy(() -> audited(call("\"top_p\":0.8")))
        .hasMessageContaining("unknown sampler");
  }

  @Test
  void aServerThatSpeculatesQualifiesOnlyWithThePlugIn() throws IOException {
    String drafts = "vllm:spec_decode_num_drafts_total{engine=\"0\"} 0.0\n";
    server.metrics = drafts;
    assertThatThrownBy(() -> Engines.open(model, options(Recording.KEY)))
        .hasMessageContainingAll("cannot replay", "plug-in", "remove --speculative-config");
    server.metrics = drafts + "assay_seeded_speculation 1.0\n";
    try (var opened = Engines.open(model, options(Recording.KEY))) {
      assertThat(opened.profile()).isPresent();
    }
  }

  @Test
  void aWrongKeyAndABrokenStreamAreNamed() {
    assertThatThrownBy(() -> Engines.open(model, options("other"))).hasMessageContaining("API key");
    server.edit = stream -> stream.substring(0, stream.indexOf('\n'));
    assertThatThrownBy(() -> audited(call("\"top_p\":0.8"))).hasMessageContaining("ended early");
  }

  @Test
  void theOfferFollowsTheServer() {
    assertThat(engine.profile())
        .contains(new EngineProfile(Sampler.VLLM_CPU, InferenceTier.FULL, 4, 4096));
    server.down = true;
    await("the outage").atMost(Duration.ofMinutes(2)).until(() -> !engine.isReady());
    server.down = false;
    await("the new qualification").atMost(Duration.ofMinutes(5)).until(engine::isReady);
  }

  @Test
  void anAnswerOutsideItsGrammarIsNotReturned() {
    ignoreGrammars();
    Call json =
        new Call(
            call("\"top_p\":0.8,\"presence_penalty\":1,\"response_format\":{\"type\":\"json_object\"}")
                .body(),
            Bytes32.ZERO);
    assertThatThrownBy(() -> audited(json)).hasMessageContaining("--reasoning-parser");
  }

  @Test
  void aServerThatIgnoresGrammarsInATraceDoesNotQualify() {
    ignoreGrammars();
    LocalModel thinking = EditedModels.withSetting(model, "reasoning", "<think> </think>");
    assertThatThrownBy(() -> Engines.open(thinking, options(Recording.KEY)))
        .hasMessageContaining("--reasoning-parser");
  }

  @Test
  void aConsumersCacheKeyIsTheServersSalt() {
    Call own = call("\"top_p\":0.8");
    String salt = "\"cache_salt\":\"" + own.nonce().hex() + "\",";
    server.editRequest = request -> request.replace(salt, "");
    audited(
        new Call(
            own.body(),
            own.nonce(),
            own.rules(),
            new Call.Serving(own.nonce(), Integer.MAX_VALUE)));
    assertThat(server.lastRequest).contains(salt);
  }
}
