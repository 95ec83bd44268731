package network.assay.coordinator.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.support.AtomicWriter;

/** A backup whose entries all have safe names and the right checksums. */
final class BackupArchive implements AutoCloseable {
  static final String MANIFEST = "backup.json";
  static final String TABLES = "tables/";
  static final String FILES = "files/";
  private static final int TEXT_BYTES_MAX = 1 << 20;

  /** It is the last entry, so a backup that failed has none. */
  record Manifest(int schema, String folder, Map<String, Long> sequences) {}

  private final ZipFile zip;

  BackupArchive(Path file) {
    if (!Files.isReadable(file)) {
      throw new ConfigProblem("There is no readable file " + file + ".");
    }
    try {
      zip = new ZipFile(file.toFile());
      for (ZipEntry entry : Collections.list(zip.entries())) {
        check(entry);
      }
    } catch (IOException e) {
      throw new ConfigProblem(
          file + " is not a complete file of assay coordinator backup: " + e.getMessage(), e);
    }
  }

  /** Whether a file begins like a backup, even if it is damaged or incomplete. */
  static boolean isOne(Path file) throws IOException {
    try (var in = new ZipInputStream(Files.newInputStream(file))) {
      ZipEntry first = in.getNextEntry();
      return first != null && first.getName().equals(CoordinatorFolder.CONFIG);
    }
  }

  private void check(ZipEntry entry) throws IOException {
    if (Stream.of(entry.getName().split("/", -1)).anyMatch(Set.of("", "..")::contains)) {
      throw new ZipException("an entry has a forbidden path");
    }
    try (var in = new CheckedInputStream(zip.getInputStream(entry), new CRC32())) {
      in.transferTo(OutputStream.nullOutputStream());
      if (in.getChecksum().getValue() != entry.getCrc()) {
        throw new ZipException("an entry has a wrong checksum");
      }
    }
  }

  InputStream open(String name) throws IOException {
    ZipEntry entry = zip.getEntry(name);
    if (entry == null) {
      throw new ConfigProblem("The backup is incomplete: it lacks " + name + ".");
    }
    return zip.getInputStream(entry);
  }

  Manifest manifest() throws IOException {
    return Json.read(text(MANIFEST), Manifest.class, MANIFEST);
  }

  /** The configuration, with its absolute paths moved to this folder. */
  String config(Path root) throws IOException {
    String old = Pattern.quote('"' + manifest().folder()) + "(?=[/\"])";
    return text(CoordinatorFolder.CONFIG).replaceAll(old, Matcher.quoteReplacement("\"" + root));
  }

  private String text(String name) throws IOException {
    try (InputStream in = open(name)) {
      return new String(in.readNBytes(TEXT_BYTES_MAX), UTF_8);
    }
  }

  /** Writes the wanted files that the folder lacks, and adds them to {@code created}. */
  void extract(Path root, Predicate<Path> wanted, List<Path> created) throws IOException {
    for (ZipEntry entry : Collections.list(zip.entries())) {
      Path file = root.resolve(entry.getName().replaceFirst("^" + FILES, "")).normalize();
      if (entry.getName().startsWith(FILES) && wanted.test(file) && !Files.exists(file)) {
        AtomicWriter.PRIVATE.write(file, draft -> copy(entry, draft));
        created.add(file);
      }
    }
  }

  private void copy(ZipEntry entry, Path file) throws IOException {
    try (InputStream in = zip.getInputStream(entry);
        OutputStream out = Files.newOutputStream(file)) {
      in.transferTo(out);
    }
  }

  @Override
  public void close() throws IOException {
    zip.close();
  }
}
