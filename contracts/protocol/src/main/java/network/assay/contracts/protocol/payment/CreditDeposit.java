package network.assay.contracts.protocol.payment;

import java.math.BigInteger;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/** A deposit into a wallet's vault credit. The TokenVault derives the EIP-3009 nonce from it. */
public record CreditDeposit(Address account, BigInteger amount, long salt) implements TypedStruct {
  public static final StructType TYPE =
      StructType.of("CreditDeposit(address account,uint96 amount,uint64 salt)");

  public CreditDeposit {
    var _ = TYPE.encode(account, amount, salt);
  }

  /** Decodes the struct's ABI words, rejecting a wrong length or an out-of-range value. */
  public static CreditDeposit fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new CreditDeposit((Address) v[0], (BigInteger) v[1], (long) v[2]);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {account, amount, salt};
  }
}
