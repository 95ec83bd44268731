package network.assay.oracle.models.llama;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/** Drains the log of a child process and keeps its last lines for error messages. */
public final class OutputTail {
  private static final int LINES_KEPT = 4;
  private static final int LINE_CHARS_MAX = 300;

  private final Deque<String> lines = new ArrayDeque<>();
  private final Thread reader;

  public OutputTail(InputStream log, Consumer<String> observer) {
    reader = Thread.ofPlatform().daemon().name("llama-log").start(() -> drain(log, observer));
  }

  /** The last lines of a process that has ended or is about to end. */
  public String lastLines() {
    try {
      reader.join(Duration.ofSeconds(1));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    synchronized (lines) {
      return String.join(" | ", lines);
    }
  }

  private void drain(InputStream log, Consumer<String> observer) {
    try (BufferedReader in = new BufferedReader(new InputStreamReader(log, UTF_8))) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        observer.accept(line);
        keep(line);
      }
    } catch (IOException closed) {
      // The process was stopped; the lines read so far remain available.
    }
  }

  private void keep(String line) {
    synchronized (lines) {
      lines.addLast(line.substring(0, Math.min(line.length(), LINE_CHARS_MAX)));
      if (lines.size() > LINES_KEPT) {
        lines.removeFirst();
      }
    }
  }
}
