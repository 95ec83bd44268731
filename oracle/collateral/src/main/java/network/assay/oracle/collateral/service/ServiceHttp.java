package network.assay.oracle.collateral.service;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import network.assay.oracle.collateral.CollateralException;
import network.assay.oracle.collateral.CollateralItem;

/**
 * An HTTP client for services that may be slow, overloaded or malicious. Responses have size and
 * time limits, and redirects are not followed. Connection errors and the statuses 429 and 5xx are
 * retried with a per-host exponential backoff. Other statuses fail at once.
 */
public final class ServiceHttp implements AutoCloseable {
  private static final Duration EXCHANGE_MAX = Duration.ofSeconds(20);
  private static final int HEADER_CHARS_MAX = 64 * 1024;

  private final HttpClient client;
  private final Backoff backoff;
  private final Sleeper sleeper;
  private final Map<String, Long> quietUntilNs = new HashMap<>();

  /** Sleeps between retries. Tests replace it to avoid real delays. */
  @FunctionalInterface
  public interface Sleeper {
    void sleep(Duration time) throws InterruptedException;
  }

  /** A fully read HTTP response. Read its headers with {@link #header}, which limits their size. */
  @SuppressWarnings("ArrayRecordComponent") // only parsed, never compared
  public record Answer(int status, HttpHeaders headers, byte[] body) {
    /** Returns a header's first value, unless it is missing, empty or too long. */
    public Optional<String> header(String name) {
      return headers
          .firstValue(name)
          .filter(value -> !value.isEmpty() && value.length() <= HEADER_CHARS_MAX);
    }
  }

  public ServiceHttp(Backoff backoff) {
    this(backoff, Thread::sleep);
  }

  ServiceHttp(Backoff backoff, Sleeper sleeper) {
    this.client =
        HttpClient.newBuilder()
            .connectTimeout(EXCHANGE_MAX)
            .followRedirects(HttpClient.Redirect.NEVER)
            .build();
    this.backoff = backoff;
    this.sleeper = sleeper;
  }

  Answer get(URI uri) {
    return ask(HttpRequest.newBuilder(uri).GET());
  }

  Answer post(URI uri, String contentType, byte[] body) {
    return ask(
        HttpRequest.newBuilder(uri)
            .header("Content-Type", contentType)
            .POST(HttpRequest.BodyPublishers.ofByteArray(body)));
  }

  /**
   * Sends a request, and retries until it succeeds, is refused or runs out of attempts.
   *
   * @throws CollateralException for example SERVICE_REFUSED, SERVICE_BUSY or SERVICE_UNREACHABLE
   */
  private Answer ask(HttpRequest.Builder builder) {
    HttpRequest request = builder.timeout(EXCHANGE_MAX).build();
    String host = request.uri().getAuthority();
    String last = "nothing";
    for (int tries = 1; tries <= backoff.triesMax(); tries++) {
      awaitBackoff(host);
      Duration wait = backoff.after(tries);
      try {
        Answer answer = exchange(request);
        if (answer.status() == 200) {
          return answer;
        }
        last = "status " + answer.status();
        if (answer.status() != 429 && answer.status() < 500) {
          throw new CollateralException(
              "SERVICE_REFUSED", last + " for " + request.uri(), "status 200");
        }
        wait = asked(answer).orElse(wait);
        if (wait.compareTo(backoff.waitMax()) > 0) {
          throw new CollateralException(
              "SERVICE_BUSY",
              host + " asks to wait " + wait.toSeconds() + " s",
              "at most " + backoff.waitMax().toSeconds() + " s");
        }
      } catch (IOException e) {
        last = String.valueOf(e.getMessage());
      }
      deferHost(host, wait);
    }
    throw new CollateralException(
        "SERVICE_UNREACHABLE",
        last + " from " + host,
        "an answer within " + backoff.triesMax() + " tries");
  }

  /** Returns the delay in {@code Retry-After}. Only seconds are supported; a date is ignored. */
  private static Optional<Duration> asked(Answer answer) {
    return answer
        .header("Retry-After")
        .filter(text -> text.length() <= 9 && text.chars().allMatch(c -> c >= '0' && c <= '9'))
        .map(text -> Duration.ofSeconds(Long.parseLong(text)));
  }

  private synchronized void deferHost(String host, Duration wait) {
    quietUntilNs.merge(host, System.nanoTime() + wait.toNanos(), Math::max);
  }

  private void awaitBackoff(String host) {
    long waitNs;
    synchronized (this) {
      Long until = quietUntilNs.get(host);
      waitNs = until == null ? 0 : until - System.nanoTime();
    }
    if (waitNs <= 0) {
      return;
    }
    try {
      sleeper.sleep(Duration.ofNanos(waitNs));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CollateralException("INTERRUPTED", "an interrupt", "to wait for " + host, e);
    }
  }

  private Answer exchange(HttpRequest request) throws IOException {
    CompletableFuture<Answer> exchange =
        client
            .sendAsync(request, HttpResponse.BodyHandlers.ofInputStream())
            .thenApplyAsync(ServiceHttp::whole, work -> Thread.ofVirtual().start(work));
    try {
      return exchange.get(EXCHANGE_MAX.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      exchange.cancel(true);
      throw new IOException("the response timed out after " + EXCHANGE_MAX.toSeconds() + " s", e);
    } catch (ExecutionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      if (cause instanceof CollateralException refused) {
        throw refused;
      }
      throw new IOException(String.valueOf(cause.getMessage()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CollateralException("INTERRUPTED", "an interrupt", "an answer", e);
    }
  }

  private static Answer whole(HttpResponse<InputStream> response) {
    try (InputStream in = response.body()) {
      byte[] body = in.readNBytes(CollateralItem.BYTES_MAX + 1);
      if (body.length > CollateralItem.BYTES_MAX) {
        throw new CollateralException(
            "WRONG_LENGTH", "a longer answer", "at most " + CollateralItem.BYTES_MAX + " bytes");
      }
      return new Answer(response.statusCode(), response.headers(), body);
    } catch (IOException e) {
      throw new UncheckedIOException("a truncated response", e);
    }
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
