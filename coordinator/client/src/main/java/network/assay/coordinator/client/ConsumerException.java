package network.assay.coordinator.client;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Something a consumer can act on; the reason is stable for programs, the message says what to do.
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

  /** A file of the user's that does not open. */
  public static ConsumerException unreadable(Path file, IOException e) {
    // Its own message is just the name.
    String why = e instanceof NoSuchFileException ? "there is no such file" : e.getMessage();
    return new ConsumerException("CANNOT_READ", "Cannot read " + file + ": " + why, e);
  }

  public String reason() {
    return reason;
  }
}
