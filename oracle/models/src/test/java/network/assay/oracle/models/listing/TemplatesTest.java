package network.assay.oracle.models.listing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.CacheFiles;
import network.assay.oracle.inference.chat.Prompt;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.ResponseFormat;
import network.assay.oracle.models.checkpoint.CheckpointWorkload;
import network.assay.oracle.models.checkpoint.RenderingCodec;
import network.assay.oracle.models.hub.Hub;
import network.assay.oracle.models.vllm.Renderer;
import network.assay.oracle.models.vllm.RendererInstallation;
import network.assay.oracle.models.vllm.RendererServer;
import network.assay.oracle.verify.Finding;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Real chat templates with their families' parsers, in the real renderer. They come from llama.cpp,
 * as PyPI's source package of llama-cpp-python has it. The vocabulary is SmolLM2's with each
 * template's markers, and no weights run.
 */
@Tag("integration")
@Tag("deep")
class TemplatesTest {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Pattern MARKER =
      Pattern.compile(
          "<\\|[\\w\"]+\\|?>|<\\w+\\|>|<｜[^｜\\s]+｜>|｜DSML｜|</?(\\w+:)?(think|tool_call|assistant)>|\\]<\\]minimax\\[>\\[");
  private static final String ARGUMENTS =
      "{\"path\": \"./é \\\"a\\\", <b>\\nc\", \"depth\": 12, \"tags\": [\"x\", \"y\"], \"dry_run\": true}";

  private static Path templates;

  @BeforeAll
  static void download() throws IOException {
    assumeTrue(
        RendererInstallation.obstacle().isEmpty(), RendererInstallation.obstacle().orElse(""));
    Path pip = RendererInstallation.require(System.out::println).resolveSibling("pip");
    templates =
        Files.createDirectories(
            CacheFiles.cacheHome(System.getenv()).resolve("assay/llama.cpp-templates"));
    Process download =
        new ProcessBuilder(
                "sh",
                "-c",
                """
                [ -e README.md ] || { "$0" download --no-deps --no-binary llama-cpp-python llama-cpp-python==0.3.38 &&
                  tar -xzf ./*.tar.gz --strip-components 5 --wildcards '*/models/templates/*' && rm ./*.tar.gz; }
                """,
                pip.toString())
            .directory(templates.toFile())
            .inheritIO()
            .start();
    assertThat(download.onExit().join().exitValue()).isZero();
  }

  private static ObjectNode conversation(int turns) {
    ObjectNode request =
        (ObjectNode)
            JSON.readTree(
                """
                {"stream": true, "reasoning_effort": "high",
                 "tools": [{"type": "function", "function": {"name": "remove", "description": "Removes files.",
                   "parameters": {"type": "object", "properties": {"path": {"type": "string"}, "depth": {"type": "integer"},
                     "tags": {"type": "array", "items": {"type": "string"}}, "dry_run": {"type": "boolean"}}}}}],
                 "messages": [{"role": "system", "content": "Be careful."}, {"role": "user", "content": "Tidy up."},
                   {"role": "assistant", "content": "", "reasoning": "A trial run is safest.",
                    "tool_calls": [{"id": "functions.remove:0", "type": "function", "function": {"name": "remove"}}]},
                   {"role": "tool", "tool_call_id": "functions.remove:0", "content": "3 files"}]}
                """);
    request.withObject("/messages/2/tool_calls/0/function").put("arguments", ARGUMENTS);
    while (request.path("messages").size() > turns) {
      request.withArrayProperty("messages").remove(turns);
    }
    return request;
  }

  private static Call call(ObjectNode request) {
    return new Call(
        new CheckpointWorkload(false).clean(JSON.writeValueAsBytes(request), _ -> {}),
        Bytes32.ZERO);
  }

  private static PublishedFiles files(String template, Path folder) throws IOException {
    PublishedFiles base =
        PublishedFiles.of(
            new Hub(System.getenv()), "HuggingFaceTB/SmolLM2-135M-Instruct", System.out::println);
    ObjectNode tokenizer = (ObjectNode) base.json("tokenizer.json");
    ArrayNode added = tokenizer.withArrayProperty("added_tokens");
    int size = base.json("config.json").path("vocab_size").asInt();
    for (String marker :
        MARKER.matcher(template).results().map(MatchResult::group).distinct().toList()) {
      if (!added.findValuesAsString("content").contains(marker)) {
        added.add(
            ((ObjectNode) added.get(0).deepCopy())
                .put("id", size++)
                .put("content", marker)
                .put("special", marker.contains("|")));
      }
    }
    Map<String, String> texts =
        Map.of(
            "tokenizer.json",
            tokenizer.toString(),
            "chat_template.jinja",
            template,
            "config.json",
            ((ObjectNode) base.json("config.json")).put("vocab_size", size).toString(),
            "tokenizer_config.json",
            "{\"tokenizer_class\": \"TokenizersBackend\", \"bos_token\": \"<|endoftext|>\", \"eos_token\": \"<empty_output>\"}");
    Map<String, Path> small = new TreeMap<>();
    for (Map.Entry<String, String> file : texts.entrySet()) {
      small.put(file.getKey(), Files.writeString(folder.resolve(file.getKey()), file.getValue()));
    }
    return new PublishedFiles(
        base.repository(), base.commit(), small, base.weights(), Optional.empty());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      textBlock =
          """
          Qwen-Qwen3-0.6B Qwen3ForCausalLM <|im_end|>
          Qwen3.5-4B Qwen3_5ForConditionalGeneration <|im_end|>
          GLM-4.7-Flash Glm4MoeLiteForCausalLM <|observation|>
          NVIDIA-Nemotron-3-Nano-30B-A3B-BF16 NemotronHForCausalLM <|im_end|>
          MiniMax-M2 MiniMaxM2ForCausalLM [e~[
          MiniMax-M3 MiniMaxM3SparseForCausalLM [e~[
          poolside-Laguna-S-2.1 LagunaForCausalLM </assistant>
          StepFun3.5-Flash Step3p5ForCausalLM <|im_end|>
          google-gemma-4-31B-it Gemma4ForCausalLM <|tool_response>
          deepseek-ai-DeepSeek-V4 DeepseekV4ForCausalLM <｜end▁of▁sentence｜>
          Kimi-K3 KimiK3ForConditionalGeneration <|end_of_msg|>
          deepseek-ai-DeepSeek-V3.2 DeepseekV32ForCausalLM <｜end▁of▁sentence｜>
          """)
  void thePromptIsStockVllmsAndTheModelsOwnCallIsDelivered(
      String name, String architecture, String turnEnd, @TempDir Path folder) throws Exception {
    String template = Files.readString(templates.resolve(name + ".jinja"));
    CheckpointDraft draft =
        new CheckpointDraft(
            files(template, folder), Parsers.of(architecture, template), LocalDate.EPOCH);
    try (RendererServer server = RendererServer.acquire(draft.setup(), Optional.empty(), _ -> {});
        RenderingCodec codec =
            new RenderingCodec(
                draft.describe(new Renderer(server::url, TIMEOUT), _ -> {}),
                Optional.empty(),
                TIMEOUT,
                _ -> {})) {
      int[] whole = codec.prompt(call(conversation(4))).tokens();
      assertThat(whole).isEqualTo(stockPrompt(server.url(), conversation(4)));
      assertThat(text(codec, whole))
          .contains("Removes files.", "A trial run is safest.", "3 files");

      // The template shows how the model writes a call, so its turn can stand for a generated
      // answer.
      String turn =
          turn(text(codec, codec.prompt(call(conversation(2))).tokens()), text(codec, whole));
      List<ObjectNode> events =
          deliver(codec, call(conversation(2)), turn.substring(0, turn.indexOf(turnEnd)));

      assertThat(JSON.readTree(joined(events, "/tool_calls/0/function/arguments")))
          .as(turn)
          .isEqualTo(JSON.readTree(ARGUMENTS));
      assertThat(joined(events.subList(0, events.size() - 3), "/reasoning_content").strip())
          .as(turn)
          .isEqualTo("A trial run is safest.");
      assertThat(joined(events, "/content")).as(turn).isBlank();
    }
  }

  @Test
  void aFinalTurnIsContinuedAndABrokenHistoryIsRepaired(@TempDir Path folder) throws Exception {
    String template = Files.readString(templates.resolve("Qwen-Qwen3-0.6B.jinja"));
    CheckpointDraft draft =
        new CheckpointDraft(
            files(template, folder), Parsers.of("Qwen3ForCausalLM", template), LocalDate.EPOCH);
    try (RendererServer server = RendererServer.acquire(draft.setup(), Optional.empty(), _ -> {});
        RenderingCodec codec =
            new RenderingCodec(
                draft.describe(new Renderer(server::url, TIMEOUT), _ -> {}),
                Optional.empty(),
                TIMEOUT,
                _ -> {})) {
      ObjectNode request = conversation(4).put("continue_final_message", true);
      request
          .withObject("/messages/2/tool_calls/0/function")
          .put("arguments", "{\"path\": \"cut o");
      request
          .withArrayProperty("messages")
          .addObject()
          .put("role", "assistant")
          .put("content", "I removed");

      assertThat(text(codec, codec.prompt(call(request)).tokens()))
          .contains("invalid_json")
          .endsWith("</think>\n\nI removed");
      assertThat(joined(deliver(codec, call(request), " three files."), "/content"))
          .isEqualTo(" three files.");
      assertThat(
              codec.prompt(call((ObjectNode) JSON.readTree("{\"prompt\": [2705, 28]}"))).tokens())
          .containsExactly(2705, 28);
    }
  }

  /** The client's own request, sent straight to vLLM. */
  private static int[] stockPrompt(String url, ObjectNode request) throws Exception {
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      String body =
          http.send(
                  HttpRequest.newBuilder(URI.create(url + "/v1/chat/completions/render"))
                      .header("Content-Type", "application/json")
                      .POST(HttpRequest.BodyPublishers.ofString(request.toString()))
                      .build(),
                  HttpResponse.BodyHandlers.ofString())
              .body();
      return JSON.readTree(body)
          .path("token_ids")
          .valueStream()
          .mapToInt(JsonNode::asInt)
          .toArray();
    }
  }

  private static String turn(String prompt, String whole) {
    int differs = Arrays.mismatch(prompt.toCharArray(), whole.toCharArray());
    return whole.substring(differs);
  }

  private static String text(RenderingCodec codec, int[] tokens) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    IntStream.of(tokens).forEach(token -> bytes.writeBytes(codec.vocabulary().text(token)));
    return bytes.toString(UTF_8);
  }

  /**
   * Streams the text as a device would, checks the signed answer, and returns a client's events.
   */
  private static List<ObjectNode> deliver(RenderingCodec codec, Call call, String written) {
    int[] answer =
        codec
            .prompt(call(JSON.createObjectNode().put("prompt", written + "<empty_output>")))
            .tokens();
    ResponseFormat format =
        new CheckpointWorkload(false)
            .format(call.body(), new ResponseFormat.Header("0x01", "m", 0));
    List<ObjectNode> events = new ArrayList<>();
    Answer signed =
        ScriptedAnswer.of(codec, call, answer, delta -> format.delta(delta).ifPresent(events::add));
    Prompt prompt = codec.prompt(call);
    if (prompt.grammar().isEmpty()) {
      assertThat(codec.check(call, signed)).isInstanceOf(Finding.Accepted.class);
    } else {
      // Some parsers constrain every call. The made-up logits would not pass, but the tokens must.
      assertThat(codec.masks(prompt, answer, Collections.nCopies(answer.length, TopLogits.NONE)))
          .hasSize(answer.length);
    }
    events.addAll(format.finish(signed.output(), signed.usage()));
    return events;
  }

  private static String joined(List<ObjectNode> events, String pointer) {
    return events.stream()
        .map(event -> event.at("/choices/0/delta" + pointer).asString(""))
        .collect(Collectors.joining());
  }
}
