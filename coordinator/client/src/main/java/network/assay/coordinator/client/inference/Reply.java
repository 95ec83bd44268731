package network.assay.coordinator.client.inference;

import static java.nio.charset.StandardCharsets.UTF_8;

import network.assay.coordinator.client.hosting.internal.ResponseChannel;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** One HTTP response: a JSON object, or a stream of events. Thread-safe. */
final class Reply {
  private static final int HEADER_CHARS_MAX = 9_000;

  /** Four minutes. Codex ignores comments, and disconnects after five minutes without an event. */
  private static final int COMMENTS_PER_EVENT = 24;

  private final ResponseChannel channel;
  private boolean ended;
  private volatile boolean wantsEvents;
  private boolean streaming;
  private boolean sentRecently;
  private int comments;
  private volatile Runnable onSilence = () -> {};

  Reply(ResponseChannel channel) {
    this.channel = channel;
  }

  /** Whether the client has disconnected. */
  boolean isGone() {
    return channel.isGone();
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
      channel.header(name, value);
    }
  }

  void json(int status, JsonNode body) {
    send(status, "application/json", MarketApi.JSON.writeValueAsBytes(body));
  }

  void text(String body) {
    send(200, "text/plain; version=0.0.4; charset=utf-8", body.getBytes(UTF_8));
  }

  synchronized void page(String html) {
    header(
        "Content-Security-Policy",
        "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'");
    header("Cache-Control", "no-store");
    send(200, "text/html; charset=utf-8", html.getBytes(UTF_8));
  }

  private synchronized void send(int status, String type, byte[] body) {
    ended = true;
    channel.header("Content-Type", type);
    channel.send(status, body);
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
    ended = true;
    channel.end();
  }

  private void write(String text) {
    if (ended) {
      return;
    }
    if (!streaming) {
      streaming = true;
      channel.header("Content-Type", "text/event-stream; charset=utf-8");
      channel.header("Cache-Control", "no-cache");
      channel.header("X-Accel-Buffering", "no");
    }
    channel.write(text);
  }
}
