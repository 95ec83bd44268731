package network.assay.coordinator.client.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.text.SavedText;
import network.assay.contracts.protocol.work.Passages;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.JobRequest;

/**
 * A text file as the inputs of one or more embeddings jobs.
 *
 * @param passages the text of each vector, in order
 * @param parts each job's input
 * @param lines how many lines are not blank
 * @param guessed the encoding, if the file does not establish it
 */
public record TextInput(
    List<String> passages, List<byte[]> parts, long lines, Optional<Charset> guessed) {
  /** The whole text is held in memory. */
  public static final int BYTES_MAX = 16 << 20;

  private static final byte[] SEPARATOR = {'\n', '\n'};

  /** What makes a passage. One of more than 600 characters is cut into several. */
  public enum Split {
    PARAGRAPHS,
    LINES
  }

  /**
   * Reads and splits the file.
   *
   * @param encoding empty to detect it
   */
  public static TextInput read(Path file, Split split, Optional<Charset> encoding) {
    byte[] bytes = bytes(file);
    SavedText saved = decode(bytes, file, encoding);
    String text = saved.text();
    List<String> passages =
        Passages.splitAll(split == Split.LINES ? text.replace("\n", "\n\n") : text);
    if (passages.isEmpty()) {
      throw new ConsumerException("INPUT_SIZE", file + " is empty or blank.");
    }
    // A file that needs no conversion is sent as it is, so that the receipt names its content root.
    boolean unchanged =
        saved.charset().equals(UTF_8)
            && bytes.length <= Passages.INPUT_BYTES_MAX
            && passages.size() <= JobRequest.PASSAGES_MAX
            && Passages.splitAll(new String(bytes, UTF_8)).equals(passages);
    return new TextInput(
        passages,
        unchanged ? List.of(bytes) : parts(passages),
        text.lines().filter(line -> !line.isBlank()).count(),
        Optional.of(saved.charset()).filter(_ -> saved.guessed()));
  }

  private static byte[] bytes(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw new ConsumerException(
            "INPUT_SIZE", file + " is larger than 16 MiB. Split it into several files.");
      }
      return bytes;
    } catch (IOException e) {
      throw ConsumerException.unreadable(file, e);
    }
  }

  /** No parser checks free text afterwards, so UTF-16 is not taken on a guess. */
  private static SavedText decode(byte[] bytes, Path file, Optional<Charset> encoding) {
    String name = file.toString();
    try {
      SavedText saved =
          encoding
              .map(charset -> SavedText.decode(bytes, charset, name))
              .orElseGet(() -> SavedText.decode(bytes, name));
      if (saved.guessed() && !saved.charset().equals(SavedText.WINDOWS_1252)) {
        throw new ConsumerException(
            "NOT_TEXT",
            "%s has NUL bytes, so it is probably UTF-16 without a byte order mark. Save it as UTF-8, or add --encoding %s."
                .formatted(name, saved.charset().name()));
      }
      return saved;
    } catch (SavedText.NotTextException e) {
      throw new ConsumerException(
          "NOT_TEXT", e.getMessage() + " For text in another encoding, add --encoding NAME.", e);
    }
  }

  private static List<byte[]> parts(List<String> passages) {
    List<byte[]> parts = new ArrayList<>();
    ByteArrayOutputStream part = new ByteArrayOutputStream();
    int count = 0;
    for (String passage : passages) {
      byte[] bytes = passage.getBytes(UTF_8);
      if (count == JobRequest.PASSAGES_MAX
          || part.size() + SEPARATOR.length + bytes.length > Passages.INPUT_BYTES_MAX) {
        parts.add(part.toByteArray());
        part.reset();
        count = 0;
      }
      if (count++ > 0) {
        part.writeBytes(SEPARATOR);
      }
      part.writeBytes(bytes);
    }
    parts.add(part.toByteArray());
    return List.copyOf(parts);
  }
}
