package network.assay.coordinator.app.store;

import org.jspecify.annotations.Nullable;

/** Thrown when the database fails. The message is written for the coordinator's operator. */
public final class StoreException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public StoreException(String message) {
    super(message);
  }

  public StoreException(String message, @Nullable Throwable cause) {
    super(cause == null ? message : message + ": " + cause.getMessage(), cause);
  }
}
