package network.assay.oracle.report;

import com.google.errorprone.annotations.CheckReturnValue;
import network.assay.contracts.protocol.Bytes32;

/**
 * Prevents this key from signing two Reports for one (epoch, seq), for which it would be slashed.
 *
 * <p>Safety assumption: once {@link #claim} has returned {@link Granted}, the claim survives any
 * process crash, host crash or power loss. {@code StoreRollbackCheck} detects a rolled-back store
 * after a start. The member then does not vote at heights at which it may have signed.
 */
public interface SignOnce {
  /**
   * Reserves the only permitted signature of (epoch, seq) for {@code digest}. The claim is durable
   * before this method returns. Repeating it with the same digest is harmless. If the write fails,
   * the method must throw instead of granting the claim.
   */
  @CheckReturnValue
  Claim claim(long epoch, long seq, Bytes32 digest);

  sealed interface Claim {}

  /** The claim succeeded: the digest may be signed at this height. */
  record Granted() implements Claim {}

  /** The claim failed, because another digest was claimed for this height before. */
  record Refused(Bytes32 claimedBefore) implements Claim {}
}
