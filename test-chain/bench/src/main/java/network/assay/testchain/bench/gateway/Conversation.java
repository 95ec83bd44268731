package network.assay.testchain.bench.gateway;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import network.assay.testchain.devnet.DevnetException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** A client that resends its whole conversation with each turn, as a coding agent does. */
final class Conversation {
  /** Each is one token. Their order is random, so that no two messages are alike. */
  private static final List<String> WORDS =
      List.of(
          "the", "file", "test", "line", "value", "return", "error", "build", "class", "method",
          "change", "read", "write", "list", "name", "type");

  private static final int QUESTION_TOKENS = 186;
  private static final int ANSWER_TOKENS = 4;

  private final int port;
  private final Random random;
  private final ObjectNode request =
      JsonMapper.shared()
          .createObjectNode()
          .put("model", Gateway.FAST)
          .put("temperature", 0)
          .put("max_tokens", ANSWER_TOKENS);

  Conversation(int port, long seed) {
    this.port = port;
    this.random = new Random(seed);
  }

  /** Adds earlier turns of about so many tokens, without sending them. */
  Conversation withHistory(int turns, int tokensPerTurn) {
    for (int turn = 0; turn < turns; turn++) {
      add("user", words(tokensPerTurn * 3 / 4 - 5));
      add("assistant", words(tokensPerTurn / 4 - 5));
    }
    return this;
  }

  /** Sends a question, and keeps the answer. Together they add about 200 tokens. */
  void turn() {
    add("user", words(QUESTION_TOKENS));
    try (BufferedReader response = Load.post(port, request.toString())) {
      JsonNode answer = JsonMapper.shared().readTree(response);
      add(
          "assistant",
          answer
              .at("/choices/0/message/content")
              .stringValueOpt()
              .orElseThrow(() -> new DevnetException("A turn failed: " + answer)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The same with a streamed answer. Returns the microseconds until its first text. */
  long streamedTurnUs() {
    add("user", words(QUESTION_TOKENS));
    String body = request.deepCopy().put("stream", true).toString();
    StringBuilder answer = new StringBuilder();
    long startNs = System.nanoTime();
    long firstNs = startNs;
    try (BufferedReader events = Load.post(port, body)) {
      for (String line = events.readLine(); line != null; line = events.readLine()) {
        if (line.startsWith("data: {")) {
          firstNs = answer.isEmpty() ? System.nanoTime() : firstNs;
          JsonNode event = JsonMapper.shared().readTree(line.substring("data: ".length()));
          answer.append(event.at("/choices/0/delta/content").asString(""));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (answer.isEmpty()) {
      throw new DevnetException("A streamed turn had no text.");
    }
    add("assistant", answer.toString());
    return (firstNs - startNs) / 1_000;
  }

  private void add(String role, String content) {
    request.withArrayProperty("messages").addObject().put("role", role).put("content", content);
  }

  private String words(int count) {
    return random
        .ints(count, 0, WORDS.size())
        .mapToObj(WORDS::get)
        .collect(Collectors.joining(" "));
  }
}
