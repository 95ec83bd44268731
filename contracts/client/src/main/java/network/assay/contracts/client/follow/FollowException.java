package network.assay.contracts.client.follow;

/** Thrown when a follower cannot continue. The message gives the remedy or announces a retry. */
public final class FollowException extends RuntimeException {
  public FollowException(String message) {
    super(message);
  }
}
