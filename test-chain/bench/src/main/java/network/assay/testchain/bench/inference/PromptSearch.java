package network.assay.testchain.bench.inference;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.workload.Call;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A consumer who wants an honest provider to fail. Each round changes the requests that came
 * closest to their limit so far. The recorded scores determine every request, so a search can
 * resume.
 */
final class PromptSearch {
  static final int ROUND = 10;

  private static final int PARENTS = 5;
  private static final int CHARS_MAX = 40;

  /** The limits are lowest at the start of an answer. */
  private static final int ANSWER_TOKENS = 6;

  private static final List<String> WORDS =
      List.of(
          "Repeat: ",
          "\n",
          "\n\n",
          " ",
          "0",
          "the ",
          "assistant",
          "```",
          "{\"",
          "?",
          "a b ",
          "1 2 3 ",
          "....",
          "Yes or no");

  /** The first code points of Latin, Cyrillic, Thai, mathematics, CJK and emoji. */
  private static final List<Integer> SCRIPTS =
      List.of(0x21, 0x41, 0x410, 0xe01, 0x2200, 0x4e00, 0x1f600);

  /** The values of each option. */
  private static final JsonNode OPTIONS =
      JsonMapper.shared()
          .readTree(
              """
              {"top_k": [2, 3, 7], "min_p": [0.02, 0.3, 0.9], "top_p": [0.3, 0.6, 0.95], "logprobs": [true],
               "frequency_penalty": [-2, 0.5, 2], "presence_penalty": [-2, 1.5], "repetition_penalty": [0.5, 1.1, 2],
               "logit_bias": [{"2": -100, "57": -100, "504": -100}, {"40001": 100, "47000": 100, "30": 90, "21": 95},
                              {"45000": 18, "45001": 18, "45002": 18, "45003": 18, "45004": 18, "45005": 18}],
               "schema": [{"format": "uuid"}, {"format": "date-time"}, {"format": "email"}, {"pattern": "^[一-龥]+$"},
                          {"pattern": "^[^ -~]{9}$"}, {"pattern": "^[😀-🙏q]+$"}, {"pattern": "^[<|][^a-h]*$"},
                          {"minimum": -0.5, "maximum": 0.01}, {"multipleOf": 7}, {"enum": ["ß", "ẞ", "zzq", "Ω"]}]}
              """);

  private record Candidate(
      String system, String user, int settings, int seed, ObjectNode options) {}

  private final boolean withOptions;

  private final Random random;
  private final List<Candidate> tried = new ArrayList<>();

  /** Creates a search that may also vary the sampler options and the schema. */
  PromptSearch(long seed, boolean withOptions) {
    this.withOptions = withOptions;
    random = new Random(seed);
  }

  /** Adds a round of candidates, given the outcomes of the earlier ones. */
  void extend(List<AuditLedger.Outcome> outcomes) {
    List<Candidate> best =
        outcomes.stream()
            .filter(outcome -> outcome.number() < tried.size())
            .sorted(Comparator.comparingDouble(AuditLedger.Outcome::score).reversed())
            .limit(PARENTS)
            .map(outcome -> tried.get(outcome.number()))
            .toList();
    for (int i = 0; i < ROUND; i++) {
      tried.add(
          best.isEmpty() || i < 2
              ? new Candidate(
                  edit(""),
                  edit(edit("")),
                  random.nextInt(),
                  random.nextInt(),
                  vary(vary(vary(JsonMapper.shared().createObjectNode()))))
              : mutate(pick(best)));
    }
  }

  Call call(int number) {
    Candidate candidate = tried.get(number);
    ObjectNode body =
        (ObjectNode)
            JsonMapper.shared()
                .readTree(
                    AuditRequests.SETTINGS.get(
                        Math.floorMod(candidate.settings(), AuditRequests.SETTINGS.size())));
    Optional.ofNullable(body.setAll(candidate.options()).remove("schema"))
        .ifPresent(schema ->
            body.putObject("response_format")
                .put("type", "json_schema")
                .putObject("json_schema")
                .put("strict", true)
                .set("schema", schema));
    ArrayNode messages =
        body.put("max_tokens", ANSWER_TOKENS).put("seed", candidate.seed()).putArray("messages");
    messages.addObject().put("role", "system").put("content", candidate.system());
    messages.addObject().put("role", "user").put("content", candidate.user());
    return new Call(JsonMapper.shared().writeValueAsBytes(body), Bytes32.ZERO);
  }

  private Candidate mutate(Candidate from) {
    int part = random.nextInt(6);
    return new Candidate(
        part < 2 ? edit(from.system()) : from.system(),
        part == 2 || part == 3 ? edit(from.user()) : from.user(),
        part == 4 ? random.nextInt() : from.settings(),
        part == 5 ? random.nextInt() : from.seed(),
        vary(from.options()));
  }

  private ObjectNode vary(ObjectNode options) {
    if (!withOptions) {
      return options;
    }
    String name = random.nextInt(5) == 0 ? "schema" : pick(List.copyOf(OPTIONS.propertyNames()));
    return random.nextInt(5) == 0
        ? options.deepCopy().without(name)
        : options.deepCopy().set(name, pick(OPTIONS.path(name).valueStream().toList()));
  }

  private String edit(String text) {
    int[] points = text.codePoints().limit(CHARS_MAX).toArray();
    int from = random.nextInt(points.length + 1);
    int to = Math.min(points.length, from + random.nextInt(3));
    String piece =
        random.nextBoolean() ? pick(WORDS) : Character.toString(pick(SCRIPTS) + random.nextInt(56));
    return new String(points, 0, from)
        + piece.repeat(pick(List.of(1, 1, 2, 6)))
        + new String(points, to, points.length - to);
  }

  private <T> T pick(List<T> options) {
    return options.get(random.nextInt(options.size()));
  }
}
