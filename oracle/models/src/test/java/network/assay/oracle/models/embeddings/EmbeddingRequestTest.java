package network.assay.oracle.models.embeddings;

import static network.assay.oracle.models.embeddings.Fixtures.JSON;
import static network.assay.oracle.models.embeddings.Fixtures.WORKLOAD;
import static network.assay.oracle.models.embeddings.Fixtures.call;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.knuddels.jtokkit.Encodings;
import com.knuddels.jtokkit.api.Encoding;
import com.knuddels.jtokkit.api.EncodingType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import network.assay.oracle.inference.embeddings.Vectors;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.ResponseFormat;
import network.assay.oracle.inference.workload.Usage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EmbeddingRequestTest {
  private static final Encoding CL100K =
      Encodings.newLazyEncodingRegistry().getEncoding(EncodingType.CL100K_BASE);

  private static LocalModel model;
  private static EmbeddingCodec codec;

  @BeforeAll
  static void open(@TempDir Path folder) throws IOException {
    model = Fixtures.load(Fixtures.source("mpnet"), folder);
    codec =
        new EmbeddingCodec(
            new LocalModel(
                model.manifest(), Map.of(Manifest.TOKENIZER, model.path(Manifest.TOKENIZER))));
  }

  @AfterAll
  static void close() {
    codec.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'input': 'abc'} | 5",
        "{'input': ['abc', 'd'], 'user': 'u', 'encoding_format': null, 'dimensions': null} | 8",
        "{'input': 'abc', 'dimensions': 8, 'encoding_format': 'base64'} | 5",
        "{'input': ' '} | 2",
        "{'input': 'a \\ud83d'} | 4",
        "{'input': 'a \\u0000'} | 4",
        "{'input': [4, 5], 'token_encoding': 'model'} | 4"
      })
  void countsTheTokensThatTheModelReads(String request, long tokens) {
    assertThat(codec.usageMax(body(request))).isEqualTo(new Usage(tokens, 0));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "[] | `` | must be a JSON object",
        "{'input': 'a', 'input': 'b'} | `` | repeats a field",
        "{} | input | must be a string",
        "{'input': []} | input | non-empty array",
        "{'input': ['a', '', 'b']} | input | input[1] is an empty string",
        "{'input': ['a', [1]]} | input | input[1] must be a string",
        "{'input': [[1], []]} | input | input[1] must be a non-empty array of token ids",
        "{'input': [1.5]} | input | input[0] must be a non-empty array of token ids",
        "{'input': [-1]} | input | input[0] must be a non-empty array of token ids",
        "{'input': [[9906], [199999]]} | input | input[1] has an id that is not in cl100k_base",
        "{'input': [59], 'token_encoding': 'model'} | input | vocabulary of 59 tokens",
        "{'input': [64, 65, 66]} | input | input[0] is not how cl100k_base encodes any text",
        "{'input': [0, 15, 2]} | token_encoding | valid both for this model and in cl100k_base",
        "{'input': 'a', 'dimensions': 4} | dimensions | have 8 dimensions",
        "{'input': 'a', 'dimensions': '8'} | dimensions | must be an integer",
        "{'input': 'a', 'encoding_format': 'int8'} | encoding_format | must be \"float\" or \"base64\""
      })
  void refusesWithTheCause(String request, String param, String message) {
    assertThatThrownBy(() -> codec.usageMax(body(request)))
        .hasMessageContaining(message)
        .isInstanceOfSatisfying(
            RequestRefused.class, refused -> assertThat(refused.param()).isEqualTo(param));
  }

  @Test
  void aLongTextIsBilledUpToTheModelsLimit() {
    assertThat(codec.usageMax(call("word ".repeat(5_000)).body())).isEqualTo(new Usage(160, 0));
  }

  @Test
  void theNumberOfInputsIsLimitedByOpenAiAndByTheSizeOfTheAnswer() {
    assertThat(codec.tokenize(call(Collections.nCopies(2_048, "a")).body())).hasSize(2_048);
    assertThatThrownBy(() -> codec.usageMax(call(Collections.nCopies(2_049, "a")).body()))
        .hasMessageContaining("at most 2048");
    try (RequestCodec wide =
        WORKLOAD.openCodec(Fixtures.withSetting(model, "dimensions", "4096"))) {
      assertThatThrownBy(() -> wide.usageMax(call(Collections.nCopies(768, "a")).body()))
          .hasMessageContaining("at most 767");
    }
  }

  @Test
  void tokenArraysAreCl100kAsLangChainSendsThem() {
    assertThat(read(List.of(9906, 1917))).containsExactlyElementsOf(read("Hello world"));
    List<String> texts = List.of("Où est le garçon? 東京 👍🏽", "  two\n\nparagraphs ", "!a\n#");
    assertThat(read(texts.stream().map(text -> CL100K.encode(text).boxed()).toList()))
        .containsExactlyElementsOf(read(texts));
  }

  @Test
  void aLongTextMayBeCutBetweenAnyTwoTokens() {
    List<Integer> ids = CL100K.encode("鬱蒼とした森 👍🏽   12345 it's\n\n".repeat(12)).boxed();
    for (int cut = 40; cut < 80; cut++) {
      assertThat(read(List.of(ids.subList(0, cut), ids.subList(cut, ids.size())))).hasSize(2);
    }
  }

  @Test
  void theModelsOwnIdsNeedItsSpecialTokensOrTheField() {
    int[] own = read("ferry harbour").getFirst();
    assertThat(read(own)).containsExactly(own);
    int[] bare = Arrays.copyOfRange(own, 1, own.length - 1);
    assertThat(
            codec.tokenize(
                JSON.writeValueAsBytes(Map.of("input", bare, "token_encoding", "model"))))
        .containsExactly(own);
    assertThatThrownBy(() -> read(bare)).hasMessageContaining("set token_encoding");
  }

  @Test
  void tokenArraysCannotExpandBeyondTheLimitOfStrings() {
    int spaces = CL100K.encode(" ".repeat(128)).get(0);
    assertThatThrownBy(() -> read(Collections.nCopies(40_000, spaces)))
        .hasMessageContaining("more than 2097152 characters");
  }

  @Test
  void theResponseHasOpenAisShapeInBothEncodings() {
    byte[] output = Vectors.encode(new float[][] {{1, 0.1f}, {-2, 0}});
    String response =
        "{'object':'list','data':[{'object':'embedding','index':0,'embedding':%s},{'object':'embedding','index':1,'embedding':%s}],"
            + "'model':'m','usage':{'prompt_tokens':6,'total_tokens':6}}";
    assertThat(respond("{'input': ['a', 'b']}", output))
        .isEqualTo(response.formatted("[1.0,0.1]", "[-2.0,0.0]"));
    assertThat(respond("{'input': ['a', 'b'], 'encoding_format': 'base64'}", output))
        .isEqualTo(response.formatted("'AACAP83MzD0='", "'AAAAwAAAAAA='"));
  }

  private static String respond(String request, byte[] output) {
    ResponseFormat format =
        WORKLOAD.format(body(request), new ResponseFormat.Header("0x1", "m", 0));
    return format.whole(output, new Usage(6, 0)).toString().replace('"', '\'');
  }

  private static List<int[]> read(Object input) {
    return codec.tokenize(call(input).body());
  }

  private static byte[] body(String request) {
    return request.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
  }
}
