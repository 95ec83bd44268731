package network.assay.oracle.inference.chat.grammar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.oracle.inference.workload.Fields;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.testchain.fixtures.PublicData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Compares the grammars with a validator and a regular expression engine that share no code with
 * them.
 */
class SchemasTest {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final long SEED = Long.getLong("assay.seed", 1);
  private static final String REAL_SCHEMAS = "inputs/requests/schemas-given.jsonl";

  private final Random random = new Random(SEED);

  private static JsonNode json(String text) {
    return JSON.readTree(text.replace('\'', '"'));
  }

  private static Sentences grammar(JsonNode schema, boolean strict, boolean extended) {
    Grammar grammar = new Grammar(extended);
    return new Sentences(
        grammar.withRoot(new Schemas(grammar).rule(new Fields(schema, "schema"), strict, "value")));
  }

  private static Optional<Sentences> strict(JsonNode schema, boolean extended) {
    try {
      return Optional.of(grammar(schema, true, extended));
    } catch (RequestRefused _) {
      return Optional.empty();
    }
  }

  /** The copy names no dialect and no base address, so the validator has nothing to fetch. */
  private static Schema validator(JsonNode schema, SpecificationVersion dialect) {
    JsonNode local = schema.deepCopy();
    removeAddresses(local);
    return SchemaRegistry.withDefaultDialect(
            dialect,
            registry ->
                registry.schemaRegistryConfig(
                    SchemaRegistryConfig.builder().formatAssertionsEnabled(true).build()))
        .getSchema(local);
  }

  private static void removeAddresses(JsonNode node) {
    if (node instanceof ObjectNode object) {
      Stream.of("$schema", "$id", "id")
          .filter(name -> object.path(name).isString())
          .forEach(object::remove);
      // The validator cannot read a list of types beside a bound.
      if (object.path("type").isArray() && object.size() > 1) {
        object.withArrayProperty("allOf").addObject().set("type", object.remove("type"));
      }
    }
    node.forEach(SchemasTest::removeAddresses);
  }

  /**
   * The validator also compares an address's last label with a list of top-level domains, which no
   * standard asks for.
   */
  private List<String> faults(
      JsonNode schema, Sentences grammar, SpecificationVersion dialect, int answers) {
    Schema validator = validator(schema, dialect);
    return Stream.generate(() -> grammar.random(random))
        .limit(answers)
        .flatMap(Optional::stream)
        .flatMap(answer ->
            validator.validate(JSON.readTree(answer)).stream()
                .filter(error -> !isUnlistedDomain(error.getSchemaNode(), error.getInstanceNode()))
                .map(error -> error + " in " + answer))
        .limit(1)
        .toList();
  }

  private static boolean isUnlistedDomain(JsonNode keyword, JsonNode value) {
    return keyword.asString("").equals("email")
        && validator(json("{'format':'email'}"), SpecificationVersion.DRAFT_7)
            .validate(JSON.stringNode(value.asString() + ".org"))
            .isEmpty();
  }

  @Test
  void realSchemasAreAcceptedAndEveryAnswerIsValid() throws IOException {
    List<String> refused = new ArrayList<>();
    List<String> faults = new ArrayList<>();
    for (String line : Files.readAllLines(PublicData.assume(REAL_SCHEMAS))) {
      JsonNode schema = JSON.readTree(line).path("schema");
      String name = JSON.readTree(line).path("name").asString();
      Sentences _ = grammar(schema, false, true);
      try {
        faults(
                schema,
                grammar(schema, true, true),
                line.contains("draft-04")
                    ? SpecificationVersion.DRAFT_4
                    : SpecificationVersion.DRAFT_7,
                50)
            .forEach(fault -> faults.add(name + ": " + fault));
      } catch (RequestRefused e) {
        refused.add(name + ": " + e.getMessage());
      }
    }
    System.out.println("Refused " + refused.size() + " schemas: " + refused);
    assertThat(refused).hasSizeLessThanOrEqualTo(20);
    assertThat(faults).isEmpty();
  }

  @Test
  void theBoundRefusesNoRealSchemaThatTheReleaseAccepted() throws IOException {
    assertThat(
            Files.readAllLines(PublicData.assume(REAL_SCHEMAS)).stream()
                .flatMap(line -> strict(JSON.readTree(line).path("schema"), false).stream())
                .count())
        .isEqualTo(140);
  }

  @ParameterizedTest
  @CsvSource({
    "date, 2024-02-29, 2100-02-29",
    "time, 23:59:01.5+05:30, 24:00:00Z",
    "date-time, 2031-05-03T10:00:00Z, 2031-04-31T10:00:00Z",
    "duration, P1Y2MT3H, PT",
    "email, ann.lee+x@mail.example.org, a..b@example.org",
    "hostname, a-1.example.org, -a.org",
    "ipv4, 192.0.2.255, 192.0.2.256",
    "ipv6, 2001:db8::1, 1::2::3",
    "uuid, 123e4567-e89b-12d3-a456-426614174000, 123",
    "uri, https://example.org:8/a%20b?c=d#e, a b",
    "uri-reference, ../a?b, %"
  })
  void formatsAreEnforced(String format, String valid, String invalid) {
    JsonNode schema = json("{'type':'string','format':'" + format + "'}");
    Sentences grammar = grammar(schema, true, true);
    assertThat(grammar.accepts("\"" + valid + "\"")).isTrue();
    assertThat(grammar.accepts("\"" + invalid + "\"")).isFalse();
    assertThat(faults(schema, grammar, SpecificationVersion.DRAFT_2020_12, 300)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          {'type':'string','format':'uri','minLength':1,'maxLength':2083}                  ; 'http://a.b/c' ; ''
          {'type':'string','format':'email','maxLength':254}                               ; 'a@b.org'      ; 'a'
          {'type':'string','pattern':'^(?!^[-+.]*$)[+-]?0*[0-9]*[.]?[0-9]*$'}              ; '-1.5'         ; '-.'
          {'type':'number','exclusiveMinimum':0,'exclusiveMaximum':100}                    ; 99.5           ; 99.999999999999999
          {'type':'integer','multipleOf':256,'maximum':4096}                               ; 1024           ; 1000
          {'type':'array','prefixItems':[{'type':'null'},{'const':1}],'minItems':2}        ; [null,1]       ; [null]
          {'allOf':[{'required':['a']},{'properties':{'a':{'type':'null'},'b':false}}]}    ; {'a':null}     ; {}
          {'properties':{'a':{},'b':{}},'oneOf':[{'required':['a']},{'required':['b']}]}   ; {'b':1}        ; {'a':1,'b':1}
          {'patternProperties':{'^x':{'type':'null'}},'additionalProperties':false}        ; {'xy':null}    ; {'y':null}
          """)
  void theSchemasOfCommonLibrariesAreEnforced(String schema, String valid, String invalid) {
    Sentences grammar = grammar(json(schema), true, true);
    assertThat(grammar.accepts(valid.replace('\'', '"'))).isTrue();
    assertThat(grammar.accepts(invalid.replace('\'', '"'))).isFalse();
  }

  @Test
  void aLongStringHasExactlyItsLimit() {
    Sentences grammar =
        grammar(json("{'type':'string','minLength':1,'maxLength':2500}"), true, true);
    assertThat(
            IntStream.of(0, 1, 999, 1000, 1999, 2000, 2500, 2501)
                .filter(length -> !grammar.accepts("\"" + "x".repeat(length) + "\"")))
        .containsExactly(0, 2501);
  }

  @Test
  void randomPatternsMatchExactlyWhatTheJdkMatches() {
    int enforced = 0;
    for (int round = 0; round < 600; round++) {
      String pattern =
          pick("", "^", "^", "^(?!" + pattern(1) + ")", "(?=" + pattern(1) + ")")
              + pattern(3)
              + pick("", "$", "$");
      Optional<Sentences> grammar = strict(Scalars.typed("string").put("pattern", pattern), true);
      enforced += grammar.isPresent() ? 1 : 0;
      for (int i = 0; i < 40 && grammar.isPresent(); i++) {
        String text =
            Stream.generate(() -> pick("a", "a", "b", "1", "\"", "é", " ", "-"))
                .limit(random.nextInt(6))
                .collect(Collectors.joining());
        assertThat(grammar.get().accepts(JSON.writeValueAsString(text)))
            .as("%s on %s, seed %s", pattern, text, SEED)
            .isEqualTo(Pattern.compile(pattern).matcher(text).find());
      }
    }
    assertThat(enforced).isGreaterThan(420);
  }

  private String pattern(int depth) {
    return switch (depth == 0 ? 0 : random.nextInt(5)) {
      case 0 ->
          pick("a", "b", ".", "\\d", "\\W", "\\s", "[^a\\d]", "[\\w-]", "[a-é]", "\"", "\\x61");
      case 1 -> "(" + pattern(depth - 1) + "|" + pattern(depth - 1) + ")";
      case 2 -> "(?:" + pattern(depth - 1) + ")" + pick("*", "+?", "?", "{2}", "{1,3}", "{2,}");
      default -> pattern(depth - 1) + pattern(depth - 1);
    };
  }

  @Test
  void randomBoundsAllowExactlyTheirNumbers() {
    for (int round = 0; round < 80; round++) {
      BigDecimal min = BigDecimal.valueOf(random.nextInt(-1500, 1500), random.nextInt(4));
      BigDecimal max = min.add(BigDecimal.valueOf(random.nextInt(3000), random.nextInt(3)));
      BigDecimal step = new BigDecimal(pick("0.001", "0.01", "0.25", "1", "1.5", "7", "20"));
      JsonNode schema =
          json(
              "{'type':'number','exclusiveMinimum':%s,'maximum':%s,'multipleOf':%s}"
                  .formatted(min, max, step));
      Optional<Sentences> grammar = strict(schema, true);
      for (int i = 0; i < 100; i++) {
        BigDecimal value =
            (i % 2 == 0 ? min : max)
                .setScale(random.nextInt(4), RoundingMode.DOWN)
                .add(BigDecimal.valueOf(random.nextInt(-9, 10), random.nextInt(-1, 4)));
        assertThat(
                grammar
                    .filter(each -> each.accepts(value.stripTrailingZeros().toPlainString()))
                    .isPresent())
            .as("%s in %s, seed %s", value, schema, SEED)
            .isEqualTo(
                value.compareTo(min) > 0
                    && value.compareTo(max) <= 0
                    && value.remainder(step).signum() == 0);
      }
    }
  }

  @Test
  void randomSchemasAreEnforcedOrRefused() {
    int enforced = 0;
    for (int round = 0; round < 3000; round++) {
      // The format keeps release 0.2.0 from accepting the schema, with its looser reading.
      JsonNode schema = ((ObjectNode) json(schema(3))).put("format", "custom");
      Optional<Sentences> grammar = strict(schema, true);
      enforced += grammar.isPresent() ? 1 : 0;
      grammar.ifPresent(each ->
          assertThat(faults(schema, each, SpecificationVersion.DRAFT_2020_12, 12))
              .as("%s, seed %s", schema, SEED)
              .isEmpty());
    }
    assertThat(enforced).isGreaterThan(1000);
  }

  private String schema(int depth) {
    return Stream.generate(() -> keyword(depth))
        .limit(random.nextInt(1, 4))
        .collect(Collectors.joining(",", "{", "}"));
  }

  private String keyword(int depth) {
    if (depth == 0 || random.nextInt(5) < 2) {
      return pick(
          "'type':'object'",
          "'type':'array'",
          "'type':['string','null']",
          "'type':'integer'",
          "'type':'number'",
          "'enum':['a','bb',1,2.5,null]",
          "'const':'a'",
          "'minimum':1.5",
          "'exclusiveMaximum':3",
          "'minLength':2",
          "'maxLength':2",
          "'pattern':'^a'",
          "'minItems':2",
          "'maxItems':2",
          "'required':['a']",
          "'required':['b']",
          "'additionalProperties':false",
          "'minProperties':1",
          "'maxProperties':1",
          "'allOf':[{'type':'array','uniqueItems':true}]",
          "'dependentRequired':{'a':['b']}",
          "'properties':{'b':{'$ref':'#'}}");
    }
    return pick(
            "'properties':{'a':%s,'b':%s}",
            "'properties':{'a':%s}",
            "'items':%s",
            "'prefixItems':[%s,%s]",
            "'anyOf':[%s,%s]",
            "'oneOf':[%s,%s]",
            "'allOf':[%s,%s]",
            "'not':%s",
            "'additionalProperties':%s",
            "'patternProperties':{'a':%s}",
            "'propertyNames':%s")
        .formatted(schema(depth - 1), schema(depth - 1));
  }

  @Test
  void damagedSchemasNeverFailALooseRequestOrCrashAStrictOne() {
    for (int round = 0; round < 3000; round++) {
      JsonNode schema = json(schema(3));
      JsonNode place = schema;
      while (place.valueStream().anyMatch(JsonNode::isObject) && random.nextBoolean()) {
        place = place.valueStream().filter(JsonNode::isObject).findFirst().orElseThrow();
      }
      ((ObjectNode) place)
          .set(
              pick(
                  "type",
                  "$ref",
                  "pattern",
                  "enum",
                  "const",
                  "items",
                  "required",
                  "properties",
                  "anyOf",
                  "minimum",
                  "multipleOf",
                  "maxLength",
                  "minItems",
                  "format",
                  "dependencies"),
              json(
                  pick(
                      "null",
                      "false",
                      "-1",
                      "1e999",
                      "99999999999999999999",
                      "''",
                      "'#'",
                      "'#/%'",
                      "'(['",
                      "'a{9,1}'",
                      "[]",
                      "[[]]",
                      "[1e999]",
                      "{'a':1}")));
      assertThatCode(
              () -> {
                grammar(schema, false, true).random(random).ifPresent(JSON::readTree);
                var _ = List.of(strict(schema, true), strict(schema, false));
              })
          .as("%s, seed %s", schema, SEED)
          .doesNotThrowAnyException();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'anyOf':[{'type':'array','items':{'$ref':'#'}},{'type':'array','maxItems':2,'items':{'$ref':'#'}}]}",
        "{'anyOf':[{'properties':{'a':{'$ref':'#'},'k':{'const':'x'}},'required':['k']},{'properties':{'a':{'$ref':'#'},'k':{'const':'y'}},'required':['k']}]}",
        "{'anyOf':[{'properties':{'k':{'const':'x'},'a':{'$ref':'#'}}},{'properties':{'k':{'const':'y'},'a':{'$ref':'#'}}}]}",
        "{'anyOf':[{'type':'object','additionalProperties':{'$ref':'#'}},{'properties':{'a':{'$ref':'#'}}}]}"
      })
  void ambiguityThatGrowsWithTheAnswerIsRefusedOrDropped(String schema) {
    for (boolean extended : List.of(true, false)) {
      assertThatThrownBy(() -> grammar(json(schema), true, extended))
          .hasMessageContaining("too ambiguous");
    }
    assertThat(grammar(json(schema), false, true).accepts("7")).isTrue();
  }

  @Test
  void aRecursiveUnionWithADiscriminatorIsNotAmbiguous() {
    String options =
        IntStream.range(0, 40)
            .mapToObj(
                "{'type':'object','properties':{'k':{'const':'%s'},'a':{'$ref':'#'}},'required':['k']}"
                    ::formatted)
            .collect(Collectors.joining(","));
    for (boolean extended : List.of(true, false)) {
      assertThat(
              grammar(json("{'oneOf':[" + options + "]}"), true, extended)
                  .accepts("{\"k\":\"7\",\"a\":{\"k\":\"39\"}}"))
          .isTrue();
    }
  }

  @Test
  void aPatternWithExponentiallyManyStatesIsRefusedOrDropped() {
    JsonNode schema = json("{'type':'string','pattern':'a.{40}$'}");
    assertThatThrownBy(() -> grammar(schema, true, true)).hasMessageContaining("too complex");
    assertThat(grammar(schema, false, true).accepts("\"b\"")).isTrue();
  }

  private String pick(String... options) {
    return options[random.nextInt(options.length)];
  }

  @Test
  void integerGrammarsMatchExactlyTheirRange() {
    Random random = new Random(1);
    for (int round = 0; round < 60; round++) {
      int min = round < 10 ? -round : random.nextInt(-1200, 1200);
      int max = min + random.nextInt(1 << (round % 12));
      Pattern pattern = Pattern.compile(IntegerRange.between(min, max).replaceAll("[\" ]", ""));
      for (int value = -1300; value < 3400; value++) {
        assertThat(pattern.matcher(Integer.toString(value)).matches())
            .isEqualTo(value >= min && value <= max);
      }
    }
  }
}
