package network.assay.coordinator.app.keys;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.coordinator.app.api.KeyRequests;
import network.assay.coordinator.app.api.ProblemHandler;
import network.assay.coordinator.app.inference.http.DirectResponse;
import network.assay.coordinator.app.json.ApiJson;
import network.assay.coordinator.app.json.RequestBodies;
import network.assay.coordinator.app.uploads.Upload;
import network.assay.coordinator.client.hosting.internal.ApiPaths;
import network.assay.coordinator.client.hosting.internal.KeyApi;
import network.assay.oracle.inference.workload.RequestRefused;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.ServerResponse;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.json.JsonMapper;

/** Serves the requests that carry a hosted key, and all under /api/v1. */
final class KeyRoutes {
  /** A request is parsed, translated and signed here, and each step keeps a copy. */
  private static final int COPIES = 7;

  /** What the trees of a request take for each of its JSON tokens, besides the text. */
  private static final int BYTES_PER_TOKEN = 150;

  private static final Duration MEMORY_WAIT = Duration.ofMinutes(3);

  private final HostedKeys keys;
  private final KeyClients clients;
  private final KeyRates rates;

  KeyRoutes(HostedKeys keys, KeyClients clients) {
    this.keys = keys;
    this.clients = clients;
    this.rates = new KeyRates(keys.clock());
  }

  RouterFunction<ServerResponse> router() {
    return request ->
        KeyRequests.includes(request.servletRequest())
            ? Optional.of(_ -> new DirectResponse(this::serve))
            : Optional.empty();
  }

  private void serve(HttpServletRequest request, HttpServletResponse response) {
    ServletChannel channel = new ServletChannel(request, response);
    channel.header("Cache-Control", "no-store");
    ApiKey key;
    try {
      key = authenticate(request);
      rates.take(key, request);
    } catch (RuntimeException e) {
      refuse(request, channel, ProblemHandler.refusal(e));
      return;
    }
    Upload.of(request).paidBy(key.wallet());
    if (clients.serve(key, read(request), channel)) {
      rates.giveBack(key);
    }
  }

  private ApiKey authenticate(HttpServletRequest request) {
    ApiKey key =
        KeyRequests.secretOf(request)
            .flatMap(keys.rows()::withSecret)
            .map(keys.accounts()::confirm)
            .orElseThrow(() ->
                new RequestRefused(
                    401,
                    "invalid_api_key",
                    "",
                    "The API key is missing or wrong. Keys are created on the coordinator's page /account."));
    if (key.isRevoked()) {
      throw ApiKey.revoked();
    }
    return key;
  }

  private static KeyApi.Request read(HttpServletRequest request) {
    String path = request.getRequestURI();
    boolean hasBody = request.getMethod().equals("POST");
    Map<String, String> query = new HashMap<>();
    // Tomcat would read the body of a POST as a form.
    if (!hasBody) {
      request.getParameterMap().forEach((name, values) -> query.put(name, values[0]));
    }
    return new KeyApi.Request(
        request.getMethod(),
        path,
        query,
        Optional.ofNullable(request.getHeader("Assay-Audit")),
        () -> hasBody ? body(request) : new byte[0]);
  }

  private static byte[] body(HttpServletRequest request) {
    byte[] body = RequestBodies.bytes(request, Payload.BODY_BYTES_MAX);
    Upload.of(request)
        .awaitMemory((long) COPIES * body.length + BYTES_PER_TOKEN * jsonTokens(body), MEMORY_WAIT);
    return body;
  }

  private static long jsonTokens(byte[] body) {
    long count = 0;
    try (JsonParser parser = JsonMapper.shared().createParser(body)) {
      while (parser.nextToken() != null) {
        count++;
      }
    } catch (JacksonException _) {
      // The API reports malformed JSON in its own form.
    }
    return count;
  }

  private static void refuse(
      HttpServletRequest request, ServletChannel channel, RequestRefused refused) {
    if (refused.status() != 401) {
      channel.header("Retry-After", "1");
    }
    channel.header("Content-Type", "application/json");
    channel.send(
        refused.status(),
        ApiJson.MAPPER.writeValueAsBytes(ApiPaths.error(request.getRequestURI(), refused)));
  }
}
