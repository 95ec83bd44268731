package network.assay.contracts.protocol;

import java.math.BigInteger;

/**
 * A job's record. The market contract stores only its hash, so every call that changes the job's
 * state passes the record again. It can be rebuilt from the job's events alone.
 *
 * @param terms H(orderHash ‖ offerHash), with a zero offerHash until an offer is matched
 * @param provider zero until an offer is matched
 * @param deviceIndex 40 bits, zero until an offer is matched
 * @param amount the escrow in token base units. Once the job is ASSIGNED, it equals the price.
 */
public record JobCard(
    Bytes32 terms, Address consumer, Address provider, long deviceIndex, BigInteger amount) {
  public static final int SIZE = 89;

  private static final int BINDING_BITS = 176;
  private static final BigInteger BINDING_MASK =
      BigInteger.ONE.shiftLeft(BINDING_BITS).subtract(BigInteger.ONE);

  /** Returns the hash that binds a job to its Order and, once matched, to its offer. */
  public static Bytes32 termsOf(Bytes32 orderHash, Bytes32 offerHash) {
    return Keccak.hash(Bytes.start().raw(orderHash).raw(offerHash).toArray());
  }

  /** Encodes as {@code terms 32 | consumer 20 | provider 20 | deviceIndex u40 | amount u96}. */
  public byte[] pack() {
    return Bytes.start()
        .raw(terms)
        .raw(consumer)
        .raw(provider)
        .u40(deviceIndex)
        .u96(amount)
        .toArray();
  }

  /**
   * Returns the low 176 bits of this record's hash. The market contract stores this value until the
   * job's verdict is reported.
   */
  public BigInteger binding() {
    return low(pack());
  }

  /**
   * Returns the low 176 bits of the hash of this record and the outcome. The market contract stores
   * this value once the job's verdict is reported.
   */
  public BigInteger binding(JobOutcome outcome) {
    return low(Bytes.start().raw(pack()).raw(outcome.pack()).toArray());
  }

  private static BigInteger low(byte[] packed) {
    return Keccak.hash(packed).toUnsigned().and(BINDING_MASK);
  }
}
