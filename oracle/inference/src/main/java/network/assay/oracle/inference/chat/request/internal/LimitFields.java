package network.assay.oracle.inference.chat.request.internal;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import network.assay.oracle.inference.workload.Fields;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Other servers' fields that limit price, privacy, routing or output. Each is translated or
 * refused, because a request without it would buy what the client has excluded.
 */
public final class LimitFields {
  public static final String STRUCTURED = "structured_outputs";

  /** The chat API's own limits, which also hold in a request to another API. */
  public static final Set<String> OF_CHAT =
      Set.of("response_format", "max_tokens", "max_completion_tokens", "stop");

  /** The proxy applies and removes these before it cleans a request. */
  private static final List<String> ROUTING = List.of("provider", "models", "route");

  /** Python's clients unpack this argument. A request that still has it may hide limits in it. */
  private static final String WRAPPER = "extra_body";

  /** Bounds the merging. The request's parser then applies its own, lower limit. */
  private static final int STOP_ITEMS_MAX = 256;

  private static final String STOPS = "stop_sequences";
  private static final List<String> SCHEMAS = List.of("guided_json", "json_schema");
  private static final List<String> TOKEN_LIMITS =
      List.of("max_output_tokens", "max_new_tokens", "n_predict");
  private static final Set<String> UNSUPPORTED =
      Set.of(
          "grammar",
          "regex",
          "ebnf",
          "structural_tag",
          "allowed_token_ids",
          "bad_words",
          "stop_token_ids",
          "min_tokens",
          "truncate_prompt_tokens",
          "inference_geo",
          "preset");

  private static final JsonMapper SCHEMA_READER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxNestingDepth(128).build())
                  .build())
          .build();

  private LimitFields() {}

  /** Whether a field of a request is a limit. */
  public static boolean includes(String name) {
    return name.equals(STRUCTURED)
        || (name.startsWith("guided_") && !name.equals("guided_decoding_backend"))
        || name.equals(WRAPPER)
        || name.equals(STOPS)
        || name.equals(ThinkingBudget.FIELD)
        || ROUTING.contains(name)
        || SCHEMAS.contains(name)
        || TOKEN_LIMITS.contains(name)
        || UNSUPPORTED.contains(name);
  }

  /** Replaces the limits that OpenAI's fields can express, and refuses the others. */
  public static void translate(ObjectNode request) {
    translateTokenLimits(request);
    mergeStops(request);
    translateSchemas(request);
    refuse(request, request.propertyNames());
  }

  /** Refuses the routing limits of a request that generates no text. */
  public static void refuseRouting(byte[] body) {
    try {
      refuse(JsonMapper.shared().readTree(body), ROUTING);
    } catch (JacksonException e) {
      throw RequestRefused.invalid("", "The request is not valid JSON.");
    }
  }

  private static void refuse(JsonNode request, Collection<String> names) {
    for (String name : names) {
      Fields field = new Fields(request, "").get(name);
      if (name.equals(WRAPPER)) {
        refuseWrappedLimits(field);
      } else if (includes(name) && !limitsNothing(field)) {
        throw field.refuse(
            ROUTING.contains(name) || name.equals("guided_choice")
                ? "is applied only by assay proxy. Use the proxy, or remove the field"
                : "is a limit that cannot be enforced. Remove it to buy an answer without it");
      }
    }
  }

  private static void refuseWrappedLimits(Fields wrapper) {
    for (String name : wrapper.node().propertyNames()) {
      boolean holdsBudget =
          Set.of("reasoning", "thinking").contains(name) && ThinkingBudget.of(wrapper).isPresent();
      if (includes(name) || OF_CHAT.contains(name) || holdsBudget) {
        throw wrapper.get(name).refuse("is a limit. Move it to the top level of the request");
      }
    }
  }

  /** Whether a request limits the length of its answer, in any spelling. */
  public static boolean limitsTokens(JsonNode request) {
    return request.has("max_tokens")
        || request.hasNonNull("max_completion_tokens")
        || TOKEN_LIMITS.stream().anyMatch(request::hasNonNull);
  }

  /** Makes the answer follow a schema. A refusal names {@code source}. */
  public static void requireSchema(ObjectNode request, Fields source, JsonNode schema) {
    newFormat(request, source)
        .put("type", "json_schema")
        .putObject("json_schema")
        .put("strict", true)
        .set("schema", schema);
  }

  private static boolean limitsNothing(Fields field) {
    JsonNode value = field.node();
    return field.isAbsent()
        || field.is("")
        || (value.isContainer() && value.isEmpty())
        || (field.path().equals("min_tokens") && value.asInt(1) == 0)
        || (field.path().equals("inference_geo") && field.is("global"));
  }

  /** The lowest limit holds. As in llama.cpp, -1 means none. */
  private static void translateTokenLimits(ObjectNode request) {
    for (String name : List.of("max_tokens", "max_completion_tokens", "n_predict")) {
      if (request.path(name).isInt() && request.path(name).asInt() == -1) {
        request.remove(name);
      }
    }
    Fields fields = new Fields(request, "");
    String target =
        request.hasNonNull("max_completion_tokens") ? "max_completion_tokens" : "max_tokens";
    for (String name : TOKEN_LIMITS) {
      if (request.hasNonNull(name)) {
        request.put(target, Math.min(tokens(fields.get(name)), tokens(fields.get(target))));
        request.remove(name);
      }
    }
  }

  /** Moves {@code stop_sequences} into {@code stop}, so that the strings of both end the answer. */
  public static void mergeStops(ObjectNode request) {
    Fields fields = new Fields(request, "");
    if (!limitsNothing(fields.get(STOPS))) {
      List<String> merged =
          Stream.of(fields.get("stop"), fields.get(STOPS))
              .flatMap(stops ->
                  stops.node().isString() ? Stream.of(stops) : stops.items(STOP_ITEMS_MAX).stream())
              .map(Fields::text)
              .distinct()
              .toList();
      merged.forEach(request.putArray("stop")::add);
    }
    request.remove(STOPS);
  }

  private static long tokens(Fields limit) {
    return limit.isAbsent() ? Integer.MAX_VALUE : limit.integer(1, Integer.MAX_VALUE);
  }

  private static void translateSchemas(ObjectNode request) {
    Fields fields = new Fields(request, "");
    Fields structured = fields.get(STRUCTURED);
    if (!structured.isAbsent()) {
      structured.allowOnly(Set.of("json", "json_object"));
      translateSchema(request, structured.get("json"));
      if (structured.get("json_object").flag(false)) {
        newFormat(request, structured.get("json_object")).put("type", "json_object");
      }
    }
    SCHEMAS.forEach(name -> translateSchema(request, fields.get(name)));
    request.remove(SCHEMAS).remove(STRUCTURED);
    // llama.cpp reads a schema here.
    Fields inFormat = fields.get("response_format").get("schema");
    if (!inFormat.isAbsent() && fields.get("response_format").get("json_schema").isAbsent()) {
      request.remove("response_format");
      translateSchema(request, inFormat);
    }
  }

  private static void translateSchema(ObjectNode request, Fields given) {
    if (given.isAbsent()) {
      return;
    }
    JsonNode schema;
    try {
      schema = given.node().isString() ? SCHEMA_READER.readTree(given.text()) : given.node();
    } catch (JacksonException e) {
      throw given.refuse("must be a JSON schema");
    }
    if (!schema.isObject()) {
      throw given.refuse("must be a JSON schema");
    }
    requireSchema(request, given, schema);
  }

  private static ObjectNode newFormat(ObjectNode request, Fields source) {
    Fields format = new Fields(request, "").get("response_format");
    if (!format.isAbsent() && !format.get("type").is("text")) {
      throw source.refuse("cannot be combined with another output format");
    }
    return request.putObject("response_format");
  }
}
