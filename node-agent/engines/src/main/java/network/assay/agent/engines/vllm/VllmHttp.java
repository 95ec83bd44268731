package network.assay.agent.engines.vllm;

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
import java.util.Optional;
import java.util.function.Predicate;
import network.assay.contracts.service.CacheFiles;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.verify.attest.wire.SavedFile;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Requests to a vLLM server. They follow no redirect, so the API key goes nowhere else. */
final class VllmHttp {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final int QUERY_TIMEOUT_MS = 30_000;
  private static final int SILENCE_MAX_MS = 600_000;
  private static final int BODY_BYTES_MAX = 1 << 20;
  private static final int KEY_BYTES_MAX = 8192;
  private static final String EVENT_PREFIX = "data: ";

  private final String base;
  private final Optional<String> apiKey;

  VllmHttp(ChatServing.Vllm server) {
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

  JsonNode get(String route) {
    try (InputStream in = body(open(route, QUERY_TIMEOUT_MS))) {
      return JSON.readTree(in.readNBytes(BODY_BYTES_MAX));
    } catch (IOException | JacksonException e) {
      throw failed(e);
    }
  }

  /** Streams a completion until it ends or {@code events} returns false, which cancels it. */
  void stream(ObjectNode request, Predicate<JsonNode> events) {
    try {
      HttpURLConnection connection = open("/v1/completions", SILENCE_MAX_MS);
      try {
        // Otherwise the JDK may read a cancelled stream to its end, to reuse the connection.
        connection.setRequestProperty("Connection", "close");
        connection.setRequestProperty("Content-Type", "application/json");
        connection.setDoOutput(true);
        JSON.writeValue(connection.getOutputStream(), request.put("stream", true));
        read(new BufferedReader(new InputStreamReader(body(connection), UTF_8)), events);
      } finally {
        connection.disconnect();
      }
    } catch (IOException | JacksonException e) {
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
      throw new IOException(
          "HTTP " + status + (error == null ? "" : " " + new String(error.readNBytes(400), UTF_8)));
    }
  }

  private static ModelException failed(Exception cause) {
    return new ModelException("The request to vLLM failed: " + cause.getMessage(), cause);
  }
}
