package network.assay.agent.runtime.image;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.contracts.protocol.image.ImageManifest;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/** The images in the provider's image folders: OCI layouts, as folders or tar archives. */
public final class LocalImages {
  private static final int ENTRIES_MAX = 10_000;
  private static final String BLOBS = "blobs/sha256/";

  private final List<Path> folders;
  private final Path scratch;
  private final Map<Path, Archive> archives = new HashMap<>();

  /** What an archive held when it was last read. */
  private record Archive(long bytes, long modifiedMs, Map<String, ImageManifest> images) {}

  /** An image, and the folder or archive that holds it. */
  public record Found(Path source, ImageManifest manifest) {
    /** Copies the image's blobs into a layout. */
    public void copyTo(Path layout) throws IOException {
      Map<String, Long> sizes =
          Stream.concat(Stream.of(manifest.config()), manifest.layers().stream())
              .collect(
                  Collectors.toMap(
                      blob -> BLOBS + new ImageDigest(blob.digest()).hex(),
                      ImageManifest.Blob::bytes,
                      Math::max));
      if (Files.isRegularFile(source)) {
        extract(source, layout, (name, bytes) -> bytes.equals(sizes.get(name)));
        return;
      }
      for (Map.Entry<String, Long> blob : sizes.entrySet()) {
        Path file = source.resolve(blob.getKey());
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
            && Files.size(file) == blob.getValue()) {
          Files.copy(file, layout.resolve(blob.getKey()), StandardCopyOption.REPLACE_EXISTING);
        }
      }
    }
  }

  /**
   * Reads nothing yet.
   *
   * @param scratch a folder that this object may create and remove
   */
  public LocalImages(List<Path> folders, Path scratch) {
    this.folders = List.copyOf(folders);
    this.scratch = scratch;
  }

  /** The image with this index, manifest or configuration. */
  public synchronized Optional<Found> find(ImageDigest want) throws IOException {
    for (Path folder : folders.stream().filter(Files::isDirectory).toList()) {
      try (Stream<Path> children = Files.list(folder).sorted()) {
        for (Path child : children.toList()) {
          ImageManifest manifest = images(child).get(want.text());
          if (manifest != null) {
            return Optional.of(new Found(child, manifest));
          }
        }
      }
    }
    return Optional.empty();
  }

  private Map<String, ImageManifest> images(Path child) throws IOException {
    if (Files.isDirectory(child)) {
      return OciLayout.images(child);
    }
    if (!child.toString().endsWith(".tar")) {
      return Map.of();
    }
    long bytes = Files.size(child);
    long modifiedMs = Files.getLastModifiedTime(child).toMillis();
    Archive known = archives.get(child);
    if (known == null || known.bytes() != bytes || known.modifiedMs() != modifiedMs) {
      known = new Archive(bytes, modifiedMs, archivedImages(child));
      archives.put(child, known);
    }
    return known.images();
  }

  private Map<String, ImageManifest> archivedImages(Path archive) throws IOException {
    StateFiles.removeAll(scratch);
    Files.createDirectories(scratch.resolve(BLOBS));
    try {
      // The documents are among the small entries, and most layers are not.
      extract(archive, scratch, (_, bytes) -> bytes <= ImageManifest.BYTES_MAX);
      return OciLayout.images(scratch);
    } finally {
      StateFiles.removeAll(scratch);
    }
  }

  /** Extracts the index and the blobs that are wanted by name and size. */
  private static void extract(Path archive, Path into, BiPredicate<String, Long> wanted)
      throws IOException {
    try (InputStream raw = Files.newInputStream(archive);
        TarArchiveInputStream tar = new TarArchiveInputStream(raw, StandardCharsets.UTF_8.name())) {
      TarArchiveEntry entry = tar.getNextEntry();
      for (int count = 0; entry != null && count < ENTRIES_MAX; count++) {
        String name = entry.getName().replaceFirst("^\\./", "");
        boolean known = name.equals("index.json") || name.matches(BLOBS + "[0-9a-f]{64}");
        if (entry.isFile() && known && wanted.test(name, entry.getSize())) {
          Files.copy(tar, into.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        }
        entry = tar.getNextEntry();
      }
    }
  }
}
