package network.assay.coordinator.client;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.SealedFile;
import network.assay.contracts.protocol.StoredFile;
import network.assay.contracts.protocol.content.ContentHasher;

/**
 * A container's input files from the local disk. Small files are embedded in the order's input. If
 * they do not all fit, the largest are encrypted and uploaded separately.
 *
 * @param large the files to upload, by the content root of their sealed bytes
 */
public record InputFiles(FilePackage.Input input, Map<Bytes32, Large> large) {
  private static final SecureRandom RANDOM = new SecureRandom();

  /** Bytes counted for each file besides its path: length fields and a large-file reference. */
  private static final int HEAD_BYTES = 2 + 4 + 104;

  /** Bytes of the input that are reserved for encryption overhead and an audit's random padding. */
  private static final int SPARE_BYTES = 256;

  /** A large file, which is read and encrypted again for each upload instead of being copied. */
  public record Large(Path file, StoredFile stored) {
    InputStream sealed(long from) throws IOException {
      InputStream plain = Files.newInputStream(file);
      try {
        return SealedFile.seal(plain, stored.bytes(), stored.key(), from);
      } catch (IOException e) {
        plain.close();
        throw e;
      }
    }
  }

  /**
   * Reads the small files into memory, and hashes the large ones, which stay on disk.
   *
   * @param files the local files, by their paths in the container
   */
  public static InputFiles of(SortedMap<String, Path> files) {
    return of(files, Collections.emptySortedMap());
  }

  /**
   * Builds the input from files on disk and from small ones in memory, such as secrets.
   *
   * @param inline files that are always embedded in the order's input
   */
  public static InputFiles of(SortedMap<String, Path> files, SortedMap<String, byte[]> inline) {
    if (files.size() + inline.size() > FilePackage.FILES_MAX_EXTENDED) {
      throw new ConsumerException(
          "INPUT_COUNT",
          "A job may have at most %s input files, but this one has %s."
              .formatted(FilePackage.FILES_MAX_EXTENDED, files.size() + inline.size()));
    }
    try {
      TreeMap<String, byte[]> small = new TreeMap<>(inline);
      TreeMap<String, StoredFile> stored = new TreeMap<>();
      Map<Bytes32, Large> large = new LinkedHashMap<>();
      TreeMap<String, Path> fitting = fitting(files, room(files, inline));
      for (Map.Entry<String, Path> file : files.entrySet()) {
        if (fitting.containsKey(file.getKey())) {
          small.put(file.getKey(), Files.readAllBytes(file.getValue()));
        } else {
          StoredFile reference = seal(file.getValue());
          stored.put(file.getKey(), reference);
          large.put(reference.sealedRoot(), new Large(file.getValue(), reference));
        }
      }
      return new InputFiles(new FilePackage.Input(small, stored), large);
    } catch (IOException e) {
      throw new ConsumerException("CANNOT_READ", "Cannot read an input: " + e.getMessage(), e);
    }
  }

  /** Returns the number of bytes left in the order's input for the contents of files. */
  private static long room(SortedMap<String, Path> files, SortedMap<String, byte[]> inline) {
    long heads =
        Stream.concat(files.keySet().stream(), inline.keySet().stream())
            .mapToLong(path -> HEAD_BYTES + path.getBytes(StandardCharsets.UTF_8).length)
            .sum();
    long held = inline.values().stream().mapToLong(content -> content.length).sum();
    return EvidenceBundle.INPUT_BYTES_MAX - SPARE_BYTES - heads - held;
  }

  /** Selects the smallest files, as many as fit in the input. */
  private static TreeMap<String, Path> fitting(SortedMap<String, Path> files, long room)
      throws IOException {
    record Sized(String path, Path file, long bytes) {}
    List<Sized> all = new ArrayList<>();
    for (Map.Entry<String, Path> file : files.entrySet()) {
      all.add(new Sized(file.getKey(), file.getValue(), Files.size(file.getValue())));
    }
    all.sort(Comparator.comparingLong(Sized::bytes));
    TreeMap<String, Path> out = new TreeMap<>();
    long left = room;
    for (Sized next : all) {
      left -= next.bytes();
      if (left >= 0) {
        out.put(next.path(), next.file());
      }
    }
    return out;
  }

  private static StoredFile seal(Path file) throws IOException {
    byte[] secret = new byte[Bytes32.SIZE];
    RANDOM.nextBytes(secret);
    Bytes32 key = Bytes32.of(secret);
    long bytes = Files.size(file);
    Bytes32 root;
    try (InputStream in = Files.newInputStream(file)) {
      root = rootOf(in);
    }
    try (InputStream in = SealedFile.seal(Files.newInputStream(file), bytes, key, 0)) {
      return new StoredFile(bytes, root, rootOf(in), key);
    }
  }

  static Bytes32 rootOf(InputStream in) throws IOException {
    ContentHasher hasher = new ContentHasher();
    long _ = in.transferTo(hasher);
    return hasher.root();
  }
}
