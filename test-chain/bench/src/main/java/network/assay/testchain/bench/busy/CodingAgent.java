package network.assay.testchain.bench.busy;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Instant;
import java.util.Optional;
import java.util.Random;
import network.assay.testchain.bench.busy.standin.WordModel;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;

/** A client with one growing conversation. It never retries a request. */
final class CodingAgent {
  private final BusyLoad load;
  private final ClientApi api;
  private final HttpRequest.Builder request;
  private final Random random;
  private final ArrayNode messages = JsonMapper.shared().createArrayNode();
  private int historyTokens;
  private Optional<Instant> lastAnswer = Optional.empty();

  CodingAgent(BusyLoad load, ClientApi api, String url, String key, int seed) {
    this.load = load;
    this.api = api;
    this.random = new Random(seed);
    this.request =
        HttpRequest.newBuilder(URI.create(url + api.path))
            .header("Content-Type", "application/json")
            .header("Authorization", "Bearer " + key);
    while (historyTokens + 2 * load.messageTokens() + WordModel.ANSWER_TOKENS
        <= load.promptTokens()) {
      add("user", WordModel.randomText(random, load.messageTokens()));
      add("assistant", WordModel.randomText(random, WordModel.ANSWER_TOKENS - 1));
      historyTokens += load.messageTokens() + WordModel.ANSWER_TOKENS;
    }
  }

  /** A failed turn leaves the conversation as it was. */
  Turn send(HttpClient http, Runnable onFirstToken) throws InterruptedException {
    int promptTokens = Math.max(load.promptTokens(), historyTokens + load.messageTokens());
    add("user", WordModel.randomText(random, promptTokens - historyTokens));
    var body = HttpRequest.BodyPublishers.ofByteArray(api.request(messages));
    AnswerStream answer = new AnswerStream(api, onFirstToken);
    Instant sent = Instant.now();
    Optional<String> failure = answer.read(http, request.copy().POST(body).build());
    boolean isDiscounted = answer.cachedTokens() >= 0.9 * historyTokens;
    Turn turn =
        new Turn(
            lastAnswer,
            sent,
            answer.firstToken(),
            Instant.now(),
            promptTokens,
            isDiscounted,
            failure);
    if (turn.isAnswered()) {
      add("assistant", answer.text());
      historyTokens = promptTokens + WordModel.ANSWER_TOKENS;
      lastAnswer = answer.firstToken();
    } else {
      messages.remove(messages.size() - 1);
    }
    return turn;
  }

  private void add(String role, String text) {
    messages.addObject().put("role", role).put("content", text);
  }
}
