package network.assay.coordinator.app.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobSpec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warms up the server at startup by requesting its own pages. Otherwise the first visitor would
 * wait for seconds while templates are parsed, classes loaded and files compressed. A failed
 * warm-up has no effect.
 */
public final class FirstVisit implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FirstVisit.class);
  private static final Duration ANSWER = Duration.ofSeconds(20);

  /** The pages to request, in the order in which users usually open them. */
  private static final List<String> PAGES =
      List.of("/", "/jobs/0x" + "0".repeat(64), "/network", "/nodes", "/verify");

  private static final Pattern LOADED = Pattern.compile("(?:src|href)=\"(/assets/[^\"]+)\"");

  private final String host;
  private final int port;
  private final Thread visit = Thread.ofVirtual().name("first visit").unstarted(this::run);
  private volatile boolean over;

  private FirstVisit(String host, int port) {
    this.host = host;
    this.port = port;
  }

  /**
   * Starts the warm-up in the background.
   *
   * @param host the address on which the server listens
   */
  public static FirstVisit begin(String host, int port) {
    FirstVisit visit = new FirstVisit(host, port);
    visit.visit.start();
    return visit;
  }

  /** Stops the warm-up and waits for its current request, because the server closes next. */
  @Override
  public void close() {
    over = true;
    try {
      boolean _ = visit.join(ANSWER);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    try (HttpClient http = HttpClient.newHttpClient()) {
      URI server = address();
      for (String page : PAGES) {
        open(http, server.resolve(page));
      }
      String _ = send(http, price(server));
    } catch (IOException | URISyntaxException e) {
      LOG.info("the server's own pages were not opened: {}", e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private URI address() throws IOException, URISyntaxException {
    InetAddress at = InetAddress.getByName(host);
    InetAddress reached = at.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : at;
    return new URI("http", null, reached.getHostAddress(), port, "/", null, null);
  }

  /** Requests a page and the assets that it loads, as a browser would. */
  private void open(HttpClient http, URI page) throws IOException, InterruptedException {
    String html = send(http, request(page).build());
    for (MatchResult file : LOADED.matcher(html).results().toList()) {
      HttpRequest.Builder packed = request(page.resolve(file.group(1)));
      String _ = send(http, packed.header("Accept-Encoding", "gzip").build());
    }
  }

  /** Sends a request and returns the body. After {@link #close}, sends nothing and returns "". */
  private String send(HttpClient http, HttpRequest request)
      throws IOException, InterruptedException {
    return over ? "" : http.send(request, BodyHandlers.ofString()).body();
  }

  /** Builds a quote request with a price limit of zero, so that no capacity is reserved. */
  private static HttpRequest price(URI server) {
    JobSpec spec =
        new JobSpec(1, "embeddings", EmbeddingModel.MINI_LM.hash(), "fp32", Bytes32.ZERO, 1, 1);
    String text = URLEncoder.encode(new String(spec.toBytes(), UTF_8), UTF_8);
    return request(server.resolve("/quote"))
        .header("Content-Type", "application/x-www-form-urlencoded")
        .POST(BodyPublishers.ofString("deviceClass=&grade=SAMPLED&price=0&spec=" + text))
        .build();
  }

  private static HttpRequest.Builder request(URI address) {
    return HttpRequest.newBuilder(address).timeout(ANSWER);
  }
}
