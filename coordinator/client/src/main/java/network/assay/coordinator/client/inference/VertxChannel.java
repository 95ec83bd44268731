package network.assay.coordinator.client.inference;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import network.assay.coordinator.client.hosting.internal.ResponseChannel;

/** The proxy's connection to a client. Only {@link #file} waits for that client. */
final class VertxChannel implements ResponseChannel {
  /** A client that leaves this much unread is disconnected. */
  private static final long UNREAD_BYTES_MAX = 8L * 1024 * 1024;

  private final HttpServerResponse response;
  private final AtomicLong unread = new AtomicLong();
  private volatile boolean gone;

  VertxChannel(HttpServerResponse response) {
    this.response = response;
    response.closeHandler(_ -> gone = true);
  }

  @Override
  public boolean isGone() {
    return gone;
  }

  @Override
  public void header(String name, String value) {
    response.putHeader(name, value);
  }

  @Override
  public void send(int status, byte[] body) {
    var _ = response.setStatusCode(status).end(Buffer.buffer(body));
  }

  @Override
  public void write(String text) {
    if (!response.headWritten()) {
      response.setChunked(true);
    }
    if (unread.getAndAdd(text.length()) > UNREAD_BYTES_MAX) {
      gone = true;
      var _ = response.reset();
    } else if (!gone) {
      var _ = response.write(text).onComplete(_ -> unread.addAndGet(-text.length()));
    }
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

  @Override
  public void end() {
    if (!response.ended()) {
      var _ = response.end();
    }
  }
}
