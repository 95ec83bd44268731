package network.assay.testchain.bench.busy.standin;

import java.util.Arrays;
import java.util.Locale;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A request to vLLM's token route, which the reference server has too. */
record TokenRequest(int[] tokens, JsonNode parameters, WordModel.Precision precision) {
  static final String ROUTE = "/inference/v1/generate";

  static TokenRequest parse(byte[] body) {
    JsonNode request = JsonMapper.shared().readTree(body);
    return new TokenRequest(
        request.path("token_ids").valueStream().mapToInt(JsonNode::asInt).toArray(),
        request.path("sampling_params"),
        WordModel.Precision.valueOf(
            request.path("precision").asString("float32").toUpperCase(Locale.ROOT)));
  }

  /** The position in its answer of the token at an index. Each message ends with the end token. */
  int answerPosition(int index) {
    int start = index;
    while (start > 0 && tokens[start - 1] != WordModel.END) {
      start--;
    }
    return index - start;
  }

  boolean isContinuedBy(TokenRequest other) {
    return precision == other.precision
        && tokens.length < other.tokens.length
        && Arrays.mismatch(tokens, other.tokens) == tokens.length;
  }
}
