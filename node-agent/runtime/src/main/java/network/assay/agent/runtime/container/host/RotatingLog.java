package network.assay.agent.runtime.container.host;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.Sandbox;
import network.assay.contracts.protocol.content.ContentHasher;

/**
 * A log that keeps only its end. It is written in numbered segments of half the limit, of which the
 * last two stay. Segment 0 is the run's {@code log} file.
 */
public record RotatingLog(Path first, int limitBytes) {
  private static final int SEGMENT_BYTES_MIN = 4_096;
  private static final int PART_BYTES = 256 * 1024;

  /** Copies standard input to the segments of {@code $3}, each of {@code $2} bytes. */
  static final String WRITER =
      """
      (n=0; file=$3
      while stdbuf -o0 head -c "$2" >>"$file" && [ -s "$file" ]; do
        n=$((n + 1)); file=$3.$n
        stdbuf -o0 head -c 1 >"$file"
        [ -s "$file" ] || break
        [ $n != 2 ] || rm -f "$3"
        rm -f "$3.$((n - 2))"
        set -- "$1" "${rest:=$(($2 - 1))}" "$3"
      done)\
      """;

  int segmentBytes() {
    return Math.max(SEGMENT_BYTES_MIN, limitBytes / 2);
  }

  private Path segment(long number) {
    return number == 0 ? first : first.resolveSibling(first.getFileName() + "." + number);
  }

  /** The numbers of the segments that have any bytes, ascending. */
  private List<Long> segments() throws IOException {
    Pattern name = Pattern.compile(first.getFileName() + "(?:\\.([0-9]+))?");
    try (Stream<Path> files = Files.list(first.getParent())) {
      return files
          .filter(file -> file.toFile().length() > 0)
          .map(file -> name.matcher(file.getFileName().toString()))
          .filter(Matcher::matches)
          .map(found -> found.group(1) == null ? 0L : Long.parseLong(found.group(1)))
          .sorted()
          .toList();
    }
  }

  /** Offsets count every segment as full, although the first may be a little shorter. */
  public Sandbox.LogPart read(long offset) throws IOException {
    long wanted = offset / segmentBytes();
    List<Long> segments = segments();
    for (long number : segments) {
      long start = number * segmentBytes();
      long from = Math.max(offset, start);
      if (number >= wanted) {
        try (InputStream in = Files.newInputStream(segment(number))) {
          in.skipNBytes(from - start);
          byte[] bytes = in.readNBytes(PART_BYTES);
          if (bytes.length > 0) {
            return new Sandbox.LogPart(from, bytes, wanted < segments.getFirst());
          }
        }
      }
    }
    return new Sandbox.LogPart(offset, new byte[0], false);
  }

  /** The length and hash of what is kept. */
  public ContainerOutcome.Log kept() throws IOException {
    List<Long> segments = segments();
    ContentHasher hasher = new ContentHasher();
    for (long number : segments) {
      try {
        long _ = Files.copy(segment(number), hasher);
      } catch (NoSuchFileException _) {
        // The writer dropped it while it emptied the pipe.
      }
    }
    boolean cut = !segments.isEmpty() && segments.getFirst() > 0;
    return new ContainerOutcome.Log(hasher.length(), cut, hasher.root());
  }
}
