package network.assay.coordinator.app.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import network.assay.coordinator.app.inference.http.DisconnectValve;
import network.assay.coordinator.client.hosting.internal.ResponseChannel;

/** A hosted key's connection. A write waits for a slow client, until Tomcat's timeout. */
final class ServletChannel implements ResponseChannel {
  private final HttpServletRequest request;
  private final HttpServletResponse response;
  private volatile boolean gone;

  ServletChannel(HttpServletRequest request, HttpServletResponse response) {
    this.request = request;
    this.response = response;
  }

  /** Once a stream has started, its next write shows a disconnect. */
  @Override
  public synchronized boolean isGone() {
    if (!response.isCommitted()) {
      attempt(() -> DisconnectValve.requireConnected(request));
    }
    return gone;
  }

  @Override
  public void header(String name, String value) {
    response.setHeader(name, value);
  }

  @Override
  public synchronized void send(int status, byte[] body) {
    response.setStatus(status);
    response.setContentLength(body.length);
    attempt(() -> response.getOutputStream().write(body));
  }

  @Override
  public synchronized void write(String text) {
    attempt(() -> {
      response.getOutputStream().write(text.getBytes(UTF_8));
      response.flushBuffer();
    });
  }

  @Override
  public void end() {
    // Tomcat ends the response when its route returns.
  }

  private interface Io {
    void run() throws IOException;
  }

  private void attempt(Io step) {
    try {
      if (!gone) {
        step.run();
      }
    } catch (IOException _) {
      gone = true;
    }
  }
}
