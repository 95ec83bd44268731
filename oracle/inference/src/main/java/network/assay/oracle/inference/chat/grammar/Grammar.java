package network.assay.oracle.inference.chat.grammar;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Supplier;
import network.assay.oracle.inference.workload.RequestRefused;

/** Collects the rules of a grammar in llama.cpp's notation, GBNF. */
public final class Grammar {
  private static final int BASIC_RULES_MAX = 10_000;

  /** Bounds the time in which an engine loads the schemas' rules. The unit is a character. */
  private static final long SIZE_MAX = 1_500_000;

  private static final int RULE_SIZE = 15;
  private static final String ROOT = "root ::= ";

  // JSON on one line with bounded numbers, so that a weak model cannot run on in white space.
  private static final String JSON_RULES =
      """
      value ::= object | array | string | number | boolean | null
      object ::= "{" (member (comma member)*)? "}"
      member ::= string colon value
      array ::= "[" (value (comma value)*)? "]"
      string ::= "\\"" character* "\\""
      character ::= [^"\\\\\\x00-\\x1F] | "\\\\" (["\\\\/bfnrt] | "u" [0-9a-fA-F]{4})
      number ::= integer ("." [0-9]{1,15})? ([eE] [-+]? [0-9]{1,2})?
      integer ::= "-"? ("0" | [1-9] [0-9]{0,14})
      boolean ::= "true" | "false"
      null ::= "null"
      comma ::= "," " "?
      colon ::= ":" " "?
      """;

  private final List<String> bodies = new ArrayList<>();

  private final boolean extended;
  private final Steps size = new Steps("JSON schemas", SIZE_MAX);
  private boolean metered;

  /** Creates an empty grammar, with or without the additions of rules version 2. */
  public Grammar(boolean extended) {
    this.extended = extended;
  }

  public boolean isExtended() {
    return extended;
  }

  /** Adds a rule and returns its name. */
  public String rule(String body) {
    if (!extended && bodies.size() == BASIC_RULES_MAX) {
      throw RequestRefused.invalid("", "The JSON schemas of this request are too large.");
    }
    grow((long) RULE_SIZE + body.length());
    bodies.add(body);
    return "r" + (bodies.size() - 1);
  }

  /** Replaces the body of a rule, whose name was needed first for a recursive reference. */
  void redefine(String name, String body) {
    grow(body.length());
    bodies.set(Integer.parseInt(name.substring(1)), body);
  }

  /** A rule from {@code min} to {@code max} times. An engine makes a rule of each repetition. */
  String repeat(String rule, long min, long max) {
    boolean unbounded = max > SchemaGrammar.ITEMS_MAX;
    grow(RULE_SIZE * (unbounded ? min : max));
    return max == 0 ? "" : rule + "{" + min + "," + (unbounded ? "" : max) + "} ";
  }

  private void grow(long units) {
    if (metered) {
      size.spend(units);
    }
  }

  /** Adds the rules of a schema, or none if it is refused. */
  String allOrNothing(Supplier<String> schema) {
    int before = bodies.size();
    metered = true;
    try {
      return schema.get();
    } catch (RequestRefused refused) {
      bodies.subList(before, bodies.size()).clear();
      throw refused;
    } finally {
      metered = false;
    }
  }

  /**
   * Rules for free text that may end anywhere. After the first occurrence of the marker, {@code
   * then} follows. The marker's first character must not recur in it.
   *
   * @param name of the first rule
   */
  public static String textUntil(String name, String marker, String then) {
    String first = inClass(marker.charAt(0));
    StringBuilder rules =
        new StringBuilder("%1$s ::= [^%2$s]* ([%2$s] %1$s1)?\n".formatted(name, first));
    for (int at = 1; at < marker.length(); at++) {
      rules.append(
          "%1$s%2$s ::= ([%3$s] %1$s1 | [%4$s] %1$s%5$s | [^%3$s%4$s] %1$s)?\n"
              .formatted(name, at, first, inClass(marker.charAt(at)), at + 1));
    }
    return rules + name + marker.length() + " ::= " + then + "\n";
  }

  /** A grammar that starts with a reasoning trace up to this marker. */
  public static String afterTrace(String grammar, String end) {
    return ROOT
        + "trace\n"
        + textUntil("trace", end, "[\\n]{0,2} answer")
        + "answer ::= "
        + grammar.substring(ROOT.length());
  }

  public String withRoot(String body) {
    StringBuilder text = new StringBuilder(ROOT).append(body).append('\n');
    for (int i = 0; i < bodies.size(); i++) {
      text.append('r').append(i).append(" ::= ").append(bodies.get(i)).append('\n');
    }
    // An escaped surrogate is not a character, so it would break length limits.
    String escape = "([0-9a-cA-Ce-fE-F] [0-9a-fA-F] | [dD] [0-7]) [0-9a-fA-F]{2}";
    return text.append(extended ? JSON_RULES.replace("[0-9a-fA-F]{4}", escape) : JSON_RULES)
        .toString();
  }

  /** A character as it is written between square brackets. */
  static String inClass(int point) {
    return point <= 'z' && Character.isLetterOrDigit(point)
        ? Character.toString(point)
        : escaped(point);
  }

  private static String escaped(int point) {
    return point > Character.MAX_VALUE
        ? "\\U" + HexFormat.of().toHexDigits(point)
        : "\\u" + HexFormat.of().toHexDigits((char) point);
  }

  public static String literal(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    text.codePoints()
        .forEach(point -> {
          boolean plain = point >= ' ' && point <= '~' && point != '"' && point != '\\';
          quoted.append(plain ? Character.toString(point) : escaped(point));
        });
    return quoted.append('"').toString();
  }
}
