package network.assay.oracle.models.chat;

import static network.assay.oracle.models.chat.TemplateValues.as;
import static network.assay.oracle.models.chat.TemplateValues.require;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.oracle.models.chat.TemplateExpressions.Expression;
import network.assay.oracle.models.chat.TemplateRun.Namespace;
import network.assay.oracle.models.chat.TemplateRun.Special;
import network.assay.oracle.models.chat.TemplateRun.Unsupported;

/** Parses a template's text and its tags {@code if}, {@code for} and {@code set}. */
final class TemplateStatements {
  private static final int SOURCE_CHARS_MAX = 64 * 1024;
  private static final int DEPTH_MAX = 40;
  private static final Pattern TAG_START = Pattern.compile("\\{[{%#]");
  private static final Pattern TAG_END =
      Pattern.compile(TemplateExpressions.STRING + "|(?<end>[%}]})", Pattern.DOTALL);
  private static final Pattern KEYWORD = Pattern.compile("\\s*+(\\w*+)(.*)", Pattern.DOTALL);
  private static final Pattern LOOP = Pattern.compile("\\s*+(\\w++)\\s++in\\s(.*)", Pattern.DOTALL);
  private static final Pattern ASSIGNMENT =
      Pattern.compile("\\s*+(\\w++)(?:\\.(\\w++))?\\s*+=(.*)", Pattern.DOTALL);
  private static final Set<String> BLOCK_ENDS = Set.of("elif", "else", "endif", "endfor");
  private static final String TEXT = "<text>";
  private static final String OUTPUT = "<output>";

  private static final Statement UNSUPPORTED =
      _ -> {
        throw new Unsupported();
      };

  /** Throws {@link Unsupported} where it has no certain effect. */
  interface Statement {
    void execute(TemplateRun run);
  }

  private record Tag(String keyword, String rest) {}

  private final Deque<Tag> tags = new ArrayDeque<>();
  private int branches;

  private TemplateStatements() {}

  /** A template that cannot be parsed fails when it is executed. */
  static Statement parse(String source) {
    TemplateStatements parser = new TemplateStatements();
    try {
      require(source.length() <= SOURCE_CHARS_MAX);
      parser.split(source.endsWith("\n") ? source.substring(0, source.length() - 1) : source);
      Statement all = parser.block(0);
      return parser.tags.isEmpty() ? all : UNSUPPORTED;
    } catch (Unsupported _) {
      return UNSUPPORTED;
    }
  }

  /** Removes white space as Jinja does with {@code trim_blocks} and {@code lstrip_blocks}. */
  private void split(String source) {
    Matcher start = TAG_START.matcher(source);
    int at = 0;
    while (start.find(at)) {
      char kind = source.charAt(start.start() + 1);
      int end = tagEnd(source, start.end(), kind);
      String inner = source.substring(start.end(), end);
      String text = source.substring(at, start.start());
      if (inner.startsWith("-")) {
        text = text.stripTrailing();
      } else if (kind != '{') {
        text = withoutIndent(text, at == 0 || source.charAt(at - 1) == '\n');
      }
      tags.add(new Tag(TEXT, text));
      addTag(kind, inner.replaceAll("\\A-|-\\z", ""));
      at = end + 2;
      if (inner.endsWith("-")) {
        while (at < source.length() && Character.isWhitespace(source.charAt(at))) {
          at++;
        }
      } else if (kind != '{' && source.startsWith("\n", at)) {
        at++;
      }
    }
    tags.add(new Tag(TEXT, source.substring(at)));
  }

  private static String withoutIndent(String text, boolean startsLine) {
    int line = text.lastIndexOf('\n') + 1;
    return (line > 0 || startsLine) && text.substring(line).isBlank()
        ? text.substring(0, line)
        : text;
  }

  private static int tagEnd(String source, int from, char kind) {
    if (kind == '#') {
      require(source.indexOf("#}", from) >= 0);
      return source.indexOf("#}", from);
    }
    Matcher end = TAG_END.matcher(source).region(from, source.length());
    do {
      require(end.find());
    } while (!(kind == '{' ? "}}" : "%}").equals(end.group("end")));
    return end.start();
  }

  private void addTag(char kind, String inner) {
    Matcher statement = KEYWORD.matcher(inner);
    if (kind == '{') {
      tags.add(new Tag(OUTPUT, inner));
    } else if (kind == '%' && statement.matches()) {
      tags.add(new Tag(statement.group(1), statement.group(2)));
    }
  }

  private Statement block(int depth) {
    require(depth < DEPTH_MAX);
    List<Statement> statements = new ArrayList<>();
    while (!tags.isEmpty() && !BLOCK_ENDS.contains(tags.getFirst().keyword())) {
      Tag tag = tags.removeFirst();
      if (!tag.equals(new Tag(TEXT, ""))) {
        statements.add(statement(tag, depth));
      }
    }
    return run -> statements.forEach(statement -> statement.execute(run));
  }

  private Statement statement(Tag tag, int depth) {
    return switch (tag.keyword()) {
      case TEXT -> run -> run.write(tag.rest());
      case OUTPUT -> {
        Expression value = expression(tag.rest());
        yield run -> run.write(as(String.class, value.evaluate(run)));
      }
      case "if" -> condition(tag.rest(), depth + 1);
      case "for" -> loop(tag.rest(), depth + 1);
      case "set" -> assignment(tag.rest());
      case "macro" -> skipMacro(tag.rest());
      default -> UNSUPPORTED;
    };
  }

  private Statement condition(String source, int depth) {
    Expression test = expression(source);
    Statement then = block(depth);
    Tag end = nextTag();
    Statement otherwise =
        switch (end.keyword()) {
          case "elif" -> condition(end.rest(), depth + 1);
          case "else" -> blockUntil("endif", depth);
          case "endif" -> _ -> {};
          default -> throw new Unsupported();
        };
    int branch = branches++;
    return run ->
        (run.branch(branch, TemplateValues.isTrue(test.evaluate(run))) ? then : otherwise)
            .execute(run);
  }

  private Statement loop(String source, int depth) {
    Statement body = blockUntil("endfor", depth);
    Matcher head = LOOP.matcher(source);
    if (!head.matches()) {
      return UNSUPPORTED;
    }
    String name = head.group(1);
    // Here an "if" filters the items, which is unsupported.
    Expression items = expression(head.group(2).matches("(?s).*\\bif\\b.*") ? "" : head.group(2));
    int branch = branches++;
    return run -> {
      List<?> list = as(List.class, items.evaluate(run));
      run.enterLoop();
      for (int index = 0; run.branch(branch, index < list.size()); index++) {
        run.nextIteration();
        run.set(name, list.get(index));
        run.set("loop", loopState(index, list.size()));
        body.execute(run);
      }
      run.leaveLoop();
    };
  }

  private static Map<String, Object> loopState(long index, long length) {
    return Map.ofEntries(
        Map.entry("index0", index),
        Map.entry("index", index + 1),
        Map.entry("revindex0", length - index - 1),
        Map.entry("revindex", length - index),
        Map.entry("length", length),
        Map.entry("first", index == 0),
        Map.entry("last", index == length - 1),
        Map.entry("previtem", Special.UNKNOWN),
        Map.entry("nextitem", Special.UNKNOWN));
  }

  private Statement assignment(String source) {
    Matcher parts = ASSIGNMENT.matcher(source);
    if (!parts.matches()) {
      return UNSUPPORTED;
    }
    String name = parts.group(1);
    String field = parts.group(2);
    Expression expression = expression(parts.group(3));
    return run -> {
      Object value = run.counted(expression.evaluate(run));
      if (field == null) {
        run.set(name, value);
      } else {
        as(Namespace.class, run.get(name)).fields().put(field, value);
      }
    };
  }

  private Statement skipMacro(String signature) {
    for (Tag tag = nextTag(); !tag.keyword().equals("endmacro"); tag = nextTag()) {
      require(!tag.keyword().equals("macro"));
    }
    String name = signature.split("\\(", 2)[0].strip();
    return run -> run.set(name, Special.UNKNOWN);
  }

  private Statement blockUntil(String end, int depth) {
    Statement block = block(depth);
    require(nextTag().keyword().equals(end));
    return block;
  }

  private Tag nextTag() {
    require(!tags.isEmpty());
    return tags.removeFirst();
  }

  private Expression expression(String source) {
    return TemplateExpressions.parse(source, () -> branches++);
  }
}
