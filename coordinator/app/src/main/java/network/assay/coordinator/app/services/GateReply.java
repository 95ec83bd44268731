package network.assay.coordinator.app.services;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.util.Map;

/** Caddy passes a request on after the status 200, and shows any other reply to the visitor. */
record GateReply(int status, Map<String, String> headers, String text) {
  private static final long PAUSE_MIN_MS = 10;
  private static final long PAUSE_MAX_MS = 500;

  void send(HttpExchange call) throws IOException {
    setHeaders(call);
    if (text.isEmpty()) {
      call.sendResponseHeaders(status, -1);
      return;
    }
    byte[] body = (text + "\n").getBytes(UTF_8);
    call.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
    call.sendResponseHeaders(status, body.length);
    call.getResponseBody().write(body);
  }

  /**
   * Returns when the visitor's request has ended. Caddy keeps a reply with an unfinished body open
   * until then, and only a write shows that it has closed.
   */
  void sendAndAwaitEnd(HttpExchange call) throws InterruptedException {
    setHeaders(call);
    try {
      call.sendResponseHeaders(status, 0);
      for (long pauseMs = PAUSE_MIN_MS; ; pauseMs = Math.min(PAUSE_MAX_MS, pauseMs * 5 / 4)) {
        call.getResponseBody().write(' ');
        call.getResponseBody().flush();
        Thread.sleep(pauseMs);
      }
    } catch (IOException _) {
      // This is the end that it waits for.
    }
  }

  private void setHeaders(HttpExchange call) {
    headers.forEach(call.getResponseHeaders()::set);
    call.getResponseHeaders().set("Cache-Control", "no-store");
    // Another site's script may read a refusal. Browsers send no cookie under this rule.
    call.getResponseHeaders().set("Access-Control-Allow-Origin", "*");
  }
}
