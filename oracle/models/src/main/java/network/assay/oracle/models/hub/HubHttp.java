package network.assay.oracle.models.hub;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.oracle.inference.manifest.ModelException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests to the hub. Uses HttpURLConnection because, unlike HttpClient, it times out when a
 * download stalls.
 */
final class HubHttp {
  private static final Logger LOG = LoggerFactory.getLogger(HubHttp.class);
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int RATE_LIMIT_WAITS_MAX = 4;
  private static final long RATE_LIMIT_WINDOW_S = 300;
  private static final int REDIRECTS_MAX = 8;
  private static final int CONNECT_TIMEOUT_MS_MAX = 10_000;
  private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);

  private final HubSettings settings;
  private final Connections connections;

  HubHttp(HubSettings settings) {
    this.settings = settings;
    this.connections = new Connections(settings);
  }

  /** A response with a JSON body. */
  HttpURLConnection api(String path, String subject) throws IOException {
    return send("GET", path, subject, 0, settings.metadataTimeoutMs());
  }

  /** The hub's own description of a file, which may be a redirect to its storage. */
  HttpURLConnection head(String path, String subject) throws IOException {
    return send("HEAD", path, subject, 0, settings.metadataTimeoutMs());
  }

  /** A file from an offset. A server that ignores the offset responds with 200 instead of 206. */
  HttpURLConnection download(String path, String subject, long offset) throws IOException {
    return send("GET", path, subject, offset, settings.downloadTimeoutMs());
  }

  /**
   * Follows redirects, and waits until a rate limit ends.
   *
   * @throws IOException where a retry may help
   * @throws ModelException where the hub refused
   */
  private HttpURLConnection send(
      String method, String path, String subject, long offset, int timeoutMs) throws IOException {
    if (settings.isOffline()) {
      throw new ModelException(
          subject + " is not in the cache " + settings.cache() + ", and HF_HUB_OFFLINE is set.");
    }
    URI url = URI.create(settings.endpoint() + path);
    for (int redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
      HttpURLConnection connection = request(method, url, offset, timeoutMs);
      for (int waits = 0; connection.getResponseCode() == TOO_MANY_REQUESTS; waits++) {
        awaitRateLimit(connection, waits);
        connection = request(method, url, offset, timeoutMs);
      }
      if (!REDIRECTS.contains(connection.getResponseCode())) {
        return successful(connection, subject);
      }
      if (method.equals("HEAD") && connection.getHeaderField("X-Linked-Size") != null) {
        return connection;
      }
      url = redirected(url, connection.getHeaderField("Location"));
      connection.disconnect();
    }
    throw new ModelException("The hub redirected the request for " + subject + " too many times.");
  }

  private HttpURLConnection request(String method, URI url, long offset, int timeoutMs)
      throws IOException {
    HttpURLConnection connection = open(url, timeoutMs);
    connection.setRequestMethod(method);
    if (offset > 0) {
      connection.setRequestProperty("Range", "bytes=" + offset + "-");
    }
    return connection;
  }

  /**
   * The hub states the seconds left as {@code t} in its RateLimit header. Its storage uses
   * Retry-After.
   */
  private static void awaitRateLimit(HttpURLConnection refused, int waits) {
    Matcher stated =
        Pattern.compile("\\bt=(\\d{1,9})")
            .matcher(
                refused.getHeaderField("RateLimit")
                    + " t="
                    + refused.getHeaderField("Retry-After"));
    refused.disconnect();
    if (waits == RATE_LIMIT_WAITS_MAX) {
      throw new ModelException(
          "The hub's rate limit does not end. Set HF_TOKEN for a higher limit.");
    }
    long seconds =
        1
            + Math.min(
                RATE_LIMIT_WINDOW_S,
                stated.find() ? Long.parseLong(stated.group(1)) : 20L << waits);
    LOG.warn("Waiting {} s for the hub's rate limit. Set HF_TOKEN for a higher limit.", seconds);
    try {
      Thread.sleep(Duration.ofSeconds(seconds));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ModelException("The download was interrupted.", e);
    }
  }

  private static URI redirected(URI from, @Nullable String location) throws IOException {
    try {
      URI to = from.resolve(Objects.requireNonNullElse(location, ""));
      if (to.getHost() != null
          && ("https".equals(to.getScheme()) || from.getScheme().equals(to.getScheme()))) {
        return to;
      }
    } catch (IllegalArgumentException e) {
      throw new IOException("the hub redirected to an invalid address", e);
    }
    throw new IOException("the hub redirected to an insecure address");
  }

  private HttpURLConnection open(URI url, int timeoutMs) throws IOException {
    HttpURLConnection connection = connections.open(url);
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout(Math.min(timeoutMs, CONNECT_TIMEOUT_MS_MAX));
    connection.setReadTimeout(timeoutMs);
    connection.setRequestProperty("User-Agent", "assay");
    connection.setRequestProperty("Accept", "*/*");
    connection.setRequestProperty("Accept-Encoding", "identity");
    URI hub = settings.endpoint();
    if (url.getScheme().equals(hub.getScheme())
        && url.getRawAuthority().equalsIgnoreCase(hub.getRawAuthority())) {
      settings
          .token()
          .ifPresent(token -> connection.setRequestProperty("Authorization", "Bearer " + token));
    }

    return connection;
  }

  private static HttpURLConnection successful(HttpURLConnection connection, String subject)
      throws IOException {
    int status = connection.getResponseCode();
    if (status / 100 == 2) {
      return connection;
    }
    String code = Objects.requireNonNullElse(connection.getHeaderField("X-Error-Code"), "");
    connection.disconnect();
    if (status >= 500) {
      throw new IOException("HTTP " + status);
    }
    String advice =
        switch (code) {
          case "GatedRepo" ->
              "The repository is gated. Accept its terms on the hub, then set HF_TOKEN.";
          case "RevisionNotFound" -> "The repository has no such revision.";
          case "EntryNotFound" -> "The repository has no such file.";
          default -> "Check the spelling. A private or gated repository needs HF_TOKEN.";
        };
    throw new ModelException(
        "The hub does not serve %s (HTTP %d). %s".formatted(subject, status, advice));
  }
}
