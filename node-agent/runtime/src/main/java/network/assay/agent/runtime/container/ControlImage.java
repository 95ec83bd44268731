package network.assay.agent.runtime.container;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.agent.runtime.image.OciImage;
import network.assay.contracts.protocol.image.ImageManifest;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** An image of the host's own {@code sleep} with its libraries, which needs no registry. */
final class ControlImage {
  static final String SLEEP = "/bin/sleep";
  private static final String OCI = "application/vnd.oci.image.";

  private ControlImage() {}

  /** The image folder that holds it. */
  static Path folder(ContainerHome home) {
    return home.state().resolve("control-images");
  }

  static ImageDigest write(ContainerHome home)
      throws SandboxException, IOException, InterruptedException {
    Path layout = folder(home).resolve("sleep");
    Files.createDirectories(layout.resolve("blobs/sha256"));
    byte[] layer = layer();
    byte[] config =
        """
        {"architecture":"%s","os":"linux","config":{"Env":["PATH=/bin"]},
         "rootfs":{"type":"layers","diff_ids":["%s"]}}
        """
            .formatted(OciImage.PLATFORM.architecture(), ImageManifest.digestOf(layer))
            .getBytes(UTF_8);
    byte[] manifest =
        "{\"schemaVersion\":2,\"mediaType\":\"%s\",\"config\":%s,\"layers\":[%s]}"
            .formatted(
                ImageManifest.OCI_TYPE,
                store(layout, OCI + "config.v1+json", config),
                store(layout, OCI + "layer.v1.tar", layer))
            .getBytes(UTF_8);
    StateFiles.write(
        layout.resolve("index.json"),
        "{\"manifests\":[" + store(layout, ImageManifest.OCI_TYPE, manifest) + "]}");
    return new ImageDigest(ImageManifest.digestOf(manifest));
  }

  /** Writes a blob, and returns its descriptor. */
  private static String store(Path layout, String type, byte[] bytes) throws IOException {
    String digest = ImageManifest.digestOf(bytes);
    Files.write(OciImage.blob(layout, digest), bytes);
    return "{\"mediaType\":\"%s\",\"digest\":\"%s\",\"size\":%s}"
        .formatted(type, digest, bytes.length);
  }

  private static byte[] layer() throws SandboxException, IOException, InterruptedException {
    Path sleep = RentalTools.find("sleep");
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (TarArchiveOutputStream tar = new TarArchiveOutputStream(bytes)) {
      tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
      Set<Path> folders = new HashSet<>();
      add(tar, folders, Path.of("/etc/passwd"), "root:x:0:0::/:/bin/false\n".getBytes(UTF_8));
      add(tar, folders, Path.of(SLEEP), Files.readAllBytes(sleep));
      for (Path library : RentalTools.libraries(sleep)) {
        add(tar, folders, library.normalize(), Files.readAllBytes(library));
      }
    }
    return bytes.toByteArray();
  }

  private static void add(TarArchiveOutputStream tar, Set<Path> folders, Path file, byte[] bytes)
      throws IOException {
    for (int depth = 1; depth < file.getNameCount(); depth++) {
      Path folder = file.subpath(0, depth);
      if (folders.add(folder)) {
        entry(tar, folder + "/", new byte[0]);
      }
    }
    entry(tar, file.toString(), bytes);
  }

  /** The fixed time keeps the digest, so the engine loads the image only once. */
  private static void entry(TarArchiveOutputStream tar, String name, byte[] bytes)
      throws IOException {
    TarArchiveEntry entry = new TarArchiveEntry(name);
    entry.setMode(0755);
    entry.setModTime(0);
    entry.setSize(bytes.length);
    tar.putArchiveEntry(entry);
    tar.write(bytes);
    tar.closeArchiveEntry();
  }
}
