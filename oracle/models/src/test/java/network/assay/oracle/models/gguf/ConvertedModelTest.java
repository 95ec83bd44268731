package network.assay.oracle.models.gguf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.models.llama.LlamaServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs converted models on llama-server. */
@Tag("integration")
class ConvertedModelTest {
  private static final JsonMapper JSON = new JsonMapper();
  private static final int[] PROMPT = new Random(2).ints(40, 0, 94).toArray();

  @TempDir Path folder;

  private static LlamaServer serve(Path model) {
    return new LlamaServer(LlamaServer.Options.minimal(model, ""));
  }

  /** The divisors for Llama 3 are those of its published formula for these parameters. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          llama | null | 1 1 1 1 1 1 1 1
          qwen2 | null | 1 1 1 1 1 1 1 1
          qwen3 | null | 1 1 1 1 1 1 1 1
          mistral | {"type":"linear","factor":2} | 2 2 2 2 2 2 2 2
          llama | {"rope_type":"llama3","factor":8,"low_freq_factor":1,"high_freq_factor":4,\
          "original_max_position_embeddings":64} | 1 1 1.29398 2.76517 7.66739 8 8 8
          """)
  void computesWhatTheOriginalModelComputes(String type, String scaling, String divisors)
      throws IOException {
    TinyLlama model = new TinyLlama(type);
    double[] logits =
        model.logits(
            PROMPT, Stream.of(divisors.split(" ")).mapToDouble(Double::parseDouble).toArray());
    double logSum = Math.log(Arrays.stream(logits).map(Math::exp).sum());
    Path source = model.write(folder.resolve("source"), ",\"rope_scaling\":" + scaling);
    try (LlamaServer server =
        serve(GgufConversionTest.convert(source, "F32").files().get(Manifest.WEIGHTS))) {
      JsonNode top =
          server
              .post(
                  "/completion",
                  JSON.valueToTree(
                      Map.of("prompt", PROMPT, "n_predict", 1, "n_probs", 20, "temperature", 0)))
              .at("/completion_probabilities/0/top_logprobs");
      assertThat(top.size()).isEqualTo(20);
      top.forEach(token ->
          assertThat(token.path("logprob").doubleValue())
              .isCloseTo(logits[token.path("id").intValue()] - logSum, within(0.02)));
    }
  }

  @Test
  void theTokenizerFileServesTheTemplateAndTheVocabulary() throws IOException {
    Path source = new TinyLlama("qwen2").write(folder.resolve("source"), "");
    try (LlamaServer server =
        serve(GgufConversionTest.convert(source, null).files().get(Manifest.TOKENIZER))) {
      JsonNode chat =
          JSON.valueToTree(Map.of("messages", List.of(Map.of("role", "user", "content", "hi !"))));
      String prompt = server.post("/apply-template", chat).path("prompt").stringValue();
      assertThat(prompt).isEqualTo("<|user|>hi !<|end|>");
      assertThat(
              server
                  .post(
                      "/tokenize", JSON.valueToTree(Map.of("content", prompt, "add_special", true)))
                  .path("tokens")
                  .toString())
          .isEqualTo("[97,94,95,0,98]");
    }
  }
}
