package network.assay.agent.runtime.image;

import com.github.luben.zstd.ZstdIOException;
import com.github.luben.zstd.ZstdInputStream;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.contracts.protocol.FileNames;
import network.assay.contracts.protocol.image.ImageException;
import network.assay.contracts.protocol.image.ImageManifest;
import network.assay.contracts.protocol.image.ImageManifest.Blob;
import network.assay.contracts.protocol.image.ImagePlatform;
import tools.jackson.databind.JsonNode;

/**
 * A verified image: its configuration and layers match their digests, and the unpacked layers match
 * the configuration and fit the size limit.
 *
 * @param folder an OCI layout that contains only this image
 * @param manifest the manifest's digest
 * @param config the configuration's digest, which engines use as the image id
 * @param unpackedBytes the total unpacked size of the layers
 */
public record OciImage(
    Path folder,
    ImageDigest manifest,
    ImageDigest config,
    List<Blob> layers,
    JsonNode configuration,
    long unpackedBytes) {
  public static final ImagePlatform PLATFORM = ImagePlatform.linux(System.getProperty("os.arch"));

  private static final int BUFFER_BYTES = 64 * 1024;

  public OciImage {
    layers = List.copyOf(layers);
  }

  /** Verifies the manifest's blobs in a layout, and prepares the layout for an engine. */
  public static OciImage check(
      Path layout, ImageManifest manifest, long unpackedBytesMax, StagingProgress progress)
      throws IOException {
    JsonNode configuration =
        ImageManifest.json(OciLayout.document(layout, manifest.config().digest()));
    ImagePlatform built = ImagePlatform.of(configuration);
    if (configuration.has("architecture") && !built.equals(PLATFORM)) {
      throw ImageException.invalid(
          "The image is built for " + built + ", but this machine is " + PLATFORM + ".");
    }
    JsonNode diffIds = configuration.path("rootfs").path("diff_ids");
    List<Blob> layers = manifest.layers();
    if (layers.size() != diffIds.size()) {
      throw ImageException.invalid(
          "The manifest has " + layers.size() + " layers, but the configuration " + diffIds.size());
    }
    progress.begin("Verifying the image", layers.stream().mapToLong(Blob::bytes).sum());
    long unpacked = 0;
    for (int i = 0; i < layers.size(); i++) {
      String diffId = diffIds.path(i).asString("");
      unpacked += verify(layout, layers.get(i), diffId, unpackedBytesMax - unpacked, progress);
      progress.advance(layers.get(i).bytes());
    }
    OciLayout.writeIndex(layout, manifest);
    ImageDigest config = new ImageDigest(manifest.config().digest());
    return new OciImage(
        layout, new ImageDigest(manifest.digest()), config, layers, configuration, unpacked);
  }

  /** Returns this image with another configuration, whose blob must be in {@code folder}. */
  public OciImage withConfig(ImageDigest other) {
    return new OciImage(folder, manifest, other, layers, configuration, unpackedBytes);
  }

  /** Opens a layer as an uncompressed tar stream. */
  static InputStream open(Path layout, Blob layer) throws IOException {
    InputStream raw =
        new BufferedInputStream(Files.newInputStream(blob(layout, layer.digest())), BUFFER_BYTES);
    try {
      return switch (layer.compression()) {
        case NONE -> raw;
        case GZIP -> new GZIPInputStream(raw, BUFFER_BYTES);
        case ZSTD -> new BufferedInputStream(new ZstdInputStream(raw), BUFFER_BYTES);
      };
    } catch (IOException e) {
      raw.close();
      throw e;
    }
  }

  /** Verifies a layer's compressed and unpacked digests, and returns its unpacked size. */
  private static long verify(
      Path layout, Blob layer, String diffId, long bytesMax, StagingProgress progress)
      throws IOException {
    requireBlob(layout, layer);
    MessageDigest sha = Digests.sha256();
    long length = 0;
    try (InputStream in = open(layout, layer)) {
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        progress.check();
        length += read;
        if (length > bytesMax) {
          throw ImageException.invalid("The unpacked image exceeds this machine's size limit.");
        }
        sha.update(buffer, 0, read);
      }
    } catch (ZipException | ZstdIOException | EOFException _) {
      throw ImageException.invalid("Layer " + layer.digest() + " cannot be unpacked.");
    }
    String got = "sha256:" + HexFormat.of().formatHex(sha.digest());
    if (!got.equals(diffId)) {
      throw ImageException.invalid(
          "Layer %s unpacks to %s, not to %s"
              .formatted(layer.digest(), got, FileNames.quoted(diffId)));
    }
    return length;
  }

  public static Path blob(Path layout, String digest) {
    return layout.resolve("blobs/sha256").resolve(new ImageDigest(digest).hex());
  }

  private static void requireBlob(Path layout, Blob layer) throws IOException {
    Path file = blob(layout, layer.digest());
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
        || Files.size(file) != layer.bytes()) {
      throw ImageException.invalid("Layer " + layer.digest() + " is missing or has a wrong size.");
    }
    String got = "sha256:" + Digests.ofFile(file);
    if (!got.equals(layer.digest())) {
      throw ImageException.invalid(
          "Layer " + layer.digest() + " has the wrong digest " + got + ".");
    }
  }
}
