package network.assay.agent.runtime.image;

import network.assay.agent.execute.container.EndReason;
import network.assay.contracts.protocol.image.ImageException;

/** Thrown when an image is unavailable or fails verification. The message is a full sentence. */
public final class ImageRefusedException extends Exception {
  private static final long serialVersionUID = 1L;

  private final EndReason reason;

  private ImageRefusedException(EndReason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public static ImageRefusedException of(ImageException cause) {
    return new ImageRefusedException(
        cause.isMissing() ? EndReason.IMAGE_MISSING : EndReason.IMAGE_MISMATCH,
        String.valueOf(cause.getMessage()));
  }

  public static ImageRefusedException mismatch(String message) {
    return new ImageRefusedException(EndReason.IMAGE_MISMATCH, message);
  }

  public EndReason reason() {
    return reason;
  }
}
