package network.assay.contracts.support;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The size and SHA-256 of a file that a consumer has sent into a volume. */
public record UploadedFile(long bytes, String sha256) {
  private static final Pattern TEXT = Pattern.compile("([0-9]{1,15}) ([0-9a-f]{64})");
  private static final long RECORD_BYTES_MAX = 32 << 20;

  public static UploadedFile of(Path file) throws IOException {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      long bytes =
          Files.copy(file, new DigestOutputStream(OutputStream.nullOutputStream(), digest));
      return new UploadedFile(bytes, HexFormat.of().formatHex(digest.digest()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every Java has SHA-256.", e);
    }
  }

  /** The files below a folder, by their relative paths. Hidden files are never sent. */
  public static SortedMap<Path, UploadedFile> allIn(Path folder) throws IOException {
    SortedMap<Path, UploadedFile> files = new TreeMap<>();
    addAll(folder, Path.of(""), files);
    return files;
  }

  private static void addAll(Path folder, Path prefix, Map<Path, UploadedFile> files)
      throws IOException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder, "[!.]*")) {
      for (Path entry : entries) {
        Path path = prefix.resolve(entry.getFileName());
        if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
          addAll(entry, path, files);
        } else if (Files.isRegularFile(entry)) {
          files.put(path, of(entry));
        }
      }
    }
  }

  /** Whether the path is a regular file with this content. It reads none of another size. */
  public boolean isAt(Path path) throws IOException {
    return Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
        && Files.size(path) == bytes
        && equals(of(path));
  }

  /** Reads a record of uploads. Empty if it is missing, damaged or no regular file. */
  public static Optional<Map<String, UploadedFile>> read(Path record) throws IOException {
    if (!Files.isRegularFile(record, LinkOption.NOFOLLOW_LINKS)
        || Files.size(record) > RECORD_BYTES_MAX) {
      return Optional.empty();
    }
    Properties lines = new Properties();
    try (InputStream in = Files.newInputStream(record)) {
      lines.load(in);
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
    Map<String, UploadedFile> files = new TreeMap<>();
    for (String path : lines.stringPropertyNames()) {
      Matcher parts = TEXT.matcher(lines.getProperty(path));
      if (!parts.matches()) {
        return Optional.empty();
      }
      files.put(path, new UploadedFile(Long.parseLong(parts.group(1)), parts.group(2)));
    }
    return Optional.of(files);
  }

  /** Replaces a record of uploads, and follows no link to do so. */
  public static void write(Path record, Map<String, UploadedFile> files) throws IOException {
    Properties lines = new Properties();
    files.forEach((path, file) -> lines.setProperty(path, file.bytes() + " " + file.sha256()));
    Files.deleteIfExists(record);
    try (OutputStream out = Files.newOutputStream(record, StandardOpenOption.CREATE_NEW)) {
      lines.store(out, "The size and hash of each file at its last upload");
    }
  }
}
