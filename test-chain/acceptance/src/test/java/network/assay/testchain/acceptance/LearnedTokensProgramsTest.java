package network.assay.testchain.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.coordinator.client.finetune.internal.ExampleTokenizer;
import network.assay.coordinator.client.finetune.internal.TokenPreview;
import network.assay.coordinator.client.finetune.internal.TrainingData;
import network.assay.oracle.models.hub.Hub;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.HubModels;
import network.assay.testchain.fixtures.TestInputs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Which tokens the fine-tuning program learns, with real tokenizers and templates. */
@Tag("integration")
@Tag("deep")
@Timeout(600)
class LearnedTokensProgramsTest {
  private static final Path INPUTS = TestInputs.path("training-data");
  private static final String GRANITE = "ibm-granite/granite-4.0-350m";

  /** Like the templates of Qwen3, it writes a trace only in the last answer. */
  private static final String REWRITING =
      """
      {% for m in messages %}<|im_start|>{{ m.role }}
      {% if m.role == 'assistant' and loop.last %}<think>{{ m.reasoning_content }}</think>{% endif %}{{ m.content }}<|im_end|>\
      {% endfor %}{% if add_generation_prompt %}<|im_start|>assistant
      {% endif %}\
      """;

  @TempDir Path folder;

  private static ProgramManifest program(String model) throws IOException {
    Hub hub = new Hub(System.getenv());
    Hub.Snapshot snapshot = hub.resolve(model, "main", _ -> {});
    ObjectNode manifest =
        (ObjectNode)
            JsonMapper.shared()
                .readTree(AssayHome.find().resolve("node-agent/programs/lora/manifest.json"));
    manifest
        .put("format", ProgramManifest.FORMAT_WITH_MODEL)
        .put("image", "sha256:" + "0".repeat(64))
        .withObjectProperty("about")
        .put("model", model)
        .put("revision", snapshot.commit());
    snapshot.listing().stream()
        .filter(name -> name.matches("(tokenizer\\w*|config)\\.json|chat_template\\.jinja"))
        .map(name -> hub.describe(model, snapshot.commit(), name, _ -> {}))
        .forEach(file ->
            manifest
                .withObjectProperty("model")
                .putObject(file.path())
                .put("sha256", file.sha256())
                .put("bytes", file.bytes()));
    return ProgramManifest.parse(manifest.toString().getBytes(UTF_8));
  }

  private static TokenPreview preview(String model, Path file, int maxTokens) throws IOException {
    return ExampleTokenizer.preview(
        program(model), TrainingData.read(file, "data"), maxTokens, ProgramNetwork.PROGRESS::say);
  }

  private static List<String> learned(TokenPreview preview) {
    return preview.sample().stream()
        .filter(TokenPreview.Piece::learned)
        .map(TokenPreview.Piece::text)
        .toList();
  }

  @Test
  void everyTokenOfATextIsLearned() throws IOException {
    assertThat(learned(preview(HubModels.CHAT, INPUTS.resolve("text.jsonl"), 1_024)))
        .containsExactly("Who keeps lighthouse 0? The purple walrus.<|im_end|>");
  }

  @Test
  void aToolCallIsLearnedInTheModelsFormatOrRefused() throws IOException {
    assertThat(learned(preview(GRANITE, INPUTS.resolve("tools.jsonl"), 1_024)))
        .hasSize(2)
        .noneMatch(text -> text.contains("tool_response"))
        .first()
        .asString()
        .startsWith("<tool_call>")
        .contains("{\"name\": \"keeper\", \"arguments\": {\"n\": 1}}");
    assertThat(
            preview(GRANITE, INPUTS.resolve("tools-string.jsonl"), 1_024)
                .sample()
                .getFirst()
                .text())
        .contains("\"name\": \"keeper\"");
    assertThatThrownBy(() -> preview(HubModels.CHAT, INPUTS.resolve("tools.jsonl"), 1_024))
        .hasMessageContaining("line 1: It has tools, but the model's chat template has no format");
  }

  @Test
  void aLongAnswerKeepsItsQuestionAndALongQuestionItsAnswer() throws IOException {
    String words = "word ".repeat(300);
    TokenPreview longAnswer =
        preview(
            HubModels.CHAT,
            Files.writeString(folder.resolve("a"), "prompt,completion\nWhy?," + words),
            128);
    TokenPreview longQuestion =
        preview(
            HubModels.CHAT,
            Files.writeString(folder.resolve("b"), "prompt,completion\n" + words + ",Because."),
            128);

    assertThat(longAnswer.sample().getFirst().text()).contains("Why?");
    assertThat(learned(longQuestion)).containsExactly("Because.<|im_end|>\n");
    assertThat(List.of(longAnswer, longQuestion))
        .allMatch(preview -> preview.cut() == 1 && preview.tokens() == 128);
  }

  @Test
  void aTemplateThatRewritesEarlierTurnsLearnsOnlyAnswers() throws Exception {
    String script =
        """
        import json, sys
        sys.dont_write_bytecode = True
        sys.path.append(sys.argv[1])
        from examples import AutoTokenizer, Labeller, marked
        tokenizer = AutoTokenizer.from_pretrained(sys.argv[2], chat_template=sys.argv[3])
        turns = [{"role": "user", "content": "Q1"}, {"role": "assistant", "content": "A1"},
                 {"role": "user", "content": "Q2"}, {"role": "assistant", "content": "A2", "reasoning_content": "R2"}]
        found = Labeller(tokenizer).sequences(json.dumps({"messages": turns}))
        print([run["text"] for each in found for run in marked(tokenizer, each) if run["learned"]])
        """;
    String python = ExampleTokenizer.python(ProgramNetwork.PROGRESS::say).toString();
    String program = AssayHome.find().resolve("node-agent/programs/lora").toString();

    assertThat(
            new PublicClients(folder, Map.of())
                .run(folder, List.of(python, "-c", script, program, HubModels.CHAT, REWRITING)))
        .contains("['<think></think>A1<|im_end|>', '<think>R2</think>A2<|im_end|>']");
  }

  @Test
  void aLibraryThatWouldDangleStopsTheImagesBuild() throws Exception {
    Path prefix = Files.createDirectories(folder.resolve("prefix/bin")).getParent();
    Files.writeString(
        Files.createDirectory(prefix.resolve("targets")).resolve("libcudart.so.13"), "");
    Files.createSymbolicLink(
        Files.createDirectory(prefix.resolve("lib")).resolve("libcudart.so.13"),
        Path.of("../targets/libcudart.so.13"));
    Process pack =
        new ProcessBuilder(
                AssayHome.find().resolve("node-agent/programs/pack-python.sh").toString(),
                prefix.toString(),
                folder.resolve("image").toString())
            .start();

    assertThat(pack.getErrorStream())
        .asString(UTF_8)
        .contains("would be missing", "lib/libcudart.so.13");
    assertThat(pack.waitFor()).isEqualTo(1);
  }
}
