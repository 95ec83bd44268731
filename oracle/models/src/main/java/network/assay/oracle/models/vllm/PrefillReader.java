package network.assay.oracle.models.vllm;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.manifest.ModelException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;

/** Reads the response to a prefill one row at a time, because each row has about 4 kB of JSON. */
record PrefillReader(EnginePrompt prompt, int[] answer, int count) {
  private static final ObjectReader PARTS =
      JsonMapper.shared().reader().without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  List<TokenEngine.Row> read(JsonParser parser) {
    List<TokenEngine.Row> rows = new ArrayList<>();
    parser.nextToken();
    for (String field = parser.nextName(); field != null; field = parser.nextName()) {
      boolean isArray = parser.nextToken() == JsonToken.START_ARRAY;
      if (isArray && field.equals("prompt_logprobs")) {
        readRows(parser, rows);
      } else if (isArray && field.equals("prompt_token_ids")) {
        prompt.requireExpansion(PARTS.readTree(parser));
      } else {
        parser.skipChildren();
      }
    }
    if (rows.size() != answer.length) {
      throw new ModelException(
          "vLLM returned the logits of %d positions instead of %d."
              .formatted(rows.size(), answer.length));
    }
    return rows;
  }

  private void readRows(JsonParser parser, List<TokenEngine.Row> rows) {
    for (int position = 0; parser.nextToken() != JsonToken.END_ARRAY; position++) {
      if (position < prompt.tokens().length || rows.size() == answer.length) {
        parser.skipChildren();
      } else {
        rows.add(row(PARTS.readTree(parser), answer[rows.size()]));
      }
    }
  }

  private TokenEngine.Row row(JsonNode entries, int token) {
    Map<Integer, Float> logits = new TreeMap<>();
    entries.forEachEntry((id, entry) ->
        logits.put(Integer.valueOf(id), (float) entry.path("logprob").asDouble(Double.NaN)));
    Float delivered = logits.get(token);
    if (delivered == null
        || logits.size() < count
        || !logits.values().stream().allMatch(Float::isFinite)) {
      throw new ModelException("vLLM returned incomplete logits.");
    }
    return new TokenEngine.Row(TopLogits.sorted(logits).first(count), delivered);
  }
}
