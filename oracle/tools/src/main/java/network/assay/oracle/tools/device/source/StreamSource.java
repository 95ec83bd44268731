package network.assay.oracle.tools.device.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Series;
import network.assay.oracle.tools.device.trace.Trace;

/**
 * CSV from a pipe, such as that of {@code nvidia-smi -l}. It keeps the header and the recent lines.
 * If it has no times, each line gets the time at which it arrives.
 */
public final class StreamSource implements ReadingSource {
  private static final String NAME = "standard input";
  private static final String UTF8_BOM = "\u00ef\u00bb\u00bf";
  private static final int LINE_BYTES_MAX = 64 * 1024;
  private static final int KEPT_BYTES_MAX = 16 << 20;

  /** The reader dates a trace without times from 1970. */
  private static final long UNDATED_BEFORE_MS = 365L * 86_400_000;

  private record Line(long arrivedMs, String text) {}

  private final TraceParser parser;
  private final LongSupplier nowMs;
  private final long keptMs;
  private final Deque<Line> lines = new ArrayDeque<>();
  private String header = "";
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
          throw new IOException("It is not CSV in UTF-8 with lines of at most 64 KiB.");
        }
      }
      add(line.toString());
      end("");
    } catch (IOException e) {
      end("Cannot read standard input. " + e.getMessage());
    }
  }

  private synchronized void add(String text) {
    if (header.isBlank()) {
      header = text.replaceFirst("^" + UTF8_BOM, "");
    } else if (!text.isBlank() && !text.equals(header)) {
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
    Trace trace = parser.parse(csv(false), NAME, deviceClass);
    boolean isUndated =
        trace.devices().values().stream().allMatch(series -> series.timeMs(0) < UNDATED_BEFORE_MS);
    return parser.explained(isUndated ? parser.parse(csv(true), NAME, deviceClass) : trace);
  }

  /** Waits for the first line of readings. */
  private synchronized byte[] csv(boolean addsTimes) throws IOException, InterruptedException {
    while (lines.isEmpty() && !ended) {
      wait();
    }
    if (!failure.isEmpty()) {
      throw new IOException(failure);
    }
    String separator = header.contains(";") ? ";" : header.contains("\t") ? "\t" : ",";
    StringBuilder csv = new StringBuilder(addsTimes ? "timestamp" + separator : "").append(header);
    for (Line line : lines) {
      String time = addsTimes ? Instant.ofEpochMilli(line.arrivedMs()) + separator : "";
      csv.append('\n').append(time).append(line.text());
    }
    return csv.append('\n').toString().getBytes(ISO_8859_1);
  }

  @Override
  public synchronized boolean isOpen() {
    return !ended;
  }
}
