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

  private final int port;
  private final Random random;
  private final ObjectNode request =
      JsonMapper.shared().createObjectNode().put("model", Gateway.FAST).put("temperature", 0);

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

  /** Sends a question of about so many tokens, and keeps the answer. */
  void turn(int questionTokens, int answerTokens) {
    add("user", words(questionTokens));
    try (BufferedReader response =
        Load.post(port, request.put("max_tokens", answerTokens).toString())) {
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
