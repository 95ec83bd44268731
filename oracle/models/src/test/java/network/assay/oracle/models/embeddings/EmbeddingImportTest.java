package network.assay.oracle.models.embeddings;

import static network.assay.oracle.models.embeddings.Fixtures.REFERENCES;
import static network.assay.oracle.models.embeddings.Fixtures.WORKLOAD;
import static network.assay.oracle.models.embeddings.Fixtures.answer;
import static network.assay.oracle.models.embeddings.Fixtures.edit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import network.assay.oracle.inference.embeddings.Vectors;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.models.embeddings.convert.Settings;
import network.assay.oracle.models.hub.Hub;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

@Tag("integration")
class EmbeddingImportTest {
  private static final String E5 = "intfloat/e5-small-v2";

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"bert", "roberta", "mpnet", "distilbert"})
  void vectorsEqualThoseOfSentenceTransformers(String name) throws IOException {
    assertEqualsReference(load(Fixtures.source(name)), name);
  }

  @Test
  void aModelFromTheHubEqualsSentenceTransformers() throws IOException {
    String revision = REFERENCES.path("hubRevision").stringValue();
    try {
      Path _ =
          new Hub(System.getenv()).file(E5, revision, "model.safetensors", Long.MAX_VALUE, _ -> {});
    } catch (ModelException e) {
      abort("The hub is not available: " + e.getMessage());
    }
    assertEqualsReference(load(E5 + "@" + revision), E5);
  }

  /** Every node converts for itself, so other bytes would make listed models unloadable. */
  @ParameterizedTest
  @CsvSource({
    "bert,8f02804648a04603",
    "roberta,27169f447916547c",
    "mpnet,8ca6c686b52eecf5",
    "distilbert,c0b80a6db51831fd"
  })
  void conversionGivesTheSameBytesEverywhere(String name, String hashes) throws IOException {
    Manifest manifest = load(Fixtures.source(name)).manifest();
    assertThat(
            manifest.file(Manifest.WEIGHTS).sha256().substring(0, 8)
                + manifest.file(Settings.TENSORS).sha256().substring(0, 8))
        .isEqualTo(hashes);
  }

  @Test
  void anotherArchitectureUsesTheRepositorysOwnExport() throws IOException {
    Path source = withExport();
    edit(source.resolve("config.json"), config -> config.put("model_type", "novel"));
    LocalModel model = load(source);
    assertEqualsReference(model, "bert");
    assertThat(model.manifest().source().files())
        .extracting(ModelFile::path)
        .contains("onnx/model.onnx")
        .doesNotContain("model.safetensors");
  }

  @Test
  void anExportIsNotDownloadedWhereTheWeightsAreConverted() throws IOException {
    assertThat(load(withExport()).manifest().source().files())
        .extracting(ModelFile::path)
        .contains("model.safetensors")
        .doesNotContain("onnx/model.onnx");
  }

  @Test
  void aPlainEncoderIsMeanPooledUpToItsLastPosition() throws IOException {
    Path source = Fixtures.copy("mpnet", folder);
    Files.delete(source.resolve("modules.json"));
    Files.delete(source.resolve("sentence_bert_config.json"));
    Files.writeString(
        source.resolve("tokenizer_config.json"),
        "{\"model_max_length\": 1000000000000000019884624838656}");
    assertEqualsReference(load(source), "mpnet");
  }

  @Test
  void theDefaultPromptPrecedesEveryText() throws IOException {
    Path source = Fixtures.copy("bert", folder);
    edit(
        source.resolve("config_sentence_transformers.json"),
        config -> config.put("default_prompt_name", "q").putObject("prompts").put("q", "query "));
    assertThat(answer(load(source), "ferry").output())
        .isEqualTo(answer(load(Fixtures.source("bert")), "query ferry").output());
  }

  @Test
  void theTokenizerConfigurationOverridesABertNormalizer() throws IOException {
    Path source = Fixtures.copy("mpnet", folder);
    edit(
        source.resolve("tokenizer.json"),
        tokenizer ->
            tokenizer
                .putObject("normalizer")
                .put("type", "BertNormalizer")
                .put("clean_text", true)
                .put("handle_chinese_chars", true)
                .put("lowercase", false));
    edit(source.resolve("tokenizer_config.json"), config -> config.put("do_lower_case", true));
    LocalModel model = load(source);
    assertThat(answer(model, "FERRY").output()).isEqualTo(answer(model, "ferry").output());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "config.json generation_config.json model.safetensors onnx/model.onnx tokenizer.json",
        "config.json chat_template.jinja model.safetensors tokenizer.json",
        "config.json model-Q8_0.gguf",
        "model.gguf"
      })
  void chatModelsAreNotSelected(String listing) {
    assertThat(WORKLOAD.importer().select(List.of(listing.split(" ", -1)), Optional.empty()))
        .isEmpty();
  }

  @Test
  void aChatModelThatOnlyItsConfigurationRevealsIsLeftToTheNextWorkload() throws IOException {
    Files.writeString(folder.resolve("config.json"), "{\"architectures\": [\"LlamaForCausalLM\"]}");
    assertThat(WORKLOAD.importer().refine(folder, List.of("config.json", "model.safetensors")))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "config.json | {\"model_type\": \"t5\"} | \"t5\" model needs an onnx/model.onnx",
        "config.json | {\"position_embedding_type\": \"alibi\"} | needs an onnx/model.onnx",
        "config.json | {\"hidden_dim\": 17} | has the shape [16, 8], but config.json implies [17, 8]",
        "config.json | {\"activation\": \"mish\"} | \"mish\" is not supported",
        "1_Pooling/config.json | {\"pooling_mode\": \"median\"} | \"median\" is not supported",
        "3_Dense/config.json | {\"out_features\": 6} | did not produce 6 finite numbers",
        "tokenizer_config.json | {\"truncation_side\": \"left\"} | truncate the start",
        "tokenizer.json | {\"model\": 1} | Cannot load the tokenizer"
      })
  void aModelThatCannotBeReproducedIsRefused(String file, String change, String message)
      throws IOException {
    Path source = Fixtures.copy("distilbert", folder);
    edit(source.resolve(file), json -> json.setAll((ObjectNode) Fixtures.JSON.readTree(change)));
    assertThatThrownBy(() -> load(source))
        .isInstanceOf(ModelException.class)
        .hasMessageContaining(message);
  }

  @Test
  void aQuantisationIsRefused() {
    assertThatThrownBy(() -> WORKLOAD.importer().check(folder, List.of(), Optional.of("Q8_0")))
        .hasMessageContaining("run in fp32, not in Q8_0");
  }

  private LocalModel load(Object source) throws IOException {
    return Fixtures.load(source, folder);
  }

  private Path withExport() throws IOException {
    LocalModel converted = load(Fixtures.source("bert"));
    Path source = Fixtures.copy("bert", folder);
    Path export = Files.createDirectory(source.resolve("onnx"));
    Files.copy(converted.path(Manifest.WEIGHTS), export.resolve("model.onnx"));
    Files.copy(converted.path(Settings.TENSORS), export.resolve("model.onnx_data"));
    return source;
  }

  private static void assertEqualsReference(LocalModel model, String name) {
    JsonNode reference = REFERENCES.path("models").path(name);
    Answer answer = answer(model, REFERENCES.path("texts"));
    assertThat(answer.usage()).isEqualTo(new Usage(reference.path("tokens").longValue(), 0));
    assertThat(model.manifest().band(Manifest.DISTANCE)).isLessThan(1e-4);
    for (int i = 0; i < REFERENCES.path("texts").size(); i++) {
      byte[] expected = Base64.getDecoder().decode(reference.path("vectors").path(i).stringValue());
      int width = expected.length / Float.BYTES;
      assertThat(
              Vectors.distance(
                  Vectors.decode(answer.output(), i, width), Vectors.decode(expected, 0, width)))
          .as("text %d", i)
          .isLessThan(model.manifest().band(Manifest.DISTANCE));
    }
  }
}
