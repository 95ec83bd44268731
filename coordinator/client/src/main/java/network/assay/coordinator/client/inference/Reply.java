package network.assay.coordinator.client.inference;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One HTTP response: a JSON object, or a stream of events. Thread-safe, and only {@link #file}
 * waits for the client.
 */
final class Reply {
  /** A client that leaves this much unread is disconnected. */
  private static final long UNREAD_BYTES_MAX = 8L * 1024 * 1024;

  private static final int HEADER_CHARS_MAX = 9_000;

  /** Four minutes. Codex ignores comments, and disconnects after five minutes without an event. */
  private static final int COMMENTS_PER_EVENT = 24;

  private final HttpServerResponse response;
  private final AtomicLong unread = new AtomicLong();
  private volatile boolean gone;
  private volatile boolean wantsEvents;
  private boolean streaming;
  private boolean sentRecently;
  private int comments;
  private volatile Runnable onSilence = () -> {};

  Reply(HttpServerResponse response) {
    this.response = response;
    response.closeHandler(_ -> gone = true);
  }

  /** Whether the client has disconnected. */
  boolean isGone() {
    return gone;
  }

  synchronized boolean hasStarted() {
    return streaming;
  }

  void expectEvents() {
    wantsEvents = true;
  }

  /** Has no effect once the stream has started. */
  synchronized void header(String name, String value) {
    if (!streaming && value.length() <= HEADER_CHARS_MAX) {
      response.putHeader(name, value);
    }
  }

  synchronized void json(int status, JsonNode body) {
    var _ =
        response
            .setStatusCode(status)
            .putHeader("Content-Type", "application/json")
            .end(Buffer.buffer(MarketApi.JSON.writeValueAsBytes(body)));
  }

  synchronized void text(String body) {
    var _ =
        response.putHeader("Content-Type", "text/plain; version=0.0.4; charset=utf-8").end(body);
  }

  synchronized void page(String html) {
    var _ =
        response
            .putHeader("Content-Type", "text/html; charset=utf-8")
            .putHeader(
                "Content-Security-Policy",
                "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'")
            .putHeader("Cache-Control", "no-store")
            .end(html);
  }

  void file(Path file) {
    var _ =
        response
            .putHeader("Content-Type", "application/octet-stream")
            .sendFile(file.toAbsolutePath().toString())
            .toCompletionStage()
            .toCompletableFuture()
            .join();
  }

  /** Sends an event at once. The headers wait for the first, so an early error has its status. */
  synchronized void event(String name, String data) {
    write((name.isEmpty() ? "" : "event: " + name + "\n") + "data: " + data + "\n\n");
    sentRecently = true;
    comments = 0;
  }

  void onSilence(Runnable sendEvent) {
    onSilence = sendEvent;
  }

  /** The event is sent outside this lock, because its writer takes its own lock first. */
  void keepAlive() {
    if (commentIfSilent() == COMMENTS_PER_EVENT) {
      onSilence.run();
    }
  }

  /** Returns the number of comments since the last event. */
  private synchronized int commentIfSilent() {
    if (wantsEvents && !sentRecently) {
      write(": keep-alive\n\n");
      comments++;
    }
    sentRecently = false;
    return comments;
  }

  synchronized void error(int status, ObjectNode body) {
    if (streaming) {
      event(body.path("type").asString(""), body.toString());
      return;
    }
    if (status == 503 || status == 429) {
      header("Retry-After", "1");
    }
    json(status, body);
  }

  synchronized void end() {
    if (!response.ended()) {
      var _ = response.end();
    }
  }

  private void write(String text) {
    if (response.ended()) {
      return;
    }
    if (!streaming) {
      streaming = true;
      response
          .setChunked(true)
          .putHeader("Content-Type", "text/event-stream; charset=utf-8")
          .putHeader("Cache-Control", "no-cache")
          .putHeader("X-Accel-Buffering", "no");
    }
    if (unread.getAndAdd(text.length()) > UNREAD_BYTES_MAX) {
      gone = true;
      var _ = response.reset();
    } else if (!gone) {
      var _ = response.write(text).onComplete(_ -> unread.addAndGet(-text.length()));
    }
  }
}
