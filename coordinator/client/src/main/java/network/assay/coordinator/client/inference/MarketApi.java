package network.assay.coordinator.client.inference;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.internal.SessionWake;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.coordinator.client.hosting.internal.Market;
import network.assay.oracle.inference.workload.RequestRefused;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Calls a coordinator over HTTP.
 *
 * <p>HttpURLConnection has a timeout for each read and hands a token over without a thread switch.
 */
final class MarketApi implements Market {
  static final JsonMapper JSON =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(128)
                          .maxStringLength(EventReader.EVENT_BYTES_MAX)
                          .build())
                  .build())
          .build();

  private static final int JSON_BYTES_MAX = 16 * 1024 * 1024;
  private static final int MESSAGE_CHARS_MAX = 1_000;
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration OPEN_TIMEOUT = Duration.ofMinutes(3);

  /** A coordinator of release 0.2.0 sends nothing while the device reads a long prompt. */
  private static final Duration SILENCE_TIMEOUT = Duration.ofMinutes(10);

  private static final int RETRY_AFTER_MAX_S = 60;

  private final URI base;
  private volatile int retryAfterS;

  MarketApi(URI base) {
    this.base = base;
  }

  @Override
  public Duration retryAfter() {
    return Duration.ofSeconds(Math.clamp(retryAfterS, 0, RETRY_AFTER_MAX_S));
  }

  @Override
  public JsonNode offers(Optional<String> model, boolean reduced, boolean sealed) {
    String query = model.map(name -> "model=" + URLEncoder.encode(name, UTF_8) + "&").orElse("");
    return call(
        "offers?"
            + query
            + (reduced ? "tier=reduced&" : "")
            + (sealed ? "sealed=true&" : "")
            + "evidence=hash&rules="
            + InferenceRules.NEWEST
            + "&sleeping=true",
        null,
        QUERY_TIMEOUT);
  }

  @Override
  public byte[] evidence(Bytes32 hash) {
    String base64 =
        call("evidence/" + hash.hex(), null, QUERY_TIMEOUT).path("evidence").asString("");
    return Base64.getDecoder().decode(base64);
  }

  /** A coordinator of release 0.4.0 or older ignores the parameter. */
  @Override
  public void reportMiss(String model) {
    JsonNode _ =
        call(
            "offers?model=" + URLEncoder.encode(model, UTF_8) + "&evidence=hash&missed=true",
            null,
            QUERY_TIMEOUT);
  }

  @Override
  public void open(InferenceSession session, PaymentAuthorization payment, Signature signature) {
    ObjectNode body =
        JSON.createObjectNode()
            .put("session", Hex.encode(session.words()))
            .put("validAfter", payment.validAfter().toString())
            .put("validBefore", payment.validBefore().toString())
            .put("signature", signature.hex());
    JsonNode _ = call("sessions", body, OPEN_TIMEOUT);
  }

  @Override
  public void close(Bytes32 session, Signature signature) {
    ObjectNode body = JSON.createObjectNode().put("signature", signature.hex());
    JsonNode _ = call("sessions/" + session.hex() + "/close", body, QUERY_TIMEOUT);
  }

  @Override
  public void wake(SessionWake wake, Signature signature) {
    ObjectNode body =
        JSON.createObjectNode().put("issuedAt", wake.issuedAt()).put("signature", signature.hex());
    JsonNode _ = call("sessions/" + wake.session().hex() + "/wake", body, QUERY_TIMEOUT);
  }

  @Override
  public long inputTokens(String model, byte[] request) {
    return call(
            "count",
            JSON.createObjectNode().put("model", model).put("request", request),
            QUERY_TIMEOUT)
        .path("inputTokens")
        .asLong(0);
  }

  @Override
  public JsonNode receipts(List<Bytes32> decided, List<Bytes32> any) {
    return call(
            "receipts",
            JSON.valueToTree(
                Map.of(
                    "decided",
                    decided.stream().map(Bytes32::hex).toList(),
                    "any",
                    any.stream().map(Bytes32::hex).toList())),
            QUERY_TIMEOUT)
        .path("receipts");
  }

  @Override
  public JsonNode receipt(Bytes32 request) {
    return call("receipts/" + request.hex(), null, QUERY_TIMEOUT);
  }

  /** An exception from {@code onDelta} closes the connection. */
  @Override
  public JsonNode request(
      SignedMessage<InferenceRequest> request,
      byte[] payload,
      Route route,
      Consumer<JsonNode> onDelta) {
    ObjectNode body =
        JSON.createObjectNode()
            .put("request", Hex.encode(request.message().words()))
            .put("signature", request.signature().hex())
            .put("payload", payload);
    String path =
        switch (route) {
          case QUEUED -> "requests";
          case AT_ONCE -> "requests?wait=false";
          case STORED -> "requests/stored";
        };
    return exchange(path, body, SILENCE_TIMEOUT, in -> readResult(in, onDelta));
  }

  private static JsonNode readResult(InputStream in, Consumer<JsonNode> onDelta)
      throws IOException {
    var events = new EventReader(in);
    while (true) {
      EventReader.Event event = events.next();
      switch (event.name()) {
        case EventReader.COMMENT -> onDelta.accept(JSON.missingNode());
        case "delta" -> onDelta.accept(JSON.readTree(event.data()));
        case "result" -> {
          drain(in);
          return JSON.readTree(event.data());
        }
        case "error" -> throw refusal(502, JSON.readTree(event.data()));
        default -> {}
      }
    }
  }

  /** Only a connection that was read to its end is used again. */
  private static void drain(InputStream in) {
    try {
      byte[] _ = in.readNBytes(1_024);
    } catch (IOException _) {
      // The result is complete, and the next request opens another connection.
    }
  }

  private JsonNode call(String path, @Nullable JsonNode body, Duration timeout) {
    return exchange(path, body, timeout, in -> JSON.readTree(in.readNBytes(JSON_BYTES_MAX)));
  }

  private interface BodyReader {
    JsonNode read(InputStream in) throws IOException;
  }

  private JsonNode exchange(
      String path, @Nullable JsonNode body, Duration timeout, BodyReader reader) {
    try {
      HttpURLConnection connection = send(path, body, timeout);
      if (connection.getResponseCode() / 100 != 2) {
        throw refusal(connection);
      }
      try (InputStream in = decoded(connection, connection.getInputStream())) {
        return reader.read(in);
      }
    } catch (IOException e) {
      throw new RequestRefused(
          502,
          Errors.COORDINATOR_UNREACHABLE,
          "",
          "The connection to the coordinator at " + base + " failed: " + e.getMessage());
    } catch (JacksonException e) {
      throw Errors.invalidResponse("The coordinator sent malformed JSON.");
    }
  }

  /** Readers bound the bytes that they take from the result, so a compressed body cannot grow. */
  private static InputStream decoded(HttpURLConnection connection, InputStream body)
      throws IOException {
    return "gzip".equals(connection.getContentEncoding()) ? new GZIPInputStream(body) : body;
  }

  private HttpURLConnection send(String path, @Nullable JsonNode body, Duration timeout)
      throws IOException {
    var connection =
        (HttpURLConnection) base.resolve("/v1/inference/" + path).toURL().openConnection();
    connection.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
    connection.setReadTimeout((int) timeout.toMillis());
    connection.setInstanceFollowRedirects(false);
    connection.setRequestProperty("Accept", "application/json, text/event-stream");
    if (path.startsWith("offers")) {
      connection.setRequestProperty("Accept-Encoding", "gzip");
    }
    if (body != null) {
      connection.setRequestProperty("Content-Type", "application/json");
      connection.setDoOutput(true);
      byte[] bytes = JSON.writeValueAsBytes(body);
      if (path.startsWith("requests")) {
        // Otherwise the JDK repeats it on a broken connection, and gets the answer that the break
        // has cut short.
        connection.setFixedLengthStreamingMode(bytes.length);
      }
      try (OutputStream out = connection.getOutputStream()) {
        out.write(bytes);
      }
    }
    return connection;
  }

  private RequestRefused refusal(HttpURLConnection connection) throws IOException {
    int status = connection.getResponseCode();
    if (status == 429 || status == 503) {
      retryAfterS = connection.getHeaderFieldInt("Retry-After", 0);
    }
    try (InputStream in = connection.getErrorStream()) {
      return refusal(
          status,
          JSON.readTree(in == null ? new byte[0] : decoded(connection, in).readNBytes(64 * 1024)));
    } catch (JacksonException e) {
      return refusal(status, JSON.createObjectNode());
    }
  }

  private static RequestRefused refusal(int httpStatus, JsonNode body) {
    JsonNode error = body.path("error").isObject() ? body.path("error") : body;
    int status = body.path("status").asInt(httpStatus);
    String message =
        error.path("message").asString("The coordinator answered with HTTP " + status + ".");
    return new RequestRefused(
        status >= 400 && status < 600 ? status : 502,
        error
            .path("code")
            .asString(
                status >= 502 && status <= 504 ? Errors.COORDINATOR_UNREACHABLE : "HTTP_" + status),
        error.path("param").isString() ? error.path("param").asString() : "",
        message.substring(0, Math.min(message.length(), MESSAGE_CHARS_MAX)));
  }
}
