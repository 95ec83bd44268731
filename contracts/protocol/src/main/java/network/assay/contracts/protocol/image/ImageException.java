package network.assay.contracts.protocol.image;

import java.io.IOException;

/** An image cannot be used, and a retry would not help. The message is for the user. */
public final class ImageException extends IOException {
  private static final long serialVersionUID = 1L;

  private final boolean missing;

  private ImageException(boolean missing, String message) {
    super(message);
    this.missing = missing;
  }

  /** The registry does not have the image, or denies access to it. */
  public static ImageException missing(String message) {
    return new ImageException(true, message);
  }

  /** The image is malformed, unsupported or different from its digest. */
  public static ImageException invalid(String message) {
    return new ImageException(false, message);
  }

  public boolean isMissing() {
    return missing;
  }
}
