package network.assay.testchain.bench.inference;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.oracle.inference.workload.Call;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.HubModels;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The same OpenAI requests for any endpoint, so that the bare engine and the proxy are comparable.
 */
final class OpenAiLoad {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final int ANSWER_TOKENS = 96;
  private static final int TEXTS_PER_REQUEST = 8;
  private static final List<String> SUBJECTS =
      List.of(
          "sailor", "baker", "doctor", "farmer", "painter", "pilot", "teacher", "miner", "singer",
          "judge", "nurse");
  private static final List<String> PLACES =
      List.of(
          "island", "forest", "desert", "village", "harbor", "valley", "castle", "market", "garden",
          "station", "library", "school", "bridge");

  /**
   * One finished request. The time to the first token is that of the whole response if nothing
   * streams.
   */
  record Sample(long inputTokens, long outputTokens, long firstTokenNs) {}

  /** Requests that ran together. */
  record Round(List<Sample> samples, long wallNs) {}

  private final URI baseUrl;

  OpenAiLoad(URI baseUrl) {
    this.baseUrl = baseUrl;
  }

  URI baseUrl() {
    return baseUrl;
  }

  /** With the chat template it is 64 tokens, and it asks for more than 96. */
  static String story(int number) {
    return ("%s stories are my favorite. Please write a very long one, with many details and several chapters, about a %s who moves to a"
            + " distant %s in winter.")
        .formatted(
            PLACES.get(number % PLACES.size()),
            SUBJECTS.get(number % SUBJECTS.size()),
            PLACES.get(number / 7 % PLACES.size()));
  }

  Sample chat(int number) {
    return send(
        "/chat/completions",
        Map.of(
            "model",
            HubModels.CHAT,
            "messages",
            List.of(Map.of("role", "user", "content", story(number))),
            "max_tokens",
            ANSWER_TOKENS,
            "temperature",
            0.7,
            "stream",
            true,
            "stream_options",
            Map.of("include_usage", true)));
  }

  Sample toolCall(int number) {
    return send(
        "/chat/completions",
        Map.of(
            "model",
            HubModels.CHAT,
            "messages",
            List.of(Map.of("role", "user", "content", story(number))),
            "max_tokens",
            ANSWER_TOKENS,
            "temperature",
            0.1,
            "tools",
            AuditRequests.TOOLS,
            "tool_choice",
            "required"));
  }

  /** Streams a request at temperature 0, so that every endpoint generates the same tokens. */
  Sample greedy(String model, Call call) {
    Map<String, Object> body = JSON.readValue(call.body(), new TypeReference<>() {});
    body.putAll(
        Map.of(
            "model",
            model,
            "temperature",
            0,
            "stream",
            true,
            "stream_options",
            Map.of("include_usage", true)));
    return send("/chat/completions", body);
  }

  Sample embed(int number) {
    List<String> texts =
        IntStream.range(0, TEXTS_PER_REQUEST)
            .mapToObj(i -> story(number * TEXTS_PER_REQUEST + i))
            .toList();
    return send(
        "/embeddings",
        Map.of("model", HubModels.EMBEDDINGS, "input", texts, "encoding_format", "base64"));
  }

  /** Runs requests {@code first} to {@code first + count - 1}, so many at a time. */
  static Round run(int first, int count, int concurrency, IntFunction<Sample> request)
      throws InterruptedException {
    List<Callable<Sample>> tasks =
        IntStream.range(first, first + count)
            .<Callable<Sample>>mapToObj(i -> () -> request.apply(i))
            .toList();
    long start = System.nanoTime();
    try (ExecutorService pool = Executors.newFixedThreadPool(concurrency)) {
      List<Sample> samples = new ArrayList<>();
      for (Future<Sample> done : pool.invokeAll(tasks)) {
        samples.add(done.get());
      }
      return new Round(samples, System.nanoTime() - start);
    } catch (ExecutionException e) {
      throw new DevnetException("A request of the benchmark failed: " + e.getCause(), e);
    }
  }

  /**
   * One connection for each request, because llama-server drops a kept-alive one after a stream.
   */
  private Sample send(String route, Map<String, Object> body) {
    byte[] bytes = JSON.writeValueAsBytes(body);
    long start = System.nanoTime();
    try {
      var connection =
          (HttpURLConnection) URI.create(baseUrl + route).toURL().openConnection(Proxy.NO_PROXY);
      connection.setReadTimeout((int) Duration.ofMinutes(5).toMillis());
      connection.setRequestProperty("Content-Type", "application/json");
      connection.setRequestProperty("Connection", "close");
      connection.setDoOutput(true);
      connection.getOutputStream().write(bytes);
      InputStream in =
          connection.getResponseCode() == HttpURLConnection.HTTP_OK
              ? connection.getInputStream()
              : connection.getErrorStream();
      try (BufferedReader lines =
          new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))) {
        return read(lines.lines(), start);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Parses only the first token's event and the usage, because the client shares the engine's
   * cores.
   */
  private static Sample read(Stream<String> lines, long startNs) {
    long firstTokenNs = 0;
    String last = "{}";
    for (var all = lines.filter(line -> line.contains("{")).iterator(); all.hasNext(); ) {
      String line = all.next();
      last = line.substring(line.indexOf('{'));
      if (firstTokenNs == 0
          && !JSON.readTree(last).at("/choices/0/delta/content").asString("").isEmpty()) {
        firstTokenNs = System.nanoTime() - startNs;
      }
    }
    JsonNode usage = JSON.readTree(last).path("usage");
    if (!usage.isObject()) {
      throw new DevnetException("The response ended without usage: " + last);
    }
    return new Sample(
        usage.path("prompt_tokens").asLong(),
        usage.path("completion_tokens").asLong(0),
        firstTokenNs == 0 ? System.nanoTime() - startNs : firstTokenNs);
  }
}
