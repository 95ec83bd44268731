package network.assay.oracle.inference.chat.grammar;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import network.assay.oracle.inference.chat.grammar.Terms.Term;
import network.assay.oracle.inference.workload.Fields;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Simplifies the strings and numbers of one request. An empty result means that no value fits. */
final class Scalars {
  private static final long STEPS_MAX = 1_500_000;

  /** Each character of a length limit multiplies the states of a pattern. */
  private static final int PATTERN_LENGTH_MAX = 255;

  private static final int BLOCK = SchemaGrammar.ITEMS_MAX;
  private static final String QUOTE = Grammar.literal("\"");

  private final Steps steps = new Steps("patterns and bounds", STEPS_MAX);
  private final Terms terms = new Terms(steps);
  private final Map<String, Term> patterns = new HashMap<>();
  private final Map<String, Term> formats = new HashMap<>();
  private final Map<Term, Optional<JsonNode>> strings = new HashMap<>();
  private final Map<Term, Optional<JsonNode>> numbers = new HashMap<>();

  Optional<JsonNode> string(Constraints schema, boolean strict) {
    int min = schema.least("minLength");
    int stated = schema.most("maxLength");
    Term content = content(schema);
    boolean plain = content.equals(terms.anything) && min < BLOCK;
    int longest = plain ? BLOCK : Math.max(min, PATTERN_LENGTH_MAX);
    int max = stated > BLOCK * BLOCK || (!strict && stated > longest) ? Terms.UNBOUNDED : stated;
    if (plain) {
      return min > max ? Optional.empty() : Optional.of(ofLength(min, max));
    }
    Term length =
        terms.repeat(
            terms.anyCharacter, min, max == Terms.UNBOUNDED ? max : Math.min(max, longest));
    return strings.computeIfAbsent(
        terms.and(List.of(content, length)), term -> compile(term, QUOTE));
  }

  /** Engines limit a repetition's count, so a long string is counted in blocks. */
  private static JsonNode ofLength(int min, int max) {
    ObjectNode simple = typed("string").put("minLength", min);
    if (max <= BLOCK || max == Terms.UNBOUNDED) {
      return simple.put("maxLength", max);
    }
    int blocks = max / BLOCK;
    return new Extension.Scalar(
            16,
            grammar -> {
              String block = grammar.rule(grammar.repeat("character", BLOCK, BLOCK));
              String middle =
                  blocks == 1
                      ? ""
                      : grammar.repeat(block, 1, blocks - 1)
                          + grammar.repeat("character", 0, BLOCK - 1)
                          + "| ";
              return QUOTE
                  + " ("
                  + grammar.repeat("character", min, BLOCK - 1)
                  + "| "
                  + middle
                  + grammar.repeat(block, blocks, blocks)
                  + grammar.repeat("character", 0, max % BLOCK)
                  + ") "
                  + QUOTE;
            })
        .toSchema();
  }

  Optional<JsonNode> number(Constraints schema, boolean integer) {
    NumberRules rules = NumberRules.of(schema);
    return rules.isFree(integer)
        ? Optional.of(new Extension.Scalar(8, _ -> integer ? "integer" : "number").toSchema())
        : numbers.computeIfAbsent(rules.term(terms, integer), term -> compile(term, ""));
  }

  /** Whether a value satisfies the type, and the keywords for strings and numbers. */
  boolean allows(Constraints schema, JsonNode value) {
    if (!schema.types().contains(typeOf(value))) {
      return false;
    }
    if (value.isString()) {
      int length = value.asString().codePointCount(0, value.asString().length());
      Term content = content(schema);
      return length >= schema.least("minLength")
          && length <= schema.most("maxLength")
          && (content.equals(terms.anything) || terms.matches(content, value.asString()));
    }
    return !value.isNumber() || NumberRules.of(schema).allows(value.numberValue().doubleValue());
  }

  boolean matches(Fields pattern, String text) {
    return terms.matches(pattern(pattern), text);
  }

  static String typeOf(JsonNode value) {
    return value.canConvertToExactIntegral()
        ? "integer"
        : value.getNodeType().name().toLowerCase(Locale.ROOT);
  }

  static ObjectNode typed(String type) {
    return JsonNodeFactory.instance.objectNode().put("type", type);
  }

  private Term content(Constraints schema) {
    List<Term> conditions =
        new ArrayList<>(schema.all("pattern").stream().map(this::pattern).toList());
    for (Fields format : schema.all("format")) {
      if (Formats.UNENFORCED.contains(format.text())) {
        throw SchemaGrammar.unenforced(format);
      }
      conditions.add(
          formats.computeIfAbsent(
              format.text(),
              name ->
                  Formats.pattern(name)
                      .map(text -> PatternParser.whole(terms, text))
                      .orElse(terms.anything)));
    }
    return terms.and(conditions);
  }

  private Term pattern(Fields pattern) {
    String text = pattern.text();
    steps.spend(text.length() / 16);
    return patterns.computeIfAbsent(text, _ -> PatternParser.search(terms, pattern));
  }

  private Optional<JsonNode> compile(Term term, String quote) {
    Automaton automaton = new Automaton(terms, term);
    return automaton.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Extension.Scalar(
                    automaton.width(),
                    grammar -> quote + " " + automaton.addTo(grammar) + " " + quote)
                .toSchema());
  }
}
