package network.assay.oracle.inference.chat.grammar;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.oracle.inference.workload.Fields;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;

/** Schemas that a value must all satisfy, with {@code $ref} and {@code allOf} resolved. */
record Constraints(List<Fields> parts, Steps steps) {
  static final int DEPTH_MAX = 64;
  static final int ITEMS_MAX = 5000;
  private static final List<String> TYPES =
      List.of("object", "array", "string", "number", "integer", "boolean", "null");

  /** The keywords that constrain a value, by the type to which they apply. */
  private static final Map<String, List<String>> KEYWORDS =
      Map.of(
          "object",
              List.of(
                  "properties",
                  "required",
                  "additionalProperties",
                  "patternProperties",
                  "propertyNames",
                  "minProperties",
                  "maxProperties",
                  "unevaluatedProperties"),
          "array",
              List.of(
                  "items",
                  "prefixItems",
                  "minItems",
                  "maxItems",
                  "uniqueItems",
                  "contains",
                  "unevaluatedItems"),
          "string", List.of("pattern", "format", "minLength", "maxLength"),
          "number",
              List.of("minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf"),
          "any", List.of("type", "enum", "const"),
          "logic",
              List.of(
                  "anyOf",
                  "oneOf",
                  "not",
                  "if",
                  "dependencies",
                  "dependentRequired",
                  "dependentSchemas",
                  "$dynamicRef",
                  "$recursiveRef"));

  private static final Set<String> ALL_KEYWORDS =
      KEYWORDS.values().stream().flatMap(List::stream).collect(Collectors.toUnmodifiableSet());

  static Constraints of(List<Fields> schemas, Fields document, Steps steps) {
    Constraints all = new Constraints(new ArrayList<>(), steps);
    schemas.forEach(schema -> all.add(schema, document, 0));
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    all.parts.removeIf(part -> !seen.add(part.node()));
    return all;
  }

  private void add(Fields schema, Fields document, int depth) {
    steps.spend(5L + schema.node().size());
    requireDepth(depth, document);
    if (!schema.node().isObject() && !schema.node().isBoolean()) {
      throw schema.refuse("must be a JSON schema");
    }
    if (!schema.get("$ref").isAbsent()) {
      add(resolve(schema.get("$ref"), document), document, depth + 1);
    }
    for (Fields part : schema.get("allOf").items(ITEMS_MAX)) {
      add(part, document, depth + 1);
    }
    if (schema.node().equals(BooleanNode.FALSE)
        || !Collections.disjoint(ALL_KEYWORDS, schema.node().propertyNames())) {
      parts.add(schema);
    }
  }

  static void requireDepth(int depth, Fields document) {
    if (depth > DEPTH_MAX) {
      throw document.refuse(
          "has more than " + DEPTH_MAX + " levels, or a $ref that leads only back to itself");
    }
  }

  private Fields resolve(Fields reference, Fields document) {
    String target = reference.text();
    steps.spend(target.length() / 8);
    String pointer = target.substring(Math.min(1, target.length()));
    try {
      pointer = URLDecoder.decode(pointer.replace("+", "%2B"), UTF_8);
    } catch (IllegalArgumentException _) {
      // The name has a percent sign that is not an escape.
    }
    if (!(target.equals("#") || target.startsWith("#/"))
        || document.node().at(pointer).isMissingNode()) {
      throw reference.refuse("must point into the same schema");
    }
    return new Fields(document.node().at(pointer), document.path() + pointer.replace('/', '.'));
  }

  Constraints and(Constraints more) {
    return new Constraints(Stream.concat(parts.stream(), more.parts.stream()).toList(), steps);
  }

  /** Every use of a keyword. */
  List<Fields> all(String keyword) {
    List<Fields> found = new ArrayList<>();
    for (Fields part : parts) {
      JsonNode value = part.node().path(keyword);
      steps.spend(1L + value.size() + (value.isString() ? value.asString().length() / 32 : 0));
      if (part.node().hasNonNull(keyword)) {
        found.add(part.get(keyword));
      }
    }
    return found;
  }

  /** The keywords in use for one type, or for "logic". */
  List<Fields> about(String type) {
    return KEYWORDS.getOrDefault(type.equals("integer") ? "number" : type, List.of()).stream()
        .flatMap(keyword -> all(keyword).stream())
        .toList();
  }

  /** The allowed types. "number" comes with "integer". */
  List<String> types() {
    List<String> allowed =
        new ArrayList<>(
            parts.stream().anyMatch(part -> part.node().isBoolean()) ? List.of() : TYPES);
    for (Fields type : all("type")) {
      List<String> named =
          (type.node().isArray() ? type.items(TYPES.size()) : List.of(type))
              .stream().map(Fields::text).toList();
      if (!TYPES.containsAll(named)) {
        throw type.refuse("is not a JSON type");
      }
      allowed.removeIf(
          each -> !named.contains(each) && !(each.equals("integer") && named.contains("number")));
    }
    return allowed;
  }

  /** The values that {@code enum} and {@code const} leave, if either is used. */
  Optional<Set<JsonNode>> literals() {
    Stream<List<JsonNode>> constants =
        parts.stream()
            .filter(part -> part.node().has("const"))
            .map(part -> List.of(part.node().path("const")));
    return Stream.concat(
            constants, all("enum").stream().map(values -> values.node().valueStream().toList()))
        .map(this::distinct)
        .reduce((one, other) -> {
          one.retainAll(other);
          return one;
        });
  }

  /** Compares the values' text, because a consumer could choose values whose hash codes collide. */
  private Set<JsonNode> distinct(List<JsonNode> values) {
    values.forEach(value ->
        steps.spend(
            value.isString()
                ? 2 + value.asString().length() / 16
                : 8L * value.toString().length()));
    Set<JsonNode> set =
        new TreeSet<>(
            Comparator.comparing(JsonNode::isString)
                .thenComparing(value -> value.isString() ? value.asString() : value.toString()));
    set.addAll(values);
    return set;
  }

  /** Draft 3's {@code "required": true} names no property. */
  Set<String> required() {
    return all("required").stream()
        .filter(names -> !names.node().isBoolean())
        .flatMap(names -> names.items(ITEMS_MAX).stream())
        .map(this::name)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  private String name(Fields name) {
    String text = name.text();
    steps.spend(text.length() / 16);
    return text;
  }

  /** The highest lower bound on a length. */
  int least(String keyword) {
    return counts(keyword).max().orElse(0);
  }

  /** The lowest upper bound on a length. */
  int most(String keyword) {
    return counts(keyword).min().orElse(Terms.UNBOUNDED);
  }

  private IntStream counts(String keyword) {
    return all(keyword).stream().mapToInt(count -> (int) count.number(0, Double.MAX_VALUE, 0));
  }
}
