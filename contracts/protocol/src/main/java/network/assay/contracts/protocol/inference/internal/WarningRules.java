package network.assay.contracts.protocol.inference.internal;

import java.math.BigInteger;
import network.assay.contracts.protocol.inference.AuditSampling;

/**
 * The amounts that oracles and agents use for less precise answers. They count the <em>weight</em>
 * of sampled answers, and so stand for about 33 times as much in sales.
 *
 * @param bond the market's standing bond
 */
public record WarningRules(BigInteger bond) {
  /** A warning needs so many different prompts. */
  public static final int PROMPTS_MIN = 3;

  /**
   * A request issued so long after a warning was sold in spite of it. This covers the skew that a
   * request's time may have, and the age of an agent's last answer from the oracles.
   */
  public static final long GRACE_S = 300;

  private static final BigInteger ALLOWANCE_FACTOR = BigInteger.valueOf(4);

  /**
   * Bounds how many answers an oracle stores for a provider. A higher least weight would let tiny
   * answers provoke a warning, or use up a device's allowance, for a fraction of the price.
   */
  private static final BigInteger LIGHTEST_PARTS = BigInteger.valueOf(20_000);

  /** The weight at which a warning is due: the price whose forfeit is a whole cover. */
  public BigInteger threshold() {
    return bond.divide(BigInteger.valueOf(2L * AuditSampling.FORFEIT_FACTOR)).max(BigInteger.ONE);
  }

  /** The weight that is still only refunded once a warning is due. */
  public BigInteger allowance() {
    return threshold().multiply(ALLOWANCE_FACTOR);
  }

  /** An answer's price, up to the threshold. Dearer answers are sampled more often instead. */
  public BigInteger weight(BigInteger amount) {
    return amount.min(threshold()).max(threshold().divide(LIGHTEST_PARTS)).max(BigInteger.ONE);
  }
}
