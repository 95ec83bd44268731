package network.assay.coordinator.client.cluster.internal;

import java.math.BigInteger;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import network.assay.contracts.protocol.internal.RentalTerms;

/**
 * One rental of a cluster. Amounts are in token base units.
 *
 * @param fingerprint of its certificate
 * @param perSecond what its vouchers pay
 * @param cost the most that it can still come to
 * @param closed whether that cost is final
 */
public record Member(
    int rank,
    String rental,
    Address provider,
    String fingerprint,
    long orderedAtMs,
    Phase phase,
    BigInteger perSecond,
    BigInteger cost,
    boolean closed) {

  public enum Phase {
    STARTING,
    /** Its size is checked, and the first node has reached it. */
    JOINED,
    /** The consumer's command has succeeded. */
    FINISHED,
    /** The consumer's command has exited with an error. */
    FAILED,
    /** It has ended or failed, and its rank needs another rental. */
    LOST,
    /**
     * Its order never opened, or got no clear answer. It is replaced, and its provider is not
     * blamed.
     */
    UNCONFIRMED
  }

  public String node() {
    return ClusterTerms.name(rank);
  }

  /** Whether it should be running. */
  boolean isActive() {
    return phase == Phase.STARTING || phase == Phase.JOINED;
  }

  /** Whether its key is revoked, and its rank needs another rental. */
  boolean isRevoked() {
    return phase == Phase.LOST || phase == Phase.UNCONFIRMED;
  }

  /** Each minute that begins is paid in full. */
  public static BigInteger price(BigInteger perSecond, long seconds) {
    long wholeS = Math.ceilDiv(seconds, RentalTerms.VOUCHER_S) * RentalTerms.VOUCHER_S;
    return perSecond.multiply(BigInteger.valueOf(wholeS));
  }

  Member in(Phase next) {
    return new Member(
        rank, rental, provider, fingerprint, orderedAtMs, next, perSecond, cost, closed);
  }

  Member signedFor(long seconds) {
    return costing(price(perSecond, seconds), false);
  }

  Member costing(BigInteger most, boolean isFinal) {
    return new Member(
        rank, rental, provider, fingerprint, orderedAtMs, phase, perSecond, most, isFinal);
  }
}
