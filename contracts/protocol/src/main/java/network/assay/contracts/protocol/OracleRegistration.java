package network.assay.contracts.protocol;

/**
 * An oracle key's consent to be registered to an operator, which stakes for it and receives its
 * pay. The key signs it in the OracleStake contract's domain.
 */
public record OracleRegistration(Address operator, Address key, long expiry)
    implements TypedStruct {
  public static final StructType TYPE =
      StructType.of("OracleRegistration(address operator,address key,uint40 expiry)");

  public OracleRegistration {
    var _ = TYPE.encode(operator, key, expiry);
  }

  /** Decodes the struct's ABI words, rejecting a wrong length or an out-of-range value. */
  public static OracleRegistration fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new OracleRegistration((Address) v[0], (Address) v[1], (long) v[2]);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {operator, key, expiry};
  }
}
