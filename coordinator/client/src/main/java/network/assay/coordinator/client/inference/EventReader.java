package network.assay.coordinator.client.inference;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import network.assay.oracle.inference.workload.Answer;

/** Reads the server-sent events of one response, within bounds. */
final class EventReader {
  /** The largest answer in Base64, with its receipt. */
  static final int EVENT_BYTES_MAX = Answer.BYTES_MAX / 3 * 4 + 64 * 1024;

  private static final long STREAM_BYTES_MAX = 4L * EVENT_BYTES_MAX;

  /** The name of the event that stands for a keep-alive. */
  static final String COMMENT = ":";

  record Event(String name, String data) {}

  private final InputStream in;
  private final byte[] buffer = new byte[8_192];
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private int position;
  private int limit;
  private long totalBytes;

  EventReader(InputStream in) {
    this.in = in;
  }

  /** The next event. The end of the stream is an error, because a result must come before it. */
  Event next() throws IOException {
    String name = "";
    StringBuilder data = new StringBuilder();
    while (true) {
      String text = readLine();
      if (text.startsWith(COMMENT) && name.isEmpty() && data.isEmpty()) {
        return new Event(COMMENT, "");
      } else if (text.startsWith("event:")) {
        name = text.substring("event:".length()).strip();
      } else if (text.startsWith("data:")) {
        data.append(text, "data:".length(), text.length()).append('\n');
      } else if (text.isBlank() && !data.isEmpty()) {
        return new Event(name, data.toString());
      }
    }
  }

  private String readLine() throws IOException {
    line.reset();
    while (true) {
      int start = position;
      while (position < limit && buffer[position] != '\n') {
        position++;
      }
      line.write(buffer, start, position - start);
      if (position < limit) {
        position++;
        return line.toString(UTF_8);
      }
      fill();
    }
  }

  private void fill() throws IOException {
    position = 0;
    limit = in.read(buffer);
    if (limit < 0) {
      throw new IOException("The response ended before its result.");
    }
    totalBytes += limit;
    if (line.size() > EVENT_BYTES_MAX || totalBytes > STREAM_BYTES_MAX) {
      throw new IOException("The response is larger than any valid one.");
    }
  }
}
