package network.assay.oracle.inference.chat.request;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import network.assay.oracle.inference.chat.grammar.Grammar;
import network.assay.oracle.inference.chat.grammar.Schemas;
import network.assay.oracle.inference.workload.Fields;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * What {@code tools}, {@code tool_choice} and {@code response_format} ask of the answer.
 *
 * @param instructions tell the model about the tools and the schema; empty for none
 * @param grammar in GBNF; empty where the answer is free text
 * @param customTools the tools that take plain text, which the model writes as the argument "input"
 */
public record OutputRules(
    String instructions, String grammar, Calls calls, Set<String> customTools) {
  static final Set<String> FUNCTION_FIELDS = Set.of("name", "description", "parameters", "strict");
  static final Set<String> SCHEMA_FIELDS = Set.of("name", "description", "schema", "strict");
  static final int TOOLS_MAX = 512;
  private static final int NAME_CHARS_MAX = 160;
  private static final int BASIC_TOOLS_MAX = 128;
  private static final int BASIC_NAME_CHARS_MAX = 64;
  private static final int PARALLEL_CALLS_MAX = 8;
  private static final Pattern NAME = Pattern.compile("[\\w-]+");

  /** Where an answer can have tool calls. */
  public enum Calls {
    NOWHERE,
    AT_START,
    AFTER_TEXT
  }

  static OutputRules parse(Fields request, boolean extended) {
    Grammar grammar = new Grammar(extended);
    Schemas schemas = new Schemas(grammar);
    List<String> instructions = new ArrayList<>();
    Set<String> custom = new HashSet<>();
    Fields choice = request.get("tool_choice");
    Map<String, Fields> functions =
        chosen(functions(request.get("tools"), extended, custom), choice);
    boolean parallel = request.get("parallel_tool_calls").flag(true) && !choice.node().isObject();
    String json = responseFormat(request.get("response_format"), schemas, instructions);
    if (functions.isEmpty()) {
      return new OutputRules(
          String.join("", instructions),
          json.isEmpty() ? "" : grammar.withRoot(json),
          Calls.NOWHERE,
          custom);
    }
    instructions.addFirst(describe(functions));
    String afterTag = calls(functions, custom, parallel, grammar, schemas);
    boolean mustCall = choice.node().isObject() || choice.is("required");
    if (extended && !mustCall && json.isEmpty()) {
      return new OutputRules(
          instructions.getFirst(),
          grammar.withRoot("text") + Grammar.textUntil("text", ToolCall.OPEN, afterTag),
          Calls.AFTER_TEXT,
          custom);
    }
    String otherwise =
        mustCall
            ? ""
            : " | " + (json.isEmpty() ? grammar.rule(textNotStartingWith(ToolCall.OPEN)) : json);
    return new OutputRules(
        String.join("\n\n", instructions),
        grammar.withRoot(Grammar.literal(ToolCall.OPEN) + " " + afterTag + otherwise),
        Calls.AT_START,
        custom);
  }

  static Map<String, Fields> functions(Fields tools, boolean extended, Set<String> custom) {
    Map<String, Fields> functions = new LinkedHashMap<>();
    int charsMax = extended ? NAME_CHARS_MAX : BASIC_NAME_CHARS_MAX;
    for (Fields tool : tools.items(extended ? TOOLS_MAX : BASIC_TOOLS_MAX)) {
      boolean isCustom = extended && tool.get("type").is("custom");
      if (!isCustom && !tool.get("type").is("function")) {
        throw tool.get("type").refuse("must be \"function\"");
      }
      Fields function = isCustom ? asFunction(tool.get("custom")) : tool.get("function");
      function.allowOnly(FUNCTION_FIELDS);
      String name = function.get("name").text();
      if (name.length() > charsMax
          || !NAME.matcher(name).matches()
          || functions.put(name, function) != null) {
        throw function
            .get("name")
            .refuse("must be unique and consist of 1 to " + charsMax + " letters, digits, _ or -");
      }
      if (isCustom) {
        custom.add(name);
      }
    }
    return functions;
  }

  /** The model reads a custom tool's own grammar, but nothing enforces it. */
  private static Fields asFunction(Fields tool) {
    ObjectNode function =
        JsonNodeFactory.instance
            .objectNode()
            .put("name", tool.get("name").text())
            .put("description", tool.node().path("description").asString(""));
    ObjectNode input =
        function
            .putObject("parameters")
            .put("type", "object")
            .putObject("properties")
            .putObject("input")
            .put("type", "string");
    tool.node()
        .at("/format/grammar/definition")
        .stringValueOpt()
        .ifPresent(text -> input.put("description", "Follows this grammar:\n" + text));
    return new Fields(function, tool.path());
  }

  static Map<String, Fields> chosen(Map<String, Fields> functions, Fields choice) {
    if (choice.isAbsent() || choice.is("auto")) {
      return functions;
    }
    if (choice.is("none")) {
      return Map.of();
    }
    if (choice.is("required") && !functions.isEmpty()) {
      return functions;
    }
    Fields name = choice.get("function").get("name");
    Fields function = name.isAbsent() ? null : functions.get(name.text());
    if (function == null) {
      throw choice.refuse(
          "must be \"auto\" or \"none\", or require a function listed in \"tools\"");
    }
    return Map.of(name.text(), function);
  }

  private static String describe(Map<String, Fields> functions) {
    StringBuilder text = new StringBuilder("You can call these functions:\n");
    for (Fields function : functions.values()) {
      text.append(((ObjectNode) function.node()).deepCopy().without("strict")).append('\n');
    }
    return text.append("To call a function, answer only with:\n")
        .append(new ToolCall("NAME", "{\"PARAMETER\": VALUE}").text())
        .toString();
  }

  /** What follows the first opening tag. */
  private static String calls(
      Map<String, Fields> functions,
      Set<String> custom,
      boolean parallel,
      Grammar grammar,
      Schemas schemas) {
    StringJoiner calls =
        new StringJoiner(
            " | ",
            Grammar.literal(ToolCall.BEFORE_NAME) + " (",
            ") " + Grammar.literal(ToolCall.CLOSE));
    // Strict schemas come first, so that the others cannot use up the allowance of work.
    functions.entrySet().stream()
        .sorted(
            Comparator.comparing(
                each -> !each.getValue().node().path("strict").booleanValue(false)))
        .forEach(each ->
            calls.add(
                Grammar.literal(each.getKey() + ToolCall.AFTER_NAME)
                    + " "
                    + (custom.contains(each.getKey())
                        ? Grammar.literal(ToolCall.BEFORE_INPUT) + " string \"}\""
                        : arguments(each.getValue(), schemas))));
    String call = grammar.rule(calls.toString());
    return parallel
        ? call
            + " "
            + grammar.rule(Grammar.literal("\n" + ToolCall.OPEN) + " " + call)
            + "{0,"
            + (PARALLEL_CALLS_MAX - 1)
            + "}"
        : call;
  }

  private static String arguments(Fields function, Schemas schemas) {
    Fields parameters = function.get("parameters");
    if (parameters.isAbsent() || parameters.node().equals(JsonNodeFactory.instance.objectNode())) {
      return Grammar.literal("{}");
    }
    return schemas.rule(parameters, function.get("strict").flag(false), "object");
  }

  /** The rule of a JSON answer, or an empty string for text. */
  private static String responseFormat(Fields format, Schemas schemas, List<String> instructions) {
    if (format.isAbsent() || format.get("type").is("text")) {
      return "";
    }
    format.allowOnly(Set.of("type", "json_schema"));
    if (format.get("type").is("json_object")) {
      instructions.add("Answer with a JSON object.");
      return "object";
    }
    if (!format.get("type").is("json_schema")) {
      throw format.get("type").refuse("must be \"text\", \"json_object\" or \"json_schema\"");
    }
    Fields definition = format.get("json_schema");
    definition.allowOnly(SCHEMA_FIELDS);
    Fields schema = definition.get("schema");
    Fields description = definition.get("description");
    instructions.add(
        (description.isAbsent() ? "" : description.text() + "\n")
            + "Answer with JSON that follows this schema:\n"
            + schema.node());
    return schemas.rule(
        schema,
        definition.get("strict").flag(false),
        schema.get("type").is("object") ? "object" : "value");
  }

  private static String textNotStartingWith(String prefix) {
    List<String> starts = new ArrayList<>();
    for (int i = 0; i < prefix.length(); i++) {
      String matching = i == 0 ? "" : Grammar.literal(prefix.substring(0, i));
      starts.add(matching + " [^" + prefix.charAt(i) + "]");
    }
    return "(" + String.join(" | ", starts) + ") .*";
  }
}
