package network.assay.contracts.protocol.image;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import network.assay.contracts.protocol.FileNames;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The manifest of an image for one platform, in OCI's or Docker's format. */
public record ImageManifest(String digest, Blob config, List<Blob> layers) {
  public static final String OCI_TYPE = "application/vnd.oci.image.manifest.v1+json";
  public static final int BYTES_MAX = 1 << 20;
  private static final String OCI_CONFIG = "application/vnd.oci.image.config.v1+json";
  private static final String DOCKER_CONFIG = "application/vnd.docker.container.image.v1+json";
  private static final String OCI_LAYER = "application/vnd.oci.image.layer.v1.tar";
  private static final int LAYERS_MAX = 128;
  private static final long BLOB_BYTES_MAX = 1L << 44;
  private static final int PLATFORMS_SHOWN_MAX = 12;

  /** How a layer's tar archive is compressed. */
  public enum Compression {
    NONE(""),
    GZIP("+gzip"),
    ZSTD("+zstd");

    private final String suffix;

    Compression(String suffix) {
      this.suffix = suffix;
    }
  }

  /** A layer or a configuration. */
  public record Blob(String mediaType, String digest, long bytes) {
    public Compression compression() {
      if (mediaType.endsWith("gzip")) {
        return Compression.GZIP;
      }
      return mediaType.endsWith("zstd") ? Compression.ZSTD : Compression.NONE;
    }
  }

  public ImageManifest {
    layers = List.copyOf(layers);
  }

  /** Parses untrusted bytes. */
  public static ImageManifest parse(byte[] bytes) throws ImageException {
    JsonNode document = json(bytes);
    String type = document.path("config").path("mediaType").asString("");
    if (!document.path("layers").isArray() || !Set.of(OCI_CONFIG, DOCKER_CONFIG).contains(type)) {
      throw ImageException.invalid(
          "The manifest is not that of a container image in OCI or Docker schema 2 format.");
    }
    if (document.path("layers").size() > LAYERS_MAX) {
      throw ImageException.invalid("The image has more than " + LAYERS_MAX + " layers.");
    }
    List<Blob> layers = new ArrayList<>();
    for (JsonNode descriptor : document.path("layers")) {
      Blob layer = blob(descriptor);
      if (!layer.mediaType().matches("[a-z0-9./-]+\\.tar([+.](gzip|zstd))?")) {
        throw ImageException.invalid(
            "Layers must be tar archives, plain or with gzip or zstd, but one is "
                + FileNames.quoted(layer.mediaType()));
      }
      layers.add(layer);
    }
    return new ImageManifest(digestOf(bytes), blob(document.path("config")), layers);
  }

  private static Blob blob(JsonNode descriptor) throws ImageException {
    long bytes = descriptor.path("size").asLong(-1);
    if (bytes < 0 || bytes > BLOB_BYTES_MAX) {
      throw ImageException.invalid("The manifest lists a blob without a valid size.");
    }
    return new Blob(descriptor.path("mediaType").asString(""), digest(descriptor), bytes);
  }

  private static String digest(JsonNode descriptor) throws ImageException {
    String digest = descriptor.path("digest").asString("");
    if (!ImageReference.DIGEST.matcher(digest).matches()) {
      throw ImageException.invalid("The manifest lists a blob without a SHA-256 digest.");
    }
    return digest;
  }

  /** Whether the document lists the manifests of several platforms. */
  public static boolean isIndex(JsonNode document) {
    return document.path("manifests").isArray();
  }

  /** The digest of the first entry of an index that fits the platform. */
  public static String select(JsonNode index, ImagePlatform platform) throws ImageException {
    Set<String> others = new TreeSet<>();
    for (JsonNode entry : index.path("manifests")) {
      ImagePlatform its = ImagePlatform.of(entry.path("platform"));
      if (!entry.has("platform") || its.equals(platform)) {
        return digest(entry);
      }
      // Build attestations are listed under unknown/unknown.
      if (!its.os().equals("unknown") && others.size() < PLATFORMS_SHOWN_MAX) {
        others.add(its.toString());
      }
    }
    throw ImageException.missing(
        "The image is not built for " + platform + ". Its platforms are " + others + ".");
  }

  /** The size of the configuration and all layers, compressed. */
  public long downloadBytes() {
    return config.bytes() + layers.stream().mapToLong(Blob::bytes).sum();
  }

  /** Whether it has OCI media types only and no zstd layer, which every agent can load. */
  public boolean isBasic() {
    return config.mediaType().equals(OCI_CONFIG)
        && layers.stream()
            .allMatch(layer ->
                layer.mediaType().startsWith(OCI_LAYER) && layer.compression() != Compression.ZSTD);
  }

  /** An OCI manifest of the same blobs, and therefore of the same image id. */
  public byte[] toOci() {
    ObjectNode manifest = JsonMapper.shared().createObjectNode();
    manifest.put("schemaVersion", 2).put("mediaType", OCI_TYPE);
    describe(manifest.putObject("config"), OCI_CONFIG, config);
    ArrayNode list = manifest.putArray("layers");
    layers.forEach(
        layer -> describe(list.addObject(), OCI_LAYER + layer.compression().suffix, layer));
    return JsonMapper.shared().writeValueAsBytes(manifest);
  }

  private static void describe(ObjectNode descriptor, String type, Blob blob) {
    descriptor.put("mediaType", type).put("digest", blob.digest()).put("size", blob.bytes());
  }

  /** Parses an untrusted document of an image. */
  public static JsonNode json(byte[] bytes) throws ImageException {
    try {
      return JsonMapper.shared().readTree(bytes);
    } catch (JacksonException e) {
      throw ImageException.invalid("A document of the image or its registry is not JSON.");
    }
  }

  /** {@code sha256:} and the hash of the bytes. */
  public static String digestOf(byte[] bytes) {
    try {
      return "sha256:"
          + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every Java runtime has SHA-256.", e);
    }
  }
}
