package network.assay.oracle.inference.chat.grammar;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import network.assay.oracle.inference.workload.Fields;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Derives a grammar from a subset of JSON Schema. Rules versions 0 and 1 pass it the request's
 * schema, so what it allows must not change. Later versions pass it the result of {@link
 * Simplifier}.
 */
final class SchemaGrammar {
  private static final int DEPTH_MAX = 64;
  static final int ITEMS_MAX = 1000;
  private static final List<String> UNENFORCED =
      List.of(
          "pattern",
          "format",
          "multipleOf",
          "not",
          "if",
          "contains",
          "prefixItems",
          "patternProperties",
          "minProperties",
          "maxProperties",
          "dependentRequired",
          "dependentSchemas");
  private static final List<String> BOUNDS =
      List.of("minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum");

  private final Grammar grammar;
  private final Fields document;
  private final boolean strict;
  private final boolean simplified;
  private final Map<Extension.Scalar, String> scalars = new HashMap<>();
  private final Map<String, String> references = new HashMap<>();

  /** The references that each reference reaches before the answer has another character. */
  private final Map<String, Set<String>> leading = new HashMap<>();

  private int depth;

  SchemaGrammar(Grammar grammar, Fields document, boolean strict, boolean simplified) {
    this.simplified = simplified;
    this.grammar = grammar;
    this.document = document;
    this.strict = strict;
  }

  /** The name of the rule for the whole schema. */
  String root() {
    String rule = rule(document);
    // llama.cpp refuses left recursion. Whatever cannot be removed as a leaf is part of a cycle.
    while (!leading.isEmpty()) {
      Set<String> open = Set.copyOf(leading.keySet());
      if (!leading.values().removeIf(targets -> targets.stream().noneMatch(open::contains))) {
        throw document.refuse("has a $ref that leads only back to itself");
      }
    }
    return rule;
  }

  private String rule(Fields schema) {
    return grammar.rule(body(schema, new HashSet<>()));
  }

  private String body(Fields schema, Set<String> leadingReferences) {
    if (schema.node().isBoolean() && schema.node().asBoolean()) {
      return "value";
    }
    Extension extension = Extension.of(schema.node());
    if (extension != null) {
      return extended(extension);
    }
    if (!schema.node().isObject() || ++depth > (simplified ? 2 : 1) * DEPTH_MAX) {
      throw schema.refuse("must be a JSON schema of at most " + DEPTH_MAX + " levels");
    }
    UNENFORCED.forEach(keyword -> cannotEnforce(schema.get(keyword)));
    List<String> alternatives = alternatives(schema, leadingReferences);
    if (alternatives.isEmpty()) {
      throw schema.refuse("allows no value");
    }
    depth--;
    return String.join(" | ", alternatives);
  }

  private String extended(Extension extension) {
    Function<JsonNode, String> part = schema -> rule(new Fields(schema, document.path()));
    return switch (extension) {
      case Extension.Scalar scalar ->
          scalars.computeIfAbsent(scalar, _ -> grammar.rule(scalar.body().apply(grammar)));
      case Extension.Entries entries ->
          list(
              "{}",
              grammar.rule(part.apply(entries.name()) + " colon " + part.apply(entries.value())),
              new Count(entries.min(), entries.max()));
      case Extension.Tuple tuple -> {
        String rest = "\"]\"";
        for (int at = tuple.items().size() - 1; at >= 0; at--) {
          rest =
              grammar.rule(
                  (at == 0 ? "" : "comma ")
                      + part.apply(tuple.items().get(at))
                      + " "
                      + rest
                      + (at < tuple.min() ? "" : " | \"]\""));
        }
        yield "\"[\" " + rest;
      }
    };
  }

  private List<String> alternatives(Fields schema, Set<String> leadingReferences) {
    if (!schema.get("$ref").isAbsent()) {
      leadingReferences.add(schema.get("$ref").text());
      return List.of(reference(schema.get("$ref")));
    }
    if (schema.node().has("const")) {
      return List.of(constant(schema.get("const").node()));
    }
    if (!schema.get("enum").isAbsent()) {
      return items(schema.get("enum")).stream().map(value -> constant(value.node())).toList();
    }
    for (String keyword : List.of("anyOf", "oneOf", "allOf")) {
      List<Fields> options = items(schema.get(keyword));
      if (keyword.equals("allOf") && options.size() > 1) {
        throw schema.get(keyword).refuse("is supported only with a single schema");
      }
      if (!options.isEmpty() && schema.get("properties").isAbsent()) {
        return options.stream().map(one -> grammar.rule(body(one, leadingReferences))).toList();
      }
      cannotEnforce(schema.get(keyword));
    }
    Fields type = schema.get("type");
    if (type.isAbsent()) {
      return List.of(schema.get("properties").isAbsent() ? "value" : object(schema));
    }
    List<Fields> types = type.node().isArray() ? items(type) : List.of(type);
    return types.stream().map(one -> typed(schema, one)).toList();
  }

  private String reference(Fields reference) {
    String target = reference.text();
    String known = references.get(target);
    if (known != null) {
      return known;
    }
    boolean local = target.equals("#") || target.startsWith("#/");
    if (!local || document.node().at(target.substring(1)).isMissingNode()) {
      throw reference.refuse("must point into the same schema");
    }
    String name = grammar.rule("");
    Set<String> targets = new HashSet<>();
    references.put(target, name);
    leading.put(target, targets);
    String path = document.path() + target.substring(1).replace('/', '.');
    grammar.redefine(
        name, body(new Fields(document.node().at(target.substring(1)), path), targets));
    return name;
  }

  private String typed(Fields schema, Fields type) {
    return switch (type.text()) {
      case "object" -> object(schema);
      case "array" -> array(schema);
      case "string" -> string(schema);
      case "integer" -> integer(schema);
      case "number" -> {
        BOUNDS.forEach(keyword -> cannotEnforce(schema.get(keyword)));
        yield "number";
      }
      case "boolean", "null" -> type.text();
      default -> throw type.refuse("is not a JSON type");
    };
  }

  /** Properties come in the schema's order, and no others are written. */
  private String object(Fields schema) {
    Fields properties = schema.get("properties");
    Set<String> required = new HashSet<>();
    List<String> names = new ArrayList<>(properties.node().propertyNames());
    for (Fields name :
        schema.get("required").items(simplified ? Constraints.ITEMS_MAX : ITEMS_MAX)) {
      if (required.add(name.text()) && !properties.node().has(name.text())) {
        names.add(name.text());
      }
    }
    if (names.isEmpty()) {
      return map(schema.get("additionalProperties"), properties.isAbsent());
    }
    // From the last property backwards: the rest of the object with and without a leading comma.
    String first = "\"}\"";
    String later = first;
    for (String name : names.reversed()) {
      String value = properties.get(name).isAbsent() ? "value" : rule(properties.get(name));
      String key = constant(JsonNodeFactory.instance.stringNode(name));
      String member = key + " colon " + value + " " + later;
      first = grammar.rule(member + (required.contains(name) ? "" : " | " + first));
      later = grammar.rule("comma " + member + (required.contains(name) ? "" : " | " + later));
    }
    return "\"{\" " + first;
  }

  private String map(Fields values, boolean openByDefault) {
    if (values.node().isObject()) {
      String member = grammar.rule("string colon " + rule(values));
      return "\"{\" (" + member + " (comma " + member + ")*)? \"}\"";
    }
    return values.flag(openByDefault) ? "object" : "\"{}\"";
  }

  private String array(Fields schema) {
    if (schema.get("uniqueItems").flag(false)) {
      cannotEnforce(schema.get("uniqueItems"));
    }
    Fields items = schema.get("items");
    boolean uniform = items.node().isObject();
    if (!uniform) {
      cannotEnforce(items);
    }
    String item = uniform ? rule(items) : "value";
    return list("[]", item, count(schema.get("minItems"), schema.get("maxItems")));
  }

  private String list(String brackets, String item, Count count) {
    if (count.max() == 0) {
      return Grammar.literal(brackets);
    }
    Count rest = count.withoutFirst();
    return "\"%s\" (%s %s)%s \"%s\""
        .formatted(
            brackets.charAt(0),
            item,
            grammar.repeat(grammar.rule("comma " + item), rest.min(), rest.max()),
            count.min() == 0 ? "?" : "",
            brackets.charAt(1));
  }

  private String string(Fields schema) {
    String quote = Grammar.literal("\"");
    Count length = count(schema.get("minLength"), schema.get("maxLength"));
    return quote + " " + grammar.repeat("character", length.min(), length.max()) + quote;
  }

  private static String integer(Fields schema) {
    double limit = (double) IntegerRange.MAGNITUDE_MAX;
    double min =
        Math.max(
            Math.ceil(bound(schema.get("minimum"), -limit)),
            Math.floor(bound(schema.get("exclusiveMinimum"), -limit - 1)) + 1);
    double max =
        Math.min(
            Math.floor(bound(schema.get("maximum"), limit)),
            Math.ceil(bound(schema.get("exclusiveMaximum"), limit + 1)) - 1);
    min = Math.max(min, -limit);
    max = Math.min(max, limit);
    if (min > max) {
      throw schema.refuse("allows no integer of at most 15 digits");
    }
    return IntegerRange.between((long) min, (long) max);
  }

  private static double bound(Fields bound, double fallback) {
    if (!bound.isAbsent() && !bound.node().isNumber()) {
      throw bound.refuse("must be a number");
    }
    return bound.isAbsent() ? fallback : bound.node().numberValue().doubleValue();
  }

  /** A number of repetitions; above {@link #ITEMS_MAX} there is no upper bound. */
  private record Count(long min, long max) {
    Count withoutFirst() {
      return new Count(Math.max(0, min - 1), max > ITEMS_MAX ? max : max - 1);
    }
  }

  private Count count(Fields least, Fields most) {
    long min = least.isAbsent() ? 0 : least.integer(0, ITEMS_MAX);
    long max = most.isAbsent() ? Long.MAX_VALUE : most.integer(min, Long.MAX_VALUE);
    if (max > ITEMS_MAX) {
      cannotEnforce(most);
    }
    return new Count(min, max);
  }

  private void cannotEnforce(Fields constraint) {
    if (strict && !constraint.isAbsent()) {
      throw unenforced(constraint);
    }
  }

  static RequestRefused unenforced(Fields constraint) {
    return constraint.refuse("cannot be enforced. Remove it, or set \"strict\" to false");
  }

  private static String constant(JsonNode value) {
    return Grammar.literal(value.toString());
  }

  private static List<Fields> items(Fields array) {
    return array.items(ITEMS_MAX);
  }
}
