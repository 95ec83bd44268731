package network.assay.oracle.inference.chat.grammar;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.oracle.inference.workload.Fields;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Rewrites a JSON schema into the subset that {@link SchemaGrammar} enforces. With {@code strict},
 * every value of the result is valid, or the schema is refused. Without it, a constraint that
 * cannot be enforced is dropped. An empty result means that no value fits.
 */
final class Simplifier {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final Optional<JsonNode> ANY = Optional.of(BooleanNode.TRUE);

  final Scalars scalars;
  final boolean strict;
  private final Fields document;
  private final Steps steps;
  private final ArrayNode definitions = NODES.arrayNode();
  private final IdentityHashMap<JsonNode, Integer> ids = new IdentityHashMap<>();
  private final Map<String, Optional<JsonNode>> known = new HashMap<>();
  private final Set<String> reused = new HashSet<>();
  private int depth;

  /** One way to satisfy a keyword such as {@code oneOf}. */
  private record Branch(List<Fields> holds, List<Fields> fails) {}

  Simplifier(Fields document, boolean strict, Scalars scalars, Steps steps) {
    this.document = document;
    this.strict = strict;
    this.scalars = scalars;
    this.steps = steps;
  }

  Fields run() {
    ObjectNode root = NODES.objectNode().set("definitions", definitions);
    root.putArray("anyOf")
        .add(simplify(List.of(document)).orElseThrow(() -> document.refuse("allows no value")));
    return new Fields(root, document.path());
  }

  Constraints resolve(List<Fields> schemas) {
    return Constraints.of(schemas, document, steps);
  }

  /** The values that satisfy all these schemas. */
  Optional<JsonNode> simplify(List<Fields> schemas) {
    return attempt(() -> define(resolve(schemas)), ANY);
  }

  private Optional<JsonNode> define(Constraints schema) {
    String key =
        schema.parts().stream()
            .map(part -> ids.computeIfAbsent(part.node(), _ -> ids.size()))
            .toList()
            .toString();
    if (known.containsKey(key)) {
      reused.add(key);
      return known.get(key);
    }
    int index = definitions.add(true).size() - 1;
    Optional<JsonNode> reference =
        Optional.of(NODES.objectNode().put("$ref", "#/definitions/" + index));
    known.put(key, reference);
    List<JsonNode> options = new ArrayList<>();
    expand(schema, List.of(), choices(schema), options);
    if (options.isEmpty()) {
      if (reused.contains(key)) {
        cannotEnforce(schema.parts());
      }
      known.put(key, Optional.empty());
      return Optional.empty();
    }
    definitions.set(
        index,
        options.size() == 1
            ? options.getFirst()
            : NODES.objectNode().set("anyOf", NODES.arrayNode().addAll(options)));
    return reference;
  }

  /** Adds the values of every combination of the open choices. */
  private void expand(
      Constraints schema, List<Fields> fails, List<List<Branch>> open, List<JsonNode> options) {
    try {
      Constraints.requireDepth(++depth, document);
      steps.spend(1L + schema.parts().size() + fails.size() + open.size());
      if (open.isEmpty()) {
        options.addAll(
            values(schema, fails.stream().map(other -> resolve(List.of(other))).toList()));
        return;
      }
      for (Branch branch : open.getFirst()) {
        Constraints more = resolve(branch.holds);
        expand(
            schema.and(more),
            concat(fails, branch.fails),
            concat(open.subList(1, open.size()), choices(more)),
            options);
      }
    } finally {
      depth--;
    }
  }

  private List<List<Branch>> choices(Constraints schema) {
    List<List<Branch>> choices = new ArrayList<>();
    schema.all("anyOf").forEach(options -> choices.add(branches(options, false)));
    schema.all("oneOf").forEach(options -> choices.add(branches(options, strict)));
    if (strict) {
      schema
          .all("not")
          .forEach(other -> choices.add(List.of(new Branch(List.of(), List.of(other)))));
      for (String keyword :
          List.of(
              "if",
              "dependencies",
              "dependentRequired",
              "dependentSchemas",
              "$dynamicRef",
              "$recursiveRef")) {
        schema.all(keyword).forEach(use -> choices.addAll(conditions(keyword, use)));
      }
    }
    return choices;
  }

  /** A dependency holds if its property is absent, or if what it asks for holds. */
  private static List<List<Branch>> conditions(String keyword, Fields use) {
    if (!keyword.startsWith("depend")) {
      throw SchemaGrammar.unenforced(use);
    }
    return use.node().properties().stream()
        .map(dependency -> {
          ObjectNode absent = NODES.objectNode();
          absent.putObject("properties").put(dependency.getKey(), false);
          JsonNode asked =
              dependency.getValue().isArray()
                  ? NODES.objectNode().set("required", dependency.getValue())
                  : dependency.getValue();
          return Stream.of(absent, asked)
              .map(option -> new Branch(List.of(new Fields(option, use.path())), List.of()))
              .toList();
        })
        .toList();
  }

  private List<Branch> branches(Fields keyword, boolean exclusive) {
    List<Fields> options = keyword.items(SchemaGrammar.ITEMS_MAX);
    steps.spend(exclusive ? (long) options.size() * options.size() : 0);
    return IntStream.range(0, options.size())
        .mapToObj(i ->
            new Branch(
                List.of(options.get(i)),
                exclusive
                    ? concat(options.subList(0, i), options.subList(i + 1, options.size()))
                    : List.of()))
        .toList();
  }

  private List<JsonNode> values(Constraints schema, List<Constraints> fails) {
    Optional<Set<JsonNode>> literals = schema.literals();
    if (literals.isPresent()) {
      return literals(literals.get(), schema, fails);
    }
    List<String> types = schema.types();
    if (schema.all("type").isEmpty() && !types.isEmpty()) {
      List<String> implied = types.stream().filter(type -> !schema.about(type).isEmpty()).toList();
      if (!implied.isEmpty()) {
        types.retainAll(implied);
      } else if (fails.isEmpty()) {
        return List.of(BooleanNode.TRUE);
      }
    }
    return types.stream()
        .filter(type -> !(type.equals("integer") && types.contains("number")))
        .flatMap(type ->
            attempt(() -> typed(type, schema, fails), Optional.of(Scalars.typed(type))).stream())
        .toList();
  }

  private List<JsonNode> literals(
      Set<JsonNode> values, Constraints schema, List<Constraints> fails) {
    for (Constraints other : fails) {
      Optional<Set<JsonNode>> theirs = other.literals();
      values.removeIf(
          value -> theirs.map(set -> set.contains(value)).orElse(true) && allows(other, value));
    }
    values.removeIf(value -> strict && !allows(schema, value));
    if (!strict && values.size() > SchemaGrammar.ITEMS_MAX) {
      return List.of(BooleanNode.TRUE);
    }
    return values.isEmpty()
        ? List.of()
        : List.of(NODES.objectNode().set("enum", NODES.arrayNode().addAll(values)));
  }

  private boolean allows(Constraints schema, JsonNode value) {
    if (value.isContainer()) {
      cannotEnforce(schema.about(Scalars.typeOf(value)));
    }
    return scalars.allows(schema, value);
  }

  private Optional<JsonNode> typed(String type, Constraints schema, List<Constraints> fails) {
    List<Constraints> rivals = fails.stream().filter(other -> mayHave(other, type)).toList();
    if (type.equals("object")) {
      return new ObjectRules(this, schema).simplify(rivals);
    }
    rivals.forEach(
        other -> cannotEnforce(other.parts().isEmpty() ? List.of(document) : other.parts()));
    return switch (type) {
      case "array" -> array(schema);
      case "string" -> scalars.string(schema, strict);
      case "number", "integer" -> scalars.number(schema, type.equals("integer"));
      default -> Optional.of(Scalars.typed(type));
    };
  }

  private static boolean mayHave(Constraints schema, String type) {
    List<String> types = schema.types();
    schema
        .literals()
        .ifPresent(values -> types.retainAll(values.stream().map(Scalars::typeOf).toList()));
    return types.contains(type) || (type.equals("number") && types.contains("integer"));
  }

  private Optional<JsonNode> array(Constraints schema) {
    int min = schema.least("minItems");
    int max = count(schema.most("maxItems"));
    cannotEnforce(concat(schema.all("contains"), schema.all("unevaluatedItems")));
    cannotEnforce(
        schema.all("uniqueItems").stream()
            .filter(unique -> max > 1 && unique.flag(false))
            .toList());
    if (min > SchemaGrammar.ITEMS_MAX) {
      throw SchemaGrammar.unenforced(schema.all("minItems").getFirst());
    }
    int fixed =
        schema.parts().stream()
            .mapToInt(part -> prefix(part).length(Constraints.DEPTH_MAX))
            .max()
            .orElse(0);
    int positions = Math.min(max, fixed == 0 ? 1 : Math.max(fixed, min));
    List<JsonNode> items = new ArrayList<>();
    for (int at = 0; at < positions && items.size() == at; at++) {
      itemAt(schema, at).ifPresent(items::add);
    }
    if (fixed > 0 || items.isEmpty()) {
      return items.size() < min
          ? Optional.empty()
          : Optional.of(new Extension.Tuple(items, min).toSchema());
    }
    return min > max
        ? Optional.empty()
        : Optional.of(
            Scalars.typed("array")
                .put("minItems", min)
                .put("maxItems", max)
                .set("items", items.getFirst()));
  }

  /** A grammar cannot count further, so a strict limit is lowered. */
  int count(int most) {
    return strict && most != Terms.UNBOUNDED ? Math.min(most, SchemaGrammar.ITEMS_MAX) : most;
  }

  private static Fields prefix(Fields part) {
    return part.get(part.node().path("items").isArray() ? "items" : "prefixItems");
  }

  private Optional<JsonNode> itemAt(Constraints schema, int index) {
    steps.spend(schema.parts().size());
    return simplify(
        schema.parts().stream()
            .map(part ->
                index < prefix(part).node().size()
                    ? prefix(part).get(index)
                    : part.get(part.node().path("items").isArray() ? "additionalItems" : "items"))
            .filter(item -> !item.isAbsent())
            .toList());
  }

  void cannotEnforce(List<Fields> constraints) {
    if (strict && !constraints.isEmpty()) {
      throw SchemaGrammar.unenforced(constraints.getFirst());
    }
  }

  private Optional<JsonNode> attempt(Supplier<Optional<JsonNode>> exact, Optional<JsonNode> loose) {
    try {
      return exact.get();
    } catch (RequestRefused refused) {
      if (strict) {
        throw refused;
      }
      steps.spend(200);
      return loose;
    }
  }

  private static <T> List<T> concat(List<T> one, List<T> other) {
    return Stream.concat(one.stream(), other.stream()).toList();
  }
}
