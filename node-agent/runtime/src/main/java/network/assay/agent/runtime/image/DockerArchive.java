package network.assay.agent.runtime.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.contracts.protocol.image.ImageManifest;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes a verified image in the format that every version of {@code docker load} accepts (Docker
 * Image Specification 1.2: {@code manifest.json}, the configuration and the layers).
 */
public final class DockerArchive {
  private DockerArchive() {}

  public static void write(OciImage image, String name, Path file) throws IOException {
    Map<String, Object> manifest = new LinkedHashMap<>();
    manifest.put("Config", image.config().hex() + ".json");
    manifest.put("RepoTags", List.of(name));
    manifest.put("Layers", image.layers().stream().map(layer -> place(layer.digest())).toList());
    try (OutputStream out = Files.newOutputStream(file);
        TarArchiveOutputStream tar = new TarArchiveOutputStream(out, UTF_8.name())) {
      tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
      put(
          tar,
          image.config().hex() + ".json",
          OciImage.blob(image.folder(), image.config().text()));
      for (ImageManifest.Blob layer : image.layers().stream().distinct().toList()) {
        putLayer(tar, image.folder(), layer);
      }
      byte[] bytes = JsonMapper.shared().writeValueAsBytes(List.of(manifest));
      TarArchiveEntry entry = new TarArchiveEntry("manifest.json");
      entry.setSize(bytes.length);
      tar.putArchiveEntry(entry);
      tar.write(bytes);
      tar.closeArchiveEntry();
    }
  }

  /** Adds a layer. A zstd layer is decompressed, because Docker before 23 cannot read it. */
  private static void putLayer(TarArchiveOutputStream tar, Path layout, ImageManifest.Blob layer)
      throws IOException {
    if (layer.compression() != ImageManifest.Compression.ZSTD) {
      put(tar, place(layer.digest()), OciImage.blob(layout, layer.digest()));
      return;
    }
    Path plain = layout.resolve("layer.tar");
    try (InputStream in = OciImage.open(layout, layer)) {
      long _ = Files.copy(in, plain, StandardCopyOption.REPLACE_EXISTING);
      put(tar, place(layer.digest()), plain);
    } finally {
      Files.deleteIfExists(plain);
    }
  }

  private static String place(String layer) {
    return new ImageDigest(layer).hex() + "/layer.tar";
  }

  private static void put(TarArchiveOutputStream tar, String name, Path blob) throws IOException {
    TarArchiveEntry entry = new TarArchiveEntry(name);
    entry.setSize(Files.size(blob));
    tar.putArchiveEntry(entry);
    long _ = Files.copy(blob, tar);
    tar.closeArchiveEntry();
  }
}
