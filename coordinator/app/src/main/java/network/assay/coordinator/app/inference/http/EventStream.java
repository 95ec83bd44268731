package network.assay.coordinator.app.inference.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import network.assay.coordinator.app.api.ProblemHandler;
import network.assay.coordinator.app.inference.RequestRelay;
import network.assay.coordinator.app.json.ApiJson;
import network.assay.oracle.inference.workload.RequestRefused;

/**
 * Writes server-sent events. The response starts with the first event, so an earlier error can
 * still be an HTTP error.
 */
final class EventStream {
  private final HttpServletResponse response;
  private boolean started;

  EventStream(HttpServletResponse response) {
    this.response = response;
  }

  /** Sends a value as JSON. An empty name makes an unnamed event, as OpenAI's clients expect. */
  void send(String name, Object value) throws IOException {
    write(
        (name.isEmpty() ? "" : "event: " + name + "\n")
            + "data: "
            + ApiJson.MAPPER.writeValueAsString(value));
  }

  /** The end of the response flushes the last events. */
  RequestRelay.DeltaSink flushing(RequestRelay.DeltaSink writer) {
    return new RequestRelay.DeltaSink() {
      @Override
      public void accept(ByteString delta) throws IOException {
        if (delta.isEmpty()) {
          write(": keep-alive");
        } else {
          writer.accept(delta);
        }
      }

      @Override
      public void flush() throws IOException {
        if (started) {
          response.flushBuffer();
        }
      }
    };
  }

  boolean hasStarted() {
    return started;
  }

  /** Ends an OpenAI stream. */
  void done() throws IOException {
    write("data: [DONE]");
  }

  /** Reports an error as the last event, or throws it if the response has not started. */
  void fail(String name, RuntimeException failure) throws IOException {
    if (!started) {
      throw failure;
    }
    RequestRefused refused =
        failure instanceof RequestRefused known ? known : ProblemHandler.internal(failure);
    send(name, Map.of("error", refused.toJson(), "status", refused.status()));
  }

  private void write(String event) throws IOException {
    if (!started) {
      started = true;
      response.setContentType("text/event-stream;charset=UTF-8");
      response.setHeader("Cache-Control", "no-store");
      response.setHeader("X-Accel-Buffering", "no"); // Otherwise nginx holds events back.
    }
    OutputStream out = response.getOutputStream();
    out.write((event + "\n\n").getBytes(UTF_8));
  }
}
