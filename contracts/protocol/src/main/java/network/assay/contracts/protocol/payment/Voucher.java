package network.assay.contracts.protocol.payment;

import java.math.BigInteger;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/**
 * A consumer's signed statement that it owes a total of {@code cumulative} token base units for a
 * metered job. A higher voucher replaces lower ones. It is signed in the RateMarket's domain.
 *
 * @param acceptor the provider, which is the only account that the voucher can pay
 */
public record Voucher(long jobId, Address acceptor, BigInteger cumulative) implements TypedStruct {
  public static final StructType TYPE =
      StructType.of("Voucher(uint64 jobId,address acceptor,uint96 cumulative)");

  public Voucher {
    var _ = TYPE.encode(jobId, acceptor, cumulative);
  }

  /** Decodes the struct's ABI words, rejecting a wrong length or an out-of-range value. */
  public static Voucher fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new Voucher((long) v[0], (Address) v[1], (BigInteger) v[2]);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {jobId, acceptor, cumulative};
  }
}
