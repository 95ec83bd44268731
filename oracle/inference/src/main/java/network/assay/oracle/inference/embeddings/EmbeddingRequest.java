package network.assay.oracle.inference.embeddings;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * An OpenAI embeddings request, validated as far as that is possible without the model.
 *
 * @param texts empty where the request has token arrays
 * @param tokenArrays empty where the request has texts
 * @param mayCut whether an input may be cut to the model's limit
 */
public record EmbeddingRequest(
    List<String> texts,
    List<int[]> tokenArrays,
    TokenEncoding tokenEncoding,
    OptionalInt dimensions,
    boolean base64,
    boolean mayCut) {
  public static final String INPUT = "input";
  public static final String DIMENSIONS = "dimensions";
  public static final String TOKEN_ENCODING = "token_encoding";

  /** OpenAI's limit. */
  public static final int INPUTS_MAX = 2_048;

  private static final JsonMapper JSON =
      JsonMapper.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

  /** Whose ids the token arrays hold. */
  public enum TokenEncoding {
    UNSTATED,
    CL100K_BASE,
    MODEL
  }

  /** Other fields, such as {@code user}, are ignored. */
  public static EmbeddingRequest parse(byte[] body) {
    JsonNode request = read(body);
    List<JsonNode> inputs = inputs(request.path(INPUT));
    boolean hasTexts = inputs.getFirst().isString();
    List<String> texts = new ArrayList<>();
    List<int[]> tokenArrays = new ArrayList<>();
    for (int i = 0; i < inputs.size(); i++) {
      if (hasTexts) {
        texts.add(text(inputs.get(i), i));
      } else {
        tokenArrays.add(tokens(inputs.get(i), i));
      }
    }
    String encoding = choice(request, TOKEN_ENCODING, "cl100k_base", "model").orElse("unstated");
    return new EmbeddingRequest(
        texts,
        tokenArrays,
        TokenEncoding.valueOf(encoding.toUpperCase(Locale.ROOT)),
        dimensions(request),
        choice(request, "encoding_format", "float", "base64").equals(Optional.of("base64")),
        Truncation.isAllowed(request));
  }

  public int count() {
    return texts.size() + tokenArrays.size();
  }

  /** A refusal that names one input. */
  public static RequestRefused invalidInput(int index, String problem) {
    return RequestRefused.invalid(INPUT, "input[" + index + "] " + problem);
  }

  static JsonNode read(byte[] body) {
    try {
      if (JSON.readTree(body) instanceof ObjectNode request) {
        return request;
      }
      throw RequestRefused.invalid("", "The request body must be a JSON object.");
    } catch (JacksonException e) {
      throw RequestRefused.invalid(
          "", "The request body is not valid JSON, or it repeats a field.");
    }
  }

  private static List<JsonNode> inputs(JsonNode input) {
    if (input.isString() || input.path(0).isNumber()) {
      return List.of(input);
    }
    if (!input.isArray() || input.isEmpty()) {
      throw RequestRefused.invalid(
          INPUT,
          "input must be a string, or a non-empty array of strings, token ids or arrays of token ids.");
    }
    if (input.size() > INPUTS_MAX) {
      throw RequestRefused.invalid(
          INPUT,
          "The request has %d inputs. Send at most %d at a time."
              .formatted(input.size(), INPUTS_MAX));
    }
    return input.valueStream().toList();
  }

  private static String text(JsonNode input, int index) {
    if (!input.isString()) {
      throw invalidInput(index, "must be a string, like the first input.");
    }
    if (input.stringValue().isEmpty()) {
      throw invalidInput(index, "is an empty string.");
    }
    return input.stringValue();
  }

  private static int[] tokens(JsonNode input, int index) {
    if (!input.isArray()
        || input.isEmpty()
        || !input.valueStream().allMatch(id -> id.isInt() && id.intValue() >= 0)) {
      throw invalidInput(
          index, "must be a non-empty array of token ids, unless all inputs are strings.");
    }
    return input.valueStream().mapToInt(JsonNode::intValue).toArray();
  }

  private static OptionalInt dimensions(JsonNode request) {
    if (!request.hasNonNull(DIMENSIONS)) {
      return OptionalInt.empty();
    }
    if (!request.path(DIMENSIONS).canConvertToInt()) {
      throw RequestRefused.invalid(DIMENSIONS, "dimensions must be an integer.");
    }
    return OptionalInt.of(request.path(DIMENSIONS).intValue());
  }

  private static Optional<String> choice(
      JsonNode request, String field, String first, String second) {
    if (!request.hasNonNull(field)) {
      return Optional.empty();
    }
    String value = request.path(field).stringValue("");
    if (!value.equals(first) && !value.equals(second)) {
      throw RequestRefused.invalid(
          field, "%s must be \"%s\" or \"%s\".".formatted(field, first, second));
    }
    return Optional.of(value);
  }
}
