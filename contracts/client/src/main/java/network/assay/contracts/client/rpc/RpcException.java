package network.assay.contracts.client.rpc;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A failed JSON-RPC request. The message names the endpoint by host and port, and never includes
 * its path or API key.
 */
public abstract sealed class RpcException extends RuntimeException {

  private RpcException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** A refused connection, a timeout or an HTTP error. A retry or failover may succeed. */
  public static final class Unavailable extends RpcException {
    public Unavailable(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /** The response is too large, is not JSON, or has a missing or mistyped field. */
  public static final class Malformed extends RpcException {
    public Malformed(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /** The node answered with a JSON-RPC error. */
  public static final class ErrorAnswer extends RpcException {
    private final int code;
    private final String nodeMessage;
    private final @Nullable String data;

    public ErrorAnswer(
        String endpoint, String method, int code, String nodeMessage, @Nullable String data) {
      super(endpoint + " answered " + method + " with error " + code + ": " + nodeMessage, null);
      this.code = code;
      this.nodeMessage = nodeMessage;
      this.data = data;
    }

    public int code() {
      return code;
    }

    public String nodeMessage() {
      return nodeMessage;
    }

    /** The revert data as 0x-prefixed hexadecimal, if the node returned any. */
    public Optional<String> data() {
      return Optional.ofNullable(data);
    }

    /** True if the call was executed and the contract reverted. */
    public boolean isRevert() {
      return code == 3
          || data != null
          || nodeMessage.toLowerCase(java.util.Locale.ROOT).contains("revert");
    }

    /** True if the node rejected the request because of a rate limit. */
    public boolean isRateLimit() {
      return code == -32005 || code == 429;
    }

    /** True if the node itself failed, as Besu does under load. */
    boolean isInternalError() {
      return code == -32603 && !isRevert();
    }

    /** True if the same request may succeed later or on another endpoint. */
    boolean isTransient() {
      return isRateLimit() || isInternalError();
    }
  }

  /** Two endpoints returned different results for the same block. */
  public static final class Disagreement extends RpcException {
    public Disagreement(String message) {
      super(message, null);
    }
  }

  /** The endpoint's chain id differs from the configured one. */
  public static final class WrongChain extends RpcException {
    public WrongChain(String message) {
      super(message, null);
    }
  }
}
