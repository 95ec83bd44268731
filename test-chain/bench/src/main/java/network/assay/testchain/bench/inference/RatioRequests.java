package network.assay.testchain.bench.inference;

import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.models.checkpoint.RenderingCodec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The honest requests of the ratio trials. None of them calibrates. */
final class RatioRequests {
  static final int LONG_ANSWER_TOKENS = 1_000;
  static final int LONG_PROMPT_TOKENS = 4_000;

  private static final JsonMapper JSON = JsonMapper.shared();
  private static final int ANSWER_TOKENS = 64;
  private static final List<String> IN_TEN_SCRIPTS =
      List.of(
          "Γράψε μια ιστορία για ένα νησί.",
          "ספר לי על ירושלים.",
          "ስለ ቡና ንገረኝ።",
          "เล่าเรื่องช้างให้ฟังหน่อย",
          "მომიყევი ღვინის შესახებ.",
          "கடல் பற்றி எழுதுக.",
          "हिमालय के बारे में लिखिए।",
          "한글의 역사를 설명해 주세요.",
          "Պատմիր Սևանի մասին։",
          "সুন্দরবন নিয়ে লিখুন।");
  private static final List<String> FOR_LONG_ANSWERS =
      List.of(
          "Write a long novel about a beekeeper.", "Write a chess engine in Python, with tests.");

  private RatioRequests() {}

  /** Ten scripts, then the usual mix of samplers, schemas and tools. Long answers come last. */
  static List<Call> honest(RenderingCodec codec, int count, boolean withLongAnswers) {
    List<Call> longOnes = withLongAnswers ? longAnswers(codec) : List.of();
    boolean hasTools = !codec.settings().toolParser().isEmpty();
    Stream<Call> shortOnes =
        Stream.concat(
            IN_TEN_SCRIPTS.stream().map(text -> call(body(text, ANSWER_TOKENS))),
            IntStream.range(0, count)
                .mapToObj(number -> CheckpointRequests.honest(number, hasTools)));
    return Stream.concat(shortOnes.limit(count - longOnes.size()), longOnes.stream()).toList();
  }

  private static List<Call> longAnswers(RenderingCodec codec) {
    return FOR_LONG_ANSWERS.stream()
        .map(text -> call(withoutEnd(body(text, LONG_ANSWER_TOKENS), codec)))
        .toList();
  }

  /** Long answers, also with the repetition penalty that enlarges rounding errors the most. */
  static List<Call> longAndPenalized(RenderingCodec codec) {
    Stream<Call> penalized =
        FOR_LONG_ANSWERS.stream()
            .map(text -> withoutEnd(body(text, LONG_ANSWER_TOKENS), codec))
            .map(body -> call(body.put("repetition_penalty", 0.5).put("frequency_penalty", 2)));
    return Stream.concat(longAnswers(codec).stream(), penalized).toList();
  }

  /** They start alike and share a cache, so the second is mostly a hit in the prefix cache. */
  static List<Call> longPrompts(RenderingCodec codec) {
    Call.Serving oneConsumer = Call.Serving.of(Address.ZERO);
    return Stream.of("\nReview this code in detail.", "\nErkläre, was diese Funktionen berechnen.")
        .map(question -> longPrompt(codec, lines -> code(lines) + question))
        .map(call -> new Call(call.body(), call.nonce(), call.rules(), oneConsumer))
        .toList();
  }

  private static ObjectNode withoutEnd(ObjectNode body, RenderingCodec codec) {
    codec
        .settings()
        .endTokens()
        .forEach(id -> body.withObjectProperty("logit_bias").put(id.toString(), -100));
    return body;
  }

  private static Call longPrompt(RenderingCodec codec, IntFunction<String> text) {
    return IntStream.iterate(50, lines -> lines + 4)
        .mapToObj(lines -> call(body(text.apply(lines), ANSWER_TOKENS)))
        .filter(call -> codec.prompt(call).tokens().length >= LONG_PROMPT_TOKENS)
        .findFirst()
        .orElseThrow();
  }

  private static String code(int lines) {
    Random random = new Random(2);
    return IntStream.range(0, lines)
        .mapToObj(line ->
            "def step_%d(x):\n    return step_%d(x * %d) - %d\n"
                .formatted(
                    line + 1, random.nextInt(line + 1), random.nextInt(9), random.nextInt(99)))
        .collect(Collectors.joining());
  }

  private static ObjectNode body(String text, int answerTokens) {
    ObjectNode body = JSON.createObjectNode().put("max_tokens", answerTokens).put("temperature", 1);
    ArrayNode messages = body.putArray("messages");
    messages.addObject().put("role", "system").put("content", "Be thorough.");
    messages.addObject().put("role", "user").put("content", text);
    return body;
  }

  /** English prose and code, on which cheaper weights are hardest to see. */
  static Call cheated(RenderingCodec codec, int number) {
    JsonNode asked = JSON.readTree(AuditRequests.cheated(AuditTrial.FORGERY, number, 1).body());
    ObjectNode body =
        withoutEnd(body(asked.at("/messages/0/content").asString(), ANSWER_TOKENS), codec);
    return call(body.put("seed", number));
  }

  /** Without the chat template, which keeps a search's many prompts short. */
  static Call raw(String text) {
    return call(JSON.createObjectNode().put("prompt", text).put("max_tokens", 1));
  }

  private static Call call(ObjectNode body) {
    return new Call(JSON.writeValueAsBytes(body), Keccak.hashUtf8(body.toString()));
  }
}
