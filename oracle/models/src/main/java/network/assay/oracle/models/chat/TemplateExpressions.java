package network.assay.oracle.models.chat;

import static network.assay.oracle.models.chat.TemplateValues.isTrue;
import static network.assay.oracle.models.chat.TemplateValues.require;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import network.assay.oracle.models.chat.TemplateRun.Namespace;
import network.assay.oracle.models.chat.TemplateRun.Special;
import network.assay.oracle.models.chat.TemplateRun.Unsupported;

/** Parses one expression of a template, by recursive descent. */
final class TemplateExpressions {
  static final String STRING = "'(?:[^'\\\\]++|\\\\.)*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"";
  private static final Pattern TOKEN =
      Pattern.compile(STRING + "|\\w++|[=!<>]=|\\S", Pattern.DOTALL);
  private static final Pattern ESCAPE = Pattern.compile("\\\\(.)", Pattern.DOTALL);
  private static final Set<String> COMPARISONS = Set.of("==", "!=", "<", ">", "<=", ">=", "in");

  /** Bounds the depth of recursion. */
  private static final int TOKENS_MAX = 128;

  /** Throws {@link Unsupported} where it has no certain value. */
  interface Expression {
    Object evaluate(TemplateRun run);
  }

  private final List<String> tokens;
  private final IntSupplier branchNumbers;
  private int at;

  private TemplateExpressions(String source, IntSupplier branchNumbers) {
    this.tokens = TOKEN.matcher(source).results().map(MatchResult::group).toList();
    this.branchNumbers = branchNumbers;
  }

  /** Unknown syntax fails only when it is evaluated, because most of it concerns tools. */
  static Expression parse(String source, IntSupplier branchNumbers) {
    TemplateExpressions parser = new TemplateExpressions(source, branchNumbers);
    try {
      require(parser.tokens.size() <= TOKENS_MAX);
      Expression expression = parser.conditional();
      require(parser.at == parser.tokens.size());
      return expression;
    } catch (Unsupported unsupported) {
      return _ -> {
        throw unsupported;
      };
    }
  }

  private Expression conditional() {
    Expression value = logical("or", () -> logical("and", this::negation));
    if (!accept("if")) {
      return value;
    }
    Expression condition = logical("or", () -> logical("and", this::negation));
    require(accept("else"));
    Expression otherwise = conditional();
    int branch = branchNumbers.getAsInt();
    return run ->
        (run.branch(branch, isTrue(condition.evaluate(run))) ? value : otherwise).evaluate(run);
  }

  private Expression logical(String operator, Supplier<Expression> operand) {
    Expression left = operand.get();
    if (!accept(operator)) {
      return left;
    }
    Expression right = logical(operator, operand);
    boolean decides = operator.equals("or");
    int branch = branchNumbers.getAsInt();
    return run -> {
      Object first = left.evaluate(run);
      return run.branch(branch, isTrue(first)) == decides ? first : right.evaluate(run);
    };
  }

  private Expression negation() {
    if (accept("not")) {
      Expression operand = negation();
      return run -> !isTrue(operand.evaluate(run));
    }
    Expression left = sum();
    if (accept("not")) {
      require(accept("in"));
      return binary(left, "not in", sum());
    }
    return COMPARISONS.contains(peek()) ? binary(left, next(), sum()) : left;
  }

  private Expression sum() {
    Expression sum = remainder();
    while (peek().equals("+") || peek().equals("-") || peek().equals("~")) {
      sum = binary(sum, next(), remainder());
    }
    return sum;
  }

  private Expression remainder() {
    Expression left = test();
    return accept("%") ? binary(left, "%", test()) : left;
  }

  private static Expression binary(Expression left, String operator, Expression right) {
    return run ->
        TemplateValues.binary(
            operator, run.counted(left.evaluate(run)), run.counted(right.evaluate(run)));
  }

  private Expression test() {
    Expression operand = filtered(postfix(primary()));
    if (!accept("is")) {
      return operand;
    }
    boolean negated = accept("not");
    String name = next();
    return run -> TemplateValues.test(name, operand.evaluate(run)) != negated;
  }

  private Expression filtered(Expression operand) {
    if (!accept("|")) {
      return operand;
    }
    String name = next();
    return filtered(run -> TemplateValues.filter(name, run.counted(operand.evaluate(run))));
  }

  private Expression postfix(Expression owner) {
    if (accept("[")) {
      return postfix(subscript(owner));
    } else if (!accept(".")) {
      return owner;
    }
    String name = next();
    if (!accept("(")) {
      return postfix(run -> TemplateValues.member(owner.evaluate(run), name));
    }
    List<Expression> arguments = items(")");
    return postfix(run ->
        TemplateValues.method(name, run.counted(owner.evaluate(run)), evaluate(arguments, run)));
  }

  private Expression subscript(Expression owner) {
    boolean hasIndex = !peek().equals("]");
    Expression from = bound();
    if (hasIndex && accept("]")) {
      return run -> TemplateValues.member(owner.evaluate(run), from.evaluate(run));
    }
    require(accept(":"));
    Expression to = bound();
    Expression step = accept(":") ? bound() : _ -> Special.NONE;
    require(accept("]"));
    return run ->
        TemplateValues.slice(
            owner.evaluate(run), from.evaluate(run), to.evaluate(run), step.evaluate(run));
  }

  private Expression bound() {
    return peek().equals(":") || peek().equals("]") ? _ -> Special.NONE : conditional();
  }

  private Expression primary() {
    if (accept("(")) {
      Expression inner = conditional();
      require(accept(")"));
      return inner;
    } else if (accept("[")) {
      List<Expression> items = items("]");
      return run -> evaluate(items, run);
    } else if (accept("namespace")) {
      return namespace();
    }
    String token = accept("-") ? "-" + next() : next();
    if (token.matches("[A-Za-z_]\\w*") && !token.matches("[Tt]rue|[Ff]alse|[Nn]one")) {
      return run -> run.get(token);
    }
    Object value = literal(token);
    return _ -> value;
  }

  private static Object literal(String token) {
    if (token.matches("-?\\d{1,9}")) {
      return Long.valueOf(token);
    } else if (token.length() > 1 && (token.startsWith("'") || token.startsWith("\""))) {
      return ESCAPE
          .matcher(token.substring(1, token.length() - 1))
          .replaceAll(escape -> replacement(escape.group(1)));
    }
    return switch (token.toLowerCase(Locale.ROOT)) {
      case "true" -> true;
      case "false" -> false;
      case "none" -> Special.NONE;
      default -> throw new Unsupported();
    };
  }

  private static String replacement(String escaped) {
    return switch (escaped) {
      case "n" -> "\n";
      case "t" -> "\t";
      case "'", "\"" -> escaped;
      default -> throw new Unsupported();
    };
  }

  private Expression namespace() {
    Map<String, Expression> fields = new LinkedHashMap<>();
    require(accept("("));
    while (!accept(")")) {
      require(fields.isEmpty() || accept(","));
      String name = next();
      require(accept("=") && fields.put(name, conditional()) == null);
    }
    return run -> {
      Map<String, Object> values = new HashMap<>();
      fields.forEach((name, value) -> values.put(name, run.counted(value.evaluate(run))));
      return new Namespace(values);
    };
  }

  private List<Expression> items(String end) {
    List<Expression> items = new ArrayList<>();
    while (!accept(end)) {
      require(items.isEmpty() || accept(","));
      items.add(conditional());
    }
    return items;
  }

  private static List<Object> evaluate(List<Expression> items, TemplateRun run) {
    return items.stream().map(item -> run.counted(item.evaluate(run))).toList();
  }

  private String peek() {
    return at < tokens.size() ? tokens.get(at) : "";
  }

  private String next() {
    require(at < tokens.size());
    return tokens.get(at++);
  }

  private boolean accept(String token) {
    boolean matches = peek().equals(token);
    at += matches ? 1 : 0;
    return matches;
  }
}
