package network.assay.coordinator.client.keys.internal;

import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.YearMonth;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import network.assay.contracts.support.AtomicWriter;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Which key made which request: one append-only file of JSON lines for each month. */
public final class LedgerLog {
  private static final JsonMapper JSON = JsonMapper.shared();

  /**
   * A request's state. A later line of the same request replaces it.
   *
   * @param amount the cost if it is settled, and otherwise what is held for it
   * @param cachedTokens null while unknown
   */
  public record Line(
      String request,
      String key,
      LocalDate day,
      String model,
      BigInteger amount,
      boolean settled,
      @Nullable Long cachedTokens) {}

  private final Path folder;

  public LedgerLog(Path proxyFolder) {
    this.folder = proxyFolder.resolve("ledger");
  }

  /** Returns once the line is on disk. The newline comes first, to end a line that a crash tore. */
  void append(Line line) throws IOException {
    Path file = file(line.day());
    boolean isNew = !Files.exists(file);
    if (isNew) {
      Files.createDirectories(folder);
    }
    try (var out = new FileOutputStream(file.toFile(), true)) {
      out.write(("\n" + JSON.writeValueAsString(line)).getBytes(StandardCharsets.UTF_8));
      out.getFD().sync();
    }
    if (isNew) {
      AtomicWriter.flush(folder);
    }
  }

  /** Reads the month of this day and all later ones, in order. */
  public void read(LocalDate from, Consumer<Line> reader) throws IOException {
    if (!Files.isDirectory(folder)) {
      return;
    }
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file :
          files
              .filter(each -> each.toString().endsWith(".jsonl") && each.compareTo(file(from)) >= 0)
              .sorted()
              .toList()) {
        try (var lines =
            new BufferedReader(
                new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8))) {
          lines.lines().forEach(text -> parse(text).ifPresent(reader));
        }
      }
    }
  }

  /** Reads the last line of each request from this day on. Only unsettled ones stay in memory. */
  public void readLatest(LocalDate from, Consumer<Line> reader) throws IOException {
    Map<String, Line> unsettled = new HashMap<>();
    read(
        from,
        line -> {
          if (line.day().isBefore(from)) {
            return;
          }
          unsettled.put(line.request(), line);
          if (line.settled()) {
            unsettled.remove(line.request());
            reader.accept(line);
          }
        });
    unsettled.values().forEach(reader);
  }

  /** A torn line is skipped: its request was never sent, or its earlier line still holds. */
  private static Optional<Line> parse(String text) {
    try {
      return Optional.of(JSON.readValue(text, Line.class));
    } catch (JacksonException _) {
      return Optional.empty();
    }
  }

  private Path file(LocalDate day) {
    return folder.resolve(YearMonth.from(day) + ".jsonl");
  }
}
