package network.assay.contracts.service.telemetry;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.service.BoundedHttp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Single requests to an oracle's telemetry port, bounded in time and size. Thread-safe. */
public final class TelemetryHttp implements AutoCloseable {
  public static final String ROOT = "/v1/telemetry";

  /** The most hashes in one request for inputs. */
  public static final int HASHES_MAX = 256;

  /** An oracle ends a response after the input that takes it to this size. */
  public static final int RESPONSE_BYTES = 4 << 20;

  public static final Duration INPUTS_TIMEOUT = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(TelemetryHttp.class);
  private static final int INPUT_BYTES_MAX = 64 << 20;
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int RETRIES = 3;

  private final BoundedHttp small = new BoundedHttp(Duration.ofSeconds(5), 1 << 20);
  private final BoundedHttp large;
  private final Duration inputsTimeout;

  public TelemetryHttp() {
    this(INPUTS_TIMEOUT);
  }

  /**
   * @param inputsTimeout for one call of {@link #inputs}, with all its requests and retries
   */
  public TelemetryHttp(Duration inputsTimeout) {
    this.inputsTimeout = inputsTimeout;
    this.large = new BoundedHttp(inputsTimeout, INPUT_BYTES_MAX);
  }

  /** Asks everyone at once, and returns the results that are present, in the same order. */
  public static <K, V> Map<K, V> askAll(Collection<K> all, Function<K, Optional<V>> ask) {
    Map<K, CompletableFuture<Optional<V>>> calls = new LinkedHashMap<>();
    for (K each : all) {
      calls.put(
          each, CompletableFuture.supplyAsync(() -> ask.apply(each), Thread::startVirtualThread));
    }
    Map<K, V> results = new LinkedHashMap<>();
    calls.forEach((each, call) -> call.join().ifPresent(result -> results.put(each, result)));
    return results;
  }

  /** Empty if the oracle is unreachable, refuses, or sends something that does not decode. */
  public <T> Optional<T> get(URI oracle, String path, Function<byte[], T> decode) {
    try {
      BoundedHttp.Answer answer = small.send(request(oracle, path).build());
      return answer.isOk() ? Optional.of(decode.apply(answer.body().toArray())) : Optional.empty();
    } catch (IOException | RuntimeException e) {
      LOG.debug("GET {} at {} failed: {}", path, oracle, e.getMessage());
      return Optional.empty();
    }
  }

  BoundedHttp.Answer postBatch(URI oracle, byte[] envelope) throws IOException {
    return small.send(post(oracle, "/batches", envelope));
  }

  /** What the oracle sends for at most {@link #HASHES_MAX} hashes. The caller must check it. */
  public Map<Bytes32, byte[]> inputs(URI oracle, List<Bytes32> hashes) {
    Map<Bytes32, byte[]> found = new HashMap<>();
    long deadlineNanos = System.nanoTime() + inputsTimeout.toNanos();
    try {
      int next = 0;
      boolean wasFull = true;
      while (next < hashes.size() && wasFull) {
        List<Bytes32> rest = hashes.subList(next, hashes.size());
        ByteReader in = new ByteReader(postHashes(oracle, rest, deadlineNanos));
        wasFull = in.remaining() >= RESPONSE_BYTES;
        for (; next < hashes.size() && in.remaining() > 0; next++) {
          byte[] input = in.raw(in.length32(INPUT_BYTES_MAX));
          if (input.length > 0) {
            found.put(hashes.get(next), input);
          }
        }
        wasFull &= found.values().stream().mapToLong(b -> b.length).sum() < 2L * INPUT_BYTES_MAX;
      }
    } catch (IOException | ProtocolException e) {
      LOG.debug("Fetching inputs from {} failed: {}", oracle, e.getMessage());
    }
    return found;
  }

  private byte[] postHashes(URI oracle, List<Bytes32> hashes, long deadlineNanos)
      throws IOException {
    Bytes body = Bytes.start();
    hashes.forEach(body::raw);
    HttpRequest request = post(oracle, "/inputs", body.toArray());
    BoundedHttp.Answer answer = large.send(request, timeLeft(deadlineNanos));
    for (int retry = 0; retry < RETRIES && answer.status() == TOO_MANY_REQUESTS; retry++) {
      pause();
      answer = large.send(request, timeLeft(deadlineNanos));
    }
    if (!answer.isOk()) {
      throw new IOException("HTTP status " + answer.status());
    }
    return answer.body().toArray();
  }

  private static Duration timeLeft(long deadlineNanos) throws IOException {
    Duration left = Duration.ofNanos(deadlineNanos - System.nanoTime());
    if (!left.isPositive()) {
      throw new IOException("The time limit has passed.");
    }
    return left;
  }

  private static void pause() throws InterruptedIOException {
    try {
      Thread.sleep(Duration.ofSeconds(1));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("Interrupted while waiting for the rate limit.");
    }
  }

  private static HttpRequest post(URI oracle, String path, byte[] body) {
    return request(oracle, path)
        .header("Content-Type", "application/octet-stream")
        .POST(HttpRequest.BodyPublishers.ofByteArray(body))
        .build();
  }

  private static HttpRequest.Builder request(URI oracle, String path) {
    return HttpRequest.newBuilder(oracle.resolve(ROOT + path)).version(HttpClient.Version.HTTP_1_1);
  }

  @Override
  public void close() {
    small.close();
    large.close();
  }
}
