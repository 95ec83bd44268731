package network.assay.agent.app.trial;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.RequestRefused;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** What a trial asks the engine. */
enum TrialPrompt {
  PROSE("prose"),
  CODE("code"),
  LONG("long prompt");

  static final int ANSWER_TOKENS = 128;
  private static final int LONG_PROMPT_TOKENS = 4_000;
  private static final List<String> SHIPS =
      List.of("Aurora", "Kestrel", "Marlin", "Solveig", "Tern");
  private static final List<String> GOODS =
      List.of("tea", "copper", "wool", "lemons", "glass", "rope", "rice");

  final String label;

  TrialPrompt(String label) {
    this.label = label;
  }

  /** The OpenAI request. The long prompt is shortened until it and its answer fit the context. */
  byte[] body(String model, RequestCodec codec, int contextTokens, int failedTokens) {
    int longTokens = Math.max(LONG_PROMPT_TOKENS, failedTokens);
    return switch (this) {
      case PROSE -> chat(model, "Write a long story about a busy harbour at dawn.");
      case CODE -> chat(model, "Write a Python class for a binary heap, and explain each method.");
      case LONG -> longest(model, codec, Math.min(longTokens, contextTokens - ANSWER_TOKENS));
    };
  }

  private static byte[] longest(String model, RequestCodec codec, int tokensMax) {
    // A line has more than 12 tokens.
    int lines = Math.max(1, tokensMax / 12);
    while (lines > 1 && !fits(chat(model, ledger(lines)), codec, tokensMax)) {
      lines = lines * 9 / 10;
    }
    return chat(model, ledger(lines));
  }

  private static boolean fits(byte[] body, RequestCodec codec, int tokensMax) {
    try {
      return codec.inputTokens(body) <= tokensMax;
    } catch (RequestRefused refused) {
      if (refused.status() >= 500) {
        throw refused;
      }
      return false;
    }
  }

  private static String ledger(int lines) {
    return IntStream.rangeClosed(1, lines)
            .mapToObj(day ->
                "On day %d the %s unloaded %d crates of %s.\n"
                    .formatted(
                        day,
                        SHIPS.get(day % SHIPS.size()),
                        10 + day * 37 % 890,
                        GOODS.get(day % GOODS.size())))
            .collect(Collectors.joining())
        + "Write a detailed report about this harbour's trade.";
  }

  private static byte[] chat(String model, String question) {
    ObjectNode body =
        JsonMapper.shared()
            .createObjectNode()
            .put("model", model)
            .put("max_tokens", ANSWER_TOKENS)
            .put("temperature", 1);
    body.putArray("messages").addObject().put("role", "user").put("content", question);
    return body.toString().getBytes(UTF_8);
  }
}
