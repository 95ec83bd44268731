package network.assay.oracle.inference.chat.grammar;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.oracle.inference.workload.Fields;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;

/**
 * Bounds how many readings of an answer an engine must follow at once. llama.cpp keeps a stack for
 * each, and overlapping alternatives multiply at every level. The schema is one that {@link
 * SchemaGrammar} has accepted.
 */
final class Ambiguity {
  /** Leaves room for an enum of 1,000 values. */
  private static final int WIDTH_MAX = 1200;

  private static final int SCALAR_WIDTH = 16;
  private static final JsonNode ANY = BooleanNode.TRUE;

  /** An object has either named properties, or one schema for all values. */
  private record Members(
      Map<String, JsonNode> named, Set<String> required, Optional<JsonNode> others) {
    Optional<JsonNode> valueOf(String name) {
      return others.or(() -> Optional.ofNullable(named.get(name)));
    }
  }

  /** What some schemas allow at one position of the answer. */
  private static final class Readings {
    final List<Members> objects = new ArrayList<>();
    final List<List<JsonNode>> arrays = new ArrayList<>();
    final Set<String> strings = new HashSet<>();
    int width;
  }

  private final Fields document;
  private final Steps steps;
  private final IdentityHashMap<JsonNode, Integer> ids = new IdentityHashMap<>();
  private final IdentityHashMap<JsonNode, Readings> alone = new IdentityHashMap<>();
  private final Set<String> seen = new HashSet<>();
  private final Deque<List<JsonNode>> open = new ArrayDeque<>();

  private Ambiguity(Fields document, Steps steps) {
    this.document = document;
    this.steps = steps;
  }

  static void requireBounded(Fields document, Steps steps) {
    Ambiguity search = new Ambiguity(document, steps);
    search.visit(List.of(document.node()));
    while (!search.open.isEmpty()) {
      search.descend(search.read(search.open.remove()));
    }
  }

  private void visit(List<JsonNode> schemas) {
    steps.spend(1L + schemas.size());
    if (seen.add(
        schemas.stream()
            .map(schema -> ids.computeIfAbsent(schema, _ -> ids.size()))
            .sorted()
            .toList()
            .toString())) {
      open.add(schemas);
    }
  }

  private void descend(Readings readings) {
    int positions = readings.arrays.stream().mapToInt(List::size).max().orElse(0);
    IntStream.range(0, positions)
        .forEach(at ->
            visit(
                readings.arrays.stream()
                    .filter(items -> !items.isEmpty())
                    .map(items -> items.get(Math.min(at, items.size() - 1)))
                    .toList()));
    visit(readings.objects.stream().flatMap(object -> object.others.stream()).toList());
    for (Members object : readings.objects) {
      List<Members> rivals = new ArrayList<>(readings.objects);
      object.named.forEach((name, value) -> {
        steps.spend(rivals.size());
        visit(rivals.stream().flatMap(rival -> rival.valueOf(name).stream()).toList());
        if (rivals.size() > 1 && object.required.contains(name)) {
          rivals.removeIf(
              rival -> rival.valueOf(name).map(theirs -> areDisjoint(value, theirs)).orElse(true));
        }
      });
    }
  }

  /**
   * A discriminator, such as {@code "type": {"const": "sum"}}, ends the other readings of its
   * object.
   */
  private boolean areDisjoint(JsonNode one, JsonNode other) {
    Readings ours = alone.computeIfAbsent(one, _ -> read(List.of(one)));
    Readings theirs = alone.computeIfAbsent(other, _ -> read(List.of(other)));
    steps.spend(theirs.strings.size());
    return ours.width == ours.strings.size()
        && theirs.width == theirs.strings.size()
        && Collections.disjoint(ours.strings, theirs.strings);
  }

  private Readings read(List<JsonNode> schemas) {
    Readings readings = new Readings();
    for (Deque<JsonNode> pending = new ArrayDeque<>(schemas); !pending.isEmpty(); ) {
      int before = readings.width;
      add(pending.remove(), readings, pending);
      steps.spend(2L + (readings.width - before) / 4);
      if (readings.width + pending.size() > WIDTH_MAX) {
        throw RequestRefused.tooCostly(
            document.path(),
            "\""
                + document.path()
                + "\" is too ambiguous: an engine would follow more than "
                + WIDTH_MAX
                + " alternatives at once. Give the options of each anyOf different types, or a first property with different constants.");
      }
    }
    return readings;
  }

  private void add(JsonNode schema, Readings readings, Deque<JsonNode> pending) {
    Extension extension = Extension.of(schema);
    Optional<JsonNode> options =
        Stream.of("anyOf", "oneOf", "allOf")
            .map(schema::path)
            .filter(each -> !each.isEmpty())
            .findFirst();
    if (extension != null) {
      addExtension(extension, readings, pending);
    } else if (schema.hasNonNull("$ref")) {
      String target = schema.path("$ref").asString();
      steps.spend(target.length() / 8);
      pending.add(document.node().at(target.substring(1)));
    } else if (schema.has("const") || schema.hasNonNull("enum")) {
      List<JsonNode> values =
          schema.has("const")
              ? List.of(schema.path("const"))
              : schema.path("enum").valueStream().toList();
      values.stream()
          .filter(JsonNode::isString)
          .map(JsonNode::asString)
          .forEach(readings.strings::add);
      readings.width += values.size();
    } else if (options.isPresent() && !schema.hasNonNull("properties")) {
      options.get().forEach(pending::add);
    } else if (schema.hasNonNull("type")) {
      JsonNode type = schema.path("type");
      (type.isArray() ? type.valueStream() : Stream.of(type))
          .forEach(each -> addTyped(schema, each.asString(), readings));
    } else if (schema.hasNonNull("properties")) {
      addTyped(schema, "object", readings);
    } else {
      List.of("object", "array", "string").forEach(type -> addTyped(ANY, type, readings));
    }
  }

  private static void addExtension(
      Extension extension, Readings readings, Deque<JsonNode> pending) {
    readings.width += 2;
    switch (extension) {
      case Extension.Scalar scalar -> readings.width += scalar.width();
      case Extension.Tuple tuple -> readings.arrays.add(tuple.items());
      case Extension.Entries entries -> {
        readings.objects.add(new Members(Map.of(), Set.of(), Optional.of(entries.value())));
        pending.add(entries.name());
      }
    }
  }

  private void addTyped(JsonNode schema, String type, Readings readings) {
    readings.width += 2;
    switch (type) {
      case "array" -> readings.arrays.add(List.of(orAny(schema.path("items"))));
      case "object" -> {
        Map<String, JsonNode> named = new LinkedHashMap<>();
        schema.path("properties").forEachEntry(named::put);
        List<String> required =
            schema.path("required").valueStream().map(JsonNode::asString).toList();
        required.forEach(name -> named.putIfAbsent(name, ANY));
        steps.spend((long) named.size() + required.size());
        Members members =
            new Members(
                named,
                new HashSet<>(required),
                Optional.of(orAny(schema.path("additionalProperties")))
                    .filter(_ -> named.isEmpty()));
        readings.objects.add(members);
        readings.width += named.size() - members.required.size();
      }
      default -> readings.width += SCALAR_WIDTH;
    }
  }

  private static JsonNode orAny(JsonNode schema) {
    return schema.isObject() ? schema : ANY;
  }
}
