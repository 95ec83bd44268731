package network.assay.coordinator.client;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;

/** A GET that resumes with byte ranges after an interruption (RFC 9110 section 14). */
final class ResumedDownload {
  private static final int TRIES_MAX = 8;
  private static final Duration PAUSE = Duration.ofMillis(300);

  private final HttpClient http;
  private final URI uri;
  private final int bytesMax;
  private final ByteArrayOutputStream content = new ByteArrayOutputStream();
  private String tag = "";

  ResumedDownload(HttpClient http, URI uri, int bytesMax) {
    this.http = http;
    this.uri = uri;
    this.bytesMax = bytesMax;
  }

  /** Returns the whole content. Throws after repeated failures, an HTTP error or too many bytes. */
  byte[] run() {
    IOException last = new IOException("no try");
    for (int tries = 0; tries < TRIES_MAX; tries++) {
      try {
        once();
        return content.toByteArray();
      } catch (IOException e) {
        last = e;
        if (content.size() == 0 && isNobodyThere(e)) {
          break; // the server is unreachable, so let the caller decide whether to retry
        }
        pause();
      }
    }
    throw new ConsumerException(
        "COORDINATOR_UNREACHABLE", "No response from " + uri + ": " + last.getMessage(), last);
  }

  private static boolean isNobodyThere(IOException e) {
    return e instanceof ConnectException || e instanceof HttpTimeoutException;
  }

  private void once() throws IOException {
    HttpRequest.Builder request = HttpRequest.newBuilder(uri).timeout(CoordinatorApi.TIMEOUT).GET();
    if (content.size() > 0 && !tag.isEmpty()) {
      request.header("range", "bytes=" + content.size() + "-").header("if-range", tag);
    }
    HttpResponse<InputStream> response = send(request.build());
    try (InputStream in = response.body()) {
      int status = response.statusCode();
      if (status / 100 != 2) {
        throw CoordinatorApi.problem(status, in.readNBytes(64 * 1024));
      }
      if (status != 206 || !isRest(response)) {
        content.reset(); // the content changed, or the server ignores ranges
      }
      tag = response.headers().firstValue("etag").orElse("");
      read(in);
    }
  }

  private boolean isRest(HttpResponse<?> response) {
    return response
        .headers()
        .firstValue("content-range")
        .filter(range -> range.startsWith("bytes " + content.size() + "-"))
        .isPresent();
  }

  private void read(InputStream in) throws IOException {
    byte[] buffer = new byte[16 * 1024];
    for (int got = in.read(buffer); got >= 0; got = in.read(buffer)) {
      if (content.size() + got > bytesMax) {
        throw new ConsumerException(
            "ANSWER_TOO_LARGE", "The coordinator's response has more than " + bytesMax + " bytes.");
      }
      content.write(buffer, 0, got);
    }
  }

  private HttpResponse<InputStream> send(HttpRequest request) throws IOException {
    try {
      return http.send(request, HttpResponse.BodyHandlers.ofInputStream());
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private static void pause() {
    try {
      Thread.sleep(PAUSE);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private static ConsumerException interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new ConsumerException(
        "INTERRUPTED", "Interrupted. Nothing is lost; run the command again.", e);
  }
}
