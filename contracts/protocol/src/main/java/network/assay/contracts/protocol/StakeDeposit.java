package network.assay.contracts.protocol;

import java.math.BigInteger;

/** A provider's stake deposit. Its digest is the nonce of the EIP-3009 transfer that pays it. */
public record StakeDeposit(Address provider, BigInteger amount, long salt) implements TypedStruct {
  public static final StructType TYPE =
      StructType.of("StakeDeposit(address provider,uint96 amount,uint64 salt)");

  public StakeDeposit {
    var _ = TYPE.encode(provider, amount, salt);
  }

  /** Decodes the struct's ABI words, rejecting a wrong length or an out-of-range value. */
  public static StakeDeposit fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new StakeDeposit((Address) v[0], (BigInteger) v[1], (long) v[2]);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {provider, amount, salt};
  }
}
