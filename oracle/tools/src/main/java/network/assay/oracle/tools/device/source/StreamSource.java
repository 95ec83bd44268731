package network.assay.oracle.tools.device.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Series;

/**
 * Text from a pipe, such as that of {@code nvidia-smi -l}. It keeps the header and the recent
 * lines. If it has no times, each line gets the time at which it arrives.
 */
public final class StreamSource implements ReadingSource {
  private static final String NAME = "standard input";

  private static final int LINE_BYTES_MAX = 64 * 1024;
  private static final int KEPT_BYTES_MAX = 16 << 20;

  /** A tool may print its first reading some time after its first lines. */
  private static final int START_TRIES = 10;

  private static final long START_PAUSE_MS = 300;

  private record Line(long arrivedMs, String text) {}

  private final TraceParser parser;
  private final LongSupplier nowMs;
  private final long keptMs;
  private final Deque<Line> lines = new ArrayDeque<>();
  private Line header = new Line(0, "");
  private String failure = "";
  private long keptBytes;
  private boolean ended;

  private StreamSource(TraceParser parser, LongSupplier nowMs, long keptMs) {
    this.parser = parser;
    this.nowMs = nowMs;
    this.keptMs = keptMs;
  }

  /** Reads the stream in the background, and forgets lines after {@code keptMs}. */
  public static StreamSource start(
      InputStream in, TraceParser parser, LongSupplier nowMs, long keptMs) {
    StreamSource source = new StreamSource(parser, nowMs, keptMs);
    Thread.ofPlatform().daemon().start(() -> source.consume(new BufferedInputStream(in)));
    return source;
  }

  private void consume(InputStream in) {
    StringBuilder line = new StringBuilder();
    try {
      for (int next = in.read(); next >= 0; next = in.read()) {
        if (next == '\n') {
          add(line.toString());
          line.setLength(0);
        } else if (next == 0 || line.append((char) next).length() > LINE_BYTES_MAX) {
          throw new IOException("It is not text in UTF-8 with lines of at most 64 KiB.");
        }
      }
      add(line.toString());
      end("");
    } catch (IOException e) {
      end("Cannot read standard input. " + e.getMessage());
    }
  }

  private synchronized void add(String text) {
    if (header.text.isBlank()) {
      header = new Line(nowMs.getAsLong(), text);
    } else if (!text.isBlank()) {
      long now = nowMs.getAsLong();
      lines.addLast(new Line(now, text));
      keptBytes += text.length();
      while (keptBytes > KEPT_BYTES_MAX || lines.getFirst().arrivedMs() < now - keptMs) {
        keptBytes -= lines.removeFirst().text().length();
      }
      notifyAll();
    }
  }

  private synchronized void end(String why) {
    ended = true;
    failure = why;
    notifyAll();
  }

  @Override
  public Map<String, Series> read(DeviceClass deviceClass)
      throws IOException, InterruptedException {
    for (int tries = 1; ; tries++) {
      boolean last = tries == START_TRIES || !isOpen();
      List<Line> all = kept();
      byte[] text =
          all.stream()
              .map(line -> line.text + "\n")
              .collect(Collectors.joining())
              .getBytes(ISO_8859_1);
      try {
        return parser.explained(
            parser.parse(text, NAME, deviceClass, all.stream().map(Line::arrivedMs).toList()));
      } catch (IllegalArgumentException e) {
        if (last) {
          throw e;
        }
        Thread.sleep(START_PAUSE_MS);
      }
    }
  }

  /** Waits for the first line of readings. */
  private synchronized List<Line> kept() throws IOException, InterruptedException {
    while (lines.isEmpty() && !ended) {
      wait();
    }
    if (!failure.isEmpty()) {
      throw new IOException(failure);
    }
    return Stream.concat(Stream.of(header), lines.stream()).toList();
  }

  @Override
  public synchronized boolean isOpen() {
    return !ended;
  }
}
