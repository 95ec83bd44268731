package network.assay.oracle.tools.device.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.Series;

/** A file that is read again each time, so that a logger may append to it or replace it. */
public record FileSource(Path file, TraceParser parser, boolean isOpen) implements ReadingSource {
  private static final int END_BYTES = 4 << 20;

  @Override
  public Map<String, Series> read(DeviceClass deviceClass) throws IOException {
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      throw new IllegalArgumentException(file + " is not a readable file. For a pipe, pass -.");
    }
    return parser.explained(parser.parse(bothEnds(), file.toString(), deviceClass, List.of()));
  }

  /** Leaves out the middle lines of a long log. The header and the newest lines are at its ends. */
  private byte[] bothEnds() throws IOException {
    long middleBytes = Files.size(file) - 2L * END_BYTES;
    try (InputStream in = Files.newInputStream(file)) {
      if (middleBytes <= 0) {
        return in.readNBytes(3 * END_BYTES);
      }
      String head = new String(in.readNBytes(END_BYTES), ISO_8859_1);
      in.skipNBytes(middleBytes);
      String tail = new String(in.readNBytes(2 * END_BYTES), ISO_8859_1);
      String lines =
          head.substring(0, head.lastIndexOf('\n') + 1) + tail.substring(tail.indexOf('\n') + 1);
      return lines.getBytes(ISO_8859_1);
    }
  }
}
