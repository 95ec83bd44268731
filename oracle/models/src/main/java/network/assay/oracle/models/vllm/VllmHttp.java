package network.assay.oracle.models.vllm;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import network.assay.contracts.service.CacheFiles;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.verify.attest.wire.SavedFile;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Requests to a vLLM server. They follow no redirect, so the API key goes nowhere else. */
public final class VllmHttp {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final int QUERY_TIMEOUT_MS = 30_000;
  private static final int SILENCE_MAX_MS = 600_000;

  /** A CPU without BF16 instructions reads about ten tokens a second. */
  private static final int PROMPT_TOKEN_MS = 1_000;

  private static final int BODY_BYTES_MAX = 1 << 20;
  private static final int MESSAGE_CHARS_MAX = 400;
  private static final int KEY_BYTES_MAX = 8192;
  private static final String EVENT_PREFIX = "data: ";
  private static final Set<Integer> HIDDEN_STATUSES =
      Set.of(301, 302, 303, 307, 308, 400, 401, 403, 404, 405, 410, 501);

  private final String base;
  private final Optional<String> apiKey;

  /** The server has answered with an error status. */
  public static final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;

    Refusal(int status, String message) {
      super(message);
      this.status = status;
    }

    int status() {
      return status;
    }
  }

  /** For a renderer, which must not get the engine's API key. */
  VllmHttp(String url) {
    base = url.replaceFirst("/*$", "");
    apiKey = Optional.empty();
  }

  public VllmHttp(ChatServing.Vllm server) {
    base = server.url().replaceFirst("(/v1)?/*$", "");
    apiKey =
        server
            .apiKeyFile()
            .map(VllmHttp::readKey)
            .or(() -> CacheFiles.variable(System.getenv(), "VLLM_API_KEY"));
    if (apiKey.filter(key -> !key.matches("[!-~]+")).isPresent()) {
      throw new ModelException("The API key of vLLM must be one word of ASCII characters.");
    }
  }

  private static String readKey(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(SavedFile.content(in.readNBytes(KEY_BYTES_MAX)), UTF_8).strip();
    } catch (IOException e) {
      throw new ModelException("Cannot read the API key of vLLM: " + e, e);
    }
  }

  public JsonNode get(String route) {
    try (InputStream in = body(open(route, QUERY_TIMEOUT_MS))) {
      return JSON.readTree(in.readNBytes(BODY_BYTES_MAX));
    } catch (IOException | JacksonException | Refusal e) {
      throw failed(e);
    }
  }

  /**
   * A setting of the KV cache. Empty if the metrics lack it, or a gateway hides them.
   *
   * @throws ModelException if the failure may be temporary
   */
  public Optional<String> cacheSetting(String name) {
    Pattern label = Pattern.compile("(?m)^vllm:cache_config_info.*[{,]" + name + "=\"([^\"]*)");
    return label.matcher(metrics()).results().findFirst().map(found -> found.group(1));
  }

  /**
   * The text of /metrics. Empty if a gateway hides it.
   *
   * @throws ModelException if the failure may be temporary
   */
  public String metrics() {
    try {
      HttpURLConnection connection = open("/metrics", QUERY_TIMEOUT_MS);
      if (HIDDEN_STATUSES.contains(connection.getResponseCode())) {
        connection.disconnect();
        return "";
      }
      try (InputStream in = body(connection)) {
        return new String(in.readNBytes(BODY_BYTES_MAX), UTF_8);
      }
    } catch (IOException | Refusal e) {
      throw new ModelException("vLLM's /metrics must answer, or return 404: " + e.getMessage(), e);
    }
  }

  /**
   * Reads a response of any size with a streaming parser.
   *
   * @throws Refusal if the server answers with an error
   */
  <T> T post(String route, JsonNode request, Duration timeout, Function<JsonParser, T> reader) {
    return post(route, request, timeout, Map.of(), reader);
  }

  <T> T post(
      String route,
      JsonNode request,
      Duration timeout,
      Map<String, String> headers,
      Function<JsonParser, T> reader) {
    try (InputStream in = body(send(open(route, timeout, headers), request));
        JsonParser parser = JSON.createParser(in)) {
      return reader.apply(parser);
    } catch (IOException | JacksonException e) {
      throw failed(e);
    }
  }

  private static HttpURLConnection send(HttpURLConnection connection, JsonNode request)
      throws IOException {
    connection.setRequestProperty("Content-Type", "application/json");
    connection.setDoOutput(true);
    JSON.writeValue(connection.getOutputStream(), request);
    return connection;
  }

  /** Streams a completion until it ends or {@code events} returns false, which cancels it. */
  public void stream(String route, ObjectNode request, Predicate<JsonNode> events) {
    stream(route, request, request.path("token_ids").size(), events);
  }

  /** The same with time for the server to read a prompt of this length. */
  void stream(String route, ObjectNode request, int promptTokens, Predicate<JsonNode> events) {
    try {
      int promptMs = PROMPT_TOKEN_MS * promptTokens;
      HttpURLConnection connection = open(route, SILENCE_MAX_MS + promptMs);
      try {
        // Otherwise the JDK may read a cancelled stream to its end, to reuse the connection.
        connection.setRequestProperty("Connection", "close");
        InputStream in = body(send(connection, request.put("stream", true)));
        read(new BufferedReader(new InputStreamReader(in, UTF_8)), events);
      } finally {
        connection.disconnect();
      }
    } catch (IOException | JacksonException | Refusal e) {
      throw failed(e);
    }
  }

  private static void read(BufferedReader in, Predicate<JsonNode> events) throws IOException {
    for (String line = in.readLine();
        !(EVENT_PREFIX + "[DONE]").equals(line);
        line = in.readLine()) {
      if (line == null) {
        throw new IOException("The stream ended early.");
      }
      if (line.startsWith(EVENT_PREFIX)) {
        JsonNode event = JSON.readTree(line.substring(EVENT_PREFIX.length()));
        if (event.has("error")) {
          throw new IOException(event.at("/error/message").asString(""));
        }
        if (!events.test(event)) {
          return;
        }
      }
    }
  }

  /** A renderer stops its work when nobody waits for it; see assay_routes.py. */
  private HttpURLConnection open(String route, Duration timeout, Map<String, String> headers)
      throws IOException {
    HttpURLConnection connection = open(route, (int) timeout.toMillis());
    headers.forEach(connection::setRequestProperty);
    connection.setRequestProperty("Assay-Timeout-Ms", Long.toString(timeout.toMillis()));
    return connection;
  }

  private HttpURLConnection open(String route, int timeoutMs) throws IOException {
    var connection =
        (HttpURLConnection) URI.create(base + route).toURL().openConnection(Proxy.NO_PROXY);
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout(QUERY_TIMEOUT_MS);
    connection.setReadTimeout(timeoutMs);
    apiKey.ifPresent(key -> connection.setRequestProperty("Authorization", "Bearer " + key));
    return connection;
  }

  private static InputStream body(HttpURLConnection connection) throws IOException {
    int status = connection.getResponseCode();
    if (status == HttpURLConnection.HTTP_OK) {
      return connection.getInputStream();
    }
    if (status == HttpURLConnection.HTTP_UNAUTHORIZED) {
      throw new IOException("It needs another API key. Set apiKeyFile or VLLM_API_KEY.");
    }
    try (InputStream error = connection.getErrorStream()) {
      throw new Refusal(
          status, message(status, error == null ? new byte[0] : error.readNBytes(BODY_BYTES_MAX)));
    }
  }

  private static String message(int status, byte[] error) {
    String text = new String(error, UTF_8);
    try {
      text = JSON.readTree(error).at("/error/message").asString(text);
    } catch (JacksonException _) {
      // A gateway's error page is shown as it is.
    }
    String start = text.substring(0, Math.min(text.length(), MESSAGE_CHARS_MAX));
    return status == HttpURLConnection.HTTP_BAD_REQUEST ? start : "HTTP " + status + " " + start;
  }

  static ModelException failed(Exception cause) {
    return new ModelException(
        "The request to the model's server failed: " + cause.getMessage(), cause);
  }
}
