package network.assay.oracle.inference.chat.cost;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import network.assay.oracle.inference.chat.grammar.Steps;
import network.assay.oracle.inference.workload.Fields;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Bounds the time for one token's mask. It grows with the subschemas that can apply at one place of
 * an answer, so this visits each such set. xgrammar's Earley parser follows a subschema once,
 * however many alternatives lead to it.
 */
final class MaskCost {
  static final String URI_TEMPLATE = "uri-template";

  private static final int USUAL_MASK_MAX_MS = 100;

  /** Less than the time that the renderer has left when it stops following an answer. */
  private static final int WORST_MASK_MAX_MS = 5_000;

  private static final long STEPS_MAX = 1_000_000;
  private static final double ALTERNATIVE_US = 5;
  private static final double VALUE_US = 250;
  private static final double FORMAT_US = 500;
  private static final double URI_TEMPLATE_US = 25_000;

  private static final List<String> CHOICES = List.of("anyOf", "oneOf", "allOf");

  private final Function<String, PatternCost> patterns;
  private final Steps steps = new Steps("JSON schemas", STEPS_MAX);
  private final IdentityHashMap<JsonNode, Integer> ids = new IdentityHashMap<>();
  private double slowestUs = VALUE_US;

  MaskCost(Function<String, PatternCost> patterns) {
    this.patterns = patterns;
  }

  /** The estimate for the slowest token of the schemas so far. */
  Duration slowest() {
    return Duration.ofNanos(Math.round(1e3 * slowestUs));
  }

  void requireBounded(Fields document) {
    Set<List<Integer>> seen = new HashSet<>();
    Deque<List<JsonNode>> open = new ArrayDeque<>(List.of(List.of(document.node())));
    while (!open.isEmpty()) {
      List<JsonNode> schemas = open.remove();
      if (seen.add(schemas.stream().map(this::id).sorted().distinct().toList())) {
        List<JsonNode> readings = resolve(document, schemas);
        double worstUs = maskUs(readings, PatternCost::worstMaskUs);
        requireFast(document.path(), maskUs(readings, PatternCost::usualMaskUs), worstUs);
        slowestUs = Math.max(slowestUs, worstUs);
        open.addAll(values(readings));
        open.addAll(items(readings));
      }
    }
  }

  static void requireFast(String field, double usualUs, double worstUs) {
    if (usualUs > USUAL_MASK_MAX_MS * 1e3 || worstUs > WORST_MASK_MAX_MS * 1e3) {
      throw SchemaCost.refusal(
          field,
          ("is too ambiguous. One token may take an estimated %d ms to check, or %d ms in a text that repeats a delimiter."
                  + " Remove alternatives or repetitions that match the same text")
              .formatted(USUAL_MASK_MAX_MS, WORST_MASK_MAX_MS));
    }
  }

  private int id(JsonNode schema) {
    return ids.computeIfAbsent(schema, _ -> ids.size());
  }

  /** The schemas, and all that their references and alternatives lead to. */
  private List<JsonNode> resolve(Fields document, List<JsonNode> schemas) {
    Map<Integer, JsonNode> found = new LinkedHashMap<>();
    for (Deque<JsonNode> open = new ArrayDeque<>(schemas); !open.isEmpty(); ) {
      JsonNode schema = open.remove();
      steps.spend(1);
      if (found.putIfAbsent(id(schema), schema) == null) {
        schema.path("$ref").stringValueOpt().ifPresent(uri -> open.add(target(document, uri)));
        CHOICES.forEach(keyword -> schema.path(keyword).forEach(open::add));
        if (schema.has("propertyNames")) {
          open.add(schema.get("propertyNames"));
        }
      }
    }
    return List.copyOf(found.values());
  }

  /**
   * xgrammar reads a reference to another document as any value. vLLM joins the tools' schemas, so
   * a missing target could lie in another tool.
   */
  private JsonNode target(Fields document, String uri) {
    steps.spend(uri.length() / 8);
    if (!uri.equals("#") && !uri.startsWith("#/")) {
      return BooleanNode.TRUE;
    }
    JsonNode target = document.node().at(percentDecoded(uri.substring(1)));
    if (target.isMissingNode()) {
      throw SchemaCost.refusal(document.path(), "has a $ref whose target is not in this schema");
    }
    return target;
  }

  private static String percentDecoded(String pointer) {
    return URLDecoder.decode(
        pointer.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), UTF_8);
  }

  private double maskUs(List<JsonNode> readings, ToDoubleFunction<PatternCost> patternUs) {
    Set<JsonNode> strings = new HashSet<>();
    double sumUs = 0;
    for (JsonNode schema : readings) {
      boolean isLiteral = schema.has("const") || schema.has("enum");
      sumUs += isLiteral ? ALTERNATIVE_US * Math.max(1, schema.path("enum").size()) : VALUE_US;
      // Equal strings share one rule.
      if ((schema.has("pattern") || schema.has("format")) && strings.add(constraints(schema))) {
        sumUs += stringUs(schema, patternUs);
      }
      for (String pattern : schema.path("patternProperties").propertyNames()) {
        sumUs += patternUs.applyAsDouble(patterns.apply(pattern));
      }
    }
    return sumUs;
  }

  private JsonNode constraints(JsonNode schema) {
    steps.spend(schema.size());
    return SchemaCost.withoutAnnotations((ObjectNode) schema);
  }

  private double stringUs(JsonNode schema, ToDoubleFunction<PatternCost> patternUs) {
    String format = schema.path("format").stringValue("");
    return (format.isEmpty() ? 0 : format.equals(URI_TEMPLATE) ? URI_TEMPLATE_US : FORMAT_US)
        + schema
            .path("pattern")
            .stringValueOpt()
            .map(pattern -> patternUs.applyAsDouble(patterns.apply(pattern)))
            .orElse(0.0);
  }

  /** The schemas that can apply to the value of each name, and of any other. */
  private List<List<JsonNode>> values(List<JsonNode> readings) {
    List<JsonNode> others = new ArrayList<>();
    Map<String, List<JsonNode>> named = new LinkedHashMap<>();
    for (JsonNode schema : readings) {
      schema
          .path("properties")
          .forEachEntry(
              (name, value) -> named.computeIfAbsent(name, _ -> new ArrayList<>()).add(value));
      schema.path("patternProperties").forEach(others::add);
      others.addAll(subschemas(schema, "additionalProperties", "unevaluatedProperties"));
    }
    return eachWith(named.values(), others);
  }

  /** The same for each position of an array. */
  private List<List<JsonNode>> items(List<JsonNode> readings) {
    List<JsonNode> others = new ArrayList<>();
    Map<Integer, List<JsonNode>> positions = new LinkedHashMap<>();
    for (JsonNode schema : readings) {
      JsonNode prefix = schema.path("prefixItems");
      for (int at = 0; at < prefix.size(); at++) {
        positions.computeIfAbsent(at, _ -> new ArrayList<>()).add(prefix.path(at));
      }
      others.addAll(subschemas(schema, "items", "unevaluatedItems"));
    }
    return eachWith(positions.values(), others);
  }

  private static List<JsonNode> subschemas(JsonNode schema, String... keywords) {
    return Stream.of(keywords).map(schema::path).filter(JsonNode::isObject).toList();
  }

  private List<List<JsonNode>> eachWith(Collection<List<JsonNode>> places, List<JsonNode> others) {
    List<List<JsonNode>> all = new ArrayList<>(List.of(others));
    steps.spend(others.size());
    for (List<JsonNode> place : places) {
      steps.spend((long) place.size() + others.size());
      place.addAll(others);
      all.add(place);
    }
    return all;
  }
}
