package network.assay.contracts.client.store;

/** A database read or write failed. None of the enclosing transaction's changes were kept. */
public final class StoreException extends RuntimeException {
  public StoreException(String message, Throwable cause) {
    super(message, cause);
  }

  public StoreException(String message) {
    super(message);
  }
}
