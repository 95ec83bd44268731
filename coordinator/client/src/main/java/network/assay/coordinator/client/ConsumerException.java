package network.assay.coordinator.client;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A failure with a stable error code for programs, and a message that tells the user what to do.
 */
public final class ConsumerException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String reason;

  public ConsumerException(String reason, String message) {
    this(reason, message, null);
  }

  public ConsumerException(String reason, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  public static ConsumerException unreadable(Path file, IOException e) {
    // The message of a NoSuchFileException is only the file's name.
    String why = e instanceof NoSuchFileException ? "there is no such file" : e.getMessage();
    return new ConsumerException("CANNOT_READ", "Cannot read " + file + ": " + why, e);
  }

  public String reason() {
    return reason;
  }
}
