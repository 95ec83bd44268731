package network.assay.coordinator.client.program.internal;

import com.github.luben.zstd.ZstdInputStream;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.coordinator.client.ConsumerException;

/**
 * Checks that a program's Blender can open a scene. An older Blender fails, or silently leaves
 * features out.
 */
public final class BlendFile {
  /** {@code BLENDER-v304} up to Blender 4, and {@code BLENDER17-01v0503} from Blender 5. */
  private static final Pattern HEADER =
      Pattern.compile("BLENDER(?:[-_][vV](\\d{3})|\\d\\d-\\d\\dv(\\d{4}))");

  private static final int HEADER_BYTES = 17;
  private static final int GZIP_FIRST_BYTE = 0x1f;
  private static final int ZSTD_FIRST_BYTE = 0x28;

  private BlendFile() {}

  /** Does nothing for a program that names no version in {@code about.blender}. */
  public static void requireReadable(ProgramManifest program, SortedMap<String, Path> files) {
    Matcher stated =
        Pattern.compile("(\\d{1,2})\\.(\\d{1,2})")
            .matcher(program.about().getOrDefault("blender", ""));
    if (!stated.matches()) {
      return;
    }
    int newest = 100 * Integer.parseInt(stated.group(1)) + Integer.parseInt(stated.group(2));
    List<String> scenes = files.keySet().stream().filter(name -> name.endsWith(".blend")).toList();
    if (scenes.stream().filter(name -> !name.contains("/")).count() != 1) {
      throw new ConsumerException(
          "INVALID_SPEC", "The input needs exactly one .blend file at its top.");
    }
    for (String name : scenes) {
      int version = version(Objects.requireNonNull(files.get(name)));
      if (version > newest) {
        throw new ConsumerException(
            "INVALID_SPEC",
            "%s was saved by Blender %d.%d, but the program has Blender %s. Save it with that version or an older one. Nothing was paid."
                .formatted(name, version / 100, version % 100, stated.group()));
      }
    }
  }

  /** The major version times 100, plus the minor one. */
  private static int version(Path file) {
    try (InputStream raw = new BufferedInputStream(Files.newInputStream(file));
        InputStream in = unpacked(raw)) {
      Matcher header =
          HEADER.matcher(new String(in.readNBytes(HEADER_BYTES), StandardCharsets.ISO_8859_1));
      if (!header.lookingAt()) {
        throw new IOException("it has no Blender header");
      }
      return Integer.parseInt(Objects.requireNonNullElse(header.group(1), header.group(2)));
    } catch (IOException e) {
      throw new ConsumerException(
          "INVALID_SPEC",
          file.getFileName() + " is not a scene that Blender can read: " + e.getMessage(),
          e);
    }
  }

  private static InputStream unpacked(InputStream in) throws IOException {
    in.mark(1);
    int first = in.read();
    in.reset();
    return switch (first) {
      case GZIP_FIRST_BYTE -> new GZIPInputStream(in);
      case ZSTD_FIRST_BYTE -> new ZstdInputStream(in);
      default -> in;
    };
  }
}
