package network.assay.oracle.inference.chat.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.oracle.inference.chat.cost.SchemaCost;
import network.assay.oracle.inference.workload.Fields;
import network.assay.oracle.inference.workload.RequestRefused;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Ordinary schemas pass, and those that keep xgrammar busy are refused before any work. */
class CheckpointSchemasTest {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final Map<String, Object> TEXT = Map.of("type", "string");
  private static final String FORCED_TEXT = "^zebra walrus((ing){1000}){1000}$";

  private static final String URL =
      "^https?://(www\\.)?[-a-zA-Z0-9@:%._+~#=]{1,256}\\.[a-zA-Z0-9()]{1,6}([-a-zA-Z0-9()@:%_+.~#?&/=]*)$";
  private static final String EMAIL =
      "^[a-zA-Z0-9._%+-]{1,64}@[a-zA-Z0-9.-]{1,255}\\.[a-zA-Z]{2,63}$";
  private static final String ARN = "^arn:aws:[a-z0-9-]{1,63}:.{0,63}:.{0,63}:.{1,1024}$";

  private static void parse(Map<String, Object> fields) {
    ObjectNode body = JSON.valueToTree(fields);
    body.putArray("messages").addObject().put("role", "user").put("content", "Hi");
    var _ = CheckpointRequest.parse(JSON.writeValueAsBytes(body), false, JSON.createObjectNode());
  }

  private static void parseFormat(Object schema) {
    parse(
        Map.of(
            "response_format",
            Map.of("type", "json_schema", "json_schema", Map.of("schema", schema))));
  }

  private static void parseTools(Object choice, Object strict, List<?> schemas) {
    List<?> tools =
        IntStream.range(0, schemas.size())
            .mapToObj(
                at -> Map.of("name", "f" + at, "strict", strict, "parameters", schemas.get(at)))
            .map(function -> Map.of("type", "function", "function", function))
            .toList();
    parse(Map.of("tool_choice", choice, "tools", tools));
  }

  private static Map<String, Object> pattern(String text) {
    return Map.of("type", "string", "pattern", text);
  }

  private static Map<String, Object> properties(int count, IntFunction<Object> value) {
    return IntStream.range(0, count)
        .boxed()
        .collect(Collectors.toMap(at -> "property" + at, value::apply));
  }

  private static Map<String, Object> anyOf(int count, IntFunction<Object> option) {
    return Map.of("anyOf", IntStream.range(0, count).mapToObj(option).toList());
  }

  private static void assertTooCostly(Runnable parsing, String limit) {
    assertThatThrownBy(parsing::run)
        .hasMessageContaining(limit)
        .isInstanceOfSatisfying(
            RequestRefused.class,
            refused -> assertThat(refused.code()).isEqualTo(RequestRefused.TOO_COSTLY));
  }

  @Test
  void aPatternThatForcesMegabytesOfTextIsRefused() {
    assertTooCostly(() -> parseFormat(pattern(FORCED_TEXT)), "15000 steps");
    assertTooCostly(() -> parseFormat(pattern("^(ing){10000}$")), "15000 steps");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "^.*foo.*$",
        "^.{1,255}$",
        "^\\S.{0,998}\\S$",
        "^[\\s\\S]{0,4096}$",
        "^(\\w+\\s?)*$",
        "^[a-zA-Z0-9_-]{1,64}$",
        "^[^@]{1,255}@[^@]{1,255}\\.[^@]{2,}$",
        "^([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\\.)+[a-z]{2,63}$",
        "^(?!\\.)(?!.*\\.\\.)([A-Za-z0-9_'+\\-\\.]*)[A-Za-z0-9_+-]@([A-Za-z0-9][A-Za-z0-9\\-]*\\.)+[A-Za-z]{2,}$",
        "^[0-9a-f]{8}-[0-9a-f]{4}-[1-8][0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$",
        "^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$",
        "^(0|[1-9]\\d*)\\.(0|[1-9]\\d*)\\.(0|[1-9]\\d*)(?:-((?:0|[1-9]\\d*|\\d*[a-zA-Z-][0-9a-zA-Z-]*)(?:\\.[0-9a-zA-Z-]+)*))?$",
        "^https?://[^\\s/$.?#].[^\\s]*$",
        "^[A-Za-zÀ-ÿ]+( [A-Za-zÀ-ÿ]+)*$",
        "^(да|нет)+$",
        "^[\\u4e00-\\u9fa5]{2,4}$",
        "^\\p{L}+$",
        "^\\{\\{.*}}$",
        URL,
        EMAIL,
        ARN,
        "^arn:[^:\\n]{1,64}:[^:\\n]{0,63}:[^:\\n]{0,63}:[^:\\n]{0,63}:.{1,2048}$",
        "^(([0-9a-fA-F]{1,4}:){7}[0-9a-fA-F]{1,4}|([0-9a-fA-F]{1,4}:){1,7}:|([0-9a-fA-F]{1,4}:){1,6}:[0-9a-fA-F]{1,4}|([0-9a-fA-F]{1,4}:){1,5}(:[0-9a-fA-F]{1,4}){1,2}|([0-9a-fA-F]{1,4}:){1,4}(:[0-9a-fA-F]{1,4}){1,3}|([0-9a-fA-F]{1,4}:){1,3}(:[0-9a-fA-F]{1,4}){1,4}|([0-9a-fA-F]{1,4}:){1,2}(:[0-9a-fA-F]{1,4}){1,5}|[0-9a-fA-F]{1,4}:(:[0-9a-fA-F]{1,4}){1,6}|:((:[0-9a-fA-F]{1,4}){1,7}|:))$",
        "^([a-zA-Z0-9-]{1,63}\\.){1,10}[a-zA-Z]{2,63}$",
        "^[a-zA-Z0-9.!#$%&'*+/=?^_`{|}~-]+@[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?(?:\\.[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?)*$",
        "^(/[\\w.-]{1,255})+/?$",
        "^[\\w\\-. ]{1,255}\\.[a-zA-Z0-9]{1,10}$",
        "^.{1,255}\\.(jpg|png|pdf)$",
        "^.{1,64}@.{1,255}$",
        "^.{1,64}: .{1,255}$",
        "^\\S{1,64} .{1,255}$",
        "^.{1,64}@.{1,255}\\..{2,63}$",
        "^\\S{1,64}@\\S{1,255}\\.\\S{2,24}$",
        "^s3://[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]/.{1,1024}$",
        "^([a-z0-9.-]{1,253}(:\\d{1,5})?/)?[a-z0-9._/-]{1,255}(:[\\w][\\w.-]{0,127})?(@sha256:[a-f0-9]{64})?$",
        "^[A-Za-z0-9_-]{2,512}\\.[A-Za-z0-9_-]{2,2048}\\.[A-Za-z0-9_-]{0,1024}$",
        "^(feat|fix|docs)(\\(.{1,30}\\))?!?: .{1,100}$",
        "^[A-Za-zÀ-ÿ' -]{1,50} [A-Za-zÀ-ÿ' -]{1,50}$",
        "^[A-Za-z ,.'-]{1,100} [A-Za-z ,.'-]{1,100}$",
        "^\\d{4}-\\d{2}-\\d{2}T\\d{2}:\\d{2}:\\d{2}(\\.\\d{1,9})?(Z|[+-]\\d{2}:\\d{2})$",
        "^\\+?\\d{1,4}?[-. ]?\\(?\\d{1,3}?\\)?[-. ]?\\d{1,4}[-. ]?\\d{1,4}[-. ]?\\d{1,9}$",
        "^((25[0-5]|2[0-4]\\d|1?\\d?\\d)\\.){3}(25[0-5]|2[0-4]\\d|1?\\d?\\d)(/\\d{1,2})?$",
        "^[a-z0-9]{1,64}(-[a-z0-9]{1,64}){0,5}$"
      })
  void aCommonPatternPasses(String text) {
    assertThatCode(() -> parseFormat(pattern(text))).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "^([a-z]+ ?){1,200}$",
        "^(.{1,300})*$",
        "^(é|\\w+\\s?)*$",
        "^(\\w+\\s?)*]$",
        "^([a-z]{1,20}){1,20}$",
        "^.{1,300}.{1,300}$",
        "^.{1,100}.{1,100}.{1,100}$",
        "^.{1,1000}:.{1,1000}$",
        "^(.{1,300},)*$",
        "^.{1,100} .{1,255}$",
        "^.{1,64}[ ,].{1,255}$",
        "^.{1,100} +.{1,255}$",
        "^.* .{1,200}$",
        "^(.{1,200} )*$",
        "^(.{0,20}-){1,30}$"
      })
  void anAmbiguousRepetitionIsRefused(String text) {
    assertTooCostly(() -> parseFormat(pattern(text)), "estimated");
  }

  @Test
  void commonPatternsPassTogether() {
    List<String> texts = List.of(URL, EMAIL, ARN);
    IntFunction<Object> field = at -> pattern(texts.get(at % 3).replace("$", at + "?$"));

    assertThatCode(() -> parseFormat(Map.of("properties", properties(6, field))))
        .doesNotThrowAnyException();
  }

  private static Duration slowestMask(String text) {
    SchemaCost cost = new SchemaCost();
    cost.add(new Fields(JSON.valueToTree(pattern(text)), "schema"));
    return cost.slowestMask();
  }

  @Test
  void theSameValuesUnderOtherKeywordsHideNoPattern() {
    ObjectNode schema = JSON.createObjectNode();
    schema
        .putArray("anyOf")
        .add(JSON.createObjectNode().put("pattern", "^a$").put("$comment", ARN))
        .add(JSON.createObjectNode().put("$comment", "^a$").put("pattern", ARN));
    SchemaCost cost = new SchemaCost();
    cost.add(new Fields(schema, "schema"));

    assertThat(cost.slowestMask()).isGreaterThan(slowestMask(ARN));
  }

  /** xgrammar was measured at 2.3 s for one token of an ARN after 200 colons. */
  @Test
  void theSlowestMaskCoversATextThatRepeatsADelimiter() {
    assertThat(slowestMask(ARN)).isGreaterThan(Duration.ofMillis(2_300));
    assertThat(slowestMask(EMAIL)).isLessThan(Duration.ofMillis(30));
    assertThat(slowestMask(URL)).isLessThan(Duration.ofMillis(30));
  }

  @ParameterizedTest
  @ValueSource(strings = {FORCED_TEXT, "^(.{1,300})*$", "^([a-z]{1,20}){1,20}$"})
  void aRefusalNamesThePathOfTheCostlyPattern(String text) {
    Object schema =
        Map.of("properties", Map.of("id", Map.of("anyOf", List.of(TEXT, pattern(text)))));

    assertTooCostly(
        () -> parseFormat(schema), "\"response_format.json_schema.schema.properties.id.anyOf[1]\"");
  }

  static Stream<Object> ordinary() {
    return Stream.of(
        Map.of("type", "string", "minLength", 1, "maxLength", Integer.MAX_VALUE),
        Map.of(
            "type",
            "array",
            "items",
            Map.of("type", "string", "maxLength", 100_000),
            "maxItems",
            100_000),
        Map.of("enum", IntStream.range(0, 5_000).mapToObj(at -> "value" + at).toList()),
        Map.of(
            "properties", properties(300, _ -> Map.of("type", "string", "format", "uri-template"))),
        Map.of(
            "properties",
            properties(300, at -> Map.of("pattern", "^.{1,255}$", "title", "t" + at))),
        Map.of("properties", properties(750, _ -> TEXT)),
        Map.of("properties", properties(30, _ -> TEXT), "additionalProperties", true),
        anyOf(1_000, at -> Map.of("const", at)),
        anyOf(
            50,
            at ->
                Map.of(
                    "properties",
                    Map.of("kind", Map.of("const", at), "next", Map.of("$ref", "#")))),
        Map.of("$ref", "#/$defs/a%20b+", "$defs", Map.of("a b+", TEXT)));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("ordinary")
  void anOrdinarySchemaPasses(Object schema) {
    assertThatCode(() -> parseFormat(schema)).doesNotThrowAnyException();
  }

  static Stream<Arguments> costly() {
    return Stream.of(
        Arguments.of("constants", Map.of("const", "zebra ".repeat(50_000))),
        Arguments.of("optional properties", Map.of("properties", properties(850, _ -> TEXT))),
        Arguments.of(
            "counted properties",
            Map.of("properties", properties(200, _ -> TEXT), "maxProperties", 99)),
        Arguments.of(
            "additionalProperties",
            Map.of("properties", Map.of("x".repeat(3_000), TEXT), "additionalProperties", TEXT)),
        Arguments.of("subschemas", Map.of("$defs", properties(10_000, _ -> TEXT))),
        Arguments.of("ambiguous", anyOf(1_000, at -> Map.of("items", TEXT, "maxItems", 200 + at))),
        Arguments.of(
            "ambiguous", anyOf(9, at -> Map.of("items", pattern("^.{1," + (200 + at) + "}$")))),
        Arguments.of("15000 steps", Map.of("patternProperties", Map.of(FORCED_TEXT, TEXT))),
        Arguments.of("15000 steps", Map.of("$ref", "#/default", "default", pattern(FORCED_TEXT))),
        Arguments.of("4096 characters", pattern("a".repeat(4_097))),
        Arguments.of("64 levels", pattern("(".repeat(2_000))),
        Arguments.of("$ref", Map.of("$ref", "#/$defs/ofAnotherTool")));
  }

  @ParameterizedTest(name = "{index}: {0}")
  @MethodSource("costly")
  void aCostlySchemaIsRefusedWithItsLimit(String limit, Object schema) {
    assertTooCostly(() -> parseFormat(schema), limit);
  }

  @Test
  void aToolCountsOnlyIfItsSchemaIsEnforced() {
    List<?> schemas = List.of(TEXT, pattern(FORCED_TEXT));
    parseTools("auto", false, schemas);
    parseTools("none", true, schemas);
    parseTools(Map.of("function", Map.of("name", "f0")), true, schemas);

    assertTooCostly(() -> parseTools("auto", true, schemas), "tools[1]");
    assertTooCostly(() -> parseTools("auto", "yes", schemas), "tools[1]");
    assertTooCostly(() -> parseTools("required", false, schemas), "tools[1]");
    assertTooCostly(
        () -> parseTools(Map.of("function", Map.of("name", "f1")), false, schemas), "tools[1]");
  }

  @Test
  void allToolsShareOneAllowance() {
    parseTools(
        "required",
        true,
        Collections.nCopies(300, Map.of("properties", properties(10, _ -> TEXT))));
    Object large = Map.of("properties", properties(600, _ -> TEXT));
    parseTools("required", true, List.of(large));

    assertTooCostly(() -> parseTools("required", true, Collections.nCopies(5, large)), "20 s");
  }

  @Test
  void anyTextAsAPatternPassesOrIsTooCostly() {
    long seed = Long.getLong("assay.seed", 1);
    Random random = new Random(seed);
    List<String> pieces =
        List.of(
            "( ) (?: (?= [ [^ ] - | * + ? {2} {0} {3,} {1,40} { } \\ \\w \\S \\u{1F600} \\x4 . a é 😀 ^ $"
                .split(" "));
    for (int round = 0; round < 3_000; round++) {
      String text =
          random
              .ints(random.nextInt(12), 0, pieces.size())
              .mapToObj(pieces::get)
              .collect(Collectors.joining());
      try {
        parseFormat(pattern(text));
      } catch (RequestRefused refused) {
        assertThat(refused.code())
            .as("seed %d: %s", seed, text)
            .isEqualTo(RequestRefused.TOO_COSTLY);
      }
    }
  }
}
