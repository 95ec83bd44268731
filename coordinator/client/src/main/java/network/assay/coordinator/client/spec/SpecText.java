package network.assay.coordinator.client.spec;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.text.SavedText;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLParser;
import tools.jackson.dataformat.yaml.YAMLReadFeature;

/**
 * Parses untrusted JSON or YAML, within size limits, into a tree that records each value's
 * position. Duplicate keys, anchors, aliases, tags and multiple documents are rejected, because
 * they allow expansion attacks or make the text ambiguous.
 */
public final class SpecText {
  public static final int BYTES_MAX = 64 * 1024;
  public static final int DEPTH_MAX = 12;
  public static final int VALUES_MAX = 4_096;

  private static final StreamReadConstraints BOUNDS =
      StreamReadConstraints.builder()
          .maxDocumentLength(BYTES_MAX)
          .maxNestingDepth(DEPTH_MAX)
          .maxStringLength(BYTES_MAX)
          .maxNameLength(256)
          .maxNumberLength(40)
          .build();
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  /** Fields whose numbers and booleans are read as strings, so that {@code 3.10} is not 3.1. */
  private static final Pattern TEXT_FIELDS =
      Pattern.compile(
          "/(env|command)/[^/]*|/(name|model|command)|/(in|out)puts/[0-9]+/(name|root)"
              + "|/resources/gpu/(computeCapabilityMin|models/[0-9]+)"
              + "|/services/[^/]*/(environment|env|command|args|entrypoint)(/[^/]*)?");

  /** Fields that may be null, because empty values are valid in Compose and Akash SDL files. */
  private static final Pattern NULLABLE_FIELDS =
      Pattern.compile("/(services|volumes|networks|profiles|x-[^/]*)(/.*)?");

  /** Matches code fences and non-breaking spaces from pasted text, which confuse the parsers. */
  private static final Pattern PASTED = Pattern.compile("(?m)^```|^ *\u00a0|:\u00a0");

  private static final Pattern YAML_PLACE = Pattern.compile(", line ([0-9]+), column ([0-9]+)");

  private final Map<String, TokenStreamLocation> places = new HashMap<>();
  private final JsonNode tree;
  private int values;

  /** Thrown if the text cannot be parsed, or exceeds a limit. */
  public static final class Unreadable extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final transient SpecProblem problem;

    Unreadable(int line, int column, String field, String message) {
      super(message);
      this.problem = new SpecProblem(line, column, field, message);
    }

    public SpecProblem problem() {
      return problem;
    }
  }

  private SpecText(TokenStreamFactory factory, String text) {
    try (JsonParser parser = factory.createParser(ObjectReadContext.empty(), text)) {
      if (parser.nextToken() == null) {
        throw new Unreadable(1, 1, "", "the specification is empty");
      }
      this.tree = value(parser, "");
      if (parser.nextToken() != null) {
        throw refused(parser, "", "the file must contain only one document");
      }
    } catch (JacksonException e) {
      throw syntaxError(e, text);
    }
  }

  /** Wraps a specification that was translated from another format, and has no source positions. */
  SpecText(JsonNode tree) {
    this.tree = tree;
  }

  /**
   * Converts a parser's exception into a short message with a position. A YAML parser's message has
   * a context line and then the problem, each followed by indented source lines.
   */
  private static Unreadable syntaxError(JacksonException e, String text) {
    Matcher pasted = PASTED.matcher(text);
    if (pasted.find()) {
      return new Unreadable(
          (int) text.substring(0, pasted.end()).lines().count(),
          1,
          "",
          pasted.group().endsWith("`")
              ? "a Markdown fence: remove the lines of backticks"
              : "a no-break space: replace it with an ordinary one");
    }
    TokenStreamLocation at = Objects.requireNonNullElse(e.getLocation(), TokenStreamLocation.NA);
    String message = e.getOriginalMessage();
    Optional<MatchResult> mark = YAML_PLACE.matcher(message).results().reduce((_, last) -> last);
    String problem =
        message
            .lines()
            .filter(line -> !line.isBlank() && !line.startsWith(" "))
            .reduce((first, last) -> mark.isPresent() ? last : first)
            .orElse("unreadable");
    return new Unreadable(
        Math.max(1, mark.map(found -> Integer.parseInt(found.group(1))).orElse(at.getLineNr())),
        Math.max(1, mark.map(found -> Integer.parseInt(found.group(2))).orElse(at.getColumnNr())),
        "",
        explained(problem));
  }

  private static String explained(String problem) {
    if (problem.contains("(TAB)")) {
      return "a tab: indent with spaces";
    }
    if (problem.startsWith("mapping values are not allowed")) {
      return "an unexpected colon: check the indentation, or put the value in quotes";
    }
    if (problem.startsWith("expected <block end>")) {
      return "this line does not continue the one before: check its indentation and quotes";
    }
    if (problem.startsWith("Unrecognized token")) { // omit the token, which may be a secret
      return "the text must be in double quotes";
    }
    String plain =
        problem.replaceFirst(",? \\(?(from|for|start marker at|not recognized) [`\\[aA].*", "");
    return plain.length() <= 240 ? plain : plain.substring(0, 240) + "…";
  }

  /** Parses a file, and never reads more than one byte beyond the size limit. */
  public static SpecText read(Path file) throws IOException {
    long size = Files.isRegularFile(file) ? Files.size(file) : 0;
    if (size > BYTES_MAX) {
      throw tooLong(size + "");
    }
    try (InputStream in = Files.newInputStream(file)) {
      return parse(in.readNBytes(BYTES_MAX + 1));
    }
  }

  /** Parses the text as JSON if it starts with a brace, and otherwise as YAML. */
  public static SpecText parse(byte[] bytes) {
    if (bytes.length > BYTES_MAX) {
      throw tooLong("more");
    }
    String text = decode(bytes);
    return text.stripLeading().startsWith("{")
        ? new SpecText(JsonFactory.builder().streamReadConstraints(BOUNDS).build(), text)
        : new SpecText(
            YAMLFactory.builder()
                .enable(YAMLReadFeature.EMPTY_STRING_AS_NULL)
                .streamReadConstraints(BOUNDS)
                .build(),
            text);
  }

  private static Unreadable tooLong(String got) {
    return new Unreadable(
        1,
        1,
        "",
        "the specification may have at most %s bytes, but has %s".formatted(BYTES_MAX, got));
  }

  private static String decode(byte[] bytes) {
    try {
      return SavedText.decode(bytes, "The file").text();
    } catch (SavedText.NotTextException e) {
      throw new Unreadable(1, 1, "", String.valueOf(e.getMessage()));
    }
  }

  public JsonNode tree() {
    return tree;
  }

  /** Returns the source position of a value, or else of its nearest ancestor that has one. */
  TokenStreamLocation place(String pointer) {
    String at = pointer;
    while (!places.containsKey(at) && !at.isEmpty()) {
      at = at.substring(0, Math.max(0, at.lastIndexOf('/')));
    }
    return places.getOrDefault(at, TokenStreamLocation.NA);
  }

  private static Unreadable refused(JsonParser parser, String field, String message) {
    TokenStreamLocation at = parser.currentTokenLocation();
    return new Unreadable(
        Math.max(1, at.getLineNr()), Math.max(1, at.getColumnNr()), field, message);
  }

  private JsonNode value(JsonParser parser, String pointer) {
    if (++values > VALUES_MAX) {
      throw refused(
          parser, pointer, "the specification may have at most " + VALUES_MAX + " values");
    }
    if (parser instanceof YAMLParser yaml
        && (yaml.isCurrentAlias() || yaml.getObjectId() != null || yaml.getTypeId() != null)) {
      throw refused(
          parser, pointer, "an anchor, an alias or a tag is not allowed: use plain values");
    }
    places.putIfAbsent(pointer, parser.currentTokenLocation());
    JsonToken token = parser.currentToken();
    if (token == JsonToken.VALUE_NULL && NULLABLE_FIELDS.matcher(pointer).matches()) {
      return NODES.nullNode();
    }
    boolean isDollars = token == JsonToken.VALUE_NUMBER_FLOAT && pointer.equals("/price/max");
    boolean isEmpty = token == JsonToken.VALUE_NULL && parser.getString().isEmpty();
    if (isDollars
        || isEmpty
        || ((token.isNumeric() || token.isBoolean()) && TEXT_FIELDS.matcher(pointer).matches())) {
      return NODES.stringNode(parser.getString());
    }
    return switch (token) {
      case START_OBJECT -> object(parser, pointer);
      case START_ARRAY -> array(parser, pointer);
      case VALUE_STRING -> NODES.stringNode(parser.getString());
      case VALUE_NUMBER_INT -> NODES.numberNode(parser.getBigIntegerValue());
      case VALUE_NUMBER_FLOAT -> NODES.numberNode(parser.getDecimalValue());
      case VALUE_TRUE -> NODES.booleanNode(true);
      case VALUE_FALSE -> NODES.booleanNode(false);
      case VALUE_NULL -> throw refused(parser, pointer, "a value is required");
      default -> throw refused(parser, pointer, "expected a value, got " + parser.currentToken());
    };
  }

  private ObjectNode object(JsonParser parser, String pointer) {
    ObjectNode out = NODES.objectNode();
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      String name = parser.currentName();
      String at = pointer + "/" + name.replace("~", "~0").replace("/", "~1");
      if (out.has(name)) {
        throw refused(parser, at, "this field appears again: give it only once");
      }
      places.put(at, parser.currentTokenLocation());
      parser.nextToken();
      out.set(name, value(parser, at));
    }
    return out;
  }

  private ArrayNode array(JsonParser parser, String pointer) {
    ArrayNode out = NODES.arrayNode();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      out.add(value(parser, pointer + "/" + out.size()));
    }
    return out;
  }
}
