package network.assay.coordinator.client;

import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.wallet.GasPrepayment;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A client for the coordinator's HTTP API. Responses are untrusted, so their size is limited. */
public final class CoordinatorApi implements AutoCloseable {
  public static final JsonMapper JSON =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(16)
                          .maxStringLength(64 * 1024)
                          .build())
                  .build())
          .build();

  static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int JSON_BYTES_MAX = 1024 * 1024;

  /** The size limit of a CSV export, which has at most 10,000 lines of under 1 kB each. */
  private static final int CSV_BYTES_MAX = 10 * 1024 * 1024;

  private final URI base;
  private volatile BiFunction<Supplier<JsonNode>, BigInteger, JsonNode> prepaying =
      (request, _) -> request.get();
  private final HttpClient http =
      HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(5)).build();

  public CoordinatorApi(URI base) {
    this.base = base;
  }

  /** Returns the client that streams files that are too large for memory. */
  LargeTransfers large() {
    return new LargeTransfers(http, base);
  }

  public JsonNode get(String path) {
    return json(send(HttpRequest.newBuilder(base.resolve(path)).GET(), JSON_BYTES_MAX));
  }

  public String csv(String path) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(base.resolve(path)).header("accept", "text/csv").GET();
    return new String(send(request, CSV_BYTES_MAX), StandardCharsets.UTF_8);
  }

  public JsonNode post(String path, JsonNode body) {
    return prepaying.apply(() -> post(path, body, TIMEOUT), walletCost(body));
  }

  /**
   * Returns the amount that a request debits from the wallet: zero for an order paid from credit.
   */
  private static BigInteger walletCost(JsonNode body) {
    JsonNode order = body.path("order");
    JsonNode payment = order.path("lane").asInt(0) == PaymentMethods.EIP3009 ? order : body;
    return payment.path("amount").asBigInteger(BigInteger.ZERO);
  }

  void prepayGas(GasPrepayment prepayment, Predicate<BigInteger> agrees) {
    prepaying =
        (request, cost) -> {
          try {
            return prepayment.paying(
                request,
                cost,
                e -> e instanceof ConsumerException refusal ? refusal.reason() : "",
                agrees);
          } catch (ConfigProblem e) {
            throw new ConsumerException(GasPrepayment.USED_UP, String.valueOf(e.getMessage()), e);
          }
        };
  }

  JsonNode post(String path, JsonNode body, Duration timeout) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(base.resolve(path))
            .header("content-type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofByteArray(JSON.writeValueAsBytes(body)));
    return json(send(request, JSON_BYTES_MAX, timeout));
  }

  /**
   * Downloads a resource, or returns empty if the coordinator reports that it does not exist yet.
   * An interrupted download is resumed as long as the content is unchanged.
   */
  Optional<byte[]> bytes(String path, int bytesMax) {
    try {
      return Optional.of(new ResumedDownload(http, base.resolve(path), bytesMax).run());
    } catch (ConsumerException e) {
      if (e.reason().endsWith("_YET")) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /**
   * Reads server-sent events until the server ends the stream or {@code sink} stops it.
   *
   * @param lastId the id of the event after which to resume; empty to start at the beginning
   * @param sink receives each event's name, id and data, and returns false to stop
   */
  void stream(String path, String lastId, EventSink sink) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(base.resolve(path)).header("accept", "text/event-stream");
    if (!lastId.isEmpty()) {
      request.header("last-event-id", lastId);
    }
    try {
      HttpResponse<InputStream> response =
          http.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
      try (InputStream in = response.body()) {
        if (response.statusCode() / 100 != 2) {
          throw problem(response.statusCode(), in.readNBytes(JSON_BYTES_MAX));
        }
        EventLines.read(in, sink);
      }
    } catch (IOException e) {
      throw new ConsumerException(
          "COORDINATOR_UNREACHABLE",
          "The stream from %s was interrupted: %s".formatted(base, e.getMessage()),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ConsumerException(
          "INTERRUPTED", "Interrupted. Nothing is lost; run the command again.", e);
    }
  }

  @FunctionalInterface
  interface EventSink {
    boolean heard(String name, String id, JsonNode data);
  }

  private byte[] send(HttpRequest.Builder request, int bytesMax) {
    return send(request, bytesMax, TIMEOUT);
  }

  private byte[] send(HttpRequest.Builder request, int bytesMax, Duration timeout) {
    try {
      HttpResponse<InputStream> response =
          http.send(request.timeout(timeout).build(), HttpResponse.BodyHandlers.ofInputStream());
      try (InputStream in = response.body()) {
        byte[] body = in.readNBytes(bytesMax + 1);
        if (body.length > bytesMax) {
          throw new ConsumerException(
              "ANSWER_TOO_LARGE",
              "The coordinator's response has more than " + bytesMax + " bytes.");
        }
        if (response.statusCode() / 100 != 2) {
          throw problem(response.statusCode(), body);
        }
        return body;
      }
    } catch (IOException e) {
      String why = Objects.requireNonNullElse(e.getMessage(), "no connection");
      throw new ConsumerException(
          "COORDINATOR_UNREACHABLE",
          "No response from %s: %s. Check that the coordinator is running.".formatted(base, why),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ConsumerException(
          "INTERRUPTED", "Interrupted. Nothing is lost; run the command again.", e);
    }
  }

  /** Converts RFC 9457 problem details with a {@code reason} into an exception. */
  static ConsumerException problem(int status, byte[] body) {
    @Nullable String reason = null;
    @Nullable String detail = null;
    try {
      JsonNode node = JSON.readTree(body);
      reason = node.path("reason").asString("");
      detail = node.path("detail").asString("");
    } catch (JacksonException e) {
      detail = new String(body, 0, Math.min(body.length, 200), StandardCharsets.UTF_8);
    }
    return new ConsumerException(
        reason == null || reason.isEmpty() ? "HTTP_" + status : reason,
        "The coordinator rejected the request: " + detail);
  }

  private static JsonNode json(byte[] body) {
    try {
      return JSON.readTree(body);
    } catch (JacksonException e) {
      throw new ConsumerException(
          "MALFORMED_ANSWER",
          "The coordinator's response is not valid JSON: " + e.getOriginalMessage(),
          e);
    }
  }

  @Override
  public void close() {
    http.close();
  }
}
