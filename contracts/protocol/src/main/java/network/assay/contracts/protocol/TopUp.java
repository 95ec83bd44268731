package network.assay.contracts.protocol;

import java.math.BigInteger;

/**
 * A consumer's signed request to add {@code amount} token base units to a metered job's escrow. It
 * is signed in the RateMarket's domain.
 *
 * @param funded the job's total funding before this top-up, which prevents a replay
 */
public record TopUp(long jobId, BigInteger funded, BigInteger amount) implements TypedStruct {
  public static final StructType TYPE =
      StructType.of("TopUp(uint64 jobId,uint96 funded,uint96 amount)");

  public TopUp {
    var _ = TYPE.encode(jobId, funded, amount);
  }

  /** Decodes the struct's ABI words, rejecting a wrong length or an out-of-range value. */
  public static TopUp fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new TopUp((long) v[0], (BigInteger) v[1], (BigInteger) v[2]);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {jobId, funded, amount};
  }
}
