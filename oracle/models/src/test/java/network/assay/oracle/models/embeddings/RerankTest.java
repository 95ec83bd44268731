package network.assay.oracle.models.embeddings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.embeddings.RerankRequest;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.ResponseFormat;
import network.assay.oracle.models.store.ModelImport;
import network.assay.oracle.models.store.ModelStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

@Tag("integration")
class RerankTest {
  private static final String MODEL = "cross-encoder/ms-marco-MiniLM-L6-v2";
  private static final String QUERY = "When does the [SEP] ferry leave?";
  private static final List<String> DOCUMENTS =
      List.of(
          "Bread is baked in an oven.",
          "The last ferry leaves at eight. 東京 👍🏽",
          "The ferry is late today. ".repeat(120),
          "");

  /** From {@code CrossEncoder.predict} of sentence-transformers 6.3.0. */
  private static final List<Double> LOGITS =
      List.of(-11.2958345, 2.8282666, -3.5412846, -9.3462391);

  @TempDir Path folder;

  private static LocalModel published() {
    try {
      return new ModelImport(ModelStore.defaults()).run(MODEL, Optional.empty(), _ -> {});
    } catch (ModelException e) {
      return abort("The hub is not available: " + e.getMessage());
    }
  }

  private static byte[] body(Map<String, Object> more) {
    Map<String, Object> body = new HashMap<>(Map.of("query", QUERY, "documents", DOCUMENTS));
    body.putAll(more);
    return Fixtures.JSON.writeValueAsBytes(body);
  }

  private static JsonNode rerank(LocalModel model, byte[] body) {
    try (EmbeddingCodec codec = new EmbeddingCodec(model);
        Encoder encoder = Encoder.open(model, 1)) {
      Answer answer =
          EmbeddingCodec.answer(codec.tokenize(body), encoder.embed(codec.tokenize(body)));
      assertThat(answer.usage().inputTokens())
          .isLessThanOrEqualTo(new RerankWorkload().usageBound(body).orElseThrow().inputTokens());
      return new RerankWorkload()
          .format(body, new ResponseFormat.Header("0x1", MODEL, 0))
          .whole(answer.output(), answer.usage());
    }
  }

  @Test
  void scoresEqualThoseOfSentenceTransformersAndComeBestFirst() {
    LocalModel model = published();
    JsonNode results = rerank(model, body(Map.of())).path("results");

    assertThat(model.manifest().kind()).isEqualTo("rerank");
    assertThat(results)
        .hasSize(4)
        .extracting(result -> result.path("relevance_score").asDouble())
        .isSortedAccordingTo(Comparator.reverseOrder())
        .allMatch(score -> score > 0 && score < 1);
    for (JsonNode result : results) {
      int index = result.path("index").asInt();
      assertThat(result.path("logit").asDouble())
          .isCloseTo(LOGITS.get(index), within(model.manifest().band(Manifest.DISTANCE)));
      assertThat(result.at("/document/text").asString()).isEqualTo(DOCUMENTS.get(index));
    }
    Map<String, Object> asObjects =
        Map.of(
            "documents",
            DOCUMENTS.stream().map(text -> Map.of("text", text)).toList(),
            "top_n",
            1,
            "return_documents",
            false);
    assertThat(rerank(model, body(asObjects)).path("results"))
        .containsExactly(((ObjectNode) results.get(0)).without("document"));
  }

  @Test
  void aCutIsReportedOrRefusedButNeverFailsAnAudit() {
    try (EmbeddingCodec codec = new EmbeddingCodec(published())) {
      assertThat(codec.truncation(body(Map.of())).orElseThrow())
          .contains("documents[2]", "limit is 512 tokens");
      assertThat(codec.truncation(body(Map.of("max_tokens_per_doc", 100)))).isEmpty();
      byte[] strict = body(Map.of("truncate", false));
      assertThatThrownBy(() -> codec.usageMax(strict))
          .isInstanceOf(RequestRefused.class)
          .hasMessageContaining("forbids a cut");
      Answer answer = EmbeddingCodec.answer(codec.tokenize(strict), new float[4][1]);
      assertThat(codec.check(new Call(strict, Bytes32.ZERO), answer).holds()).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{'query': ' ', 'documents': ['a']} | query",
        "{'query': 'a', 'documents': []} | at least one",
        "{'query': 'a', 'documents': ['b', {'image': 'c'}]} | documents[1]",
        "{'query': 'a', 'documents': ['b'], 'top_n': 0} | top_n"
      },
      quoteCharacter = '"')
  void aBadRequestNamesItsField(String json, String named) {
    assertThatThrownBy(() -> RerankRequest.parse(json.replace('\'', '"').getBytes(UTF_8)))
        .isInstanceOf(RequestRefused.class)
        .hasMessageContaining(named);
  }

  @ParameterizedTest
  @CsvSource({"bert, 3, classifier with 3 labels", "mpnet, 1, is a reranker"})
  void aCrossEncoderIsNeverListedAsAnEmbeddingModel(String name, int labels, String message)
      throws IOException {
    Path source = Fixtures.copy(name, folder);
    Fixtures.edit(
        source.resolve("config.json"),
        config ->
            config
                .put("num_labels", labels)
                .putArray("architectures")
                .add("AnyForSequenceClassification"));
    assertThat(Fixtures.load(source, folder).manifest().kind())
        .as("with a pooling module")
        .isEqualTo("embeddings");

    Files.delete(source.resolve("modules.json"));
    assertThatThrownBy(() -> Fixtures.load(source, folder))
        .isInstanceOf(ModelException.class)
        .hasMessageContaining(message);
  }
}
