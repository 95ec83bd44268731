package network.assay.contracts.protocol.telemetry;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import network.assay.contracts.protocol.ProtocolException;
import tools.jackson.databind.JsonNode;

/** Reads one JSON object of a class file. Every refusal names the path of the member at fault. */
final class Members {
  private static final int EXPONENT_MAX = 18;

  private final JsonNode node;
  private final String path;
  private final Set<String> known = new LinkedHashSet<>();

  Members(JsonNode node, String path) {
    if (!node.isObject()) {
      throw malformed((path.isEmpty() ? "the class file" : path) + " as an object", node);
    }
    this.node = node;
    this.path = path.isEmpty() ? "" : path + ".";
  }

  static ProtocolException malformed(String want, Object got) {
    return new ProtocolException("MALFORMED_CLASS", want, Senml.excerpt(got));
  }

  ProtocolException refuse(String name, String want) {
    return malformed(path + name + " as " + want, node.has(name) ? node.get(name) : "nothing");
  }

  boolean has(String name) {
    known.add(name);
    return node.has(name);
  }

  String text(String name, String pattern, String want) {
    if (!has(name) || !node.get(name).isString() || !node.get(name).asString().matches(pattern)) {
      throw refuse(name, want);
    }
    return node.get(name).asString();
  }

  String oneOf(String name, List<String> choices) {
    if (!has(name) || !node.get(name).isString() || !choices.contains(node.get(name).asString())) {
      throw refuse(name, "one of " + choices);
    }
    return node.get(name).asString();
  }

  boolean flag(String name) {
    if (has(name) && !node.get(name).isBoolean()) {
      throw refuse(name, "true or false");
    }
    return node.has(name) && node.get(name).asBoolean();
  }

  BigDecimal number(String name) {
    if (!has(name) || !node.get(name).isNumber()) {
      throw refuse(name, "a number");
    }
    BigDecimal value = node.get(name).decimalValue();
    if (value.scale() < -EXPONENT_MAX || value.scale() > EXPONENT_MAX) {
      throw refuse(name, "a number with an exponent of at most " + EXPONENT_MAX);
    }
    return value;
  }

  int integer(String name, int min, int max) {
    if (!has(name) || !node.get(name).isInt()) {
      throw refuse(name, "an integer from " + min + " to " + max);
    }
    int value = node.get(name).intValue();
    if (value < min || value > max) {
      throw refuse(name, "an integer from " + min + " to " + max);
    }
    return value;
  }

  int integerOr(String name, int min, int max, int absent) {
    return has(name) ? integer(name, min, max) : absent;
  }

  Members object(String name) {
    known.add(name);
    return new Members(node.path(name), path + name);
  }

  List<Members> objects(String name, int sizeMax) {
    List<Members> objects = new ArrayList<>();
    for (JsonNode element : array(name, sizeMax)) {
      objects.add(new Members(element, path + name + "[" + objects.size() + "]"));
    }
    return objects;
  }

  List<String> texts(String name, int sizeMax) {
    List<String> texts = new ArrayList<>();
    for (JsonNode element : array(name, sizeMax)) {
      if (!element.isString()) {
        throw refuse(name, "a list of strings");
      }
      texts.add(element.asString());
    }
    return texts;
  }

  private JsonNode array(String name, int sizeMax) {
    if (has(name) && (!node.get(name).isArray() || node.get(name).size() > sizeMax)) {
      throw refuse(name, "a list of at most " + sizeMax + " entries");
    }
    return node.path(name);
  }

  /** Refuses members that nothing asked for, since a misspelt limit would silently not apply. */
  void end() {
    for (String name : node.propertyNames()) {
      if (!known.contains(name)) {
        throw malformed("only the members " + known, path + name);
      }
    }
  }
}
