package network.assay.oracle.inference.chat.grammar;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import network.assay.oracle.inference.workload.Fields;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Simplifies one object. If its schema names properties, no others are written. */
final class ObjectRules {
  private final Simplifier simplifier;
  private final Constraints schema;
  private final Set<String> required;
  private final Set<String> names = new LinkedHashSet<>();

  ObjectRules(Simplifier simplifier, Constraints schema) {
    this.simplifier = simplifier;
    this.schema = schema;
    this.required = schema.required();
    schema.all("properties").forEach(properties -> names.addAll(properties.node().propertyNames()));
    names.addAll(required);
  }

  /** The objects that satisfy the schema and none of the rivals. */
  Optional<JsonNode> simplify(List<Constraints> rivals) {
    boolean declaresOthers =
        !schema.all("additionalProperties").isEmpty() || !schema.all("patternProperties").isEmpty();
    if (names.isEmpty()
        && rivals.isEmpty()
        && (declaresOthers || schema.all("properties").isEmpty())) {
      return entries();
    }
    return rivals.stream().allMatch(this::exclude) ? named() : Optional.empty();
  }

  private Optional<JsonNode> named() {
    ObjectNode object = Scalars.typed("object");
    ObjectNode properties = object.putObject("properties");
    for (String name : names) {
      if (!simplifier.strict || allowsName(name)) {
        simplifier
            .simplify(schemasOf(schema, name))
            .ifPresent(value -> properties.set(name, value));
      }
      if (required.contains(name) && !properties.has(name)) {
        if (simplifier.strict) {
          return Optional.empty();
        }
        properties.put(name, true);
      }
    }
    simplifier.cannotEnforce(
        schema.least("minProperties") > required.size() ? schema.all("minProperties") : List.of());
    simplifier.cannotEnforce(
        schema.most("maxProperties") < properties.size() ? schema.all("maxProperties") : List.of());
    required.forEach(object.putArray("required")::add);
    return Optional.of(object);
  }

  private boolean allowsName(String name) {
    Constraints rules = simplifier.resolve(schema.all("propertyNames"));
    simplifier.cannotEnforce(rules.about("logic"));
    JsonNode text = JsonNodeFactory.instance.stringNode(name);
    return rules.literals().map(values -> values.contains(text)).orElse(true)
        && simplifier.scalars.allows(rules, text);
  }

  private List<Fields> schemasOf(Constraints object, String name) {
    List<Fields> schemas = new ArrayList<>();
    for (Fields part : object.parts()) {
      int before = schemas.size();
      Fields patterns = part.get("patternProperties");
      object.steps().spend(2L + patterns.node().size() + name.length() / 16);
      for (String pattern : patterns.node().propertyNames()) {
        if (simplifier.scalars.matches(matching(patterns, pattern).get("pattern"), name)) {
          schemas.add(patterns.get(pattern));
        }
      }
      if (part.node().path("properties").has(name)) {
        schemas.add(part.get("properties").get(name));
      } else if (schemas.size() == before && part.node().hasNonNull("additionalProperties")) {
        schemas.add(part.get("additionalProperties"));
      }
    }
    return schemas;
  }

  /**
   * Makes the object differ from the rival, by leaving out or requiring a property. False if it
   * cannot differ.
   */
  private boolean exclude(Constraints rival) {
    Set<String> theirs = rival.required();
    if (!names.containsAll(theirs) || required.stream().anyMatch(name -> differs(rival, name))) {
      return true;
    }
    theirs.removeAll(required);
    if (!theirs.isEmpty()) {
      return names.remove(theirs.iterator().next());
    }
    Optional<String> telling = names.stream().filter(name -> differs(rival, name)).findFirst();
    telling.ifPresent(required::add);
    boolean onlyRequires =
        rival.about("object").size() == rival.all("required").size()
            && rival.about("logic").isEmpty();
    if (telling.isEmpty() && !onlyRequires) {
      simplifier.cannotEnforce(rival.parts());
    }
    return telling.isPresent();
  }

  private boolean differs(Constraints rival, String name) {
    Constraints both =
        simplifier.resolve(schemasOf(schema, name)).and(simplifier.resolve(schemasOf(rival, name)));
    return both.types().isEmpty() || both.literals().filter(Set::isEmpty).isPresent();
  }

  private Optional<JsonNode> entries() {
    List<Fields> keys = new ArrayList<>(schema.all("propertyNames"));
    List<Fields> values = new ArrayList<>();
    keys.add(new Fields(Scalars.typed("string"), ""));
    for (Fields part : schema.parts()) {
      Fields patterns = part.get("patternProperties");
      if (patterns.node().size() > 1) {
        throw SchemaGrammar.unenforced(patterns);
      }
      for (String pattern : patterns.node().propertyNames()) {
        keys.add(matching(patterns, pattern));
        values.add(patterns.get(pattern));
      }
      Stream.of("additionalProperties", "unevaluatedProperties")
          .map(part::get)
          .filter(rest -> patterns.node().isEmpty() && !rest.isAbsent())
          .findFirst()
          .ifPresent(values::add);
    }
    // A name may repeat, so only the first entry is certain to count.
    int min = schema.least("minProperties");
    int max = simplifier.count(schema.most("maxProperties"));
    simplifier.cannotEnforce(min > 1 ? schema.all("minProperties") : List.of());
    Optional<JsonNode> key =
        simplifier.strict ? simplifier.simplify(keys) : Optional.of(Scalars.typed("string"));
    Optional<JsonNode> value = simplifier.simplify(values);
    return key.isEmpty() || value.isEmpty() || max == 0
        ? named()
        : Optional.of(
            new Extension.Entries(key.get(), value.get(), Math.min(min, 1), max).toSchema());
  }

  private static Fields matching(Fields patterns, String pattern) {
    return new Fields(Scalars.typed("string").put("pattern", pattern), patterns.path());
  }
}
