package network.assay.coordinator.app.keys;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.service.limit.RateLimiter;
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

/** Serves the requests that carry a hosted key, and all under /api/v1. */
final class KeyRoutes {
  /** Room for several photos, which are then scaled down to fit a signed request. */
  private static final int IMAGE_BODY_BYTES_MAX = 20_000_000;

  /** Requests of one key that buy nothing, such as refused ones. Purchases have no rate limit. */
  private static final int UNPAID_PER_MINUTE = 600;

  private final HostedKeys keys;
  private final KeyClients clients;
  private final RateLimiter<Address> unpaid = RateLimiter.perMinute(UNPAID_PER_MINUTE);

  KeyRoutes(HostedKeys keys, KeyClients clients) {
    this.keys = keys;
    this.clients = clients;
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
      key = admit(request);
    } catch (RuntimeException e) {
      refuse(request, channel, ProblemHandler.refusal(e));
      return;
    }
    Upload.of(request).paidBy(key.wallet());
    if (!clients.serve(key, read(request), channel)) {
      unpaid.charge(key.account(), 1, keys.clock().millis());
    }
  }

  private ApiKey admit(HttpServletRequest request) {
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
    requireRate(key);
    return key;
  }

  /** Returns its token at once, because it is not known yet whether the request buys something. */
  private void requireRate(ApiKey key) {
    long nowMs = keys.clock().millis();
    if (unpaid.retryAfterS(key.account(), nowMs) > 0) {
      throw new RequestRefused(
          429,
          "RATE_LIMITED",
          "",
          "A key can send %d requests a minute that buy nothing. Retry shortly."
              .formatted(UNPAID_PER_MINUTE));
    }
    unpaid.charge(key.account(), -1, nowMs);
  }

  private static KeyApi.Request read(HttpServletRequest request) {
    String path = request.getRequestURI();
    boolean hasBody = request.getMethod().equals("POST");
    int bytesMax = ApiPaths.takesImages(path) ? IMAGE_BODY_BYTES_MAX : Payload.BODY_BYTES_MAX;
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
        () -> hasBody ? RequestBodies.bytes(request, bytesMax) : new byte[0]);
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
