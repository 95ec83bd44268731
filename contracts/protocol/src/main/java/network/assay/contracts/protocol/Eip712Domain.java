package network.assay.contracts.protocol;

import java.math.BigInteger;

/** An EIP-712 domain {@code (name, version, chainId, verifyingContract)}. */
public final class Eip712Domain {
  private static final Bytes32 TYPE_HASH =
      Keccak.hashUtf8(
          "EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)");

  private final String name;
  private final String version;
  private final BigInteger chainId;
  private final Address verifyingContract;

  /** The domain separator is cached, because computing it costs more than the rest of a digest. */
  private final Bytes32 separator;

  public Eip712Domain(String name, String version, BigInteger chainId, Address verifyingContract) {
    this.name = name;
    this.version = version;
    this.chainId = chainId;
    this.verifyingContract = verifyingContract;
    this.separator =
        Keccak.hash(
            Bytes.start()
                .raw(TYPE_HASH)
                .raw(Keccak.hashUtf8(name))
                .raw(Keccak.hashUtf8(version))
                .u256(chainId)
                .raw(new byte[12])
                .raw(verifyingContract)
                .toArray());
  }

  /** Assay's own domain, version 1, for one of its contracts. */
  public static Eip712Domain assay(long chainId, Address verifyingContract) {
    return new Eip712Domain("Assay", "1", BigInteger.valueOf(chainId), verifyingContract);
  }

  public String name() {
    return name;
  }

  public String version() {
    return version;
  }

  public BigInteger chainId() {
    return chainId;
  }

  public Address verifyingContract() {
    return verifyingContract;
  }

  public Bytes32 separator() {
    return separator;
  }

  public Bytes32 digest(Bytes32 structHash) {
    return Keccak.hash(new byte[] {0x19, 0x01}, separator().toArray(), structHash.toArray());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Eip712Domain that && separator.equals(that.separator);
  }

  @Override
  public int hashCode() {
    return separator.hashCode();
  }

  @Override
  public String toString() {
    return name + " " + version + " at " + verifyingContract + " on chain " + chainId;
  }
}
