package network.assay.testchain.bench.busy;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.Optional;
import network.assay.testchain.bench.busy.standin.WordModel;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads one streamed answer. */
final class AnswerStream {
  private static final String DATA = "data: ";
  private static final int CAUSE_CHARS_MAX = 160;

  private final ClientApi api;
  private final Runnable onFirstToken;
  private final StringBuilder text = new StringBuilder();
  private Optional<Instant> firstToken = Optional.empty();
  private int cachedTokens;

  AnswerStream(ClientApi api, Runnable onFirstToken) {
    this.api = api;
    this.onFirstToken = onFirstToken;
  }

  /** Returns the cause unless the whole answer has arrived. */
  Optional<String> read(HttpClient http, HttpRequest request) throws InterruptedException {
    try {
      HttpResponse<InputStream> response =
          http.send(request, HttpResponse.BodyHandlers.ofInputStream());
      try (BufferedReader body =
          new BufferedReader(new InputStreamReader(response.body(), UTF_8))) {
        return response.statusCode() == 200
            ? readEvents(body)
            : Optional.of(
                "HTTP " + response.statusCode() + ", " + cause(JsonMapper.shared().readTree(body)));
      }
    } catch (IOException | JacksonException e) {
      return Optional.of(e.getClass().getSimpleName());
    }
  }

  private Optional<String> readEvents(BufferedReader body) throws IOException {
    boolean hasEnded = false;
    for (String line = body.readLine(); line != null; line = body.readLine()) {
      hasEnded |= api.isLastEvent(line);
      if (line.startsWith(DATA + "{")) {
        JsonNode event = JsonMapper.shared().readTree(line.substring(DATA.length()));
        if (event.findPath("error").isObject() || event.path("type").asString("").equals("error")) {
          return Optional.of("error event, " + cause(event));
        }
        accept(event);
      }
    }
    int words = text.toString().strip().split(" ", -1).length;
    return hasEnded && words == WordModel.ANSWER_TOKENS - 1
        ? Optional.empty()
        : Optional.of("an incomplete answer");
  }

  private void accept(JsonNode event) {
    text.append(event.at(api.textPointer).asString(""));
    cachedTokens = event.at(api.cachedTokensPointer).asInt(cachedTokens);
    if (firstToken.isEmpty() && !text.isEmpty()) {
      firstToken = Optional.of(Instant.now());
      onFirstToken.run();
    }
  }

  /** Without numbers and ids, so that equal causes are counted together. */
  private static String cause(JsonNode error) {
    String message = error.findPath("message").asString("").replaceAll("0x\\p{XDigit}+|\\d+", "N");
    return message.substring(0, Math.min(message.length(), CAUSE_CHARS_MAX));
  }

  String text() {
    return text.toString();
  }

  Optional<Instant> firstToken() {
    return firstToken;
  }

  int cachedTokens() {
    return cachedTokens;
  }
}
