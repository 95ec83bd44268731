package network.assay.agent.runtime.image;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.image.ImageException;
import network.assay.contracts.protocol.image.ImageManifest;
import tools.jackson.databind.JsonNode;

/** The documents of an OCI image layout (image specification 1.1). */
public final class OciLayout {
  private static final int INDEX_ENTRIES_MAX = 1_000;
  private static final int INDEX_DEPTH_MAX = 3;

  private OciLayout() {}

  /** The layout's images, by the digests of their indexes, manifests and configurations. */
  public static Map<String, ImageManifest> images(Path layout) throws IOException {
    Map<String, ImageManifest> images = new HashMap<>();
    for (JsonNode entry : entries(layout)) {
      try {
        follow(layout, entry.path("digest").asString(""), images);
      } catch (ImageException _) {
        // A layout may also hold signatures and images of other platforms.
      }
    }
    return images;
  }

  private static List<JsonNode> entries(Path layout) throws IOException {
    try {
      JsonNode index = ImageManifest.json(bounded(layout.resolve("index.json")));
      return index.path("manifests").valueStream().limit(INDEX_ENTRIES_MAX).toList();
    } catch (ImageException _) {
      return List.of();
    }
  }

  private static void follow(Path layout, String entry, Map<String, ImageManifest> images)
      throws IOException {
    List<String> names = new ArrayList<>(List.of(entry));
    while (names.size() <= INDEX_DEPTH_MAX) {
      byte[] bytes = document(layout, names.getLast());
      JsonNode document = ImageManifest.json(bytes);
      if (!ImageManifest.isIndex(document)) {
        ImageManifest manifest = ImageManifest.parse(bytes);
        names.add(manifest.config().digest());
        names.forEach(name -> images.putIfAbsent(name, manifest));
        return;
      }
      names.add(ImageManifest.select(document, OciImage.PLATFORM));
    }
  }

  /** A small blob, checked against its digest. */
  static byte[] document(Path layout, String digest) throws IOException {
    if (!digest.matches("sha256:[0-9a-f]{64}")) {
      throw ImageException.invalid("The layout lists a document without a SHA-256 digest.");
    }
    byte[] bytes = bounded(OciImage.blob(layout, digest));
    String got = ImageManifest.digestOf(bytes);
    if (!got.equals(digest)) {
      throw ImageException.invalid("Document " + digest + " has the wrong digest " + got + ".");
    }
    return bytes;
  }

  private static byte[] bounded(Path file) throws IOException {
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
        || Files.size(file) > ImageManifest.BYTES_MAX) {
      throw ImageException.invalid("A document of the image is missing or larger than 1 MiB.");
    }
    return Files.readAllBytes(file);
  }

  /** Makes this the layout's only image, with OCI media types: podman loads no other from it. */
  static void writeIndex(Path layout, ImageManifest manifest) throws IOException {
    byte[] bytes = manifest.toOci();
    String digest = ImageManifest.digestOf(bytes);
    Files.write(OciImage.blob(layout, digest), bytes);
    Files.writeString(
        layout.resolve("index.json"),
        "{\"schemaVersion\":2,\"manifests\":[{\"mediaType\":\"%s\",\"digest\":\"%s\",\"size\":%s}]}"
            .formatted(ImageManifest.OCI_TYPE, digest, bytes.length));
    Files.writeString(layout.resolve("oci-layout"), "{\"imageLayoutVersion\":\"1.0.0\"}");
  }
}
