package network.assay.oracle.inference.chat.cost;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.oracle.inference.workload.Fields;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Bounds the schemas that one request makes an engine enforce. They share one allowance. */
public final class SchemaCost {
  private static final int COMPILE_MAX_S = 20;

  private static final double NODE_US = 600;
  private static final double NODES_SQUARED_US = 0.17;
  private static final double LITERAL_BYTE_US = 10;
  private static final double LITERAL_BYTES_SQUARED_US = 0.000_4;
  private static final double OPTIONAL_PAIR_US = 30;
  private static final double COUNTED_TRIPLE_US = 6;
  private static final double EXCLUDED_NAME_BYTE_US = 10_000;
  private static final double RANGE_US = 3_000;
  private static final double MULTIPLE_US = 60_000;
  private static final double FORMAT_US = 5_000;
  private static final double URI_TEMPLATE_US = 150_000;

  private static final List<String> RANGES =
      List.of("minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "minItems", "maxItems");
  private static final List<String> ANNOTATIONS =
      List.of("title", "description", "default", "examples");

  private final PatternWidth widths = new PatternWidth();
  private final Map<String, PatternCost> patterns = new HashMap<>();
  private final Set<JsonNode> strings = new HashSet<>();
  private final MaskCost masks = new MaskCost(this::pattern);
  private String schemaPath = "";
  private String partPath = "";
  private double compileUs;
  private long nodes;

  /** Throws {@link RequestRefused} if this schema and the earlier ones exceed a limit. */
  public void add(Fields schema) {
    schemaPath = schema.path();
    addAll(schema);
    masks.requireBounded(schema);
  }

  /** The most that checking one token of an answer should take. */
  public Duration slowestMask() {
    return masks.slowest();
  }

  static RequestRefused refusal(String field, String problem) {
    return RequestRefused.tooCostly(field, "\"" + field + "\" " + problem + ".");
  }

  /** A $ref can point at any object, so each counts as a schema. */
  private void addAll(Fields part) {
    JsonNode node = part.node();
    if (node.isObject()) {
      partPath = part.path();
      spend(NODE_US + NODES_SQUARED_US * 2 * nodes++, "subschemas");
      addLiterals(node);
      addProperties(node);
      spend(RANGES.stream().anyMatch(node::has) ? RANGE_US : 0, "numeric ranges");
      spend(node.has("multipleOf") ? MULTIPLE_US : 0, "numeric ranges");
      addString((ObjectNode) node);
      node.propertyNames().forEach(name -> addAll(part.get(name)));
    } else {
      IntStream.range(0, node.size()).forEach(at -> addAll(part.get(at)));
    }
  }

  private void addLiterals(JsonNode schema) {
    double bytes =
        nameBytes(schema)
            + Stream.of("const", "enum", "type", "required", "$ref")
                .mapToDouble(keyword -> schema.path(keyword).toString().getBytes(UTF_8).length)
                .sum();
    spend(bytes * (LITERAL_BYTE_US + LITERAL_BYTES_SQUARED_US * bytes), "constants and names");
    // Their elements may be booleans, which count nowhere else.
    Stream.of("prefixItems", "anyOf", "oneOf", "allOf")
        .forEach(keyword -> spend(NODE_US / 2 * schema.path(keyword).size(), "subschemas"));
  }

  private static double nameBytes(JsonNode schema) {
    return schema.path("properties").propertyNames().stream()
        .mapToDouble(name -> name.getBytes(UTF_8).length)
        .sum();
  }

  private void addProperties(JsonNode schema) {
    Set<String> optional = new HashSet<>(schema.path("properties").propertyNames());
    double all = optional.size();
    schema.path("required").forEach(name -> optional.remove(name.stringValue("")));
    spend(OPTIONAL_PAIR_US * optional.size() * optional.size(), "optional properties");
    if (schema.has("minProperties") || schema.has("maxProperties")) {
      spend(COUNTED_TRIPLE_US * all * all * all, "counted properties");
    }
    boolean isOpen =
        Stream.of("additionalProperties", "unevaluatedProperties", "patternProperties")
            .anyMatch(keyword -> schema.has(keyword) && schema.get(keyword).booleanValue(true));
    if (isOpen) {
      spend(EXCLUDED_NAME_BYTE_US * nameBytes(schema), "names beside additionalProperties");
    }
  }

  private void addString(ObjectNode schema) {
    for (String pattern : schema.path("patternProperties").propertyNames()) {
      spend(NODE_US + pattern(pattern).compileUs(), "patterns");
    }
    String format = schema.path("format").stringValue("");
    Optional<String> pattern = schema.path("pattern").stringValueOpt();
    if ((format.isEmpty() && pattern.isEmpty()) || !strings.add(withoutAnnotations(schema))) {
      return;
    }
    spend(format.equals(MaskCost.URI_TEMPLATE) ? URI_TEMPLATE_US : FORMAT_US, "formats");
    pattern.ifPresent(text -> spend(pattern(text).compileUs(), "patterns"));
  }

  /** xgrammar compiles equal schemas once. */
  static JsonNode withoutAnnotations(ObjectNode schema) {
    return schema.objectNode().setAll(schema).without(ANNOTATIONS);
  }

  private PatternCost pattern(String text) {
    return patterns.computeIfAbsent(text, _ -> PatternCost.of(text, partPath, widths));
  }

  /** A refusal names the current part if that alone is too costly, and otherwise its schema. */
  private void spend(double costUs, String cause) {
    compileUs += costUs;
    if (compileUs > COMPILE_MAX_S * 1e6) {
      throw refusal(
          costUs > COMPILE_MAX_S * 1e6 ? partPath : schemaPath,
          "has too many or too complex %s. The schemas of a request may take an estimated %d s to compile"
              .formatted(cause, COMPILE_MAX_S));
    }
  }
}
