package network.assay.contracts.service.image;

import java.util.Optional;
import network.assay.contracts.protocol.image.ImagePlatform;

/**
 * An image pinned to its content.
 *
 * @param name the full name, without a tag
 * @param digest of the platform's manifest
 * @param downloadBytes the compressed size
 * @param needsImageFormats whether the job must list the feature {@code image-formats}
 * @param login {@code user:password}, if the image cannot be read without it
 */
public record ResolvedImage(
    String name,
    String digest,
    ImagePlatform platform,
    long downloadBytes,
    boolean needsImageFormats,
    Optional<String> login) {
  /** {@code NAME@DIGEST}, and never the login. */
  @Override
  public String toString() {
    return name + "@" + digest;
  }
}
