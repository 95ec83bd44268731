package network.assay.agent.runtime.container;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.agent.runtime.image.Digests;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Builds the self-test's image from the host's bash and sleep, so that no registry is needed. */
final class SelfTestImage {
  private static final Pattern LIBRARY = Pattern.compile("(/\\S+) \\(0x");
  private static final String MEDIA_TYPE = "application/vnd.oci.image.";
  private static final List<String> NVIDIA_SMI_LIBRARIES =
      List.of("libdl.so.2", "libm.so.6", "libpthread.so.0", "librt.so.1");

  private final Path layout;

  private SelfTestImage(Path layout) {
    this.layout = layout;
  }

  private record Descriptor(String mediaType, String digest, long size) {}

  /** The digest depends only on the host's programs, so the engine loads the image once. */
  static ImageDigest write(Path layout) throws SandboxException, IOException, InterruptedException {
    StateFiles.removeAll(layout);
    Files.createDirectories(layout.resolve("blobs/sha256"));
    return new SelfTestImage(layout).describe(archive(hostFiles()));
  }

  /** The host's files, by their path in the image. */
  private static SortedMap<String, Path> hostFiles() throws SandboxException, InterruptedException {
    SortedMap<String, Path> files = new TreeMap<>();
    for (String program : List.of("/bin/bash", "/bin/sleep")) {
      files.put(program, Path.of(program));
      // ldd fails for a static program, which needs no library.
      String needed = Commands.run(Map.of(), Duration.ofMinutes(1), List.of("ldd", program)).out();
      LIBRARY
          .matcher(needed)
          .results()
          .map(found -> found.group(1))
          .forEach(library -> files.put(library, Path.of(library)));
    }
    for (Path libc : files.values().stream().filter(file -> file.endsWith("libc.so.6")).toList()) {
      NVIDIA_SMI_LIBRARIES.stream()
          .map(libc::resolveSibling)
          .filter(Files::exists)
          .forEach(library -> files.put(library.toString(), library));
    }
    return files;
  }

  private static byte[] archive(SortedMap<String, Path> files) throws IOException {
    // NVIDIA's hooks expect the usual folders.
    SortedSet<String> folders =
        new TreeSet<>(List.of("/etc/", "/tmp/", "/usr/", "/usr/bin/", "/usr/lib/"));
    for (String file : files.keySet()) {
      for (int end = file.indexOf('/', 1); end > 0; end = file.indexOf('/', end + 1)) {
        folders.add(file.substring(0, end + 1));
      }
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (TarArchiveOutputStream tar = new TarArchiveOutputStream(bytes)) {
      tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
      for (String folder : folders) {
        add(tar, new TarArchiveEntry(folder), new byte[0]);
      }
      for (Map.Entry<String, Path> file : files.entrySet()) {
        add(tar, new TarArchiveEntry(file.getKey()), Files.readAllBytes(file.getValue()));
      }
      TarArchiveEntry shell = new TarArchiveEntry("/bin/sh", TarConstants.LF_SYMLINK);
      shell.setLinkName("bash");
      add(tar, shell, new byte[0]);
    }
    return bytes.toByteArray();
  }

  private static void add(TarArchiveOutputStream tar, TarArchiveEntry entry, byte[] content)
      throws IOException {
    entry.setMode(entry.getMode() | 0755);
    entry.setModTime(0);
    entry.setSize(content.length);
    tar.putArchiveEntry(entry);
    tar.write(content);
    tar.closeArchiveEntry();
  }

  private ImageDigest describe(byte[] archive) throws IOException {
    Descriptor layer = blob("layer.v1.tar", archive);
    Map<String, Object> config =
        Map.of(
            "architecture", System.getProperty("os.arch").replace("aarch64", "arm64"),
            "os", "linux",
            "config", Map.of("Env", List.of("PATH=/bin")),
            "rootfs", Map.of("type", "layers", "diff_ids", List.of(layer.digest())));
    Map<String, Object> manifest =
        Map.of(
            "schemaVersion",
            2,
            "mediaType",
            MEDIA_TYPE + "manifest.v1+json",
            "config",
            blob("config.v1+json", json(config)),
            "layers",
            List.of(layer));
    Descriptor image = blob("manifest.v1+json", json(manifest));
    Files.write(layout.resolve("oci-layout"), json(Map.of("imageLayoutVersion", "1.0.0")));
    Files.write(
        layout.resolve("index.json"),
        json(Map.of("schemaVersion", 2, "manifests", List.of(image))));
    return new ImageDigest(image.digest());
  }

  private Descriptor blob(String type, byte[] content) throws IOException {
    String hex = Digests.hex(content);
    Files.write(layout.resolve("blobs/sha256").resolve(hex), content);
    return new Descriptor(MEDIA_TYPE + type, "sha256:" + hex, content.length);
  }

  private static byte[] json(Map<String, Object> document) {
    return JsonMapper.shared()
        .writer(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
        .writeValueAsBytes(document);
  }
}
